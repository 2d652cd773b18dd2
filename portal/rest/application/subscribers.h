/* Changes the subscriptions to an API, whoever owns them. A bool result of false means that the
 * handler must return (see txn.h). */
#ifndef PORTAL_REST_APPLICATION_SUBSCRIBERS_H
#define PORTAL_REST_APPLICATION_SUBSCRIBERS_H

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct application;
struct entry;
struct subscription;
struct txn;

/* Returns the ids (const char *) of the applications that subscribe to the entry. */
struct vec subscribers_of(struct txn *t, const struct entry *e);

typedef bool subscription_change_fn(struct txn *t, struct application *app, struct subscription *s);

/* Reads the applications with these ids, and changes each of their subscriptions that has an id of
 * one of the entries (const struct entry *). Then queues the writes, beginning with revocations.
 * Many applications are changed in batches, and only the last batch returns true. */
bool subscriptions_change(struct txn *t, const struct vec *applications, const struct vec *entries,
	subscription_change_fn *change) MUST_CHECK;

/* Changes all subscriptions to one entry in the same way. */
bool subscribers_change(
	struct txn *t, const struct entry *e, subscription_change_fn *change) MUST_CHECK;

/* Removes a subscription and revokes its credentials. Call application_write afterwards. */
bool subscription_delete(struct txn *t, struct application *app, struct subscription *s) MUST_CHECK;

/* Works like subscription_delete for the owner, whose API keys may be spared. */
bool subscription_leave(struct txn *t, struct application *app, struct subscription *s) MUST_CHECK;

/* Removes one of two subscriptions to the same document. If the other is active, no credential is
 * revoked until that one ends. */
bool subscription_merge(struct txn *t, struct application *app, struct subscription *s,
	const struct subscription *kept) MUST_CHECK;

/* Queues an event such as "subscription.changed". */
void subscription_queue_event(struct txn *t, const struct application *app,
	const struct subscription *s, const char *what);

#endif
