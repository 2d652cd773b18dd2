/* Extends replicas.h to the gateways of a namespace, which store their plans in one log.
 *
 * Each gateway serves its own API with the real throttle, leases and ledger. Only the timing of
 * gateway-quotas is imitated: a pod looks every second, and exchanges at most every three.
 */
#ifndef TESTS_SUPPORT_GATEWAY_FLEET_H
#define TESTS_SUPPORT_GATEWAY_FLEET_H

#include "gateway/core/limit/throttle.h"
#include "tests/support/gateway/replicas.h"

enum {
	FLEET_GATEWAYS = 3,
	FLEET_REPLICAS = 2,
	FLEET_LEARN_MS = 10000, /* the promised time in which all pods learn of a call */
};

/* How an admitted call ends. */
enum ending {
	ENDS_WELL,
	FAILS_IN_GATEWAY,
	FAILS_IN_BACKEND,
};

/* Starts all pods, with these plans in the order of their names. Only the API of gateway 0
 * measures cost. The network must have been set up. */
void fleet_start(struct limit *plans, size_t n);

void fleet_set_bus(bool is_up);
void fleet_pass_time(int64_t ms);

/* Starts a pod, and then ends the gateway's older one, as a rollout does. */
void fleet_roll(size_t gateway);

/* Kills all pods, and starts new ones. */
void fleet_restart(void);

/* Sends a call to a replica of a gateway, and returns the verdict after its end. Its fault_code is
 * 0 if it was admitted. */
struct verdict fleet_call(
	size_t gateway, size_t replica, const struct caller *who, enum ending ending, int64_t cost);

#endif
