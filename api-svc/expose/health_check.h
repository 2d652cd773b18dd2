/* Writes the HealthCheckPolicy for an API behind a GKE Gateway. Without that policy, Google's load
 * balancer probes "/", considers the pods unhealthy, and answers every request with 503. */
#ifndef API_SVC_EXPOSE_HEALTH_CHECK_H
#define API_SVC_EXPOSE_HEALTH_CHECK_H

struct inputs;
struct needs;
struct plan;

void health_check_need(const struct inputs *in, struct needs *n);
void health_check_apply(struct plan *p, const struct inputs *in);

#endif
