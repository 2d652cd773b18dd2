#include "api-svc/portal/live_list.h"

#include "api-svc/expose/health_path.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/portal_status.h"
#include "api-svc/pod/pod.h"
#include "api-svc/portal/status.h"
#include "api-svc/stage/reports.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define ANNOTATION_LIVE_LIST "apim.wso2.com/live-list"

enum {
	STAGE_VERSION_LIVE_V2 = 7,
};

void live_list_fill(const struct inputs *in, struct pod *pod)
{
	static const char *const probes[] = { "startupProbe", "livenessProbe" };
	struct arena *a = in->arena;

	if (!pod_has_variable(pod, "PORTAL_LIVE_URL") ||
		(!in->is_shared_gateway && in->image_stage_version < STAGE_VERSION_LIVE_V2))
		return;
	json_set_str(a, pod->annotations, ANNOTATION_LIVE_LIST, "2");
	for (size_t i = 0; i < ARRAY_LEN(probes); i++)
		json_set_str(a, json_sub(a, json_sub(a, pod->gateway, probes[i]), "httpGet"),
			"path", arena_printf(a, "%s?live", health_probe_path(in)));
}

static bool old_list_is_full(const struct inputs *in)
{
	const struct json *portal =
		world_get(in->world, KIND_CONFIG_MAP, in->world->system_ns, PORTAL_CONFIG_MAP);

	return str_eq(json_get_str(json_get(portal, "data"), PORTAL_LIVE_LIST_FULL), "true");
}

/* Checks both the template and the ready pods, because they differ during a rollout. */
bool gateway_reads_old_list(const struct inputs *in)
{
	const struct json *template = json_path(
		world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name), "spec", "template", NULL);
	const struct vec reports = reports_read(in->world);

	vec_foreach (const struct report *, r, &reports)
		if (r->is_ready && !meta_annotation(r->pod, ANNOTATION_LIVE_LIST))
			return true;
	return in->gateways.has_own_pods && template &&
	       !meta_annotation(template, ANNOTATION_LIVE_LIST);
}

struct check live_list_check(const struct inputs *in)
{
	const bool is_open = inputs_are_valid(in) && in->n_securities == 0;

	if (is_open || (!old_list_is_full(in) && !portal_status_entry(in, PORTAL_HAS_BLOCKS)) ||
		!gateway_reads_old_list(in))
		return CHECK_NONE;
	if (!old_list_is_full(in))
		return check_failed(in->arena, COND_ACCESS_ENFORCED, REASON_IMAGE_TOO_OLD,
			PATIENCE_NONE,
			"a namespace's publisher has blocked a subscription, but an image below stageVersion %d still accepts its tokens and keys; use a newer image, or ask a global publisher to revoke them in the portal",
			STAGE_VERSION_LIVE_V2);
	return check_failed(in->arena, COND_ACCESS_ENFORCED, REASON_IMAGE_TOO_OLD, PATIENCE_NONE,
		"the portal has more revocations than an image below stageVersion %d can read, so the gateway refuses every call that needs a credential; %s",
		STAGE_VERSION_LIVE_V2,
		in->rollback.entry || in->api.image
			? "remove spec.rollbackTo or spec.image, or name a newer image and set spec.imageStageVersion"
			: "if no new image rolls out, correct what condition Ready names");
}
