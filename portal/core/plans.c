#include "portal/core/plans.h"

#include <string.h>

#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/txn.h"

/* Returns the plans of an API that defines none. Each subscription tier in e->policies, such as
 * "Gold", becomes a plan with that name and the tier's default rate limit. */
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

static bool plan_is_for_customers(const struct json *plan)
{
	return json_get_bool(plan, "customers", false);
}

bool plans_admit_customers(const struct entry *e)
{
	json_foreach (plan, e->plans)
		if (plan_is_for_customers(plan))
			return true;
	return false;
}

/* Returns whether the user sees only the plans for customers. */
static bool caller_is_external(const struct entry *e, const struct caller *c)
{
	const enum role role = caller_role_at(c, e->gateway);

	return role == ROLE_CUSTOMER || (role == ROLE_NONE && plans_admit_customers(e));
}

struct json *plans_of_subscriber(
	struct arena *a, const struct entry *e, const struct caller *c, const char *present)
{
	const bool is_exempt = e->has_default_approval && caller_publishes(c, e->gateway);
	struct json *plans = json_array(a);

	json_foreach (plan, e->plans ? e->plans : plans_built_in(a, e)) {
		const char *name = json_get_str(plan, "name");
		const bool is_withheld = caller_is_external(e, c) && !plan_is_for_customers(plan);
		struct json *copy;

		if (!name || json_get_bool(plan, "unavailable", false) ||
			(is_withheld && !str_eq(name, present)))
			continue;
		copy = json_dup(a, plan);
		json_set_bool(a, copy, "approval",
			is_withheld || (e->approval && !is_exempt) ||
				json_get_bool(plan, "approval", false));
		json_add(plans, copy);
	}
	return plans;
}

struct json *plans_offered(struct arena *a, const struct entry *e, const struct caller *c)
{
	return plans_of_subscriber(a, e, c, NULL);
}

struct json *plans_names(struct arena *a, const struct entry *e, const struct caller *c)
{
	struct json *names = json_array(a);

	if (!caller_is_external(e, c))
		return json_of_texts(a, &e->policies);
	json_foreach (plan, plans_offered(a, e, c))
		json_add_str(a, names, json_get_str(plan, "name"));
	return names;
}

const struct json *plans_find(const struct json *plans, const char *name)
{
	json_foreach (plan, plans)
		if (name && str_eq(json_get_str(plan, "name"), name))
			return plan;
	return NULL;
}

const char *plans_title(const struct entry *e, const char *name)
{
	const char *title = e ? json_get_str(plans_find(e->plans, name), "title") : NULL;

	return title ? title : name;
}

/* It is a hash, because customers see it, and need not know the namespace. */
const char *plans_shared_id(struct arena *a, const char *gateway, const char *plan)
{
	const char *text = arena_printf(a, "%.*s/%s", (int)strcspn(gateway, "/"), gateway, plan);

	return arena_printf(a, "%.16s", sha256_hex(a, text, strlen(text)));
}
