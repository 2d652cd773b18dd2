#include "lib/api/limit/ratelimiting.h"

#include "lib/api/field.h"
#include "lib/api/finding.h"
#include "lib/api/limit/burst.h"
#include "lib/api/limit/conditions.h"
#include "lib/api/limit/per.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct written {
	const char *type;
	const char *description;
	const char *time_unit;
	int64_t unit_time;
	int64_t count;
	bool stop;
	bool is_together; /* per_read reads it */
};

/* clang-format off */
const struct spec_field rate_limiting_fields[] = {
	SPEC_FIELD("type", type, EFFECT_IN_PLACE, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_FIELD("timeUnit", time_unit, EFFECT_IN_PLACE, TENANTS_ALLOWED, FIELD_STRING, FIELD_REQUIRED),
	SPEC_FIELD("unitTime", unit_time, EFFECT_IN_PLACE, TENANTS_ALLOWED, FIELD_INT, 0, 1, INT32_MAX),
	SPEC_FIELD("stopOnQuotaReach", stop, EFFECT_IN_PLACE, TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_FIELD("requestCount.limit", count, EFFECT_IN_PLACE, TENANTS_ALLOWED, FIELD_INT, FIELD_REQUIRED, 1, INT64_MAX),
	SPEC_GROUP("burst.", EFFECT_IN_PLACE, TENANTS_ALLOWED, burst_fields),
	SPEC_GROUP("per.", EFFECT_IN_PLACE, TENANTS_ALLOWED, per_fields),
	SPEC_GROUP("overrides[].", EFFECT_IN_PLACE, TENANTS_ALLOWED, override_fields),
	SPEC_FIELD("countTogether", is_together, EFFECT_IN_PLACE, TENANTS_ALLOWED, FIELD_BOOL, FIELD_BY_HAND),
	SPEC_GROUP("bandwidth.", EFFECT_IN_PLACE, TENANTS_ALLOWED, bandwidth_fields),
	SPEC_GROUP("cost.", EFFECT_IN_PLACE, TENANTS_ALLOWED, cost_fields),
	SPEC_GROUP("conditions.headerCondition.", EFFECT_IN_PLACE, TENANTS_ALLOWED, header_fields),
	SPEC_GROUP("conditions.ipCondition.", EFFECT_IN_PLACE, TENANTS_ALLOWED, ip_fields),
	SPEC_GROUP("conditions.jwtClaimsCondition.", EFFECT_IN_PLACE, TENANTS_ALLOWED, claim_fields),
	SPEC_FIELD("description", description, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRING),
	{ .field.key = NULL },
};
/* clang-format on */

static const struct type_name {
	const char *type;
	enum policy_list list;
} types[] = {
	{ "advance", POLICY_RESOURCE },
	{ "application", POLICY_APPLICATION },
	{ "subscription", POLICY_SUBSCRIPTION },
};

static void decode_type(const struct written *w, struct rate_limiting *ret, struct findings *f)
{
	ret->list = POLICY_LISTS;
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (w->type && str_eq_nocase(w->type, types[i].type))
			ret->list = types[i].list;
	if (w->type && ret->list == POLICY_LISTS)
		finding_add(f, FINDING_UNKNOWN_TYPE, "spec.type",
			"\"%.32s\" is not a type, expected application, subscription or advance",
			w->type);
}

/* Names of tiers are case-sensitive, and only the full name replaces one of these. */
static void check_alias(struct arena *a, const struct rate_limiting *l, struct findings *f)
{
	const char *alias = rate_limiting_alias(a, l->policy.name);

	if (l->list == POLICY_SUBSCRIPTION && alias &&
		(str_eq_nocase(alias, POLICY_DEFAULT) ||
			str_eq_nocase(alias, POLICY_UNAUTHENTICATED)))
		finding_add(f, FINDING_ADJUSTED, "metadata.name",
			"does not replace the built-in tier; name the object \"%s\" for that, or give it another prefix",
			alias);
}

/* A document may well name an `advance` tier "default". */
static void check_type(const struct rate_limiting *l, struct findings *f)
{
	const bool is_misplaced =
		str_eq_nocase(l->policy.name, POLICY_UNAUTHENTICATED)
			? l->list == POLICY_APPLICATION || l->list == POLICY_RESOURCE
			: l->list == POLICY_APPLICATION &&
				  str_eq_nocase(l->policy.name, POLICY_DEFAULT);

	if (is_misplaced)
		finding_add(f, FINDING_ADJUSTED, "spec.type",
			"is not subscription, so \"%s\" does not replace the built-in tier; change the type or the name",
			l->policy.name);
}

void rate_limiting_decode(
	struct arena *a, const struct json *object, struct rate_limiting *ret, struct findings *f)
{
	const struct json *spec = json_get(object, "spec");
	const char *name = ref_of(object).name;
	struct written w = { .type = "advance", .unit_time = 1, .stop = true };

	*ret = (struct rate_limiting){ .policy = { .name = name ? name : "" } };
	spec_read(f, spec, rate_limiting_fields, &w);
	ret->description = w.description;
	ret->policy.count = w.count;
	decode_type(&w, ret, f);
	check_alias(a, ret, f);
	check_type(ret, f);
	ret->policy.unit_time = w.unit_time;
	ret->policy.time_unit = policy_time_unit(w.time_unit);
	ret->policy.over_quota = !w.stop;
	if (w.time_unit && !ret->policy.time_unit)
		finding_add(f, FINDING_INVALID_FIELD, "spec.timeUnit",
			"is \"%.32s\", expected sec, min, hour, day, week, month or year",
			w.time_unit);
	conditions_read(f, "spec", spec, &ret->policy);
	per_read(f, "spec", spec, ret->list, &ret->policy);
	burst_read(f, "spec", spec, ret->list, &ret->policy);
}

char *rate_limiting_alias(struct arena *a, const char *name)
{
	size_t n = strcspn(name, "-");

	return name[n] == '\0' ? NULL : arena_dupn(a, name, n);
}
