/* Keeps quota counters in step with their log on the bus. An exchange reads the other pods'
 * new batches from that log, and appends this pod's counts.
 *
 * A write can fail although the bus has stored it. Its calls then count as unsaved, and the pod
 * writes no other batch until the log shows which batch has taken that place. */
#ifndef GATEWAY_USAGE_QUOTA_EXCHANGE_H
#define GATEWAY_USAGE_QUOTA_EXCHANGE_H

#include "gateway/shared/memory.h"
#include "lib/base/span.h"
#include "lib/bus/bus.h"
#include "lib/bus/topology.h"

enum {
	QUOTA_SUBJECT_BYTES = sizeof(BUS_QUOTA_PREFIX) + QUOTA_LOG_NAME_BYTES,
};

struct quota_exchange {
	struct quota_log *log;
	char subject[QUOTA_SUBJECT_BYTES];
	struct ledger *ledger;	 /* the local copy of the log */
	unsigned int session;	 /* the bus session in which the log was read; 0 forces a reread */
	int64_t sequence;	 /* of the last batch */
	int n_due;		 /* successful exchanges that are still needed: 0, 1 or 2 */
	int64_t next_ms;	 /* the earliest monotonic time of the next one */
	struct span unconfirmed; /* the batch of a failed write, or empty; the ledger owns it */
	int64_t unconfirmed_after; /* the sequence of the batch that it was to follow */
	bool has_logged_failure;
	int64_t warned_s; /* the time of the last warning about a full store */
};

struct quota_exchange *quota_exchange_new(struct counter_memory *memory, struct quota_log *log);
void quota_exchange_free(struct quota_exchange *x); /* accepts NULL */

/* Reads and writes the log, and starts over if another pod has written in between. Fails with
 * ERR_LIMIT if the store is full, and with ERR_CONFLICT if other pods always wrote first. */
bool quota_exchange_run(struct quota_exchange *x, struct bus *bus, struct err *err) MUST_CHECK;

/* Records the result of an attempt for nginx, and logs it if it is news. `failure` is NULL after a
 * success. */
void quota_exchange_finish(struct quota_exchange *x, const struct err *failure);

#endif
