/* Synchronises a pod's counters with the stored quotas of its API. It does no I/O.
 *
 * The store is a log of batches, to which all pods of the API append. All gateways of a namespace
 * append to one further log, that of the plans with countTogether. A batch contains the totals that
 * changed. A pod can append only directly after the last batch that it has read, so it can safely
 * add its own calls to a total. The bus keeps only the last BUS_QUOTA_BATCHES, so each new batch
 * repeats the totals that would be lost with the oldest batch.
 *
 * When the log is full, the counters of IP addresses are evicted to make room for others: they are
 * no longer repeated.
 *
 * A batch is "APQ1" followed by records: the key (16 bytes), then the window's end, calls and bytes
 * (6 bytes each). Numbers are big-endian. The last record may be a nonce: a random key whose window
 * ends at 0, so that the pods of all releases skip it.
 */
#ifndef GATEWAY_USAGE_QUOTA_LEDGER_H
#define GATEWAY_USAGE_QUOTA_LEDGER_H

#include "gateway/core/limit/count.h"
#include "lib/base/span.h"

struct ledger;

enum {
	LEDGER_MAX_COUNTERS = 13000, /* the rest of the log is room for changes */
};

/* Creates a ledger for the counters with that log_id. They must have a lock, which the ledger holds
 * for microseconds at a time. */
struct ledger *ledger_new(const struct core_counters *counters);
void ledger_free(struct ledger *l);

/* Forgets all batches, before the log is read again from its beginning. */
void ledger_clear(struct ledger *l);

/* Appends the next batch of the log, whichever pod wrote it. A malformed batch counts as empty. */
void ledger_append(struct ledger *l, struct span batch);

/* Copies the totals of appended batches to the counters. */
void ledger_merge(struct ledger *l, int64_t now_s);

/* Begins a new pass over the counters, even if the last one is unfinished. */
void ledger_rewind(struct ledger *l);

/* Returns the next batch to write, or an empty span at the end of a pass over the counters. Call
 * ledger_merge first. The batch is valid until the next call, and its calls count as saved from now
 * on. If the write is lost, a later batch repeats the totals. */
struct span ledger_take(struct ledger *l, int64_t now_s);

/* Appends a nonce to the batch of the last ledger_take, unless it is full, and returns the batch.
 * The nonce lets a pod recognise its batch, even if another pod has counted the same calls. */
struct span ledger_add_nonce(struct ledger *l, uint64_t nonce);

/* Reverts the last ledger_take after the bus has rejected its batch or has not confirmed it. */
void ledger_undo(struct ledger *l);

/* Returns whether the calls of the reverted batch are still this pod's to write. A terminating pod
 * hands them to another one. */
bool ledger_can_redo(struct ledger *l);

/* Marks the calls of the reverted batch as saved, because the bus has stored it after all. */
void ledger_redo(struct ledger *l);

/* Returns the number of running counters in the log, without those of IP addresses. */
size_t ledger_counters(const struct ledger *l);

/* Returns whether a counter has not fit into the log since the last call. */
bool ledger_has_overflowed(struct ledger *l);

#endif
