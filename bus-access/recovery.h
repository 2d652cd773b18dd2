/* Decides when the NATS server needs a restart.
 *
 * After a failed write, NATS refuses all further writes to that stream or consumer, or turns
 * JetStream off, until it restarts. bus-access then fails the server's probes, so that clients use
 * another server and the kubelet restarts this one. */
#ifndef BUS_ACCESS_RECOVERY_H
#define BUS_ACCESS_RECOVERY_H

#include <stdint.h>

#include "lib/base/err.h"

struct bus;

struct recovery {
	unsigned int session; /* the connection that the other members describe */
	int64_t due_ms;	      /* the monotonic time at which to ask the server again */
	bool needs_restart;
	struct err reason;
};

/* Checks the server and its volume. Once it has failed, it fails until the server has restarted.
 * `system` must be connected to the system account. */
bool recovery_check(
	struct recovery *r, struct bus *system, const char *store_dir, struct err *err) MUST_CHECK;

#endif
