/* Checks whether calls through an Ingress, Route or VirtualService can reach the API. Such mistakes
 * are easy to miss, because the proxy reports no error and the gateway's own address still
 * works. */
#ifndef API_SVC_EXPOSE_REACH_H
#define API_SVC_EXPOSE_REACH_H

#include "lib/api/kind.h"
#include "lib/plan/check.h"

struct contract;
struct inputs;

/* Adds warnings to the inputs' findings. */
void reach_check(struct inputs *in, const struct contract *c);

/* Fails condition `type` if a route of this kind would let callers bypass a policy's sourceRanges
 * in the shared pods that serve the API now. Such a route must be deleted. */
struct check reach_withheld_check(const struct inputs *in, const char *type, enum kind kind);

/* Reports the same for the wanted route, as condition PolicyApplied. */
struct check reach_policy_check(const struct inputs *in);

#endif
