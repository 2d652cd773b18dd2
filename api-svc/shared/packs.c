#include "api-svc/shared/packs.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/rollout/refresh.h"
#include "api-svc/stage/reports.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/edit.h"
#include "lib/json/json.h"
#include "lib/plan/members.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

#define ANNOTATION_MEMBERS "apim.wso2.com/members"

enum {
	HASH_DIGITS = 16,
	/* A kubelet may see the pod's annotation before the Secret, so the pods are annotated again
	 * after this time. */
	REFRESH_AGAIN_S = 2,
};

struct packs packs_read(const struct inputs *in, enum pack_kind kind)
{
	struct packs packs = { .n = kind == PACK_RELEASE ? RELEASE_PACKS : ACCESS_PACKS };
	struct arena *a = in->arena;

	for (size_t i = 0; i < packs.n; i++) {
		const char *name = arena_printf(
			a, "%s.%s-%zu", in->name, kind == PACK_RELEASE ? "release" : "access", i);

		packs.at[i] = (struct pack){ .name = name,
			.live = world_get(in->world, KIND_SECRET, in->ns, name),
			.data = json_object(a),
			.members = json_object(a) };
	}
	return packs;
}

void packs_need(const struct inputs *in, struct needs *n)
{
	for (enum pack_kind kind = PACK_RELEASE; kind <= PACK_ACCESS; kind++) {
		const struct packs packs = packs_read(in, kind);

		for (size_t i = 0; i < packs.n; i++)
			need_kept_child(n, KIND_SECRET, in->ns, packs.at[i].name);
	}
	reports_need(in, n);
}

size_t packs_first_choice(const struct packs *packs, const char *name)
{
	unsigned char hash[SHA256_BYTES];

	sha256(name, strlen(name), hash);
	return hash[0] % packs->n;
}

struct pack *packs_find_room(struct packs *packs, const char *member, size_t bytes, size_t limit)
{
	const size_t first = packs_first_choice(packs, member);

	for (size_t i = 0; i < packs->n; i++) {
		struct pack *pack = &packs->at[(first + i) % packs->n];

		if (pack->bytes + bytes <= limit)
			return pack;
	}
	return NULL;
}

void packs_record_use(struct plan *p, const struct packs *packs, const char *field, size_t limit,
	bool has_refused)
{
	size_t bytes = 0;

	for (size_t i = 0; i < packs->n; i++)
		bytes += packs->at[i].bytes;
	const size_t percent = bytes > 0 ? 100 * bytes / (packs->n * limit) : 0;

	json_set_int(p->arena, json_sub(p->arena, p->status, STATUS_USED_PERCENT), field,
		has_refused && percent < 100 ? 100 : (int64_t)percent);
}

const struct json *pack_members(const struct inputs *in, const struct pack *pack)
{
	const char *text = meta_annotation(pack->live, ANNOTATION_MEMBERS);
	struct err ignored;
	const struct json *members =
		text ? json_parse(in->arena, text, strlen(text), &ignored) : NULL;

	return json_is_object(members) ? members : NULL;
}

struct json *pack_files(const struct inputs *in, const struct pack *pack, const char *member)
{
	const char *prefix = arena_printf(in->arena, "%s_", member);
	struct json *files = json_object(in->arena);

	json_foreach (entry, json_get(pack->live, "data"))
		if (str_starts(json_key(entry), prefix))
			json_share_str(in->arena, files, json_key(entry) + strlen(prefix), entry);
	return files;
}

void pack_add_files(
	const struct inputs *in, struct pack *pack, const char *member, const struct json *files)
{
	json_foreach (file, files)
		json_share_str(in->arena, pack->data,
			arena_printf(in->arena, "%s_%s", member, json_key(file)), file);
}

/* The packs are not optional, so a kubelet keeps the pod's files while one of them is missing. */
struct json *packs_sources(const struct inputs *in, enum pack_kind kind)
{
	const struct packs packs = packs_read(in, kind);
	struct json *sources = json_array(in->arena);

	for (size_t i = 0; i < packs.n; i++)
		json_add(sources,
			json_format(in->arena, "{'secret':{'name':%s}}", packs.at[i].name));
	return sources;
}

/* Returns the Secret whose uid salts the packs' hashes in the status. */
static const struct json *salt_source(const struct inputs *in)
{
	return world_get(in->world, KIND_SECRET, in->world->system_ns, SECURITY_KEYS_SECRET);
}

/* Applies the packs, and adds the hash of each to `hashes`. */
static void secrets_apply(
	struct plan *p, const struct inputs *in, struct packs *packs, struct json *hashes)
{
	for (struct pack *pack = packs->at; pack < packs->at + packs->n; pack++) {
		AUTO(arena_auto) struct arena *scratch = arena_new();
		struct json *secret = json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,'annotations':{%s:%s}},'type':'Opaque'}",
			pack->name, ANNOTATION_MEMBERS, json_canonical(scratch, pack->members));

		json_add_str(p->arena, hashes, json_sha256(scratch, pack->data));
		json_set(p->arena, secret, "data", json_first(pack->data) ? pack->data : NULL);
		plan_apply_secret(p, secret, salt_source(in));
	}
}

bool packs_have_just_changed(const struct inputs *in)
{
	return json_path(in->world->root, "status", "packs", "changedAt", NULL) != NULL;
}

static void pods_refresh(struct plan *p, const struct inputs *in, const char *hash)
{
	const struct json *before = json_path(in->world->root, "status", "packs", NULL);
	const struct vec reports = reports_read(in->world);
	struct json *status = json_sub(p->arena, p->status, "packs");
	int64_t since_s = in->world->now_s;

	json_set_str(p->arena, status, "hash", hash);
	if (str_eq(hash, json_get_str(before, "hash")) &&
		!clock_parse(json_get_str(before, "changedAt"), &since_s))
		return;
	vec_foreach (const struct report *, r, &reports)
		refresh_pod(p, r, hash, since_s);
	if (in->world->now_s >= since_s + REFRESH_AGAIN_S)
		return;
	json_set_str(p->arena, status, "changedAt", clock_rfc3339(p->arena, since_s * 1000));
	plan_revisit(p, REFRESH_AGAIN_S);
}

void packs_apply(
	struct plan *p, const struct inputs *in, struct packs *releases, struct packs *access)
{
	struct json *hashes = json_format(p->arena, "[%s]", meta_uid(salt_source(in)));

	secrets_apply(p, in, access, hashes);
	secrets_apply(p, in, releases, hashes);
	pods_refresh(p, in, arena_dupn(p->arena, json_sha256(p->arena, hashes), HASH_DIGITS));
}
