/* Moves an API between its own pods and SharedGateways (ADR 152).
 *
 * The API's Service selects the former gateway until the wanted one serves the API. The former
 * gateway is removed after its clients have had time to leave. */
#ifndef API_SVC_ROLLOUT_MOVE_H
#define API_SVC_ROLLOUT_MOVE_H

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct plan;

void move_need(const struct inputs *in, struct needs *n);

/* Refuses a move from a restricted SharedGateway to the API's own pods, until the API states
 * whether it wants a load balancer. */
void move_validate(struct inputs *in);

/* Applies the Service, and returns whether it selects the wanted gateway. is_served means that this
 * gateway serves the API's present revision. */
bool move_apply_service(struct plan *p, const struct inputs *in, bool is_served);

/* Returns the SharedGateway that the Service selects after the plan, or NULL for the API's own
 * pods. */
const char *move_destination(const struct plan *p, const struct inputs *in);

/* Returns whether that is the wanted gateway. */
bool move_has_switched(const struct plan *p, const struct inputs *in);

/* Removes former gateways when they are due, and records the move in the status. Returns whether
 * only the wanted gateway has the API. Call it after the Service is in the plan. */
bool move_finish(struct plan *p, const struct inputs *in);

/* Keeps the API Reconciling until its former gateways are removed. Add this check last: `apictl
 * wait` does not wait for it, so it must not hide another one. */
struct check move_check(const struct plan *p, const struct inputs *in);

#endif
