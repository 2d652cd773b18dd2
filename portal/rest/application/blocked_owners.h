/* An owner whose subscription is blocked needs approval to subscribe another application to the
 * same document.
 *
 * The blocked subscription itself is the record of that. If its application is deleted or given
 * away, the owner is stored in a ConfigMap of the document, until a publisher approves or unblocks
 * one of the owner's subscriptions to it.
 */
#ifndef PORTAL_REST_APPLICATION_BLOCKED_OWNERS_H
#define PORTAL_REST_APPLICATION_BLOCKED_OWNERS_H

#include "lib/base/attr.h"

struct application;
struct entry;
struct subscription;
struct txn;

/* May request a read, in which case the handler's results are discarded (see txn.h). */
bool owner_is_blocked(struct txn *t, const char *owner, const struct entry *e);

/* Returns whether the subscription is not blocked itself, but its owner is. This function reads
 * only the cache. */
bool owner_is_blocked_elsewhere(struct txn *t, const char *owner, const struct subscription *s);

/* The next two functions return false if the handler must return (see txn.h). */

/* Stores the owner of an application's blocked subscriptions, before the application leaves. */
bool blocked_owners_add(struct txn *t, const struct application *app) MUST_CHECK;

/* Removes an owner from the document to which the subscription belongs. */
bool blocked_owners_remove(
	struct txn *t, const char *owner, const struct subscription *s) MUST_CHECK;

/* Deletes the stored owners of a document or import whose id ends. */
void blocked_owners_delete(struct txn *t, const char *id);

#endif
