/* A claim is a label on the API's route object, such as its Ingress. The label's name contains a
 * hash of the host and the base path, so a list with that label selector finds all claimants in the
 * cluster. The time of a claim is the object's creation, or else an annotation with the label's
 * name. */
#include "api-svc/expose/claims.h"

#include "api-svc/expose/httproute.h"
#include "api-svc/expose/route_kinds.h"
#include "api-svc/expose/routes.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/orphan.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define CLAIM_LABEL "apim.wso2.com/claim-"

enum {
	CLAIM_DIGITS = 16,
	MAX_DEPTH = 8, /* each path above a base path costs a request to the API server */
};

/* Returns the name of the label that claims a path on a host. */
static const char *claim_key(struct arena *a, const char *host, const char *path)
{
	char *text = arena_printf(a, "%s %s", host, path);

	return arena_printf(a, CLAIM_LABEL "%.*s", CLAIM_DIGITS, sha256_hex(a, text, strlen(text)));
}

static const char *claim_selector(struct arena *a, const struct route *r, const char *path)
{
	return arena_printf(a, "%s=true", claim_key(a, r->host, path));
}

/* Returns the paths on which another API's claim would conflict. The route's own paths come first.
 * Under tenant isolation their ancestors follow, such as /shop for /shop/v1, but not "/". */
static struct vec contested_paths(const struct inputs *in, const struct route *r)
{
	struct arena *a = in->arena;
	struct vec ret = { 0 };

	for (size_t i = 0; i < r->n_paths; i++)
		vec_add(a, &ret, arena_dup(a, r->paths[i]));
	if (!in->conf.tenant_isolation)
		return ret;
	for (size_t i = 0; i < r->n_paths; i++)
		for (size_t n = 0, depth = 0; r->paths[i][n] && depth < MAX_DEPTH; n++)
			if (n > 0 && r->paths[i][n] == '/') {
				vec_add(a, &ret, arena_dupn(a, r->paths[i], n));
				depth++;
			}
	return ret;
}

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

static bool has_claim(const struct json *object, const char *key)
{
	return meta_label(object, key) != NULL;
}

/* Adds the labels for one host. A claim that is added to an existing object gets its time as an
 * annotation. */
static void host_claims_add(
	struct plan *p, const struct inputs *in, const struct route *r, struct json *meta)
{
	struct arena *a = p->arena;
	const struct json *live = world_get(p->world, r->kind, in->ns, r->name);

	for (size_t i = 0; i < r->n_paths; i++) {
		const char *key = claim_key(a, r->host, r->paths[i]);
		const char *since = meta_annotation(live, key);

		if (live && !has_claim(live, key)) {
			since = clock_rfc3339(a, p->world->now_s * 1000);
			plan_requeue(p, CLAIM_RECHECK_MS);
		}
		json_set_str(a, json_sub(a, meta, "labels"), key, "true");
		if (since)
			json_set_str(a, json_sub(a, meta, "annotations"), key, since);
	}
}

/* Returns when the object made the last of the route's claims. */
static const char *claimed_at(struct arena *a, const struct object *o, const struct route *r)
{
	const char *last = json_str(json_path(o->json, "metadata", "creationTimestamp", NULL));

	for (size_t i = 0; i < r->n_paths; i++) {
		const char *since = meta_annotation(o->json, claim_key(a, r->host, r->paths[i]));

		if (since && (!last || strcmp(since, last) > 0))
			last = since;
	}
	return last ? last : "";
}

/* Returns the route reduced to that path or, if is_ancestor is set, to the paths below it. */
static struct route route_part(
	struct arena *a, const struct route *r, const char *path, bool is_ancestor)
{
	const char **paths = arena_alloc(a, r->n_paths * sizeof(*paths));
	struct route part = { .kind = r->kind, .name = r->name, .host = r->host, .paths = paths };

	for (size_t i = 0; i < r->n_paths; i++)
		if (is_ancestor ? str_starts(r->paths[i], arena_printf(a, "%s/", path))
				: str_eq(r->paths[i], path))
			paths[part.n_paths++] = r->paths[i];
	return part;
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

/* Returns this API's live route object if it already claims all paths of r, or else NULL. */
static const struct object *holder_of_paths(const struct inputs *in, const struct route *r)
{
	const struct object *o = world_find(in->world, r->kind, in->ns, r->name);

	for (size_t i = 0; o && i < r->n_paths; i++)
		if (!has_claim(o->json, claim_key(in->arena, r->host, r->paths[i])))
			return NULL;
	return o;
}

/* Another API's object with an earlier claim on one of our paths. */
struct rival {
	const struct object *object;
	const char *path;
};

/* Returns whether `other` claimed `path` before `ours` claimed the paths of `part`. `ours` is NULL
 * if this API has no such claim yet. Object names break a tie. */
static bool claim_is_earlier(struct arena *a, const struct object *other, const char *path,
	const struct object *ours, const struct route *part)
{
	const struct route theirs = { .host = part->host, .paths = &path, .n_paths = 1 };
	int order;

	if (!ours)
		return true;
	order = strcmp(claimed_at(a, other, &theirs), claimed_at(a, ours, part));
	if (order == 0)
		order = strcmp(ref_text(a, other->ref), ref_text(a, ours->ref));
	return order < 0;
}

/* Finds an object that claimed the path before this API did, and that is_eligible accepts.
 * is_ancestor means that the path is above one of this API's base paths. In that case only objects
 * of other namespaces count. */
static bool find_rival(const struct inputs *in, const struct route *r, const char *path,
	bool is_ancestor, bool (*is_eligible)(const struct inputs *, const struct object *),
	struct rival *ret)
{
	const struct world_list *claimants =
		world_list(in->world, r->kind, NULL, claim_selector(in->arena, r, path));
	const struct ref own = { r->kind, in->ns, r->name };
	const struct route part = route_part(in->arena, r, path, is_ancestor);
	const struct object *ours = is_ancestor ? holder_of_paths(in, &part) : NULL;

	if (!claimants)
		return false;
	/* For one of our own paths, our object is among the claimants. It has no label for an
	 * ancestor, so in that case it was looked up by name above. */
	vec_foreach (const struct object *, o, &claimants->items)
		if (ref_eq(o->ref, own) && !is_ancestor)
			ours = o;
	vec_foreach (const struct object *, o, &claimants->items) {
		if (ref_eq(o->ref, own) || (is_ancestor && str_eq(o->ref.ns, in->ns)))
			continue;
		if (!claim_is_earlier(in->arena, o, path, ours, &part) || !is_eligible(in, o))
			continue;
		*ret = (struct rival){ o, path };
		return true;
	}
	return false;
}

static bool has_owner(const struct inputs *in UNUSED, const struct object *o)
{
	const char *uid = NULL;

	return owning_api(o, &uid).kind == KIND_API;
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

static bool has_rival(const struct inputs *in, const struct route *r, struct rival *ret)
{
	const struct vec paths = contested_paths(in, r);

	/* The paths from index r->n_paths on are ancestors of the route's own paths. */
	for (size_t i = 0; i < paths.n; i++)
		if (find_rival(in, r, paths.at[i], i >= r->n_paths, owner_is_other_live_api, ret))
			return true;
	return false;
}

/* Requests the claimants of each contested path. Once those are read, it also requests the API that
 * owns an earlier claim, to learn whether that API still exists. */
static void need_rivals(const struct inputs *in, const struct route *r, struct needs *n)
{
	const struct vec paths = contested_paths(in, r);
	struct rival rival;

	for (size_t i = 0; i < paths.n; i++) {
		const bool is_ancestor = i >= r->n_paths;
		const char *uid = NULL;
		struct ref api;

		need_list(n, r->kind, NULL, claim_selector(in->arena, r, paths.at[i]));
		if (!find_rival(in, r, paths.at[i], is_ancestor, has_owner, &rival))
			continue;
		api = owning_api(rival.object, &uid);
		need_input(n, KIND_API, api.ns, api.name);
	}
}

void claims_need(const struct inputs *in, const struct route *r, struct needs *n)
{
	const struct vec hosts = routes_by_host(in->arena, r);

	vec_foreach (const struct route *, host_route, &hosts)
		need_rivals(in, host_route, n);
}

struct json *claims_add(struct plan *p, const struct inputs *in, const struct route *r)
{
	const struct vec hosts = routes_by_host(in->arena, r);
	struct json *body = json_dup(p->arena, r->body);

	vec_foreach (const struct route *, host_route, &hosts)
		host_claims_add(p, in, host_route, json_sub(p->arena, body, "metadata"));
	return body;
}

bool claims_are_held(
	struct arena *a, const struct json *object, const struct route *r, const char *path)
{
	const struct vec hosts = routes_by_host(a, r);

	vec_foreach (const struct route *, host_route, &hosts)
		if (!has_claim(object, claim_key(a, host_route->host, path)))
			return false;
	return true;
}

struct check claims_allowed_check(const struct inputs *in, const struct route *r)
{
	const struct vec hosts = routes_by_host(in->arena, r);

	vec_foreach (const struct route *, host_route, &hosts) {
		const char *path = forbidden_path(in, host_route);

		if (path && str_eq(host_route->host, HTTPROUTE_ANY_HOST))
			return check_failed(in->arena, COND_EXPOSED, REASON_REF_NOT_PERMITTED,
				PATIENCE_NONE,
				"allowedHosts refuses an HTTPRoute without a host; set spec.httpRoute.hostnames, or ask "
				"the operator's administrator to set host in ConfigMap gateway-configs");
		if (path)
			return check_failed(in->arena, COND_EXPOSED, REASON_REF_NOT_PERMITTED,
				PATIENCE_NONE,
				"namespace \"%s\" may not serve %s%s; ask the operator's administrator to add it to "
				"allowedHosts in ConfigMap controller-config, or choose another host or base path",
				in->ns, host_route->host, path);
	}
	return CHECK_NONE;
}

struct check claims_conflict_check(const struct inputs *in, const struct route *r)
{
	const struct vec hosts = routes_by_host(in->arena, r);

	vec_foreach (const struct route *, host_route, &hosts) {
		const char *uid = NULL;
		struct rival rival;
		struct ref api;

		if (!has_rival(in, host_route, &rival))
			continue;
		api = owning_api(rival.object, &uid);
		return check_failed(in->arena, COND_EXPOSED, REASON_BASE_PATH_CONFLICT,
			PATIENCE_PRUNE,
			"%s%s is taken by API \"%s\" of namespace \"%s\"; give one of them another base path or host",
			host_route->host, rival.path, api.name, api.ns);
	}
	return CHECK_NONE;
}
