#include "api-svc/shared/pod_reports.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/stage/reports.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/members.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

#define LABEL_TEMPLATE "pod-template-hash"

static const struct json *summary_get(const struct report *r)
{
	return json_get(r->body, "gateway");
}

/* Terminating pods count too, because they still serve calls. */
static bool pods_have_template_of(const struct inputs *in, const struct json *pod)
{
	vec_foreach (const struct object *, other, &deployment_all_pods(in->world)->items)
		if (!pod_has_ended(other->json) && !str_eq(meta_label(other->json, LABEL_TEMPLATE),
							   meta_label(pod, LABEL_TEMPLATE)))
			return false;
	return true;
}

/* The image's name proves nothing, because mgwRuntimeImg may name a gateway of any release. */
bool pod_reports_allow_sharing(struct plan *p, const struct inputs *in, bool was_shared)
{
	const struct vec reports = reports_read(in->world);
	const struct json *capable = NULL;

	vec_foreach (const struct report *, r, &reports) {
		if (json_get_bool(summary_get(r), "sharesCredentials", false))
			capable = r->pod;
		else if (r->body)
			return false;
	}
	if (was_shared || !capable)
		return was_shared;
	if (pods_have_template_of(in, capable))
		return true;
	plan_revisit(p, PLAN_POLL_S);
	return false;
}

const struct json *pod_reports_list_unserved(struct plan *p, const struct inputs *in)
{
	const struct vec reports = reports_read(in->world);
	struct json *unserved = json_object(in->arena);

	vec_foreach (const struct report *, r, &reports)
		json_foreach (member, json_get(summary_get(r), "unserved"))
			if (r->is_ready && json_is_str(member))
				json_set_str(in->arena, unserved, json_str(member), r->name);
	if (json_first(unserved))
		plan_revisit(p, PLAN_POLL_S);
	return unserved;
}

void pod_reports_record_memory(struct plan *p, const struct inputs *in)
{
	const struct vec reports = reports_read(in->world);
	int64_t highest = -1;

	vec_foreach (const struct report *, r, &reports) {
		const int64_t percent = json_get_int(summary_get(r), "memoryPercent", -1);

		if (r->is_ready && percent > highest)
			highest = percent;
	}
	if (highest >= 0)
		json_set_int(p->arena, json_sub(p->arena, p->status, STATUS_USED_PERCENT), "memory",
			highest);
}
