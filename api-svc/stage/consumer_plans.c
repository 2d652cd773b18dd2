#include "api-svc/stage/consumer_plans.h"

#include "api-svc/inputs/inputs.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/plan/reasons.h"

bool plan_budget_is_skipped(const struct inputs *in, const char *name)
{
	const struct policy *p = policies_get(in->policies, POLICY_SUBSCRIPTION, name);

	/* The other APIs that share a plan may be the ones that have a cost. */
	return p && p->cost > 0 && p->counting != POLICY_COUNTS_TOGETHER &&
	       in->scan.n_with_cost < in->scan.n_documents;
}

static bool plan_is_unknown(const struct inputs *in, const char *name)
{
	return !str_eq(name, "Unlimited") && !policies_get(in->policies, POLICY_SUBSCRIPTION, name);
}

/* Returns the beginning of a message about the first plan that has the problem, or NULL. */
static const char *plan_find(
	const struct inputs *in, bool (*has_problem)(const struct inputs *in, const char *name))
{
	for (size_t i = 0; in->scanned && i < in->n_securities; i++)
		vec_foreach (const char *, plan, &in->securities[i].plans)
			if (has_problem(in, plan))
				return arena_printf(in->arena,
					"consumers of Security \"%s\" have the plan \"%.253s\"",
					in->securities[i].name, plan);
	return NULL;
}

static const char *skipped_budget_describe(const struct inputs *in)
{
	const char *consumers = plan_find(in, plan_budget_is_skipped);

	if (!consumers)
		return NULL;
	return arena_printf(in->arena,
		"%s, which limits cost, but this API does not measure it; set spec.cost to {format: llm} or {header: NAME}, "
		"or give them a plan that has no cost, or has countTogether",
		consumers);
}

bool consumer_plans_check_edit(struct inputs *in)
{
	const char *message = skipped_budget_describe(in);

	if (message)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_POLICY, "%s", message);
	return !message;
}

struct check consumer_plans_check(const struct inputs *in)
{
	const char *consumers = plan_find(in, plan_is_unknown);
	const char *skipped = skipped_budget_describe(in);

	if (consumers)
		return check_failed(in->arena, COND_POLICIES_RESOLVED, REASON_PLAN_NOT_FOUND,
			PATIENCE_ENDLESS,
			"%s, which does not exist, so they get status 503; create a RateLimiting of type subscription with that name, or correct their plan",
			consumers);
	if (skipped)
		return check_failed(in->arena, COND_POLICIES_RESOLVED, REASON_COST_NOT_MEASURED,
			PATIENCE_ENDLESS, "%s", skipped);
	return CHECK_NONE;
}
