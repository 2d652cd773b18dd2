/* An API's stored quotas, and their exchange with a pod's counters. No I/O.
 *
 * The store is a log of batches that all pods of the API append to. A batch has the totals that
 * changed. A pod appends only behind the last batch that it has read, so it can add its own calls
 * to a total. The bus keeps the last BUS_QUOTA_BATCHES, so each batch repeats the totals that only
 * the oldest one has.
 *
 * A full log has room for other counters as long as it has those of addresses: it stops repeating
 * as many of these.
 *
 * A batch is "APQ1" and records: the key (16 bytes), then the window's end, calls and bytes (6
 * bytes each). Numbers are big-endian.
 */
#ifndef GATEWAY_USAGE_QUOTA_LEDGER_H
#define GATEWAY_USAGE_QUOTA_LEDGER_H

#include "gateway/core/limit/throttle.h"

struct ledger;

enum {
	LEDGER_MAX_COUNTERS = 13000, /* the rest of the log is room for changes */
};

/* The counters need a lock, which the ledger holds for microseconds at a time. */
struct ledger *ledger_new(const struct core_counters *counters);
void ledger_free(struct ledger *l);

/* Forgets all batches, before the log is read again from its beginning. */
void ledger_clear(struct ledger *l);

/* The next batch of the log, also one of this pod. A malformed one counts as empty. */
void ledger_append(struct ledger *l, struct span batch);

/* Copies the totals of appended batches to the counters. */
void ledger_merge(struct ledger *l, int64_t now_s);

/* Begins a new pass over the counters, also if the last one did not end. */
void ledger_rewind(struct ledger *l);

/* After ledger_merge: the next batch to write, valid until the next call. It is empty at the end of
 * each pass over the counters. Its calls count as saved. If the write is lost, a later batch
 * repeats the totals. */
struct span ledger_take(struct ledger *l, int64_t now_s);

/* The bus has refused that batch, because another pod was first. */
void ledger_undo(struct ledger *l);

/* A counter has found no room since the last call. */
bool ledger_has_overflowed(struct ledger *l);

#endif
