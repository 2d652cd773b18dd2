#include "api-svc/expose/claim_records.h"

#include "api-svc/expose/route_kinds.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/orphan.h"
#include "lib/plan/plan.h"
#include "lib/plan/stray.h"
#include "lib/plan/world.h"

#define RECORD_PREFIX "claim-"
#define LABEL_HOLDER "apim.wso2.com/holder" /* a hash, since two names may not fit into a label */

enum {
	HASH_DIGITS = 16,
	RESERVED_S = 60 * 60, /* how long a restored record waits for its holder */
	WRITE_DELAY_S = 1,    /* between a claim and the creation of its record */
};

static const char *pair_hash(struct arena *a, const char *first, const char *second)
{
	const char *text = arena_printf(a, "%s %s", first, second);

	return arena_dupn(a, sha256_hex(a, text, strlen(text)), HASH_DIGITS);
}

/* ---- labels of routes ---- */

const char *claim_label(struct arena *a, struct claim c)
{
	return arena_printf(a, "apim.wso2.com/claim-%s", pair_hash(a, c.host, c.path));
}

static const char *routes_selector(struct arena *a, struct claim c)
{
	return arena_printf(a, "%s=true", claim_label(a, c));
}

void claim_routes_need(struct claim c, struct needs *n)
{
	need_list(n, c.kind, NULL, routes_selector(n->arena, c));
}

struct vec claim_routes(const struct world *w, struct claim c)
{
	const struct world_list *list = world_list(w, c.kind, NULL, routes_selector(w->arena, c));

	return list ? list->items : (struct vec){ 0 };
}

/* ---- one record ---- */

static const char *record_name(struct arena *a, struct claim c)
{
	return arena_printf(
		a, RECORD_PREFIX "%s-%s", pair_hash(a, c.host, c.path), kind_info(c.kind)->plural);
}

/* A damaged record counts as missing, so the next claim replaces it. */
static struct claim_record record_decode(const struct json *object)
{
	const struct json *data = json_get(object, "data");
	struct claim_record r = {
		.claim = { kind_by_name(json_get_str(data, "kind")), json_get_str(data, "host"),
			json_get_str(data, "path") },
		.object = object,
		.holder = { KIND_API, json_get_str(data, "namespace"), json_get_str(data, "api") },
	};

	if (!route_kind_find(r.claim.kind) || !r.claim.host || !r.claim.path || !r.holder.ns ||
		!r.holder.name || !clock_parse(json_get_str(data, "since"), &r.since_s))
		return (struct claim_record){ .object = NULL };
	return r;
}

bool claim_record_is_read(const struct world *w, struct claim c)
{
	return world_find(w, KIND_CONFIG_MAP, w->system_ns, record_name(w->arena, c)) != NULL;
}

struct claim_record claim_record_get(const struct world *w, struct claim c)
{
	return record_decode(world_get(w, KIND_CONFIG_MAP, w->system_ns, record_name(w->arena, c)));
}

void claim_record_need(const struct world *w, struct claim c, struct needs *n)
{
	const struct claim_record r = claim_record_get(w, c);

	need_input(n, KIND_CONFIG_MAP, w->system_ns, record_name(n->arena, c));
	/* A cache could still report a restored holder as missing. */
	if (r.object && !ref_eq(r.holder, w->root_ref))
		need_fresh_input(n, r.holder);
}

/* A record that was created later than its claim has been restored. */
bool claim_record_is_in_force(const struct world *w, const struct claim_record *r)
{
	const struct json *holder;
	int64_t created_s;

	if (!r->object)
		return false;
	if (ref_eq(r->holder, w->root_ref))
		return true;
	holder = world_get(w, KIND_API, r->holder.ns, r->holder.name);
	if (holder)
		return !meta_deleting(holder);
	return clock_parse(json_str(json_path(r->object, "metadata", "creationTimestamp", NULL)),
		       &created_s) &&
	       created_s > r->since_s + WRITE_DELAY_S && w->now_s < created_s + RESERVED_S;
}

void claim_record_write(struct plan *p, struct claim c, int64_t since_s)
{
	const struct ref api = p->world->root_ref;
	struct arena *a = p->arena;

	if (plan_apply_find(p, KIND_CONFIG_MAP, record_name(a, c)))
		return;
	struct json *record = json_format(a,
		"{'apiVersion':'v1','kind':'ConfigMap',"
		"'metadata':{'name':%s,'namespace':%s,'labels':{'" LABEL_HOLDER "':%s}},"
		"'data':{'kind':%s,'host':%s,'path':%s,'namespace':%s,'api':%s,'since':%s}}",
		record_name(a, c), p->world->system_ns, pair_hash(a, api.ns, api.name),
		kind_info(c.kind)->kind, c.host, c.path, api.ns, api.name,
		clock_rfc3339(a, since_s * 1000));

	stray_annotate(a, record, api);
	plan_apply(p, record, PLAN_UNOWNED | PLAN_UNRECORDED | PLAN_FIRST);
}

void claim_record_delete(struct plan *p, const struct claim_record *r)
{
	plan_delete(p, (struct ref){ KIND_CONFIG_MAP, p->world->system_ns, ref_of(r->object).name },
		meta_uid(r->object));
}

/* ---- all records of an API ---- */

static const char *holder_selector(struct arena *a, struct ref api)
{
	return arena_printf(a, LABEL_HOLDER "=%s", pair_hash(a, api.ns, api.name));
}

void claim_records_need_own(const struct world *w, struct needs *n)
{
	need_list(n, KIND_CONFIG_MAP, w->system_ns, holder_selector(n->arena, w->root_ref));
}

struct vec claim_records_own(const struct world *w)
{
	const struct world_list *list = world_list(
		w, KIND_CONFIG_MAP, w->system_ns, holder_selector(w->arena, w->root_ref));
	struct vec records = { 0 };

	if (!list)
		return records;
	vec_foreach (const struct object *, o, &list->items) {
		struct claim_record *r = arena_alloc(w->arena, sizeof(*r));

		*r = record_decode(o->json);
		if (ref_eq(r->holder, w->root_ref))
			vec_add(w->arena, &records, r);
	}
	return records;
}

bool claim_records_were_read(const struct world *w)
{
	json_foreach (d, json_path(w->root, "status", "dependencies", NULL))
		if (str_eq(json_get_str(d, "namespace"), w->system_ns) &&
			str_starts(json_get_str(d, "name"), RECORD_PREFIX))
			return true;
	return false;
}

bool claim_records_have_moved(const struct world *w)
{
	vec_foreach (const struct ref *, r, &w->moved)
		if (str_eq(r->ns, w->system_ns) && str_starts(r->name, RECORD_PREFIX))
			return true;
	return false;
}

void claim_records_need_deleted(const struct world *w, struct needs *n)
{
	const struct vec records = claim_records_own(w);

	claim_records_need_own(w, n);
	vec_foreach (const struct claim_record *, r, &records)
		claim_routes_need(r->claim, n);
}

static bool orphan_has_claim(const struct world *w, struct claim c)
{
	const struct vec routes = claim_routes(w, c);

	vec_foreach (const struct object *, o, &routes)
		if (object_is_orphan_of(o->json, w->root_ref))
			return true;
	return false;
}

void claim_records_release_deleted(struct plan *p)
{
	const struct vec records = claim_records_own(p->world);

	vec_foreach (const struct claim_record *, r, &records)
		if (!orphan_has_claim(p->world, r->claim))
			claim_record_delete(p, r);
}
