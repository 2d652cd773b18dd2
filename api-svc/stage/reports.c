#include "api-svc/stage/reports.h"

#include "api-svc/pod/pod.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	HTTP_NOT_FOUND = 404,
};

static struct report *report_read(const struct world *w, const struct object *pod)
{
	const struct json *response = json_path(w->observed, "reports", pod->ref.name, NULL);
	struct report *r = arena_alloc(w->arena, sizeof(*r));

	*r = (struct report){
		.pod = pod->json,
		.name = pod->ref.name,
		.address = json_get_str(json_get(pod->json, "status"), "podIP"),
		.secret = pod_stage_secret(pod->json),
		.is_ready = str_eq(
			json_get_str(status_condition(pod->json, "Ready"), "status"), "True"),
		.body = json_get(response, "body"),
		.error = json_get_str(response, "error"),
		.lacks_stage_endpoint = json_get_int(response, "status", 0) == HTTP_NOT_FOUND,
	};
	return r;
}

/* Returns whether the pod has terminated. An evicted pod is still listed, and another pod may have
 * its address. */
static bool pod_has_ended(const struct json *pod)
{
	const char *phase = json_get_str(json_get(pod, "status"), "phase");

	return str_eq(phase, "Failed") || str_eq(phase, "Succeeded");
}

struct vec reports_read(const struct world *w)
{
	const struct world_list *pods = deployment_all_pods(w);
	struct vec ret = { 0 };

	if (!pods)
		return ret;
	vec_foreach (const struct object *, pod, &pods->items)
		if (!meta_deleting(pod->json) && !pod_has_ended(pod->json))
			vec_add(w->arena, &ret, report_read(w, pod));
	return ret;
}

bool report_is_wanted(const struct world *w, const struct report *r)
{
	return r->secret && r->address &&
	       (status_condition(w->root, COND_RECONCILING) ||
		       status_condition(w->root, COND_STALLED));
}
