/* The HealthCheckPolicy of an API behind a Gateway of GKE. Without one, Google's load balancer
 * expects 200 for "/", and answers every call with 503. */
#ifndef API_SVC_EXPOSE_HEALTH_CHECK_H
#define API_SVC_EXPOSE_HEALTH_CHECK_H

struct inputs;
struct needs;
struct plan;

void health_check_need(const struct inputs *in, struct needs *n);
void health_check_apply(struct plan *p, const struct inputs *in);

#endif
