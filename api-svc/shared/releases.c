#include "api-svc/shared/releases.h"

#include <string.h>

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/shared/members.h"
#include "api-svc/shared/neighbours.h"
#include "api-svc/shared/packs.h"
#include "api-svc/stage/release.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/edit.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* New members leave room in a pack for edits, and edits leave room for policy updates and for minor
 * edits, such as the replacement of a key. */
enum {
	JOIN_MAX_BYTES = 400 * 1024,
	EDIT_MAX_BYTES = 800 * 1024,
	MINOR_EDIT_MAX_BYTES = 900 * 1024,
	PACK_MAX_BYTES = 1000 * 1024, /* a Secret holds 1 MiB */
	MINOR_GROWTH_BYTES = 4 * 1024,
};

static_assert(JOIN_MAX_BYTES + RELEASE_MAX_BYTES < EDIT_MAX_BYTES,
	"the largest candidate must fit into a pack that new members have filled");

/* What one member offers, and how much of it is admitted. */
struct offer {
	struct member *member;
	struct stage accepted;
	struct stage candidate;
	bool is_refused;     /* the member has seen a refusal of its candidate */
	const char *leaving; /* the entry STAGE_LEAVING, or NULL */

	struct pack *pack; /* NULL if the member is in none */
	size_t bytes;	   /* its share of that pack */
	struct stage packed_accepted;
	struct stage packed_candidate;
	struct neighbour neighbour;
	const struct footprint *admitted; /* the newest that is, or NULL */
	struct json *files;		  /* the admitted files */
	const char *reason;		  /* why a revision is refused, or NULL */
	const char *message;
};

struct packing {
	const struct inputs *in;
	struct packs *packs;
	struct vec offers; /* struct offer * */
};

/* ---- footprints ---- */

/* Returns false, and refuses the offer, if the footprint conflicts with another member's. Hosts are
 * compared only for a candidate, so that no member loses the revision that it serves. */
static bool footprint_is_free(
	const struct packing *g, struct offer *o, const struct footprint *f, bool is_candidate)
{
	struct arena *a = g->in->arena;

	vec_foreach (const struct offer *, other, &g->offers) {
		if (other == o)
			continue;
		const char *conflict = neighbour_paths_conflict(a, f, &other->neighbour);

		if (!conflict && is_candidate)
			conflict = neighbour_hosts_conflict(a, &o->neighbour, &other->neighbour);
		if (!conflict)
			continue;
		o->reason = REASON_BASE_PATH_TAKEN;
		o->message = arena_printf(a, "in SharedGateway \"%s\", %s", g->in->name, conflict);
		return false;
	}
	return true;
}

static void footprint_hold(struct arena *a, struct offer *o, const struct footprint *f)
{
	struct footprint *copy = arena_alloc(a, sizeof(*copy));

	*copy = *f;
	vec_add(a, &o->neighbour.held, copy);
}

/* Lets the member keep a packed footprint, with those base paths that it still wants. */
static void footprint_keep(const struct packing *g, struct offer *o, const struct stage *packed)
{
	struct arena *a = g->in->arena;
	struct footprint f = footprint_read(a, packed);
	struct vec wanted = { 0 };

	vec_foreach (char *, path, &f.paths.base)
		if (vec_has_str(&o->neighbour.accepted.paths.base, path) ||
			vec_has_str(&o->neighbour.newest.paths.base, path))
			vec_add(a, &wanted, path);
	f.paths.base = wanted;
	if (wanted.n > 0 && footprint_is_free(g, o, &f, false))
		footprint_hold(a, o, &f);
}

/* Returns whether the member has accepted its packed candidate, or may do so at any moment. */
static bool packed_candidate_is_confirmed(const struct packing *g, const struct offer *o)
{
	const char *revision = o->packed_candidate.revision;

	return str_eq(revision, o->accepted.revision) ||
	       gateways_admission(g->in->world->root, o->member->name, revision).is_admitted;
}

/* If two replicas of api-svc have packed a path for two members, the one that the status has
 * confirmed keeps it, and otherwise the older API. */
static void footprints_keep(const struct packing *g)
{
	vec_foreach (struct offer *, o, &g->offers) {
		footprint_keep(g, o, &o->packed_accepted);
		if (packed_candidate_is_confirmed(g, o))
			footprint_keep(g, o, &o->packed_candidate);
	}
	vec_foreach (struct offer *, o, &g->offers)
		if (!packed_candidate_is_confirmed(g, o))
			footprint_keep(g, o, &o->packed_candidate);
}

/* ---- admission ---- */

static struct offer *offer_read(const struct packing *g, struct member *m)
{
	const struct inputs *in = g->in;
	struct offer *o = arena_alloc(in->arena, sizeof(*o));
	const struct json *packed = NULL;
	const struct json *secret;
	const enum source_state state =
		member_source(in, m, names_member(in->arena, m->name, in->name), &secret);

	o->member = m;
	for (size_t i = 0; i < g->packs->n && !o->pack && state != SOURCE_NONE; i++) {
		packed = pack_files(in, &g->packs->at[i], m->name);
		if (!json_first(packed))
			continue;
		o->pack = &g->packs->at[i];
		o->bytes = release_files_bytes(packed);
		o->pack->bytes += o->bytes;
	}
	const struct json *data = secret ? json_get(secret, "data") : packed;

	o->accepted = stage_of_data(in->arena, data, false);
	o->candidate = stage_of_data(in->arena, data, true);
	o->candidate.is_policy_update = meta_annotation(secret, ANNOTATION_POLICY_UPDATE) != NULL;
	o->is_refused = str_eq(meta_annotation(secret, ANNOTATION_CANDIDATE), "refused");
	o->leaving = json_get_str(data, STAGE_LEAVING);
	o->neighbour = (struct neighbour){ .name = m->name,
		.accepted = footprint_read(in->arena, &o->accepted),
		.newest = footprint_read(
			in->arena, o->candidate.text ? &o->candidate : &o->accepted) };
	o->packed_accepted = stage_of_data(in->arena, packed, false);
	o->packed_candidate = stage_of_data(in->arena, packed, true);
	return o;
}

static void share_set(struct offer *o, size_t bytes)
{
	o->pack->bytes = o->pack->bytes - o->bytes + bytes;
	o->bytes = bytes;
}

/* Raises the member's share of its pack, or refuses the offer and returns false. */
static bool room_reserve(const struct packing *g, struct offer *o, size_t bytes, size_t limit)
{
	if (!o->pack)
		o->pack = packs_find_room(g->packs, o->member->name, bytes, JOIN_MAX_BYTES);
	if (!o->pack)
		o->pack = packs_find_room(g->packs, o->member->name, bytes, limit);
	if (o->pack && (bytes <= o->bytes || o->pack->bytes - o->bytes + bytes <= limit)) {
		share_set(o, bytes > o->bytes ? bytes : o->bytes);
		return true;
	}
	o->reason = REASON_SHARED_GATEWAY_FULL;
	o->message = arena_printf(g->in->arena,
		"SharedGateway \"%s\" has no room for the %zu KiB that this API needs; name another one in spec.sharedGateway, or remove the field",
		g->in->name, (bytes + 1023) / 1024);
	return false;
}

/* Returns the files of one revision, together with `others`. */
static struct json *revision_files(
	struct arena *a, const struct offer *o, bool is_candidate, const struct json *others)
{
	struct json *files = json_object(a);

	json_foreach (file, others)
		json_share_str(a, files, json_key(file), file);
	stage_to_data(a, is_candidate ? &o->candidate : &o->accepted, is_candidate, files);
	json_set_str(a, files, STAGE_LEAVING, o->leaving);
	return files;
}

static struct json *accepted_fit(const struct packing *g, struct offer *o)
{
	struct json *files = revision_files(g->in->arena, o, false, NULL);

	return room_reserve(g, o, release_files_bytes(files), PACK_MAX_BYTES) ? files : NULL;
}

/* Returns whether a candidate of this size leaves its member about as large as it is. */
static bool edit_is_minor(const struct offer *o, size_t bytes)
{
	const size_t accepted = release_files_bytes(o->files);

	if (!o->files || bytes > accepted + MINOR_GROWTH_BYTES)
		return false;
	return bytes <= accepted || o->pack->bytes - o->bytes + bytes <= MINOR_EDIT_MAX_BYTES;
}

/* Reserves room for the candidate. Returns all files of the member, or NULL if they do not fit. */
static struct json *candidate_fit(const struct packing *g, struct offer *o)
{
	struct json *both = revision_files(g->in->arena, o, true, o->files);
	struct json *alone = revision_files(g->in->arena, o, true, NULL);
	const bool is_minor = edit_is_minor(o, release_files_bytes(alone));
	size_t limit = o->pack ? EDIT_MAX_BYTES : JOIN_MAX_BYTES;

	if (is_minor || o->candidate.is_policy_update)
		limit = PACK_MAX_BYTES;
	if (room_reserve(g, o, release_files_bytes(both), limit))
		return both;
	/* A minor edit can take the place of the accepted revision, which returns if pods refuse
	 * the edit. */
	return is_minor && !o->is_refused && room_reserve(g, o, release_files_bytes(alone), limit)
		       ? alone
		       : NULL;
}

static void revision_admit(const struct packing *g, struct offer *o, bool is_candidate)
{
	const struct stage *stage = is_candidate ? &o->candidate : &o->accepted;
	const struct footprint *f = is_candidate ? &o->neighbour.newest : &o->neighbour.accepted;

	if (!stage->text || !stage->revision || !stage->files ||
		!footprint_is_free(g, o, f, is_candidate))
		return;
	struct json *files = is_candidate ? candidate_fit(g, o) : accepted_fit(g, o);

	if (!files)
		return;
	footprint_hold(g->in->arena, o, f);
	o->admitted = f;
	o->files = files;
	o->reason = o->message = NULL;
}

static struct json *base_paths_list(struct arena *a, const struct offer *o)
{
	struct json *paths = json_array(a);

	vec_foreach (const struct footprint *, f, &o->neighbour.held)
		vec_foreach (const char *, path, &f->paths.base)
			if (!json_has_str(paths, path))
				json_add_str(a, paths, path);
	return paths;
}

static struct json *offer_status(struct arena *a, const struct offer *o)
{
	const char *revision = o->candidate.text ? o->candidate.revision : o->accepted.revision;
	const struct vec *hosts = o->admitted ? &o->admitted->hosts : NULL;
	const struct vec *names = o->admitted ? &o->admitted->paths.hosts : NULL;

	return json_prune(json_format(a,
		"{'name':%s,'revision':%s,'reason':%s,'message':%s,'basePaths':%j,'hosts':%j,'hostNames':%j}",
		o->member->name,
		revision ? arena_printf(a, "%.*s", STAGE_REVISION_DIGITS, revision) : NULL,
		o->reason, o->message, o->files ? base_paths_list(a, o) : NULL,
		hosts && hosts->n > 0 ? json_of_texts(a, hosts) : NULL,
		names && names->n > 0 ? json_of_texts(a, names) : NULL));
}

/* Space that a member gives up is free for the others in the next reconcile, which follows every
 * change of the packs. */
void releases_pack(
	struct plan *p, const struct inputs *in, const struct vec *members, struct packs *packs)
{
	struct packing g = { .in = in, .packs = packs };
	struct json *status = json_array(p->arena);
	int64_t n_packed = 0;
	bool is_full = false;

	vec_foreach (struct member *, m, members)
		vec_add(in->arena, &g.offers, offer_read(&g, m));
	footprints_keep(&g);
	/* Accepted revisions come first, so they also keep their paths if the packs were deleted.
	 */
	vec_foreach (struct offer *, o, &g.offers)
		revision_admit(&g, o, false);
	vec_foreach (struct offer *, o, &g.offers) {
		revision_admit(&g, o, true);
		json_add(status, offer_status(p->arena, o));
		is_full |= str_eq(o->reason, REASON_SHARED_GATEWAY_FULL);
		if (o->member->is_unlisted)
			plan_revisit(p, PLAN_POLL_S);
		if (!o->files)
			continue;
		pack_add_files(in, o->pack, o->member->name, o->files);
		json_set_str(in->arena, o->pack->members, o->member->name, o->member->uid);
		o->member->is_packed = true;
		n_packed++;
	}
	json_set(p->arena, p->status, "members", members->n > 0 ? status : NULL);
	json_set_int(p->arena, p->status, "memberCount", n_packed);
	packs_record_use(p, packs, "documents", JOIN_MAX_BYTES, is_full);
}
