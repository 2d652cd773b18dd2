#include "api-svc/expose/expose.h"

#include "api-svc/expose/routes.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define CLAIM_LABEL "apim.wso2.com/claim-"

enum {
	CLAIM_DIGITS = 16,
	MAX_DEPTH = 8,	      /* each path above a base path costs a request to the API server */
	LOOK_AGAIN_MS = 2000, /* somebody may have claimed the same at the same moment */
};

static const enum kind kinds[] = { KIND_INGRESS, KIND_ROUTE, KIND_VIRTUAL_SERVICE };

/* ---- claims ---- */

static const char *claim_key(struct arena *a, const char *host, const char *path)
{
	char *text = arena_printf(a, "%s %s", host, path);

	return arena_printf(a, CLAIM_LABEL "%.*s", CLAIM_DIGITS, sha256_hex(a, text, strlen(text)));
}

static const char *selector(struct arena *a, const struct route *r, const char *path)
{
	return arena_printf(a, "%s=true", claim_key(a, r->host, path));
}

/* The route's own paths; then, with tenant isolation, those above them except the root. */
static struct vec contested_paths(const struct inputs *in, const struct route *r)
{
	struct arena *a = in->arena;
	struct vec ret = { 0 };

	for (size_t i = 0; i < r->n_paths; i++)
		vec_add(a, &ret, arena_dup(a, r->paths[i]));
	for (size_t i = 0; i < r->n_paths && in->conf.tenant_isolation; i++)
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
	const bool is_shared = str_eq(r->host, routes_common_host(in, r->kind));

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

/* A claim that is added to an existing object gets its time as an annotation. */
static struct json *with_claims(struct plan *p, const struct inputs *in, const struct route *r)
{
	struct arena *a = p->arena;
	const struct json *live = world_get(p->world, r->kind, in->ns, r->name);
	struct json *body = json_dup(a, r->body);
	struct json *meta = json_sub(a, body, "metadata");

	for (size_t i = 0; i < r->n_paths; i++) {
		const char *key = claim_key(a, r->host, r->paths[i]);
		const char *since = meta_annotation(live, key);

		if (live && !has_claim(live, key)) {
			since = clock_rfc3339(a, p->world->now_s * 1000);
			plan_requeue(p, LOOK_AGAIN_MS);
		}
		json_set_str(a, json_sub(a, meta, "labels"), key, "true");
		if (since)
			json_set_str(a, json_sub(a, meta, "annotations"), key, since);
	}
	return body;
}

/* When the object made the last of the route's claims. */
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

/* The route with only that path, or with only those below it. */
static struct route route_part(
	struct arena *a, const struct route *r, const char *path, bool is_above)
{
	const char **paths = arena_alloc(a, r->n_paths * sizeof(*paths));
	struct route part = { r->kind, r->name, r->host, paths, 0, NULL };

	for (size_t i = 0; i < r->n_paths; i++)
		if (is_above ? str_starts(r->paths[i], arena_printf(a, "%s/", path))
			     : str_eq(r->paths[i], path))
			paths[part.n_paths++] = r->paths[i];
	return part;
}

static struct ref owner(const struct object *o, const char **ret_uid)
{
	json_foreach (r, json_path(o->json, "metadata", "ownerReferences", NULL)) {
		if (!str_eq(json_get_str(r, "kind"), kind_info(KIND_API)->kind))
			continue;
		*ret_uid = json_get_str(r, "uid");
		return (struct ref){ KIND_API, o->ref.ns, json_get_str(r, "name") };
	}
	return (struct ref){ KIND_NONE, NULL, NULL };
}

/* Our object, if it has all claims of the route already. */
static const struct object *holder_of_paths(const struct inputs *in, const struct route *r)
{
	const struct object *o = world_find(in->world, r->kind, in->ns, r->name);

	for (size_t i = 0; o && i < r->n_paths; i++)
		if (!has_claim(o->json, claim_key(in->arena, r->host, r->paths[i])))
			return NULL;
	return o;
}

/* Somebody else's object with one of the same claims that goes before ours. */
struct rival {
	const struct object *object;
	const char *path;
};

/* Of two claims of the same second, that of the object whose name comes first. */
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

static bool find_rival(const struct inputs *in, const struct route *r, const char *path,
	bool is_above, bool (*counts)(const struct inputs *, const struct object *),
	struct rival *ret)
{
	const struct world_list *l =
		world_list(in->world, r->kind, NULL, selector(in->arena, r, path));
	const struct ref own = { r->kind, in->ns, r->name };
	const struct route part = route_part(in->arena, r, path, is_above);
	const struct object *ours = is_above ? holder_of_paths(in, &part) : NULL;

	if (!l)
		return false;
	vec_foreach (const struct object *, o, &l->items)
		if (ref_eq(o->ref, own) && !is_above)
			ours = o;
	vec_foreach (const struct object *, o, &l->items) {
		if (ref_eq(o->ref, own) || (is_above && str_eq(o->ref.ns, in->ns)) ||
			!claim_is_earlier(in->arena, o, path, ours, &part) || !counts(in, o))
			continue;
		*ret = (struct rival){ o, path };
		return true;
	}
	return false;
}

static bool has_owner(const struct inputs *in UNUSED, const struct object *o)
{
	const char *uid = NULL;

	return owner(o, &uid).kind == KIND_API;
}

/* An object outlives its API for a moment. */
static bool is_alive(const struct inputs *in, const struct object *o)
{
	const char *uid = NULL;
	struct ref api = owner(o, &uid);
	const struct json *json = world_get(in->world, api.kind, api.ns, api.name);

	return json && !meta_deleting(json) && str_eq(meta_uid(json), uid) &&
	       !(str_eq(api.ns, in->ns) && str_eq(api.name, in->name));
}

static bool has_rival(const struct inputs *in, const struct route *r, struct rival *ret)
{
	const struct vec paths = contested_paths(in, r);

	for (size_t i = 0; i < paths.n; i++)
		if (find_rival(in, r, paths.at[i], i >= r->n_paths, is_alive, ret))
			return true;
	return false;
}

/* ---- needs ---- */

static void need_rivals(const struct inputs *in, const struct route *r, struct needs *n)
{
	const struct vec paths = contested_paths(in, r);
	struct rival rival;

	for (size_t i = 0; i < paths.n; i++) {
		const char *uid = NULL;
		struct ref api;

		need_list(n, r->kind, NULL, selector(in->arena, r, paths.at[i]));
		if (!find_rival(in, r, paths.at[i], i >= r->n_paths, has_owner, &rival))
			continue;
		api = owner(rival.object, &uid);
		need_input(n, KIND_API, api.ns, api.name);
	}
}

/* Whether a kind is served is known when one of it was asked for. */
static bool is_served(const struct inputs *in, const struct route *r)
{
	const struct object *o = world_find(in->world, r->kind, in->ns, r->name);

	return o && !o->no_kind;
}

static struct ref istio_gateway(const struct inputs *in)
{
	const char *text = in->conf.istio.gateway;
	const char *slash = strchr(text, '/');

	if (!slash)
		return (struct ref){ KIND_ISTIO_GATEWAY, in->ns, text };
	return (struct ref){ KIND_ISTIO_GATEWAY,
		arena_dupn(in->arena, text, (size_t)(slash - text)), slash + 1 };
}

/* Before that, names are those of the defaults. */
static bool conf_is_read(const struct inputs *in)
{
	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		if (inputs_use(in, o) && !world_find(in->world, KIND_CONFIG_MAP,
						 in->world->system_ns, conf_object_name(o)))
			return false;
	return true;
}

void expose_need(const struct inputs *in, struct needs *n)
{
	struct vec wanted = { 0 };

	json_foreach (c, json_path(in->world->root, "status", "children", NULL))
		for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
			if (kind_by_name(json_get_str(c, "kind")) == kinds[i])
				need_child(n, kinds[i], in->ns, json_get_str(c, "name"));
	if (conf_is_read(in))
		routes_wanted(in, &wanted);
	vec_foreach (const struct route *, r, &wanted) {
		struct ref gateway = istio_gateway(in);

		need_child(n, r->kind, in->ns, r->name);
		if (!is_served(in, r))
			continue;
		need_rivals(in, r, n);
		if (r->kind == KIND_INGRESS)
			need_input(n, KIND_SECRET, in->ns, in->conf.ingress.tls_secret);
		if (r->kind == KIND_VIRTUAL_SERVICE)
			need_input(n, KIND_ISTIO_GATEWAY, gateway.ns, gateway.name);
	}
}

/* ---- apply ---- */

static bool is_wanted(const struct plan *p, struct ref ref)
{
	vec_foreach (const struct plan_apply *, x, &p->applies)
		if (ref_eq(ref_of(x->body), ref))
			return true;
	return false;
}

/* While a new host is refused, callers keep the former one, as long as that is allowed. */
static bool is_former_host(
	const struct inputs *in, const struct vec *wanted, const struct json *live)
{
	const struct route former = routes_read(in->arena, live);

	vec_foreach (const struct route *, r, wanted)
		if (r->kind == former.kind && str_eq(r->name, former.name))
			return !str_eq(r->host, former.host) && !forbidden_path(in, &former);
	return false;
}

/* An OpenShift Route has one base path, so a former path is an object of its own. */
static bool is_former_path(const struct inputs *in, const struct json *live)
{
	const struct route former = routes_read(in->arena, live);

	return former.kind == KIND_ROUTE && in->conf.mode == OPERATOR_ROUTE &&
	       str_eq(former.host, in->conf.route.host) && !forbidden_path(in, &former);
}

/* The route with the paths that its live object has claimed, as far as they are still allowed. */
static struct route with_former_paths(const struct inputs *in, const struct route *r)
{
	const struct json *live = world_get(in->world, r->kind, in->ns, r->name);
	const struct route former = live ? routes_read(in->arena, live) : *r;
	struct route all = *r;

	for (size_t i = 0; i < former.n_paths; i++) {
		const struct route more = routes_extend(in, &all, former.paths[i]);

		if (has_claim(live, claim_key(in->arena, r->host, former.paths[i])) &&
			!forbidden_path(in, &more))
			all = more;
	}
	return all;
}

static void delete_the_rest(
	struct plan *p, const struct inputs *in, const struct vec *wanted, bool rolled_out)
{
	json_foreach (c, json_path(p->world->root, "status", "children", NULL))
		for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
			struct ref ref = { kinds[i], in->ns, json_get_str(c, "name") };
			const struct json *live = world_get(p->world, ref.kind, ref.ns, ref.name);

			if (kind_by_name(json_get_str(c, "kind")) == kinds[i] && live &&
				!is_wanted(p, ref) && !is_former_host(in, wanted, live) &&
				(rolled_out || !is_former_path(in, live)))
				plan_delete(p, ref, meta_uid(live));
		}
}

void expose_apply(struct plan *p, const struct inputs *in, bool rolled_out)
{
	struct vec wanted = { 0 };

	routes_wanted(in, &wanted);
	vec_foreach (const struct route *, r, &wanted) {
		const struct route served = rolled_out ? *r : with_former_paths(in, r);
		struct rival rival;
		struct child c;

		if (!is_served(in, r) || forbidden_path(in, r) || has_rival(in, r, &rival))
			continue;
		plan_apply(p, with_claims(p, in, &served), 0);
		if (!world_child(p->world, r->kind, r->name, &c))
			plan_requeue(p, LOOK_AGAIN_MS);
	}
	delete_the_rest(p, in, &wanted, rolled_out);
}

/* ---- condition Exposed ---- */

enum {
	UNSERVED_S = 60,
};

static struct check forbidden_check(const struct route *r, const struct inputs *in)
{
	return check_failed(in->arena, COND_EXPOSED, REASON_REF_NOT_PERMITTED, PATIENCE_NONE,
		"namespace \"%s\" may not serve %s%s; ask the operator's administrator to add it to "
		"allowedHosts in ConfigMap controller-config, or choose another host or base path",
		in->ns, r->host, forbidden_path(in, r));
}

static struct check refusal_check(const struct route *r, const struct inputs *in)
{
	const struct kind_info *info = kind_info(r->kind);
	struct ref gateway = istio_gateway(in);
	struct rival rival;

	if (!is_served(in, r))
		return check_again(
			check_failed(in->arena, COND_EXPOSED, REASON_KIND_NOT_SERVED, PATIENCE_NONE,
				"the cluster does not serve %s of %s, which operatorMode %s of ConfigMap controller-config needs; "
				"install it or choose another mode",
				info->kind, info->api_version, operator_mode_name(in->conf.mode)),
			UNSERVED_S);
	if (forbidden_path(in, r))
		return forbidden_check(r, in);
	if (has_rival(in, r, &rival)) {
		const char *uid = NULL;
		struct ref api = owner(rival.object, &uid);

		return check_failed(in->arena, COND_EXPOSED, REASON_BASE_PATH_CONFLICT,
			PATIENCE_PRUNE,
			"%s%s is taken by API \"%s\" of namespace \"%s\"; give one of them another base path or host",
			r->host, rival.path, api.name, api.ns);
	}
	if (r->kind == KIND_VIRTUAL_SERVICE && !str_eq(gateway.name, "mesh") &&
		!world_get(in->world, gateway.kind, gateway.ns, gateway.name))
		return check_failed(in->arena, COND_EXPOSED, REASON_GATEWAY_NOT_FOUND,
			PATIENCE_LATE,
			"Istio's Gateway \"%s\" not found in namespace \"%s\"; create it, or correct gatewayName in "
			"ConfigMap istio-configs",
			gateway.name, gateway.ns);
	if (r->kind == KIND_INGRESS && in->conf.ingress.tls_secret &&
		!world_get(in->world, KIND_SECRET, in->ns, in->conf.ingress.tls_secret))
		return check_failed(in->arena, COND_EXPOSED, REASON_SECRET_NOT_FOUND, PATIENCE_LATE,
			"Secret \"%s\" not found in namespace \"%s\"; create it with the certificate of %s, or correct tlsSecretName in ConfigMap ingress-configs",
			in->conf.ingress.tls_secret, in->ns, r->host);
	return CHECK_NONE;
}

static struct check route_check(const struct route *r, const struct inputs *in)
{
	const struct json *live = world_get(in->world, r->kind, in->ns, r->name);
	const char *state = child_state(in->arena, r->kind, live);
	const struct check refusal = refusal_check(r, in);

	if (refusal.type)
		return refusal;
	if (r->kind == KIND_VIRTUAL_SERVICE)
		return check_ok(in->arena, COND_EXPOSED, REASON_APPLIED,
			"VirtualService %s routes traffic from Gateway %s for host %s", r->name,
			in->conf.istio.gateway, r->host);
	if (r->kind == KIND_INGRESS && *state)
		return check_ok(in->arena, COND_EXPOSED, REASON_ADDRESS_ASSIGNED,
			"Ingress %s serves host %s at %s", r->name, r->host, state);
	if (r->kind == KIND_INGRESS)
		return check_failed(in->arena, COND_EXPOSED, REASON_ADDRESS_PENDING, PATIENCE_NONE,
			"Ingress %s has no address yet; check that an ingress controller runs",
			r->name);
	if (str_eq(state, "Admitted"))
		return check_ok(in->arena, COND_EXPOSED, REASON_ADDRESS_ASSIGNED,
			"host %s is served by Route %s", r->host, r->name);
	return check_failed(in->arena, COND_EXPOSED, REASON_NOT_ADMITTED, PATIENCE_LATE,
		"Route %s %s", r->name,
		*state ? "was rejected by the router; see kubectl describe route"
		       : "is not admitted by a router yet");
}

/* While nothing is rolled out, what was true of the last rollout still is. */
static struct check stored_check(struct plan *p)
{
	const struct json *status = json_get(p->world->root, "status");
	const char *reason = json_get_str(status_condition(p->world->root, COND_EXPOSED), "reason");

	json_set_str(p->arena, p->status, "endpoint", json_get_str(status, "endpoint"));
	if (!json_get(p->status, "endpoint"))
		json_set_str(p->arena, p->status, "endpoint", "<pending>");
	if (!reason)
		return check_progressing(
			p->arena, COND_EXPOSED, REASON_NOT_STARTED, "no gateway was started yet");
	return status_check(
		KIND_API, p->world->root, condition_rule(KIND_API, COND_EXPOSED, reason));
}

static bool is_applied(const struct plan *p)
{
	return is_wanted(
		p, (struct ref){ KIND_SERVICE, p->world->root_ref.ns, p->world->root_ref.name });
}

/* A refused API keeps its gateway, but no host that the administrator has taken from it. */
static struct check withdraw_forbidden(struct plan *p, const struct inputs *in)
{
	struct check found = CHECK_NONE;

	json_foreach (c, json_path(p->world->root, "status", "children", NULL))
		for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
			const struct json *live =
				world_get(p->world, kinds[i], in->ns, json_get_str(c, "name"));
			struct route r;

			if (kind_by_name(json_get_str(c, "kind")) != kinds[i] || !live)
				continue;
			r = routes_read(p->arena, live);
			if (!forbidden_path(in, &r))
				continue;
			plan_delete(p, ref_of(live), meta_uid(live));
			json_set_str(p->arena, p->status, "endpoint", "<pending>");
			found = forbidden_check(&r, in);
		}
	return found;
}

/* The first route that is not ok is the result. */
struct check expose_check(struct plan *p, const struct inputs *in)
{
	struct check c = is_applied(p) ? CHECK_NONE : withdraw_forbidden(p, in);
	struct vec wanted = { 0 };

	if (c.type || !routes_are_wanted(in))
		return c;
	routes_wanted(in, &wanted);
	if (!is_applied(p) || wanted.n == 0)
		return stored_check(p);
	vec_foreach (const struct route *, r, &wanted) {
		c = route_check(r, in);
		json_set_str(p->arena, p->status, "endpoint",
			str_eq(c.reason, REASON_BASE_PATH_CONFLICT) || forbidden_path(in, r)
				? "<pending>"
				: r->host);
		if (c.state != CHECK_OK)
			break;
	}
	return c;
}
