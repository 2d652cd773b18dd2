#include "api-svc/shared/pod_reports.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/stage/reports.h"
#include "lib/json/json.h"
#include "lib/plan/members.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

static const struct json *summary_get(const struct report *r)
{
	return json_get(r->body, "gateway");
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
