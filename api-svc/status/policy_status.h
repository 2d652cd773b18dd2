/* Reports an API's APIPolicies in status.policies, status.policyHash and condition PolicyApplied.
 */
#ifndef API_SVC_STATUS_POLICY_STATUS_H
#define API_SVC_STATUS_POLICY_STATUS_H

struct inputs;
struct plan;

/* Call this after the required checks, because the condition may repeat the reason of one. */
void policy_status_record(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
