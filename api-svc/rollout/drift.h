/* Detects edits of a gateway's Deployment by others. Server-side apply restores the fields that the
 * operator sets, and leaves additions in place. */
#ifndef API_SVC_ROLLOUT_DRIFT_H
#define API_SVC_ROLLOUT_DRIFT_H

#include "lib/plan/check.h"

struct inputs;
struct json;
struct plan;

/* Emits an Event if the reconcile is about to overwrite an edit such as `kubectl rollout undo`. */
void drift_announce(struct plan *p, const struct inputs *in, const struct json *live);

/* Fails the condition ConfigurationValid if an addition changes what the gateway does. live must
 * have been written from the same manifest as wanted. */
struct check drift_check(
	const struct inputs *in, const struct json *live, const struct json *wanted);

#endif
