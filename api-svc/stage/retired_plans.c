#include "api-svc/stage/retired_plans.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/stage/stage.h"
#include "compiler/bundle.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MAX_RETIRED_PLANS =
		32, /* the plans that are known to be in use are kept even beyond this */
};

/* Returns whether a deployed plan's name has become the alias of another plan, as "pro" does when
 * it is deleted beside "pro-plus". If it was that alias all along, both have the same deployed
 * limits. */
static bool name_is_taken_over(struct arena *a, const struct json *holders,
	const struct policies *deployed, const struct policy *plan)
{
	const char *holder = json_get_str(holders,
		arena_printf(a, "%s/%s", policy_list_key(POLICY_SUBSCRIPTION), plan->name));

	return holder &&
	       !json_equal(policy_limit_json(a, plan),
		       policy_limit_json(a, policies_get(deployed, POLICY_SUBSCRIPTION, holder)));
}

/* Returns the deployed plans (const struct policy *) that have been deleted. Those that were
 * deleted last come first, because the stage lists retired plans after the others. */
static struct vec deleted_plans(const struct inputs *in)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *text = stage_of_deployment(in);
	struct toolkit_inputs stage = { .policies = NULL };
	struct policies deployed, present;
	struct vec deleted = { 0 };
	struct err ignored;

	if (!text || !stage_read(scratch, text, strlen(text), &stage, &ignored) ||
		!stage.policies ||
		!policies_read(
			in->arena, policies_json(in->arena, stage.policies), &deployed, &ignored))
		return deleted;
	const struct json *holders = policies_alias_holders(
		scratch, world_get(in->world, KIND_CONFIG_MAP, in->ns, CALLER_POLICIES_CONFIG_MAP));

	policies_complete(scratch, in->policies, &present);
	vec_foreach (struct policy *, plan, &deployed.lists[POLICY_SUBSCRIPTION])
		if (!policies_get(&present, POLICY_SUBSCRIPTION, plan->name) ||
			name_is_taken_over(scratch, holders, &deployed, plan))
			vec_add(in->arena, &deleted, plan);
	return deleted;
}

/* Returns the name of a Security in which a consumer has the plan, or NULL. */
static const char *security_with_plan(const struct inputs *in, const char *plan)
{
	for (size_t i = 0; i < in->n_securities; i++)
		if (vec_has_str(&in->securities[i].plans, plan))
			return in->securities[i].name;
	return NULL;
}

static bool plan_is_in_use(const struct inputs *in, const char *name)
{
	vec_foreach (const struct api_plan *, plan, &in->api.portal.plans)
		if (str_eq(plan->name, name))
			return true;
	return security_with_plan(in, name) != NULL;
}

static void plan_keep(struct inputs *in, struct policies *all, const struct policy *plan)
{
	const char *security = security_with_plan(in, plan->name);

	policies_put(in->arena, all, POLICY_SUBSCRIPTION, plan);
	vec_add(in->arena, &in->retired_plans, arena_dup(in->arena, plan->name));
	if (security)
		inputs_problem(in, PROBLEM_TOLERATED, REASON_POLICY_NOT_FOUND,
			"consumers of Security \"%s\" have the plan \"%.253s\", which has no policy any more, so the gateway keeps its last limit; "
			"create a RateLimiting of type subscription with that name in namespace \"%s\", or change their plan",
			security, plan->name, in->ns);
}

void retired_plans_read(struct inputs *in)
{
	const struct vec deleted = deleted_plans(in);
	struct policies *all;
	size_t room = MAX_RETIRED_PLANS;

	if (deleted.n == 0)
		return;
	all = arena_alloc(in->arena, sizeof(*all));
	*all = policies_copy(in->arena, in->policies);
	vec_foreach (const struct policy *, plan, &deleted)
		if (room > 0 && plan_is_in_use(in, plan->name))
			room--;
	vec_foreach (const struct policy *, plan, &deleted)
		if (plan_is_in_use(in, plan->name)) {
			plan_keep(in, all, plan);
		} else if (room > 0) {
			plan_keep(in, all, plan);
			room--;
		}
	in->policies = all;
}
