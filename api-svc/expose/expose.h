/* How a gateway is reached from outside its cluster: the objects of operatorMode, and what they
 * say.
 *
 *   default, clusterIP   the Service alone (workload.h)
 *   ingress              one Ingress
 *   route                an OpenShift Route for each base path
 *   istio                one VirtualService, at a Gateway that people make
 *
 * spec.ingressHostname asks for an Ingress in any mode. Objects of another mode than the present
 * one are deleted.
 *
 * Gateways share hosts, so that two may claim the same base path of the same host, in any
 * namespace. The earlier claim keeps it. Each carries a label for each of its claims, by which the
 * other is found; the younger one's API depends on the older one's and gets the place when that is
 * given up. With tenant isolation an older claim of another namespace also covers the paths below
 * it, because the longest prefix gets a request. Key allowedHosts decides before any claim.
 */
#ifndef API_SVC_EXPOSE_EXPOSE_H
#define API_SVC_EXPOSE_EXPOSE_H

#include <stdbool.h>

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct plan;

void expose_need(const struct inputs *in, struct needs *n);

/* Applies what the mode wants and deletes what it does not. Until the gateway is rolled out, old
 * pods serve the former base paths, so those stay. */
void expose_apply(struct plan *p, const struct inputs *in, bool rolled_out);

/* Returns the check Exposed and sets status.endpoint, if the mode has objects. Without a result,
 * the Service's address counts. Call it after expose_apply. */
struct check expose_check(struct plan *p, const struct inputs *in);

#endif
