#include "api-svc/expose/expose.h"

#include "api-svc/expose/alb.h"
#include "api-svc/expose/claim_records.h"
#include "api-svc/expose/claims.h"
#include "api-svc/expose/ingress.h"
#include "api-svc/expose/member_routes.h"
#include "api-svc/expose/reach.h"
#include "api-svc/expose/route_kinds.h"
#include "api-svc/expose/routes.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* An entry of status.children; KIND_NONE if it is no route. */
static struct ref child_route(const struct inputs *in, const struct json *child)
{
	const enum kind kind = kind_by_name(json_get_str(child, "kind"));

	return (struct ref){ route_kind_find(kind) ? kind : KIND_NONE, in->ns,
		json_get_str(child, "name") };
}

/* NULL: it is missing, or no route. */
static const struct json *child_route_get(const struct inputs *in, const struct json *child)
{
	const struct ref ref = child_route(in, child);

	return ref.kind == KIND_NONE ? NULL : world_get(in->world, ref.kind, ref.ns, ref.name);
}

/* `gateway` is the SharedGateway to which the route leads, or NULL for the API's own pods. */
static struct check allowed_check(
	const struct inputs *in, const char *gateway, const struct route *r)
{
	const struct check c = claims_allowed_check(in, r);

	return c.type ? c : member_route_check(in, gateway, r);
}

static bool is_allowed(const struct inputs *in, const struct route *r)
{
	return !allowed_check(in, in->api.shared_gateway, r).type;
}

/* ---- needs ---- */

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

	json_foreach (c, json_path(in->world->root, "status", "children", NULL)) {
		const struct ref ref = child_route(in, c);

		if (ref.kind != KIND_NONE)
			need_child(n, ref.kind, ref.ns, ref.name);
		if (child_route_get(in, c)) {
			const struct route live = routes_read(in->arena, child_route_get(in, c));

			claims_need(in, &live, n);
		}
	}
	/* A new API inherits the records of a namesake whose deletion was never reconciled. */
	if (routes_are_wanted(in) || claim_records_were_read(in->world) ||
		claim_records_have_moved(in->world) ||
		!status_condition(in->world->root, COND_ACCEPTED))
		claim_records_need_own(in->world, n);
	serving_pods_need(in, n);
	if (conf_is_read(in))
		routes_wanted(in, &wanted);
	vec_foreach (const struct route *, r, &wanted) {
		const struct route_kind *k = route_kind_find(r->kind);

		need_child(n, r->kind, in->ns, r->name);
		if (!route_kind_is_served(in, r))
			continue;
		claims_need(in, r, n);
		if (k->need)
			k->need(in, n);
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

static bool hosts_eq(struct arena *a, const struct route *x, const struct route *y)
{
	const struct vec xs = routes_by_host(a, x);
	const struct vec ys = routes_by_host(a, y);

	for (size_t i = 0; i < xs.n && xs.n == ys.n; i++)
		if (!str_eq(((const struct route *)xs.at[i])->host,
			    ((const struct route *)ys.at[i])->host))
			return false;
	return xs.n == ys.n;
}

/* While a new host is refused, callers keep the former one, as long as that is allowed. */
static bool is_former_host(
	const struct inputs *in, const struct vec *wanted, const struct json *live)
{
	const struct route former = routes_read(in->arena, live);

	vec_foreach (const struct route *, r, wanted)
		if (r->kind == former.kind && str_eq(r->name, former.name))
			return !hosts_eq(in->arena, r, &former) && is_allowed(in, &former) &&
			       !claims_conflict_check(in, &former).type;
	return false;
}

/* An OpenShift Route has one base path, and an Ingress for AWS those of one depth. A former path
 * can therefore be an object of its own. */
static bool is_former_path(const struct inputs *in, const struct json *live)
{
	const struct route former = routes_read(in->arena, live);
	const struct route_kind *k = route_kind_find(former.kind);
	const bool is_part = former.kind == KIND_INGRESS
				     ? alb_is_used(in) && str_eq(former.host, ingress_host(in))
				     : k->has_one_path && str_eq(former.host, k->common_host(in));

	return is_part && k->is_wanted(in) && is_allowed(in, &former) &&
	       !claims_conflict_check(in, &former).type;
}

/* The route with the paths that its live object has claimed, as far as they are still allowed. */
static struct route with_former_paths(const struct inputs *in, const struct route *r)
{
	const struct json *live = world_get(in->world, r->kind, in->ns, r->name);
	const struct route former = live ? routes_read(in->arena, live) : *r;
	struct route all = *r;

	for (size_t i = 0; i < former.n_paths; i++) {
		const struct route more = routes_extend(in, &all, former.paths[i]);

		if (claims_are_held(in->arena, live, r, former.paths[i]) && is_allowed(in, &more) &&
			!claims_conflict_check(in, &more).type)
			all = more;
	}
	return all;
}

static struct check route_check(const struct route *r, const struct inputs *in);

/* In a handover, running pods may lack the port or the certificate that the object is to use. */
static bool awaits_pods(const struct inputs *in, const struct route *r)
{
	const struct json *live = world_get(in->world, r->kind, in->ns, r->name);
	struct child recorded;

	if (!routes_are_handed_over(in) || !world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name))
		return false;
	return live ? !str_eq(routes_port(live), routes_port(r->body))
		    : !world_child(in->world, r->kind, r->name, &recorded);
}

/* In a handover, callers keep an object until all that replace it serve. */
static bool is_not_replaced_yet(const struct plan *p, const struct inputs *in,
	const struct vec *wanted, const struct json *live)
{
	const struct route former = routes_read(in->arena, live);

	if (!routes_are_handed_over(in) || !is_allowed(in, &former) ||
		claims_conflict_check(in, &former).type)
		return false;
	vec_foreach (const struct route *, r, wanted)
		if (!plan_apply_find(p, r->kind, r->name) || route_check(r, in).state != CHECK_OK)
			return true;
	return false;
}

static bool must_stay(const struct plan *p, const struct inputs *in, const struct vec *wanted,
	const struct json *live, bool rolled_out)
{
	return is_former_host(in, wanted, live) || is_not_replaced_yet(p, in, wanted, live) ||
	       (!rolled_out && is_former_path(in, live));
}

static void delete_the_rest(
	struct plan *p, const struct inputs *in, const struct vec *wanted, bool rolled_out)
{
	json_foreach (c, json_path(p->world->root, "status", "children", NULL)) {
		const struct ref ref = child_route(in, c);
		const struct json *live = child_route_get(in, c);

		if (ref.kind == KIND_NONE || is_wanted(p, ref) ||
			(live && must_stay(p, in, wanted, live, rolled_out)))
			continue;
		if (live)
			plan_delete(p, ref, meta_uid(live));
		/* The next reconcile drops the route's dependencies, whoever has deleted it. */
		plan_requeue(p, 1);
	}
}

void expose_apply(struct plan *p, const struct inputs *in, bool rolled_out)
{
	struct vec wanted = { 0 };

	if (!member_routes_are_admitted(in))
		return;
	routes_wanted(in, &wanted);
	vec_foreach (const struct route *, r, &wanted) {
		const struct route served = rolled_out ? *r : with_former_paths(in, r);

		if (route_kind_find(r->kind)->served_check(in, r).type || !is_allowed(in, r) ||
			claims_conflict_check(in, r).type || (!rolled_out && awaits_pods(in, r)))
			continue;
		plan_apply(p, claims_add(p->arena, &served), 0);
	}
	delete_the_rest(p, in, &wanted, rolled_out);
}

/* ---- claims ---- */

static bool is_deleted(const struct plan *p, struct ref ref)
{
	vec_foreach (const struct plan_delete *, d, &p->deletes)
		if (ref_eq(d->ref, ref))
			return true;
	return false;
}

static void route_append(struct arena *a, struct vec *routes, const struct json *object)
{
	struct route *r = arena_alloc(a, sizeof(*r));

	*r = routes_read(a, object);
	vec_add(a, routes, r);
}

/* Returns the routes (struct route *) that the API has once the plan is carried out. */
static struct vec resulting_routes(const struct plan *p, const struct inputs *in)
{
	struct vec routes = { 0 };

	vec_foreach (const struct plan_apply *, x, &p->applies)
		if (route_kind_find(ref_of(x->body).kind))
			route_append(p->arena, &routes, x->body);
	json_foreach (c, json_path(p->world->root, "status", "children", NULL)) {
		const struct ref ref = child_route(in, c);

		if (child_route_get(in, c) && !is_wanted(p, ref) && !is_deleted(p, ref))
			route_append(p->arena, &routes, child_route_get(in, c));
	}
	return routes;
}

void expose_update_claims(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	struct vec routes = resulting_routes(p, in);

	vec_foreach (const struct route *, r, &routes)
		claims_record(p, in, r);
	/* A restored API keeps its claims while it waits for its documents, image or route. */
	routes_wanted(in, &routes);
	claims_release(p, in, inputs_are_valid(in) || !routes_are_wanted(in) ? &routes : NULL);
}

/* ---- condition Exposed ---- */

enum {
	UNSERVED_S = 60,
};

static struct check refusal_check(const struct route *r, const struct inputs *in)
{
	const struct route_kind *k = route_kind_find(r->kind);
	const struct check unserved = k->served_check(in, r);
	const struct check allowed = allowed_check(in, in->api.shared_gateway, r);
	const struct check conflict = claims_conflict_check(in, r);

	if (unserved.type)
		return check_again(unserved, UNSERVED_S);
	if (allowed.type)
		return allowed;
	if (conflict.type)
		return conflict;
	return k->refs_check ? k->refs_check(in, r) : CHECK_NONE;
}

static struct check route_check(const struct route *r, const struct inputs *in)
{
	const struct check refusal = refusal_check(r, in);

	return refusal.type ? refusal : route_kind_find(r->kind)->check(in, r);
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

/* A refused API keeps its gateway, but no host that the administrator has taken from it, no
 * path of another API, and no route that bypasses a policy. */
static struct check withdraw_forbidden(struct plan *p, const struct inputs *in)
{
	struct check found = CHECK_NONE;

	json_foreach (c, json_path(p->world->root, "status", "children", NULL)) {
		const struct json *live = child_route_get(in, c);
		struct route r;

		if (!live)
			continue;
		r = routes_read(p->arena, live);
		struct check refusal = check_worse(allowed_check(in, in->gateways.routed, &r),
			reach_withheld_check(in, COND_EXPOSED, r.kind));

		if (!refusal.type)
			refusal = claims_conflict_check(in, &r);
		if (!refusal.type)
			continue;
		plan_delete(p, ref_of(live), meta_uid(live));
		json_set_str(p->arena, p->status, "endpoint", "<pending>");
		found = refusal;
	}
	return found;
}

static const char *route_endpoint(const struct inputs *in, const struct route *r, struct check c)
{
	const struct route_kind *k = route_kind_find(r->kind);
	const char *host = k->endpoint ? k->endpoint(in, r) : r->host;

	return host && is_allowed(in, r) && !str_eq(c.reason, REASON_BASE_PATH_CONFLICT)
		       ? host
		       : "<pending>";
}

/* The first route that is not ok is the result. */
struct check expose_check(struct plan *p, const struct inputs *in)
{
	const bool is_current = is_applied(p) && member_routes_are_admitted(in);
	struct check c = is_current ? CHECK_NONE : withdraw_forbidden(p, in);
	struct vec wanted = { 0 };

	/* Pods may serve a base path just before the SharedGateway's status lists it. */
	if (!is_current && is_applied(p) && plan_check_get(p, COND_PROGRAMMED)->state == CHECK_OK)
		plan_revisit(p, 1);
	if (c.type || !routes_are_wanted(in))
		return c;
	routes_wanted(in, &wanted);
	if (!is_current || wanted.n == 0)
		return stored_check(p);
	vec_foreach (const struct route *, r, &wanted) {
		c = route_check(r, in);
		if (!refusal_check(r, in).type && !plan_apply_find(p, r->kind, r->name) &&
			awaits_pods(in, r))
			c = check_progressing(p->arena, COND_EXPOSED, REASON_NOT_ADMITTED,
				"%s %s waits for the rollout of the gateway's pods",
				kind_info(r->kind)->kind, r->name);
		json_set_str(p->arena, p->status, "endpoint", route_endpoint(in, r, c));
		if (c.state != CHECK_OK)
			break;
	}
	return c;
}
