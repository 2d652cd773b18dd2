/* The CloudEvents of an API: whether it is accepted, how its rollout goes, where it answers. */
#ifndef API_SVC_STATUS_CLOUDEVENTS_H
#define API_SVC_STATUS_CLOUDEVENTS_H

struct contract;
struct inputs;
struct plan;

/* After conditions and status are decided. contract is NULL if nothing was compiled. */
void cloudevents_publish(struct plan *p, const struct inputs *in, const struct contract *contract);

#endif
