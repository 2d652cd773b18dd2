/* Applies changed APIPolicies to pods that cannot get the API's latest settings (ADR 105). That
 * happens if the API is invalid, its image is not built, its rollout is stuck, or the gateway
 * refuses an edit.
 *
 * Such pods get a "policy update": their current settings (the "stage") with only the policies
 * replaced. Without this, a team could delay a policy by breaking its API.
 */
#ifndef API_SVC_ROLLOUT_POLICY_UPDATE_H
#define API_SVC_ROLLOUT_POLICY_UPDATE_H

#include "lib/plan/check.h"

struct inputs;
struct json;
struct needs;
struct plan;
struct stage;

void policy_update_need(const struct inputs *in, struct needs *n);

/* Lets a policy update go ahead of the wanted stage if the pods of Secret `name` refuse that stage.
 * Returns condition Programmed if it does, and otherwise CHECK_NONE. */
struct check policy_update_overtake(
	struct plan *p, const struct inputs *in, const char *name, const struct stage *wanted);

/* Offers a policy update to the running pods of each Secret that the plan does not write yet. */
void policy_update_apply(struct plan *p, const struct inputs *in);

/* Returns whether the ready pods serve, load or refuse the present policies, as condition
 * PolicyApplied. Returns CHECK_NONE if no update can be made, or no pod is ready. */
struct check policy_update_check(const struct plan *p, const struct inputs *in);

/* Returns whether the pod has a variable that the policies correct, which takes a rollout. */
bool pod_weakens_limits(const struct inputs *in, const struct json *pod);

/* Requests another reconcile if the end of a rollout changes the Securities of the accepted stages,
 * or removes their last policy. Under a policy, the status lists those as dependencies. */
void policy_update_finish(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
