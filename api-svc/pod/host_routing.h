/* Tells a gateway which backends choose an application by Host, although their names are those of
 * Services. Routes send them their own name unless `preserveHost` is set.
 *
 * These are ExternalName Services, Knative's Services and host aliases. In a cluster with Istio,
 * all backends are, because a sidecar would let the caller's Host choose the Service. Most APIs
 * have no such backend, so an edit of their backends leaves the variable, and thus the pods,
 * unchanged. */
#ifndef API_SVC_POD_HOST_ROUTING_H
#define API_SVC_POD_HOST_ROUTING_H

struct inputs;
struct needs;
struct pod;

void host_routing_need(const struct inputs *in, struct needs *n);
void host_routing_fill(const struct inputs *in, struct pod *pod);

/* Returns the hosts of the API's own such backends as the variable's value, or NULL. */
const char *host_routing_list(const struct inputs *in);

#endif
