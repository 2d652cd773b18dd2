#include "api-svc/expose/claims.h"

#include "api-svc/expose/claim_records.h"
#include "api-svc/expose/httproute.h"
#include "api-svc/expose/route_kinds.h"
#include "api-svc/expose/routes.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/orphan.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MAX_DEPTH = 8, /* each path above a base path costs requests to the API server */
	RESERVATION_POLL_S = 60,
};

#define NEVER_S INT64_MAX /* the time of a claim that was not made */

static void claim_append(struct arena *a, struct vec *claims, struct claim c)
{
	struct claim *copy = arena_alloc(a, sizeof(*copy));

	*copy = c;
	vec_add(a, claims, copy);
}

/* Some routes match a base path twice: exactly, and then as a prefix with a slash. */
static bool path_repeats_previous(struct arena *a, const struct route *r, size_t i)
{
	return i > 0 && str_eq(r->paths[i], arena_printf(a, "%s/", r->paths[i - 1]));
}

/* Returns a struct claim * for each host and base path of the route. */
static struct vec route_claims(struct arena *a, const struct route *r)
{
	const struct vec hosts = routes_by_host(a, r);
	struct vec claims = { 0 };

	vec_foreach (const struct route *, part, &hosts)
		for (size_t i = 0; i < part->n_paths; i++)
			if (!path_repeats_previous(a, part, i))
				claim_append(a, &claims,
					(struct claim){ r->kind, part->host, part->paths[i] });
	return claims;
}

/* Appends the claims for the paths above that of c, such as /shop for /shop/v1, but not for "/". */
static void ancestors_append(struct arena *a, struct vec *claims, struct claim c)
{
	for (size_t n = 0, depth = 0; c.path[n] && depth < MAX_DEPTH; n++)
		if (n > 0 && c.path[n] == '/') {
			claim_append(a, claims,
				(struct claim){ c.kind, c.host, arena_dupn(a, c.path, n) });
			depth++;
		}
}

/* Returns the claims by which another API would be in the way of this one. The claim itself comes
 * first. Under tenant isolation its ancestors follow. */
static struct vec contested_claims(const struct inputs *in, struct claim c)
{
	struct vec claims = { 0 };

	claim_append(in->arena, &claims, c);
	if (in->conf.tenant_isolation)
		ancestors_append(in->arena, &claims, c);
	return claims;
}

/* Returns the claims whose holders may take the route's calls. Istio tries the VirtualServices of a
 * host in the order of their age, and only "/" last. */
static struct vec shadowing_claims(struct arena *a, const struct route *r)
{
	const struct vec claims = route_claims(a, r);
	struct vec ancestors = { 0 };

	vec_foreach (const struct claim *, c, &claims)
		if (c->kind == KIND_VIRTUAL_SERVICE)
			ancestors_append(a, &ancestors, *c);
	return ancestors;
}

static bool is_held(const struct inputs *in, struct claim c)
{
	return ref_eq(claim_record_get(in->world, c).holder, in->world->root_ref);
}

/* ---- routes without records ---- */

/* Returns the time of a claim as earlier releases stored it: the creation of the route, or a later
 * time in an annotation with the label's name. A team that may edit routes can change this. */
static int64_t labelled_since_s(struct arena *a, const struct json *route, struct claim c)
{
	const char *label = claim_label(a, c);
	int64_t created_s, added_s;

	if (!meta_label(route, label))
		return NEVER_S;
	if (!clock_parse(
		    json_str(json_path(route, "metadata", "creationTimestamp", NULL)), &created_s))
		created_s = 0;
	return clock_parse(meta_annotation(route, label), &added_s) && added_s > created_s
		       ? added_s
		       : created_s;
}

/* Returns the API that owns a route object, or a reference of KIND_NONE if no API does. An orphan
 * keeps its claims for the API that will adopt it. */
static struct ref owning_api(const struct object *o, const char **ret_uid)
{
	json_foreach (owner, json_path(o->json, "metadata", "ownerReferences", NULL)) {
		if (!str_eq(json_get_str(owner, "kind"), kind_info(KIND_API)->kind))
			continue;
		*ret_uid = json_get_str(owner, "uid");
		return (struct ref){ KIND_API, o->ref.ns, json_get_str(owner, "name") };
	}
	if (object_is_orphan(o->json) && meta_label(o->json, LABEL_OWNER))
		return (struct ref){ KIND_API, o->ref.ns, meta_label(o->json, LABEL_OWNER) };
	return (struct ref){ KIND_NONE, NULL, NULL };
}

/* Returns whether the object belongs to another API that still exists. An object briefly outlives
 * its API. */
static bool owner_is_other_live_api(const struct inputs *in, const struct object *o)
{
	const char *uid = NULL;
	struct ref api = owning_api(o, &uid);
	const struct json *json = world_get(in->world, api.kind, api.ns, api.name);

	return json && !meta_deleting(json) &&
	       (str_eq(meta_uid(json), uid) || object_is_orphan_of(o->json, api)) &&
	       !(str_eq(api.ns, in->ns) && str_eq(api.name, in->name));
}

/* Returns the other routes (struct object *) that had the label of `contested` before this API's
 * route had that of `own`. Object names break a tie. Labels count only if neither claim has a
 * record, as during an upgrade. */
static struct vec earlier_routes(
	const struct inputs *in, const struct route *r, struct claim own, struct claim contested)
{
	struct arena *a = in->arena;
	const struct ref ours = { r->kind, in->ns, r->name };
	const int64_t own_s =
		labelled_since_s(a, world_get(in->world, r->kind, in->ns, r->name), own);
	const struct vec all = claim_routes(in->world, contested);
	struct vec earlier = { 0 };

	if (is_held(in, own) || claim_record_get(in->world, contested).object)
		return earlier;
	vec_foreach (struct object *, o, &all) {
		const int64_t other_s = labelled_since_s(a, o->json, contested);

		if (other_s < own_s ||
			(other_s == own_s && strcmp(ref_text(a, o->ref), ref_text(a, ours)) < 0))
			vec_add(a, &earlier, o);
	}
	return earlier;
}

/* ---- rivals ---- */

/* Returns since when this API has the claim. Its route's time is trusted only once, if the status,
 * which teams cannot write, shows that an earlier release applied the route. */
static int64_t own_since_s(const struct inputs *in, const struct route *r, struct claim c)
{
	struct child applied;

	if (is_held(in, c))
		return claim_record_get(in->world, c).since_s;
	if (claim_records_were_read(in->world) ||
		!world_child(in->world, r->kind, r->name, &applied) || str_empty(applied.applied))
		return NEVER_S;
	return labelled_since_s(in->arena, world_get(in->world, r->kind, in->ns, r->name), c);
}

/* Finds the API whose claim `contested` excludes this API's claim `own`. The claim of an ancestor
 * does so only if it is older and belongs to another namespace. */
static bool holder_find(const struct inputs *in, const struct route *r, struct claim own,
	struct claim contested, struct ref *ret)
{
	const struct claim_record record = claim_record_get(in->world, contested);
	const struct vec routes = earlier_routes(in, r, own, contested);
	const bool is_ancestor = !str_eq(own.path, contested.path);
	const char *uid = NULL;

	if (claim_record_is_in_force(in->world, &record)) {
		*ret = record.holder;
		if (is_ancestor)
			return !str_eq(ret->ns, in->ns) && record.since_s < own_since_s(in, r, own);
		return !is_held(in, own);
	}
	vec_foreach (const struct object *, o, &routes) {
		*ret = owning_api(o, &uid);
		if (owner_is_other_live_api(in, o) && (!is_ancestor || !str_eq(ret->ns, in->ns)))
			return true;
	}
	return false;
}

static struct check claim_check(const struct inputs *in, const struct route *r, struct claim own)
{
	const struct vec contested = contested_claims(in, own);
	struct ref api;

	vec_foreach (const struct claim *, c, &contested) {
		if (!holder_find(in, r, own, *c, &api))
			continue;
		if (!world_get(in->world, api.kind, api.ns, api.name))
			return check_again(
				check_failed(in->arena, COND_EXPOSED, REASON_BASE_PATH_CONFLICT,
					PATIENCE_PRUNE,
					"%s%s is reserved for up to an hour, until API \"%s\" of namespace \"%s\" is restored; wait, or choose another base path or host",
					c->host, c->path, api.name, api.ns),
				RESERVATION_POLL_S);
		return check_failed(in->arena, COND_EXPOSED, REASON_BASE_PATH_CONFLICT,
			PATIENCE_PRUNE, "%s%s is taken by API \"%s\" of namespace \"%s\"; %s",
			c->host, c->path, api.name, api.ns,
			str_eq(c->path, "/") || str_empty(c->path)
				? "set spec.basePath, or give this API its own host name in spec.ingressHostname or spec.httpRoute.hostnames"
				: "give one of them another base path or host");
	}
	return CHECK_NONE;
}

struct check claims_conflict_check(const struct inputs *in, const struct route *r)
{
	const struct vec claims = route_claims(in->arena, r);

	vec_foreach (const struct claim *, c, &claims) {
		const struct check conflict = claim_check(in, r, *c);

		if (conflict.type)
			return conflict;
	}
	return CHECK_NONE;
}

struct check claims_nesting_check(const struct inputs *in)
{
	struct vec routes = { 0 };

	routes_wanted(in, &routes);
	vec_foreach (const struct route *, r, &routes) {
		const struct vec ancestors = shadowing_claims(in->arena, r);

		vec_foreach (const struct claim *, c, &ancestors) {
			const struct claim_record record = claim_record_get(in->world, *c);

			if (claim_record_is_in_force(in->world, &record) && !is_held(in, *c))
				return check_failed(in->arena, COND_BASE_PATH_NESTED,
					REASON_ORDERED_BY_AGE, PATIENCE_NONE,
					"a base path is below %s%s of API \"%s\" of namespace \"%s\", which gets its calls if its VirtualService is older; give one of them another base path or host",
					c->host, c->path, record.holder.name, record.holder.ns);
		}
	}
	return CHECK_NONE;
}

/* Requests the record of a contested claim. Until this API holds its own, it also requests the
 * routes with that label, and then the APIs of the earlier ones. */
static void rivals_need(const struct inputs *in, const struct route *r, struct claim own,
	struct claim contested, struct needs *n)
{
	const struct vec routes = earlier_routes(in, r, own, contested);
	const char *uid = NULL;

	claim_record_need(in->world, contested, n);
	if (claim_record_is_read(in->world, own) && !is_held(in, own))
		claim_routes_need(contested, n);
	vec_foreach (const struct object *, o, &routes)
		need_input(n, KIND_API, o->ref.ns, owning_api(o, &uid).name);
}

void claims_need(const struct inputs *in, const struct route *r, struct needs *n)
{
	const struct vec claims = route_claims(in->arena, r);
	const struct vec shadowing = shadowing_claims(in->arena, r);

	vec_foreach (const struct claim *, c, &shadowing)
		claim_record_need(in->world, *c, n);
	vec_foreach (const struct claim *, own, &claims) {
		const struct vec contested = contested_claims(in, *own);

		vec_foreach (const struct claim *, c, &contested)
			rivals_need(in, r, *own, *c, n);
	}
}

/* ---- taking and releasing ---- */

struct json *claims_add(struct arena *a, const struct route *r)
{
	const struct vec claims = route_claims(a, r);
	struct json *body = json_dup(a, r->body);
	struct json *meta = json_sub(a, body, "metadata");

	vec_foreach (const struct claim *, c, &claims)
		json_set_str(a, json_sub(a, meta, "labels"), claim_label(a, *c), "true");
	return body;
}

/* Deletes the ancestors' records whose holders are gone. Otherwise a holder that is restored later
 * would have the older claim, and evict this API. */
static void lapsed_ancestors_delete(struct plan *p, const struct inputs *in, struct claim own)
{
	const struct vec contested = contested_claims(in, own);

	vec_foreach (const struct claim *, c, &contested) {
		const struct claim_record record = claim_record_get(in->world, *c);

		if (c_i > 0 && record.object && !str_eq(record.holder.ns, in->ns) &&
			!claim_record_is_in_force(in->world, &record))
			claim_record_delete(p, &record);
	}
}

void claims_record(struct plan *p, const struct inputs *in, const struct route *r)
{
	const struct vec claims = route_claims(in->arena, r);

	vec_foreach (const struct claim *, c, &claims) {
		const int64_t since_s = own_since_s(in, r, *c);

		if (claim_check(in, r, *c).type)
			continue;
		if (!is_held(in, *c))
			claim_record_write(p, *c, since_s == NEVER_S ? p->world->now_s : since_s);
		lapsed_ancestors_delete(p, in, *c);
	}
}

static bool routes_have_claim(struct arena *a, const struct vec *routes, struct claim wanted)
{
	vec_foreach (const struct route *, r, routes) {
		const struct vec claims = route_claims(a, r);

		vec_foreach (const struct claim *, c, &claims)
			if (c->kind == wanted.kind && str_eq(c->host, wanted.host) &&
				str_eq(c->path, wanted.path))
				return true;
	}
	return false;
}

void claims_release(struct plan *p, const struct inputs *in, const struct vec *kept)
{
	const struct vec records = claim_records_own(in->world);

	vec_foreach (const struct claim_record *, record, &records) {
		const struct claim *c = &record->claim;
		const struct route alone = {
			.kind = c->kind, .host = c->host, .paths = &c->path, .n_paths = 1
		};

		if (claims_allowed_check(in, &alone).type ||
			(kept && !routes_have_claim(in->arena, kept, *c)))
			claim_record_delete(p, record);
	}
}

bool claims_are_held(
	struct arena *a, const struct json *object, const struct route *r, const char *path)
{
	const struct vec hosts = routes_by_host(a, r);

	vec_foreach (const struct route *, host_route, &hosts)
		if (!meta_label(object,
			    claim_label(a, (struct claim){ r->kind, host_route->host, path })))
			return false;
	return true;
}

/* ---- allowedHosts ---- */

/* Returns the first base path that allowedHosts does not give to the API's namespace, or NULL. */
static const char *forbidden_path(const struct inputs *in, const struct route *r)
{
	const bool is_shared = str_eq(r->host, route_kind_find(r->kind)->common_host(in));

	for (size_t i = 0; i < r->n_paths; i++)
		if (!conf_host_is_allowed(&in->conf, in->ns, r->host,
			    routes_resource_path(r->paths[i]), is_shared))
			return r->paths[i];
	return NULL;
}

struct check claims_allowed_check(const struct inputs *in, const struct route *r)
{
	const struct vec hosts = routes_by_host(in->arena, r);
	const char *refused = NULL;
	bool has_paths = false;
	size_t n = 0;

	vec_foreach (const struct route *, host_route, &hosts) {
		const char *path = forbidden_path(in, host_route);

		if (!path)
			continue;
		if (str_eq(host_route->host, HTTPROUTE_ANY_HOST))
			return check_failed(in->arena, COND_EXPOSED, REASON_REF_NOT_PERMITTED,
				PATIENCE_NONE,
				"allowedHosts refuses an HTTPRoute without a host; set spec.httpRoute.hostnames, or ask "
				"the operator's administrator to set host in ConfigMap gateway-configs");
		if (conf_host_find_path_entry(&in->conf, in->ns, host_route->host))
			has_paths = true;
		else
			path = "";
		refused = arena_printf(in->arena, "%s%s%s%s", n > 0 ? refused : "",
			n > 0 ? ", " : "", host_route->host, path);
		n++;
	}
	if (n == 0)
		return CHECK_NONE;
	return check_failed(in->arena, COND_EXPOSED, REASON_REF_NOT_PERMITTED, PATIENCE_NONE,
		"namespace \"%s\" may not serve %s; ask the operator's administrator to add %s to "
		"allowedHosts in ConfigMap controller-config, or choose another host%s",
		in->ns, refused, n > 1 ? "them" : "it", has_paths ? " or base path" : "");
}
