/* Rolls out the pods of a SharedGateway. Their template depends on no member. */
#ifndef API_SVC_SHARED_PODS_H
#define API_SVC_SHARED_PODS_H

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

#endif
