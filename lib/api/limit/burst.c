#include "lib/api/limit/burst.h"

#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

const struct field burst_fields[] = {
	{ "limit", offsetof(struct policy, count), FIELD_INT, FIELD_REQUIRED, 1, INT64_MAX },
	{ "timeUnit", offsetof(struct policy, time_unit), FIELD_STRING, FIELD_REQUIRED, 0, 0 },
	{ "unitTime", offsetof(struct policy, unit_time), FIELD_INT, 0, 1, INT32_MAX },
};

/* Normalises the unit of the burst, and checks that its period is shorter than a quota's. */
static void period_finish(struct findings *f, const char *path, struct policy *burst)
{
	const char *written = burst->time_unit;

	burst->time_unit = policy_time_unit(written);
	if (!burst->time_unit || policy_unit_s(burst) >= POLICY_QUOTA_S)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "timeUnit"),
			"is \"%.32s\", expected sec or min", written);
	else if (policy_period_s(burst) >= POLICY_QUOTA_S)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "unitTime"),
			"is %lld, but a burst must be shorter than an hour; use at most %lld",
			(long long)burst->unit_time,
			(long long)(POLICY_QUOTA_S / policy_unit_s(burst) - 1));
}

void burst_read(struct findings *f, const char *path, const struct json *from,
	enum policy_list list, struct policy *ret)
{
	if (!field_given(from, "burst"))
		return;
	struct policy *burst = arena_alloc(f->arena, sizeof(*burst));

	path = field_path(f, path, "burst");
	*burst = (struct policy){ .name = ret->name, .unit_time = 1 };
	fields_read(f, path, json_get(from, "burst"), burst_fields, ARRAY_LEN(burst_fields), burst);
	if (burst->time_unit)
		period_finish(f, path, burst);
	if (list == POLICY_RESOURCE || list == POLICY_APPLICATION)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"needs type subscription; change the type, or create a second RateLimiting with timeUnit: sec and list both in rateLimits");
	ret->burst = burst;
}

void burst_put(struct arena *a, const struct policy *p, struct json *to)
{
	if (p->burst)
		json_set(a, to, "burst",
			json_format(a, "{'limit':%l,'timeUnit':%s,'unitTime':%l}", p->burst->count,
				p->burst->time_unit, p->burst->unit_time));
}
