/* Reads the logs of many containers concurrently, line by line.
 *
 * A log remembers the node's timestamp of its last line. A later read continues from there, even
 * after the container has restarted, and delivers no line twice.
 */
#ifndef LIB_KUBE_LOGS_H
#define LIB_KUBE_LOGS_H

#include <stdint.h>

#include "lib/api/object.h"
#include "lib/kube/stream.h"

struct kube;
struct kube_log;
struct kube_logs;

enum kube_log_part {
	KUBE_LOG_PREVIOUS, /* of the container before the last restart */
	KUBE_LOG_CURRENT,
	KUBE_LOG_FOLLOW, /* the current one, until the container or the connection ends */
	KUBE_LOG_START,	 /* only the first timestamp of the current one; no line is delivered */
	KUBE_LOG_PREVIOUS_START, /* the same for the previous one */
};

/* Creates an empty set of logs. fn receives the lines of all of them; if it fails, the read of that
 * log ends. */
struct kube_logs *kube_logs_new(struct kube *k, stream_fn *fn);
void kube_logs_free(struct kube_logs *all); /* frees its logs too; accepts NULL */

/* Adds a container's log to the set, without starting to read. The strings are copied. `arg` is
 * passed to fn with each of its lines. */
struct kube_log *kube_logs_add(
	struct kube_logs *all, struct ref pod, const char *container, void *arg);

/* Processes the running reads for at most timeout_ms, and returns as soon as data has arrived. */
void kube_logs_turn(struct kube_logs *all, int timeout_ms);

/* Starts reading the lines from since_s on. No other read of this log may be in progress. */
void kube_log_read(struct kube_log *log, enum kube_log_part part, int64_t since_s);
void kube_log_stop(struct kube_log *log);
bool kube_log_is_reading(const struct kube_log *log);

/* Returns the newest timestamp that has been read, in the form of RFC 3339, or NULL if there is
 * none. */
const char *kube_log_last_time(const struct kube_log *log);

/* Returns the error of the last read, or NULL if it did not fail. The error is cleared when a later
 * read gets a response. */
const struct err *kube_log_error(const struct kube_log *log);

#endif
