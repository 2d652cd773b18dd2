/* The fields of spec.service that configure the gateway's port and load balancer. */
#ifndef API_SVC_WORKLOAD_BALANCER_H
#define API_SVC_WORKLOAD_BALANCER_H

struct inputs;
struct json;

/* Adds a finding for each value that is invalid or has no effect. */
void balancer_validate(struct inputs *in);

/* Sets the fields in the spec of a Service of type LoadBalancer. */
void balancer_fill(const struct inputs *in, struct json *spec);

#endif
