/* Reconciles a SharedGateway: it rolls out the pods, and packs the Secrets of its members. */
#ifndef API_SVC_SHARED_GATEWAY_H
#define API_SVC_SHARED_GATEWAY_H

struct inputs;
struct plan;

void shared_gateway_reconcile(struct plan *p, const struct inputs *in);

#endif
