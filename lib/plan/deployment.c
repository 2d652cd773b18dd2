#include "lib/plan/deployment.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/drain.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define ANNOTATION_RETRY "apim.wso2.com/retry"

enum {
	/* Warning Events of younger pods are ignored, because failed probes are normal at the
	 * start. */
	SLOW_START_S = 20,
	RETRY_S = 15,
	STALE_DEADLINE_S = 10,
};

static const struct json *live_deployment(const struct world *w)
{
	return world_get(w, KIND_DEPLOYMENT, w->root_ref.ns, w->root_ref.name);
}

static bool deployment_lacks_pods(const struct world *w)
{
	const char *state = child_state(w->arena, KIND_DEPLOYMENT, live_deployment(w));

	return str_eq(state, "Progressing") || str_eq(state, "Stuck");
}

/* Returns the pod-template-hash of the newest ReplicaSet, or NULL if it is not known yet. It is
 * taken from the condition Progressing: `ReplicaSet "store-5d9f7b" is progressing.` */
static const char *new_template_hash(const struct world *w)
{
	const struct json *d = live_deployment(w);
	const char *message = json_get_str(status_condition(d, "Progressing"), "message");
	const char *hash = message ? strrchr(message, '-') : NULL;

	if (!hash ||
		json_get_int(json_get(d, "status"), "observedGeneration", 0) < meta_generation(d))
		return NULL;
	return arena_dupn(
		w->arena, hash + 1, strspn(hash + 1, "abcdefghijklmnopqrstuvwxyz0123456789"));
}

static const char *pods_selector(const struct world *w)
{
	const char *selector = "";

	json_foreach (label, json_path(live_deployment(w), "spec", "selector", "matchLabels", NULL))
		selector = arena_printf(w->arena, "%s%s%s=%s", selector, *selector ? "," : "",
			json_key(label), json_str(label));
	return selector;
}

static const char *new_pods_selector(const struct world *w)
{
	const char *hash = new_template_hash(w);

	return hash ? arena_printf(w->arena, "pod-template-hash=%s,%s", hash, pods_selector(w))
		    : NULL;
}

void deployment_need_all_pods(const struct world *w, struct needs *n)
{
	if (live_deployment(w))
		need_recent_list(n, KIND_POD, w->root_ref.ns, pods_selector(w), NULL);
}

const struct world_list *deployment_all_pods(const struct world *w)
{
	return world_list(w, KIND_POD, w->root_ref.ns, pods_selector(w));
}

/* ---- pods of the previous rollout ---- */

/* Returns whether old pods may still be terminating, which a Deployment's status does not show.
 * This is assumed until the owner's status records that an earlier reconcile saw them stop. It also
 * applies to a new Deployment, which may replace one that was just deleted. */
static bool old_pods_may_be_draining(const struct world *w)
{
	const struct json *d = live_deployment(w);
	struct child recorded;

	if (!str_eq(child_state(w->arena, KIND_DEPLOYMENT, d), "Available") ||
		!new_template_hash(w))
		return false;
	if (status_condition(w->root, COND_RECONCILING) ||
		!str_eq(json_get_str(status_condition(w->root, COND_PROGRAMMED), "status"), "True"))
		return true;
	/* The status shows a finished rollout, but perhaps that of an earlier version. */
	return !world_child(w, KIND_DEPLOYMENT, w->root_ref.name, &recorded) ||
	       !str_eq(recorded.version, child_version(w->arena, KIND_DEPLOYMENT, d));
}

/* Describes the pods to drain. Only the template's last container, which serves the requests, is
 * awaited. A gateway's sidecars may keep running after that container has stopped. */
static struct drain deployment_drain(const struct world *w)
{
	struct drain d = { .selector = pods_selector(w), .template_hash = new_template_hash(w) };

	json_foreach (
		c, json_path(live_deployment(w), "spec", "template", "spec", "containers", NULL))
		d.container = json_get_str(c, "name");
	return d;
}

struct check deployment_drain_check(const struct world *w, int awaited_s)
{
	struct drain d = deployment_drain(w);

	d.awaited_s = awaited_s;
	return drain_check(w, &d);
}

/* ---- pods that do not start ---- */

/* Returns a new pod that is not ready, preferring one that has failed, or NULL if there is none. */
static const struct json *unready_pod(const struct world *w)
{
	const struct world_list *pods =
		world_list(w, KIND_POD, w->root_ref.ns, new_pods_selector(w));
	const struct json *found = NULL;

	if (!pods)
		return NULL;
	vec_foreach (const struct object *, pod, &pods->items) {
		if (meta_deleting(pod->json) ||
			str_eq(json_get_str(status_condition(pod->json, "Ready"), "status"),
				"True"))
			continue;
		found = pod->json;
		if (failure_of_pod(w->arena, found, NULL).reason)
			break;
	}
	return found;
}

void deployment_need_pods(const struct world *w, struct needs *n)
{
	const struct json *pod = unready_pod(w);
	int64_t created_s;

	if (old_pods_may_be_draining(w))
		deployment_need_all_pods(w, n);
	if (!deployment_lacks_pods(w) || !new_pods_selector(w))
		return;
	need_recent_list(n, KIND_POD, w->root_ref.ns, new_pods_selector(w), NULL);
	/* Read a pod's Warning Events only if it is slow to start and its status shows no cause. */
	if (clock_parse(
		    json_str(json_path(pod, "metadata", "creationTimestamp", NULL)), &created_s) &&
		w->now_s - created_s >= SLOW_START_S && !failure_of_pod(w->arena, pod, NULL).reason)
		need_recent_list(n, KIND_EVENT, w->root_ref.ns, NULL,
			arena_printf(
				n->arena, "involvedObject.uid=%s,type=Warning", meta_uid(pod)));
}

struct failure deployment_failure(const struct world *w)
{
	const struct json *progress = status_condition(live_deployment(w), "Progressing");
	/* A refused ReplicaSet is reported in Progressing, and a refused pod in ReplicaFailure. */
	const bool is_set_refused =
		str_eq(json_get_str(progress, "reason"), "ReplicaSetCreateError");
	const struct json *condition =
		is_set_refused ? progress : status_condition(live_deployment(w), "ReplicaFailure");
	const char *refusal = json_get_str(condition, "message");

	if (!deployment_lacks_pods(w))
		return (struct failure){ 0 };
	if (refusal)
		return (struct failure){ REASON_POD_REFUSED,
			arena_printf(w->arena, "the pod is refused: %s",
				failure_of_refused_pod(w->arena, refusal, w->root_ref)),
			NULL, 0 };
	return failure_of_pod(
		w->arena, unready_pod(w), world_list(w, KIND_EVENT, w->root_ref.ns, NULL));
}

bool deployment_is_short(const struct json *deployment)
{
	return json_get_int(json_get(deployment, "status"), "availableReplicas", 0) <
	       json_get_int(json_get(deployment, "spec"), "replicas", 0);
}

void deployment_need_missing_pods(const struct world *w, struct needs *n)
{
	if (deployment_is_short(live_deployment(w)) && new_pods_selector(w))
		need_recent_list(n, KIND_POD, w->root_ref.ns, new_pods_selector(w), NULL);
}

const char *deployment_pull_failure(const struct world *w, const char *container)
{
	const struct world_list *pods =
		world_list(w, KIND_POD, w->root_ref.ns, new_pods_selector(w));

	if (!pods)
		return NULL;
	vec_foreach (const struct object *, pod, &pods->items) {
		const struct failure f = failure_of_pod(w->arena, pod->json, NULL);

		if (!meta_deleting(pod->json) && str_eq(f.reason, REASON_IMAGE_PULL_FAILED) &&
			str_eq(f.container, container))
			return f.message;
	}
	return NULL;
}

/* Returns whether ProgressDeadlineExceeded is left over from the previous rollout. When a failed
 * change is reverted, the Deployment controller updates observedGeneration a moment before it
 * removes that reason. */
static bool deadline_is_stale(const struct world *w)
{
	const struct json *progress = status_condition(live_deployment(w), "Progressing");
	const struct json *programmed = status_condition(w->root, COND_PROGRAMMED);
	int64_t exceeded_s;
	int64_t started_s;

	/* Programmed became Unknown when this rollout started. A deadline that was exceeded before
	 * then is ignored for STALE_DEADLINE_S. */
	return str_eq(json_get_str(programmed, "status"), "Unknown") &&
	       clock_parse(json_get_str(progress, "lastUpdateTime"), &exceeded_s) &&
	       clock_parse(json_get_str(programmed, "lastTransitionTime"), &started_s) &&
	       exceeded_s <= started_s && w->now_s < started_s + STALE_DEADLINE_S;
}

static struct check live_rollout_check(const struct world *w, const struct rollout_messages *m)
{
	struct arena *a = w->arena;
	const char *state = child_state(a, KIND_DEPLOYMENT, live_deployment(w));
	const char *progress =
		json_get_str(status_condition(live_deployment(w), "Progressing"), "reason");
	const bool is_late = str_eq(progress, "ProgressDeadlineExceeded");
	const struct failure f = deployment_failure(w);
	const struct drain drain = deployment_drain(w);

	if (str_eq(state, REASON_SCALED_TO_ZERO))
		return check_failed(a, COND_PROGRAMMED, REASON_SCALED_TO_ZERO, PATIENCE_NONE,
			"the Deployment is scaled to 0; start it with kubectl scale deployment -n %s %s --replicas=1",
			w->root_ref.ns, w->root_ref.name);
	if (str_eq(progress, "DeploymentPaused"))
		return check_progressing(a, COND_PROGRAMMED, REASON_PROGRESSING,
			"the Deployment is paused; continue with kubectl rollout resume deployment -n %s %s",
			w->root_ref.ns, w->root_ref.name);
	if (is_late && deadline_is_stale(w))
		return check_progressing(a, COND_PROGRAMMED, REASON_PROGRESSING,
			"the Deployment is being rolled out");
	/* A rollout's deadline ends the grace period. A pod that fails after the rollout has no
	 * such deadline. */
	if (f.reason)
		return check_failed(a, COND_PROGRAMMED, is_late ? REASON_UNAVAILABLE : f.reason,
			is_late ? PATIENCE_NONE : PATIENCE_LATE, "%s", f.message);
	if (drain_is_routed(w, &drain))
		return check_progressing(a, COND_PROGRAMMED, REASON_PROGRESSING,
			"the new pods are ready; waiting for the Service to stop routing to the old ones");
	if (str_eq(state, "Available"))
		return check_ok(a, COND_PROGRAMMED, REASON_APPLIED, "%s", m->available);
	if (str_eq(state, "Stuck"))
		return check_failed(
			a, COND_PROGRAMMED, REASON_UNAVAILABLE, PATIENCE_NONE, "%s", m->stuck);
	return check_progressing(a, COND_PROGRAMMED, REASON_PROGRESSING, "%s", m->starting);
}

/* This check polls, because the watcher reports neither changes of pods nor a write that leaves the
 * spec unchanged, such as replacing a CPU value of 100m with 0.1. */
struct check deployment_check(
	const struct world *w, bool is_changing, const struct rollout_messages *m)
{
	const struct check c = is_changing ? check_progressing(w->arena, COND_PROGRAMMED,
						     REASON_PROGRESSING, "%s", m->changing)
					   : live_rollout_check(w, m);

	return c.state == CHECK_PROGRESSING || deployment_lacks_pods(w)
		       ? check_again(c, PLAN_POLL_S)
		       : c;
}

/* ---- replicas ---- */

static int64_t available_replicas(const struct world *w)
{
	return json_get_int(json_get(live_deployment(w), "status"), "availableReplicas", 0);
}

static bool deployment_lacks_replicas(const struct world *w, int64_t minimum)
{
	return available_replicas(w) < minimum &&
	       str_eq(child_state(w->arena, KIND_DEPLOYMENT, live_deployment(w)), "Available");
}

static const char *replica_refusal(const struct world *w)
{
	return json_get_str(status_condition(live_deployment(w), "ReplicaFailure"), "message");
}

struct check deployment_replicas_check(const struct world *w, int64_t minimum)
{
	struct arena *a = w->arena;
	const char *remedy;

	if (!deployment_lacks_replicas(w, minimum))
		return CHECK_NONE;
	remedy = replica_refusal(w) ? failure_of_refused_pod(a, replica_refusal(w), w->root_ref)
				    : arena_printf(a, "see kubectl describe pod -n %s -l %s",
					      w->root_ref.ns, pods_selector(w));
	return check_again(check_failed(a, COND_REPLICAS_AVAILABLE, REASON_TOO_FEW_REPLICAS,
				   PATIENCE_LATE, "%lld of at least %lld pods are available; %s",
				   (long long)available_replicas(w), (long long)minimum, remedy),
		PLAN_POLL_S);
}

/* A ReplicaSet whose pod is refused backs off for up to 16 minutes. To retry sooner, an annotation
 * of the Deployment changes every RETRY_S seconds. Kubernetes copies the annotation to the
 * ReplicaSet, which then tries again. */
void deployment_retry_refused_pods(struct plan *p, int64_t minimum)
{
	const struct world *w = p->world;
	const struct plan_apply *apply = plan_apply_find(p, KIND_DEPLOYMENT, w->root_ref.name);
	const int64_t rounded_s = w->now_s / RETRY_S * RETRY_S;

	if (!apply)
		return;
	/* Pods can be refused during a rollout, or later when the Deployment scales up. */
	if (str_eq(deployment_failure(w).reason, REASON_POD_REFUSED) ||
		(deployment_lacks_replicas(w, minimum) && replica_refusal(w))) {
		struct json *metadata = json_sub(p->arena, apply->body, "metadata");

		json_set_str(p->arena, json_sub(p->arena, metadata, "annotations"),
			ANNOTATION_RETRY, clock_rfc3339(p->arena, rounded_s * 1000));
	}
}

void deployment_drop(struct arena *a, struct json *spec, const char *member)
{
	struct json *pod = json_sub(a, json_sub(a, spec, "template"), "spec");
	struct json *containers = json_array(a);

	json_foreach (container, json_get(pod, "containers")) {
		struct json *copy = json_dup(a, container);

		json_remove(copy, member);
		json_add(containers, copy);
	}
	json_set(a, pod, "containers", containers);
}
