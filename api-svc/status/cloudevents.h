/* The CloudEvents that report an API's acceptance, rollouts and addresses. */
#ifndef API_SVC_STATUS_CLOUDEVENTS_H
#define API_SVC_STATUS_CLOUDEVENTS_H

struct contract;
struct inputs;
struct plan;

/* Queues the events and sets the URLs of the status. Call it after conditions and status are
 * decided. contract is NULL if nothing was compiled, and `stage` if the plan hands none to the
 * gateway. */
void cloudevents_publish(struct plan *p, const struct inputs *in, const struct contract *contract,
	const char *stage);

#endif
