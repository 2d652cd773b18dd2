/* Reports the outcome of a build: stores it in an annotation of the ConfigMap that holds the build
 * request, notifies api-svc, and emits events.
 *
 * api-svc writes a request into that ConfigMap and publishes BuildRequested. A reply such as
 * ImageReady may be lost, so the stored result is authoritative. These functions only add to a
 * plan, which stores the result, if it has changed, before it publishes any message.
 */
#ifndef BUILDER_SVC_BUILD_RESULT_H
#define BUILDER_SVC_BUILD_RESULT_H

#include <stdint.h>

struct build;
struct plan;

/* These two publish image-ready. */
void result_built(const struct build *b, struct plan *p, const char *digest);
void result_found(const struct build *b, struct plan *p, const char *digest);

/* Publishes the recorded image-ready again, because the first may have been lost. */
void result_repeat(const struct build *b, struct plan *p);

/* Records b->attempt as failed, with the time of the retry, and publishes BuildFailed. */
void result_failed(const struct build *b, struct plan *p);

/* Records why the build cannot start. api-svc repeats its request until it can. */
void result_waiting(const struct build *b, struct plan *p, const char *reason, const char *message);

/* Records that the build is queued or running. queued_since is a Unix time, or 0 if the build has a
 * slot. */
void result_pending(
	const struct build *b, struct plan *p, int64_t queued_since, const char *message);

/* Emits the events for a started build. It stores no result, which would cost a write and a
 * reconcile of api-svc. */
void result_started(const struct build *b, struct plan *p);

/* Records that the next attempt must not run as root. */
void result_rootless(const struct build *b, struct plan *p);

#endif
