/* Lets the transactions of one replica take turns at an object on which they have conflicted.
 *
 * Otherwise n simultaneous writers would need up to n runs each. A transaction queues for only one
 * object and keeps that turn until it ends, so there is no deadlock. Turns only save work: the API
 * server still checks the version of every write.
 */
#ifndef PORTAL_CORE_TURNS_H
#define PORTAL_CORE_TURNS_H

#include "lib/api/object.h"
#include "lib/base/attr.h"

struct clock_ops;
struct err;

struct turn {
	struct turn **queue; /* the replica's turns, oldest first; set by the caller */
	struct turn *next;
	struct ref ref;
	bool is_queued;
};

/* Returns whether others have queued for the object, and this transaction has no turn yet. */
bool turn_is_needed(const struct turn *turn, struct ref ref);

/* Waits until the earlier turns at the object have ended, unless the transaction already has a
 * turn. `ref` must remain valid until turn_end. Fails with ERR_TIMEOUT. */
bool turn_wait(struct turn *turn, struct ref ref, const struct clock_ops *clock,
	struct err *err) MUST_CHECK;

void turn_end(struct turn *turn); /* does nothing if the turn is not queued */

#endif
