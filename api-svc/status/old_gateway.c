#include "api-svc/status/old_gateway.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/deny_lists.h"
#include "api-svc/stage/reports.h"
#include "api-svc/stage/stage.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static bool pod_is_old(const struct inputs *in, const struct json *pod)
{
	return !deny_lists_are_mounted(in, pod) || stage_image_has_proved_old(pod);
}

/* Returns whether the pod template or any ready pod is too old to enforce deny lists and consumers.
 * Both are checked, because they differ during a rollout. */
static bool gateway_is_old(const struct inputs *in)
{
	const struct json *template = json_path(
		world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name), "spec", "template", NULL);
	const struct vec reports = reports_read(in->world);

	vec_foreach (const struct report *, r, &reports)
		if (r->is_ready && !r->is_shared &&
			(r->lacks_stage_endpoint || pod_is_old(in, r->pod)))
			return true;
	return template && pod_is_old(in, template);
}

/* Names a `deny` or `consumers` field of the API's Securities, or returns NULL if there is none. */
static const char *rule_find(const struct inputs *in)
{
	struct vec names = deny_lists_securities(in);
	const struct vec copies = credentials_recorded(in->world);
	struct security_policy policy;

	vec_foreach (char *, name, &copies)
		vec_add(in->arena, &names, name);
	for (size_t i = 0; i < in->n_securities; i++)
		vec_add(in->arena, &names, arena_dup(in->arena, in->securities[i].name));
	vec_foreach (const char *, name, &names)
		if (securities_policy_get(in, name, &policy) && (policy.deny || policy.consumers))
			return arena_printf(in->arena, "spec.%s of Security \"%s\"",
				policy.deny ? "deny" : "consumers", name);
	return NULL;
}

struct check old_gateway_check(const struct inputs *in)
{
	const char *rule = in->gateways.has_own_pods && gateway_is_old(in) ? rule_find(in) : NULL;

	if (!rule)
		return CHECK_NONE;
	if (inputs_are_valid(in))
		return check_failed(in->arena, COND_ACCESS_ENFORCED, REASON_IMAGE_TOO_OLD,
			PATIENCE_LATE,
			"%s is not enforced until the pods with the old image are replaced; "
			"if that does not happen, see conditions Built and Programmed, and check mgwRuntimeImg",
			rule);
	return check_failed(in->arena, COND_ACCESS_ENFORCED, REASON_IMAGE_TOO_OLD, PATIENCE_NONE,
		"%s is not enforced, because the running gateway's image is too old; "
		"correct what condition Ready names, so that a new image rolls out",
		rule);
}
