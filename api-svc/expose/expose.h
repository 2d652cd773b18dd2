/* How a gateway is reached from outside its cluster: the objects of operatorMode, and what they
 * say.
 *
 *   default, clusterIP   the Service alone (workload.h)
 *   ingress              one Ingress
 *   route                an OpenShift Route for each base path
 *   istio                one VirtualService, at a Gateway that people make
 *   gateway              one HTTPRoute (httproute.h), with verified TLS (backend_tls.h)
 *
 * spec.ingressHostname asks for an Ingress in any mode, and spec.httpRoute for an HTTPRoute.
 * Objects of another mode than the present one are deleted. claims.h decides between APIs that want
 * the same base path.
 */
#ifndef API_SVC_EXPOSE_EXPOSE_H
#define API_SVC_EXPOSE_EXPOSE_H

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

/* Records the claims of the routes that the plan leaves, and releases the others. Call it after
 * expose_check. */
void expose_update_claims(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
