/* The NetworkPolicy of a gateway, if networkPolicies of controller-config asks for it. It admits
 * callers to the gateway's ports only, so nobody can bypass the gateway to reach a sidecar. */
#ifndef API_SVC_WORKLOAD_NETWORKPOLICY_H
#define API_SVC_WORKLOAD_NETWORKPOLICY_H

struct inputs;
struct plan;

const char *networkpolicy_name(const struct inputs *in);
void networkpolicy_apply(struct plan *p, const struct inputs *in);

#endif
