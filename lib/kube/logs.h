/* The logs of containers, line by line, any number at once.
 *
 * A log remembers the node's timestamp of its last line. A later read continues there, also in the
 * next container after a restart, and delivers no line twice.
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
};

/* fn gets the lines of all logs. Its error ends that read. */
struct kube_logs *kube_logs_new(struct kube *k, stream_fn *fn, void *arg);
void kube_logs_free(struct kube_logs *all); /* with its logs; accepts NULL */

/* Reads nothing yet. Copies the texts. */
struct kube_log *kube_logs_add(struct kube_logs *all, struct ref pod, const char *container);

/* Moves the reads for at most timeout_ms, and returns as soon as something has arrived. */
void kube_logs_turn(struct kube_logs *all, int timeout_ms);

/* Begins a read of the lines from since_s on. The log must not be reading. */
void kube_log_read(struct kube_log *log, enum kube_log_part part, int64_t since_s);
void kube_log_stop(struct kube_log *log);
bool kube_log_is_reading(const struct kube_log *log);

/* Why the last read failed, until a later one gets a response. NULL: it did not. */
const struct err *kube_log_error(const struct kube_log *log);

#endif
