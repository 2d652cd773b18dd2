/* Fetches a service's messages, and runs their reconciles in fibers (ADR 19).
 *
 * A slow reconcile must not delay other objects. So messages are fetched while reconciles run, and
 * each namespace has two lanes with limits of their own: one for objects whose last reconcile was
 * slow, and one for the others. Two reconciles of one object never overlap.
 */
#ifndef LIB_SVC_SCHEDULER_H
#define LIB_SVC_SCHEDULER_H

#include "lib/base/attr.h"

struct delivery;
struct err;
struct runtime;
struct scheduler;

enum {
	SCHEDULER_FIBERS = 64,	  /* concurrent reconciles in all */
	SCHEDULER_LANE = 16,	  /* in a namespace's normal lane */
	SCHEDULER_SLOW_LANE = 4,  /* in its slow lane */
	SCHEDULER_SLOW_MS = 2000, /* a reconcile that takes longer is slow */
};

/* A callback that blocks until the I/O of a reconcile may have completed, or for timeout_ms. */
struct scheduler_wait {
	void (*wait)(void *arg, int timeout_ms);
	void *arg;
};

/* Creates a scheduler that borrows rt. Reconciles run with copies of rt, and their counts are added
 * to it. */
struct scheduler *scheduler_new(struct runtime *rt, struct scheduler_wait wait);

/* Abandons unfinished reconciles and their messages, as a crash would. Accepts NULL. */
void scheduler_free(struct scheduler *s);

/* Returns true if no reconcile is running or waiting. */
bool scheduler_is_idle(const struct scheduler *s);

/* Returns whether the caller should call scheduler_fetch before the next step. */
bool scheduler_fetch_is_due(const struct scheduler *s);

/* Adds the next messages of the bus. Only an idle scheduler waits for them, up to timeout_ms. */
bool scheduler_fetch(struct scheduler *s, int timeout_ms, struct err *err) MUST_CHECK;

/* Queues a copy of the message, which replaces any waiting message with the same subject. */
void scheduler_add(struct scheduler *s, const struct delivery *d);

/* Resumes and starts reconciles, and waits briefly if none has made progress. After a stop signal,
 * it returns the waiting messages to the bus. */
void scheduler_step(struct scheduler *s);

/* Releases memory that only a burst needs. */
void scheduler_trim(struct scheduler *s);

#endif
