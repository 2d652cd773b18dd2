#include "api-svc/rollout/rollout.h"

#include "api-svc/expose/expose.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/image/build.h"
#include "api-svc/image/pinned.h"
#include "api-svc/image/pull_secret.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/membership.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "api-svc/pod/shutdown.h"
#include "api-svc/rollout/backend_wait.h"
#include "api-svc/rollout/drift.h"
#include "api-svc/rollout/member.h"
#include "api-svc/rollout/move.h"
#include "api-svc/rollout/policy_update.h"
#include "api-svc/rollout/stage_secret.h"
#include "api-svc/stage/stage.h"
#include "api-svc/workload/workload.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* On the Deployment: hash of what we want it to be. A live one with another hash is not rolled out
 * yet. */
#define ANNOTATION_SPEC "apim.wso2.com/spec"

static const char *endpoint_pending = "<pending>";

static void need_recorded(const struct world *w, struct needs *n, enum kind kind)
{
	struct child c;

	if (world_child(w, kind, w->root_ref.name, &c))
		need_child(n, kind, w->root_ref.ns, c.name);
}

void rollout_need(const struct inputs *in, struct needs *n)
{
	const struct world *w = in->world;
	struct child service;

	need_recorded(w, n, KIND_DEPLOYMENT);
	deployment_need_pods(w, n);
	/* Its address is recorded; a Service that changes is read by the runtime. */
	if (world_child(w, KIND_SERVICE, w->root_ref.name, &service) && str_empty(service.state))
		need_recorded(w, n, KIND_SERVICE);
	/* A backend's Service of this name would select the gateway's pods. Once it is read, the
	 * runtime refuses the plan before it writes the Deployment. */
	if (!world_child(w, KIND_SERVICE, w->root_ref.name, &service) && in->conf.deploy)
		need_child(n, KIND_SERVICE, in->ns, in->name);
}

static const struct json *live(const struct plan *p, enum kind kind)
{
	const struct ref *root = &p->world->root_ref;

	return world_get(p->world, kind, root->ns, root->name);
}

/* The autoscaler owns the replicas once the Deployment exists. */
static int64_t replicas(const struct plan *p, const struct inputs *in)
{
	return json_get_int(
		json_get(live(p, KIND_DEPLOYMENT), "spec"), "replicas", in->api.replicas);
}

static const char *image_by_digest(struct arena *a, const struct image *image)
{
	const char *colon = strrchr(image->ref, ':');
	const char *slash = strrchr(image->ref, '/');

	if (!image->digest)
		return image->ref;
	/* A colon before the last slash belongs to the registry's port. */
	if (!colon || (slash && colon < slash))
		colon = image->ref + strlen(image->ref);
	return arena_printf(a, "%.*s@%s", (int)(colon - image->ref), image->ref, image->digest);
}

static void image_fill(const struct inputs *in, const struct image *image, struct pod *pod)
{
	const struct vec secrets = pull_secret_names(in, image);
	struct arena *a = in->arena;
	const char *ref = image_by_digest(a, image);

	pod_add_pull_secrets(pod, &secrets);
	json_set_str(a, pod->gateway, "image", conf_image_on_nodes(a, &in->conf.registry, ref));
	/* A digest cannot move, so a node that has the image needs no registry. */
	json_set_str(
		a, pod->gateway, "imagePullPolicy", strchr(ref, '@') ? "IfNotPresent" : "Always");
	if (in->api.image || in->rollback.entry)
		pinned_fill(in, pod);
}

static const char *spec_hash(struct arena *a, const struct json *deployment)
{
	struct json *spec = json_prune(json_dup(a, json_get(deployment, "spec")));

	json_remove(spec, "replicas");
	return arena_dupn(a, json_sha256(a, spec), 16);
}

static bool deployment_is_complete(const struct plan *p)
{
	const char *state = child_state(p->arena, KIND_DEPLOYMENT, live(p, KIND_DEPLOYMENT));

	return str_eq(state, "Available") || str_eq(state, REASON_SCALED_TO_ZERO);
}

/* An autoscaler looks for its gateway's figures at once, and complains while there are none: it
 * comes when the gateway is there. */
static bool scales(const struct plan *p, const char *autoscaler)
{
	struct child c;

	return world_child(p->world, KIND_HPA, autoscaler, &c) || deployment_is_complete(p);
}

static bool pods_serve(const struct plan *p, struct check staged)
{
	return !rollout_is_starting(p) && deployment_is_complete(p) && !staged.type;
}

void rollout_apply_deployment(struct plan *p, const struct inputs *in, struct json *deployment)
{
	struct arena *a = p->arena;
	struct json *annotations = json_sub(a, json_sub(a, deployment, "metadata"), "annotations");

	json_set_str(a, annotations, ANNOTATION_SPEC, spec_hash(a, deployment));
	json_set_str(a, annotations, ANNOTATION_RUNTIME, in->conf.runtime_image);
	plan_apply(p, deployment, 0);
}

bool rollout_apply_workload(
	struct plan *p, const struct inputs *in, struct pod *pod, struct check staged)
{
	struct json *deployment = workload_deployment(in, pod, replicas(p, in));
	struct json *autoscaler = workload_hpa(in);
	bool is_routed;

	drift_announce(p, in, live(p, KIND_DEPLOYMENT));
	backends_annotate(in, deployment);
	rollout_apply_deployment(p, in, deployment);
	if (!rollout_is_starting(p))
		plan_check(p, drift_check(in, live(p, KIND_DEPLOYMENT), deployment));
	deployment_retry_refused_pods(p, in->api.replicas);
	is_routed = move_apply_service(p, in, pods_serve(p, staged));
	if (scales(p, ref_of(autoscaler).name))
		plan_apply(p, autoscaler, 0);
	return is_routed;
}

struct check rollout_apply(struct plan *p, const struct inputs *in, const struct image *image,
	const struct stage *stage, struct pod *pod)
{
	const struct check wait = backends_wait_check(in);
	struct check staged;
	const char *secret;

	plan_check(p, wait);
	if (wait.type)
		return CHECK_NONE;
	image_fill(in, image, pod);
	secret = stage_name_secret(in, pod);
	staged = secret ? policy_update_overtake(p, in, secret, stage) : CHECK_NONE;
	if (secret && !staged.type)
		staged = stage_secret_apply(p, in, secret, stage);
	if (rollout_apply_workload(p, in, pod, staged))
		expose_apply(p, in, pods_serve(p, staged));
	return staged;
}

/* A refused plan requests no build, and records no child. */
static bool preparation_was_refused(const struct inputs *in)
{
	const struct json *built = status_condition(in->world->root, COND_BUILT);
	struct child service;

	return str_eq(json_get_str(built, "reason"), REASON_BUILD_PENDING) &&
	       !world_child(in->world, KIND_SERVICE, in->name, &service);
}

static bool service_is_foreign(const struct plan *p)
{
	const struct json *service = live(p, KIND_SERVICE);

	return service &&
	       !str_eq(json_get_str(meta_controller(service), "uid"), meta_uid(p->world->root));
}

/* Beside a foreign Service of its name no gateway starts, so that refusal may hold up the build. */
void rollout_prepare(struct plan *p, const struct inputs *in)
{
	if (gateways_have_started(in) || (preparation_was_refused(in) && !service_is_foreign(p)))
		return;
	if (membership_is_blocked(in))
		return; /* the gateway that the Service selects counts as joined */
	plan_apply(p, workload_service(in, in->api.shared_gateway), 0);
	expose_apply(p, in, true);
}

/* What this plan wants the Deployment to be; NULL if it says nothing about it. */
static const char *wanted(const struct plan *p)
{
	const struct plan_apply *x = plan_apply_find(p, KIND_DEPLOYMENT, p->world->root_ref.name);

	return x ? meta_annotation(x->body, ANNOTATION_SPEC) : NULL;
}

bool rollout_is_starting(const struct plan *p)
{
	const char *want = wanted(p);

	return want && !str_eq(want, meta_annotation(live(p, KIND_DEPLOYMENT), ANNOTATION_SPEC));
}

/* Returns the stored refusal of a Service or route that this plan leaves out for the sake of the
 * build, or CHECK_NONE. Keeping it lets its grace period run from the first refusal. */
static struct check postponed_refusal_check(const struct plan *p, const struct inputs *in)
{
	const struct json *root = in->world->root;
	const struct json *stored = status_condition(root, COND_PROGRAMMED);

	if (gateways_have_started(in) || !preparation_was_refused(in) ||
		plan_apply_find(p, KIND_SERVICE, in->name) ||
		!str_eq(json_get_str(stored, "status"), "False") ||
		json_get_int(stored, "observedGeneration", 0) != meta_generation(root))
		return CHECK_NONE;
	return check_failed(p->arena, COND_PROGRAMMED, json_get_str(stored, "reason"),
		PATIENCE_LATE, "%s", json_get_str(stored, "message"));
}

static struct check programmed_check(const struct plan *p, const struct inputs *in)
{
	struct arena *a = p->arena;
	const struct json *d = live(p, KIND_DEPLOYMENT);
	const bool is_changing = rollout_is_starting(p);
	const struct rollout_messages messages = {
		.changing = "the gateway's Deployment is being rolled out",
		.starting = arena_printf(a,
			"the gateway's pods are starting; see kubectl get pods -n %s -l app=%s",
			in->ns, in->name),
		.available = "the gateway is rolled out and available",
		.stuck = arena_printf(a,
			"the gateway's Deployment exceeded its progress deadline; see kubectl describe pod -n %s -l app=%s",
			in->ns, in->name),
	};

	if (in->api.shared_gateway)
		return member_programmed_check(p, in);
	if (!d && !wanted(p))
		return check_progressing(
			a, COND_PROGRAMMED, REASON_NOT_STARTED, "no gateway was started yet");
	if (!is_changing && in->api.replicas == 0 &&
		str_eq(child_state(a, KIND_DEPLOYMENT, d), REASON_SCALED_TO_ZERO))
		return check_ok(
			a, COND_PROGRAMMED, REASON_APPLIED, "spec.replicas is 0: no gateway runs");
	const struct check pinned = is_changing ? CHECK_NONE : pinned_check(in);

	if (pinned.type)
		return pinned;
	return deployment_check(p->world, is_changing, &messages);
}

/* Returns a child's state as it was read, or as it was recorded if no change was reported. Returns
 * NULL if there is no such child. */
static const char *known_state(const struct plan *p, enum kind kind, const char *name)
{
	const struct object *seen = world_find(p->world, kind, p->world->root_ref.ns, name);
	struct child recorded;

	if (object_exists(seen))
		return child_state(p->arena, kind, seen->json);
	if (!seen && world_child(p->world, kind, name, &recorded))
		return recorded.state;
	return NULL;
}

static struct check autoscaler_check(const struct plan *p, const struct inputs *in)
{
	const char *name = workload_hpa_name(in);

	if (!str_eq(known_state(p, KIND_HPA, name), REASON_NO_METRICS))
		return CHECK_NONE;
	return check_failed(p->arena, COND_AUTOSCALER_INACTIVE, REASON_NO_METRICS, PATIENCE_NONE,
		"the gateway's autoscaler cannot fetch its metrics; install or repair metrics-server "
		"(or the adapter of a custom metric), and see kubectl describe hpa -n %s %s",
		in->ns, name);
}

static struct check not_started_check(struct plan *p, const struct inputs *in)
{
	const char *gateway = move_destination(p, in);

	json_set_str(p->arena, p->status, "endpoint", endpoint_pending);
	if (gateway && gateways_have_started(in))
		return check_progressing(p->arena, COND_EXPOSED, REASON_NOT_STARTED,
			"the API has no address until SharedGateway \"%s\" serves it", gateway);
	return check_progressing(
		p->arena, COND_EXPOSED, REASON_NOT_STARTED, "no gateway was started yet");
}

static struct check service_check(struct plan *p, const struct inputs *in)
{
	const struct json *s = live(p, KIND_SERVICE);
	const char *gateway = move_destination(p, in); /* a member has its gateway's address */
	const char *address =
		gateway ? member_address(p, in, gateway) : known_state(p, KIND_SERVICE, in->name);
	const char *type = json_get_str(json_get(s, "spec"), "type");
	const bool is_balanced =
		in->conf.mode == OPERATOR_DEFAULT && serving_pods_of(in, gateway).has_load_balancer;
	/* The live one may still be of another mode. */
	bool internal =
		wanted(p) || gateway || !type ? !is_balanced : !str_eq(type, "LoadBalancer");

	if (!address && !wanted(p))
		return not_started_check(p, in);
	if (internal) {
		json_set_str(p->arena, p->status, "endpoint",
			arena_printf(p->arena, "%s.%s.svc", in->name, in->ns));
		return check_ok(p->arena, COND_EXPOSED, REASON_CLUSTER_INTERNAL,
			"reachable inside the cluster");
	}
	if (!str_empty(address)) {
		json_set_str(p->arena, p->status, "endpoint", address);
		return check_ok(p->arena, COND_EXPOSED, REASON_ADDRESS_ASSIGNED,
			"the load balancer has the address %s", address);
	}
	if (!address) {
		json_set_str(p->arena, p->status, "endpoint", endpoint_pending);
		return check_failed(p->arena, COND_EXPOSED, REASON_ADDRESS_PENDING, PATIENCE_NONE,
			"the gateway has no Service yet; see condition " COND_PROGRAMMED);
	}
	json_set_str(p->arena, p->status, "endpoint", endpoint_pending);
	return check_failed(p->arena, COND_EXPOSED, REASON_ADDRESS_PENDING, PATIENCE_NONE,
		"the Service waits for a load balancer address; see kubectl describe service -n %s "
		"%s. A cluster without load balancers needs another operatorMode",
		in->ns, gateway ? gateway : in->name);
}

void rollout_add_checks(struct plan *p, const struct inputs *in, struct check staged)
{
	const struct check followed = stage_secret_follow(p, in);
	struct check exposed;

	if (!plan_check_get(p, COND_PROGRAMMED))
		plan_check(p, postponed_refusal_check(p, in));
	if (!plan_check_get(p, COND_PROGRAMMED)) /* it may wait for a backend */
		plan_check(p, check_worse(programmed_check(p, in),
				      wanted(p) || staged.type ? staged : followed));
	plan_check(p, deployment_drain_check(p->world, shutdown_awaited_s(in)));
	if (wanted(p))
		plan_check(p, deployment_replicas_check(p->world, in->api.replicas));
	plan_check(p, autoscaler_check(p, in));
	exposed = in->is_shared_gateway ? CHECK_NONE : expose_check(p, in);
	if (!exposed.type)
		exposed = service_check(p, in);
	/* An address without a gateway must not look ready. */
	if (!wanted(p) && !gateways_have_started(in) &&
		(exposed.state == CHECK_OK || str_eq(exposed.reason, REASON_ADDRESS_PENDING)))
		exposed = not_started_check(p, in);
	plan_check(p, exposed);
}
