/* Writes the state of a SharedGateway for its members (inputs/gateways.h). Each change of it
 * reconciles all members. */
#ifndef API_SVC_SHARED_STATE_H
#define API_SVC_SHARED_STATE_H

struct inputs;
struct json;
struct needs;
struct plan;
struct vec;

void state_need(const struct inputs *in, struct needs *n);

/* unfit is the result of access_pack. Call this after condition Programmed is decided. */
void state_apply(struct plan *p, const struct inputs *in, const struct vec *members,
	const struct json *unfit);

#endif
