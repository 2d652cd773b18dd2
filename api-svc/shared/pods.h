/* Rolls out the pods of a SharedGateway. Their template depends on no member. */
#ifndef API_SVC_SHARED_PODS_H
#define API_SVC_SHARED_PODS_H

#include "lib/plan/check.h"

struct inputs;
struct pack;
struct plan;
struct pod;

/* Refuses variables that belong to a member. */
void shared_pods_read(struct inputs *in);

/* Completes a pod that the aspects have filled, and applies Deployment, Service and autoscaler. */
void shared_pods_apply(struct plan *p, const struct inputs *in, struct pod *pod);

/* Adds the file that names the settled pod template. Pods of another template stay unready if they
 * cannot load a member, which stops their rollout. */
void shared_pods_settle(const struct plan *p, const struct inputs *in, struct pack *pack);

/* Fails condition Programmed if a member that new pods cannot load has stopped their rollout. */
struct check shared_pods_check(const struct inputs *in);

#endif
