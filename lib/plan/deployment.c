#include "lib/plan/deployment.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define ANNOTATION_RETRY "apim.wso2.com/retry"

enum {
	SLOW_START_S = 20, /* before that, Warnings such as failed probes are usual */
	RETRY_S = 15,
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

/* Selects the pods of the newest ReplicaSet, which condition Progressing names: `ReplicaSet
 * "store-5d9f7b" is progressing.` NULL: not known yet. */
static const char *new_pods_selector(const struct world *w)
{
	const struct json *d = live_deployment(w);
	const char *message = json_get_str(status_condition(d, "Progressing"), "message");
	const char *hash = message ? strrchr(message, '-') : NULL;
	const char *selector;

	if (!hash ||
		json_get_int(json_get(d, "status"), "observedGeneration", 0) < meta_generation(d))
		return NULL;
	selector = arena_printf(w->arena, "pod-template-hash=%.*s",
		(int)strspn(hash + 1, "abcdefghijklmnopqrstuvwxyz0123456789"), hash + 1);
	json_foreach (label, json_path(d, "spec", "selector", "matchLabels", NULL))
		selector = arena_printf(
			w->arena, "%s,%s=%s", selector, json_key(label), json_str(label));
	return selector;
}

/* A pod that is not ready, one that has failed if there is one; NULL: none. */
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

	if (!deployment_lacks_pods(w) || !new_pods_selector(w))
		return;
	need_recent_list(n, KIND_POD, w->root_ref.ns, new_pods_selector(w), NULL);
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
	const char *refusal =
		json_get_str(str_eq(json_get_str(progress, "reason"), "ReplicaSetCreateError")
				     ? progress
				     : status_condition(live_deployment(w), "ReplicaFailure"),
			"message");

	if (!deployment_lacks_pods(w))
		return (struct failure){ 0 };
	if (refusal)
		return (struct failure){ REASON_POD_REFUSED,
			arena_printf(w->arena, "the pod is refused: %s",
				failure_of_refused_pod(w->arena, refusal, w->root_ref.name)),
			NULL };
	return failure_of_pod(
		w->arena, unready_pod(w), world_list(w, KIND_EVENT, w->root_ref.ns, NULL));
}

/* A ReplicaSet whose pod is refused backs off for up to 16 minutes. It inherits this annotation,
 * and tries again when it changes. */
static void retry_refused_pod(struct plan *p)
{
	vec_foreach (struct plan_apply *, x, &p->applies)
		if (ref_of(x->body).kind == KIND_DEPLOYMENT)
			json_set_str(p->arena,
				json_sub(p->arena, json_sub(p->arena, x->body, "metadata"),
					"annotations"),
				ANNOTATION_RETRY,
				clock_rfc3339(
					p->arena, p->world->now_s / RETRY_S * RETRY_S * 1000));
}

bool deployment_report(struct plan *p)
{
	const struct world *w = p->world;
	const struct failure f = deployment_failure(w);
	const bool is_late =
		str_eq(json_get_str(status_condition(live_deployment(w), "Progressing"), "reason"),
			"ProgressDeadlineExceeded");

	if (str_eq(child_state(p->arena, KIND_DEPLOYMENT, live_deployment(w)),
		    REASON_SCALED_TO_ZERO)) {
		plan_condition(p, COND_PROGRAMMED, "False", REASON_SCALED_TO_ZERO,
			"the Deployment is scaled to 0; start it with kubectl scale deployment -n %s %s --replicas=1",
			w->root_ref.ns, w->root_ref.name);
		return true;
	}
	if (deployment_lacks_pods(w))
		plan_revisit(p, PLAN_POLL_S);
	if (!f.reason)
		return false;
	if (str_eq(f.reason, REASON_POD_REFUSED))
		retry_refused_pod(p);
	p->retrying = p->retrying || !is_late;
	plan_condition(p, COND_PROGRAMMED, "False", is_late ? REASON_UNAVAILABLE : f.reason, "%s",
		f.message);
	return true;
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
