/* Checks the plans of the consumers in an API's Securities.
 *
 * A plan or a consumer can change without an edit of the API. A gateway that is serving must still
 * get new keys and limits, so it only reports such a problem. */
#ifndef API_SVC_STAGE_CONSUMER_PLANS_H
#define API_SVC_STAGE_CONSUMER_PLANS_H

#include "lib/plan/check.h"

struct inputs;

/* Returns whether the plan has a budget of cost that the API would skip. */
bool plan_budget_is_skipped(const struct inputs *in, const char *name);

/* Refuses an edit of the API, and returns false, if it would skip a consumer's budget. */
bool consumer_plans_check_edit(struct inputs *in);

/* Reports a plan that is unknown, or whose budget is skipped, in the condition PoliciesResolved. */
struct check consumer_plans_check(const struct inputs *in);

#endif
