#include "lib/plan/drain.h"

#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	/* How long a deleted pod may still get new connections: one second until kube-proxy updates
	 * its rules, and one because timestamps are rounded down. */
	UNROUTED_S = 2,
	POLL_S = 1,
};

static bool container_runs(const struct json *pod, const char *name)
{
	json_foreach (status, json_path(pod, "status", "containerStatuses", NULL))
		if ((!name || str_eq(json_get_str(status, "name"), name)) &&
			json_path(status, "state", "running", NULL))
			return true;
	return false;
}

/* Reads the time at which the pod's grace period ends. Returns false if the pod is not being
 * deleted. */
static bool pod_deadline(const struct json *pod, int64_t *ret_s)
{
	return clock_parse(json_str(json_path(pod, "metadata", "deletionTimestamp", NULL)), ret_s);
}

static int64_t pod_grace_s(const struct json *pod)
{
	return json_get_int(json_get(pod, "metadata"), "deletionGracePeriodSeconds", 0);
}

/* Returns whether the pod is being removed but still runs.
 *
 * A pod no longer counts after its grace period, because the pods of a lost node never disappear.
 * Knative's pods are skipped, because they match the selector only as the replacement of the
 * Deployment.
 */
static bool pod_is_draining(const struct world *w, const struct drain *d, const struct json *pod)
{
	int64_t deadline_s;

	if (meta_label(pod, "serving.knative.dev/service") || !container_runs(pod, d->container))
		return false;
	if (!pod_deadline(pod, &deadline_s))
		return d->is_removed;
	/* Stop waiting awaited_s after the deletion, if the grace period is longer than that. */
	if (d->awaited_s > 0 && d->awaited_s < pod_grace_s(pod))
		deadline_s -= pod_grace_s(pod) - d->awaited_s;
	return deadline_s >= w->now_s;
}

static struct vec drain_pods(const struct world *w, const struct drain *d)
{
	const struct world_list *pods = world_list(w, KIND_POD, w->root_ref.ns, d->selector);

	return pods ? pods->items : (struct vec){ .n = 0 };
}

struct check drain_check(const struct world *w, const struct drain *d)
{
	const struct vec pods = drain_pods(w, d);

	vec_foreach (const struct object *, pod, &pods)
		if (pod_is_draining(w, d, pod->json))
			return check_again(
				check_progressing(w->arena, CHECK_LIVE, REASON_DRAINING,
					"pods of the previous rollout still answer on open connections; waiting for them to stop"),
				POLL_S);
	return CHECK_NONE;
}

bool drain_is_routed(const struct world *w, const struct drain *d)
{
	const struct vec pods = drain_pods(w, d);

	vec_foreach (const struct object *, pod, &pods) {
		const int64_t grace_s = pod_grace_s(pod->json);
		int64_t deadline_s;

		/* The deadline minus the grace period is the time at which the pod was deleted. */
		if (pod_is_draining(w, d, pod->json) && pod_deadline(pod->json, &deadline_s) &&
			w->now_s < deadline_s - grace_s + UNROUTED_S &&
			!str_eq(meta_label(pod->json, "pod-template-hash"), d->template_hash))
			return true;
	}
	return false;
}
