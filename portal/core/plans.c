#include "portal/core/plans.h"

#include "lib/api/policies.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"

static struct json *plans_built_in(struct arena *a, const struct entry *e)
{
	struct json *plans = json_array(a);
	struct policies defaults;

	policies_defaults(a, &defaults);
	vec_foreach (const char *, name, &e->policies)
		json_add(plans, json_prune(json_format(a, "{'name':%s,'limit':%j}", name,
					policy_limit_json(a, policies_get(&defaults,
								     POLICY_SUBSCRIPTION, name)))));
	return plans;
}

struct json *plans_offered(struct arena *a, const struct entry *e)
{
	struct json *offered = json_array(a);

	json_foreach (plan, e->plans ? e->plans : plans_built_in(a, e)) {
		struct json *copy;

		if (!json_get_str(plan, "name") || json_get_bool(plan, "unavailable", false))
			continue;
		copy = json_dup(a, plan);
		json_set_bool(
			a, copy, "approval", e->approval || json_get_bool(plan, "approval", false));
		json_add(offered, copy);
	}
	return offered;
}

const struct json *plans_find(const struct json *plans, const char *name)
{
	json_foreach (plan, plans)
		if (name && str_eq(json_get_str(plan, "name"), name))
			return plan;
	return NULL;
}
