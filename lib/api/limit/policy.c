#include "lib/api/limit/policy.h"

#include "lib/base/attr.h"
#include "lib/base/str.h"

static const struct unit {
	const char *name;
	int64_t seconds;
} units[] = {
	{ "sec", 1 },
	{ "min", 60 },
	{ "hour", 3600 },
	{ "day", 86400 },
	{ "week", 7 * 86400 },
	{ "month", 30 * 86400 },
	{ "year", 365 * 86400 },
};

const char *policy_time_unit(const char *text)
{
	for (size_t i = 0; i < ARRAY_LEN(units); i++)
		if (text && str_eq_nocase(text, units[i].name))
			return units[i].name;
	return NULL;
}

int64_t policy_unit_s(const struct policy *p)
{
	for (size_t i = 0; i < ARRAY_LEN(units); i++)
		if (str_eq(p->time_unit, units[i].name))
			return units[i].seconds;
	return 0;
}

int64_t policy_period_s(const struct policy *p)
{
	return policy_unit_s(p) * p->unit_time;
}
