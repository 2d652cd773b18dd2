#include "api-svc/stage/reports.h"

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "lib/api/gateway_pod.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define SHARED_PODS LABEL_SHARED_GATEWAY "="

void reports_need(const struct inputs *in, struct needs *n)
{
	if (inputs_own_child(in, KIND_DEPLOYMENT))
		deployment_need_all_pods(in->world, n);
	vec_foreach (const char *, gateway, &in->gateways.shared)
		if (gateways_secret(in, gateway))
			need_recent_list(n, KIND_POD, in->ns,
				arena_printf(in->arena, SHARED_PODS "%s", gateway), NULL);
}

static struct report *report_read(const struct world *w, const struct object *pod)
{
	const struct json *response = json_path(w->observed, "reports", pod->ref.name, NULL);
	const char *gateway = meta_label(pod->json, LABEL_SHARED_GATEWAY);
	struct report *r = arena_alloc(w->arena, sizeof(*r));

	*r = (struct report){
		.pod = pod->json,
		.name = pod->ref.name,
		.address = json_get_str(json_get(pod->json, "status"), "podIP"),
		.secret = gateway ? names_member(w->arena, w->root_ref.name, gateway)
				  : pod_stage_secret(pod->json),
		.is_shared = gateway != NULL,
		.is_ready = str_eq(
			json_get_str(status_condition(pod->json, "Ready"), "status"), "True"),
		.body = json_get(response, "body"),
		.error = json_get_str(response, "error"),
	};
	return r;
}

bool pod_has_ended(const struct json *pod)
{
	const char *phase = json_get_str(json_get(pod, "status"), "phase");

	return str_eq(phase, "Failed") || str_eq(phase, "Succeeded");
}

struct vec reports_read(const struct world *w)
{
	const struct world_list *own = deployment_all_pods(w);
	struct vec ret = { 0 };

	vec_foreach (const struct world_list *, pods, &w->lists) {
		if (pods != own && !(pods->selector && str_starts(pods->selector, SHARED_PODS)))
			continue;
		vec_foreach (const struct object *, pod, &pods->items)
			if (!meta_deleting(pod->json) && !pod_has_ended(pod->json))
				vec_add(w->arena, &ret, report_read(w, pod));
	}
	return ret;
}

bool report_is_wanted(const struct world *w, const struct report *r)
{
	return r->secret && r->address &&
	       (w->root_ref.kind == KIND_SHARED_GATEWAY ||
		       status_condition(w->root, COND_RECONCILING) ||
		       status_condition(w->root, COND_STALLED) ||
		       status_condition(w->root, COND_EDIT_CONFIRMED));
}

bool report_lacks_member(const struct report *r)
{
	return r->is_shared && r->body && !json_get_str(r->body, "revision");
}
