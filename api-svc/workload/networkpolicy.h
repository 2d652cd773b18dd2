/* The NetworkPolicy of a gateway, if networkPolicies of controller-config asks for it. It admits
 * callers to the gateway's ports only, so none can pass it on the way to a sidecar.
 */
#ifndef API_SVC_WORKLOAD_NETWORKPOLICY_H
#define API_SVC_WORKLOAD_NETWORKPOLICY_H

struct inputs;
struct plan;

void networkpolicy_apply(struct plan *p, const struct inputs *in);

#endif
