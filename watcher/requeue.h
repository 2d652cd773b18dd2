/* Requests the reconciles that statuses ask for in status.requeue (ADR 44). Internal to the
 * watcher's pure part. */
#ifndef WATCHER_REQUEUE_H
#define WATCHER_REQUEUE_H

struct index;
struct json;
struct root;

enum {
	REQUEUES_PER_S = 10, /* leaves the services time for edits, however many objects are due */
};

void requeue_read(struct index *ix, struct root *r, const struct json *object);

/* Requests the reconciles that are due. Returns the milliseconds until the next call is needed, up
 * to max_ms. */
int requeue_tick(struct index *ix, int max_ms);

#endif
