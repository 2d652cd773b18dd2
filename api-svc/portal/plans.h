/* spec.portal.plans: the tiers of type subscription that the portal offers for an API. */
#ifndef API_SVC_PORTAL_PLANS_H
#define API_SVC_PORTAL_PLANS_H

#include <stdbool.h>

struct contract;
struct inputs;
struct json;
struct needs;

/* Checks the plans, after tiers_read. A plan without a policy sets ResolvedRefs to False, but does
 * not stop a rollout. If the running gateway still has the policy, in->policies keeps it, because
 * subscribers have tokens that name it. */
void plans_read(struct inputs *in);
void plans_need(const struct inputs *in, struct needs *n);

/* Adds a finding if the gateway needs credentials, but accepts none of the portal's, and if its
 * image cannot follow a suspension or a change of plan. contract may be NULL. */
void plans_check_credentials(struct inputs *in, const struct contract *contract);

/* Sets plans and policies in the spec of a PortalAPI. is_current: the gateway gets in->policies.
 * Otherwise, the limits stay as spec has them, and a new plan is unavailable. All plans are
 * unavailable if the gateway would refuse the portal's credentials. contract may be NULL. */
void plans_list(const struct inputs *in, const struct contract *contract, bool is_current,
	struct json *spec);

#endif
