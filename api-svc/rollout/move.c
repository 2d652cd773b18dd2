#include "api-svc/rollout/move.h"

#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/telemetry.h"
#include "api-svc/stage/stage.h"
#include "api-svc/workload/networkpolicy.h"
#include "api-svc/workload/workload.h"
#include "gateway/core/contract/setting.h"
#include "lib/api/gateway_pod.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define STATUS_MOVED_AT "movedAt"

enum {
	/* Proxies learn the Service's new endpoints within this time. The API's own pods then drain
	 * like any deleted pod. */
	OWN_PODS_S = 5,
	/* Shared pods keep running, so the member must outlast their idle connections by this time.
	 */
	IDLE_MARGIN_S = 10,
	POD_CHILDREN = 4,
};

/* Names one of the children that only the API's own pods need. Their stage and mounts are deleted
 * like those of any earlier rollout. */
static struct ref pod_child(const struct inputs *in, size_t i)
{
	const struct ref children[POD_CHILDREN] = {
		{ KIND_HPA, in->ns, workload_hpa_name(in) },
		{ KIND_PDB, in->ns, in->name },
		{ KIND_NETWORK_POLICY, in->ns, networkpolicy_name(in) },
		{ KIND_SECRET, in->ns, telemetry_secret_name(in) },
	};

	return children[i];
}

/* Returns whether a member may still have children that only its own pods need. After the move, a
 * failed reconcile may have created them again from an outdated plan. */
static bool member_may_have_pod_children(const struct inputs *in)
{
	const bool is_retry = in->world->attempt > 1 && meta_generation(in->world->root) > 1;

	return in->gateways.routed && (in->gateways.has_own_pods || is_retry);
}

/* An interrupted reconcile may have created a Deployment that the status does not record. A member
 * finds it by its pods, because a Deployment with the API's name may also be the backend. */
void move_need(const struct inputs *in, struct needs *n)
{
	const struct json *root = in->world->root;
	const char *selector =
		arena_printf(in->arena, "app=%s," LABEL_GATEWAY "=%s", in->name, in->name);
	const struct world_list *pods = world_list(in->world, KIND_POD, in->ns, selector);
	const bool is_edited = json_get_int(json_get(root, "status"), "observedGeneration", 0) !=
			       meta_generation(root);

	if (meta_generation(root) > 1 && name_is_service(in->name) &&
		(is_edited || inputs_are_unsettled(in)))
		need_recent_list(n, KIND_POD, in->ns, selector, NULL);
	if (pods && pods->items.n > 0)
		need_child(n, KIND_DEPLOYMENT, in->ns, in->name);
	for (size_t i = 0; i < POD_CHILDREN && member_may_have_pod_children(in); i++)
		need_child(n, pod_child(in, i).kind, in->ns, pod_child(in, i).name);
}

/* Returns why a load balancer with the default settings may admit callers that the SharedGateway
 * does not, or NULL. Any class or annotation may be the one that makes a load balancer internal. */
static const char *gateway_restriction(const struct inputs *in, const char *gateway)
{
	const struct object *object = world_find(in->world, KIND_SHARED_GATEWAY, in->ns, gateway);
	const struct api spec = gateways_spec(in, gateway);

	if (object && !object->json)
		return "no longer exists, and may have been internal";
	if (spec_declines_balancer(&spec))
		return "has no load balancer";
	if (spec.balancer_ranges.n > 0)
		return "has service.loadBalancerSourceRanges";
	if (spec.balancer_class)
		return "has service.loadBalancerClass";
	return json_len(spec.service_annotations) > 0 ? "has service.annotations" : NULL;
}

void move_validate(struct inputs *in)
{
	const char *former = in->gateways.routed;

	if (!former || in->api.service_type || in->conf.mode != OPERATOR_DEFAULT)
		return;
	const char *restriction = gateway_restriction(in, former);

	if (restriction)
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.service.type",
			"is not set, so the API would get a load balancer that may be public, but it leaves SharedGateway \"%s\", which %s; set it to ClusterIP, or to LoadBalancer beside any restrictions that the API needs",
			former, restriction);
}

/* Returns the offer or the Deployment by which a gateway has the API, or NULL. */
static const struct json *gateway_object(const struct inputs *in, const char *gateway)
{
	return gateway ? gateways_secret(in, gateway) : inputs_own_child(in, KIND_DEPLOYMENT);
}

static bool gateway_has_api(const struct inputs *in, const char *gateway)
{
	return gateway_object(in, gateway) != NULL;
}

bool move_apply_service(struct plan *p, const struct inputs *in, bool is_served)
{
	const char *routed = in->gateways.routed;

	if (is_served || str_eq(routed, in->api.shared_gateway) || !gateway_has_api(in, routed)) {
		plan_apply(p, workload_service(in, in->api.shared_gateway), 0);
		return true;
	}
	/* An existing Service is unchanged, because a member's spec no longer has the fields that
	 * restrict its load balancer. */
	if (!inputs_own_child(in, KIND_SERVICE))
		plan_apply(p, workload_service(in, routed), 0);
	return false;
}

const char *move_destination(const struct plan *p, const struct inputs *in)
{
	const struct plan_apply *service = plan_apply_find(p, KIND_SERVICE, in->name);

	return service ? json_str(json_path(
				 service->body, "spec", "selector", LABEL_SHARED_GATEWAY, NULL))
		       : in->gateways.routed;
}

bool move_has_switched(const struct plan *p, const struct inputs *in)
{
	return str_eq(move_destination(p, in), in->api.shared_gateway);
}

/* Returns the gateways (const char *, or NULL for the API's own pods) that have the API, other than
 * the wanted one. */
static struct vec former_gateways(const struct inputs *in)
{
	struct vec former = { 0 };

	if (in->api.shared_gateway && gateway_has_api(in, NULL))
		vec_add(in->arena, &former, NULL);
	vec_foreach (char *, gateway, &in->gateways.shared)
		if (!str_eq(gateway, in->api.shared_gateway) && gateway_has_api(in, gateway))
			vec_add(in->arena, &former, gateway);
	return former;
}

static void pod_children_delete(struct plan *p, const struct inputs *in)
{
	for (size_t i = 0; i < POD_CHILDREN; i++) {
		const struct ref ref = pod_child(in, i);
		const struct json *live = world_get(in->world, ref.kind, ref.ns, ref.name);
		const char *owner = json_get_str(meta_controller(live), "uid");
		struct child recorded;

		if (world_child(in->world, ref.kind, ref.name, &recorded) ||
			(owner && str_eq(owner, meta_uid(in->world->root))))
			plan_delete(p, ref, meta_uid(live));
	}
}

/* Returns since when the Service has selected the wanted gateway. */
static int64_t moved_at_s(const struct inputs *in)
{
	const struct json *status = json_get(in->world->root, "status");
	const char *wanted = in->api.shared_gateway;
	int64_t since_s;

	if (str_eq(in->gateways.routed, wanted) &&
		str_eq(json_get_str(status, STATUS_SHARED_GATEWAY), wanted) &&
		clock_parse(json_get_str(status, STATUS_MOVED_AT), &since_s))
		return since_s;
	return in->world->now_s;
}

/* Returns when the API is removed from a former gateway. */
static int64_t leave_due_s(const struct inputs *in, const char *gateway)
{
	const struct json *object = gateway_object(in, gateway);
	const struct object *shared = world_find(in->world, KIND_SHARED_GATEWAY, in->ns, gateway);
	const bool is_deleted = shared && !shared->json;
	/* A SharedGateway that is deleted or has never served the API has none of its clients. */
	const bool has_clients = !is_deleted && json_path(object, "data", STAGE_ACCEPTED, NULL);

	if (!has_clients)
		return moved_at_s(in) + OWN_PODS_S;
	return moved_at_s(in) + IDLE_MARGIN_S +
	       setting_idle_seconds(serving_pods_of(in, gateway).trusted_proxies);
}

static void gateway_leave(struct plan *p, const struct inputs *in, const char *gateway)
{
	const struct json *object = gateway_object(in, gateway);
	const int64_t left_s = leave_due_s(in, gateway) - in->world->now_s;

	if (left_s <= 0 && !gateway)
		pod_children_delete(p, in);
	if (left_s <= 0)
		plan_delete(p, ref_of(object), meta_uid(object));
	/* The next reconcile sees the deletion, or marks the Secret with STAGE_LEAVING. */
	plan_revisit(p, left_s <= 0 || str_eq(gateway, in->gateways.routed) ? 1 : left_s);
}

static void destination_record(struct plan *p, const struct inputs *in)
{
	const char *destination = move_destination(p, in);

	vec_foreach (const char *, gateway, &in->gateways.shared)
		if (!str_eq(gateway, in->api.shared_gateway) && !str_eq(gateway, destination) &&
			!gateway_has_api(in, gateway))
			plan_requeue(p, 1); /* to drop the dependency on that gateway */
	json_set_str(p->arena, p->status, STATUS_SHARED_GATEWAY, destination);
}

bool move_finish(struct plan *p, const struct inputs *in)
{
	const struct vec former = former_gateways(in);

	destination_record(p, in);
	if (!in->gateways.has_own_pods)
		pod_children_delete(p, in);
	if (former.n == 0)
		return true;
	if (!move_has_switched(p, in))
		return false;
	json_set_str(p->arena, p->status, STATUS_MOVED_AT,
		clock_rfc3339(p->arena, moved_at_s(in) * 1000));
	vec_foreach (const char *, gateway, &former)
		gateway_leave(p, in, gateway);
	return false;
}

struct check move_check(const struct plan *p, const struct inputs *in)
{
	const struct vec former = former_gateways(in);

	if (former.n == 0 || !move_has_switched(p, in))
		return CHECK_NONE;
	return check_progressing(p->arena, CHECK_LIVE, REASON_MOVING,
		"the API has moved; until %s, calls to its former gateway's own address still get the version from before the move",
		clock_rfc3339(p->arena, leave_due_s(in, former.at[former.n - 1]) * 1000));
}
