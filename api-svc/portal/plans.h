/* Handles spec.portal.plans, the plans that subscribers can choose in the portal. Each plan names a
 * rate limit policy of type subscription, such as "Gold". */
#ifndef API_SVC_PORTAL_PLANS_H
#define API_SVC_PORTAL_PLANS_H

struct contract;
struct inputs;
struct json;
struct needs;

/* Checks the plans, after retired_plans_read. A plan that is retired or has no policy sets
 * ResolvedRefs to False, but does not stop a rollout. */
void plans_read(struct inputs *in);
void plans_need(const struct inputs *in, struct needs *n);

/* Warns if the gateway accepts none of the portal's keys and tokens, or if its image is too old to
 * notice suspensions and changes of plan. `contract` may be NULL. */
void plans_check_credentials(struct inputs *in, const struct contract *contract);

/* Sets `plans` and `policies` in the spec of a PortalAPI. If is_current is false, the gateway does
 * not get the latest limits yet, so the listed limits are kept and new plans are marked
 * unavailable. All plans are unavailable if the gateway would refuse the portal's credentials.
 * `contract` may be NULL. */
void plans_list(const struct inputs *in, const struct contract *contract, bool is_current,
	struct json *spec);

#endif
