/* The background task that stores the identities of APIs. It runs on every replica after each
 * change of the catalog, once the caches are complete. */
#ifndef PORTAL_IDENTITY_TASK_H
#define PORTAL_IDENTITY_TASK_H

struct txn;

/* Stores the ids of documents, joins waiting imports, reviews their subscriptions, removes ended
 * overrides, and forgets APIs that are long gone. The status is 202 if more may be left to do, and
 * 204 otherwise. */
void identity_maintain(struct txn *t);

#endif
