/* Finds the gateway of an API that has lost its status, as after a restore. The runtime records the
 * orphans that are read here (lib/plan/orphan.h). The running pods then get new credentials and
 * policies even while the API is invalid, and children that the API no longer needs are deleted. */
#ifndef API_SVC_ROLLOUT_ORPHANS_H
#define API_SVC_ROLLOUT_ORPHANS_H

struct inputs;
struct needs;

void orphans_need(const struct inputs *in, struct needs *n);

#endif
