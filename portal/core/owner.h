/* The owner of an application is either a user, such as "alice", or a group of the identity
 * provider, such as "group:payments". The "caller" is the user who sent the current request.
 *
 * A user whose name begins with "group:" gets no access to that group's applications.
 *
 * Customers (external users) never get access through a group. Self-registered accounts all share
 * the provider's default groups, and a group's application may be subscribed to internal APIs.
 */
#ifndef PORTAL_CORE_OWNER_H
#define PORTAL_CORE_OWNER_H

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct caller;
struct portal;
struct txn;

const char *owner_of_group(struct arena *a, const char *group);

/* Returns the group's name, or NULL if the owner is a user. */
const char *owner_group(const char *owner);

/* Returns the owner as the pages name it, such as "alice" or "team payments". */
const char *owner_text(struct arena *a, const char *owner);

/* Returns whether the caller is that user, or a member of that group. */
bool owner_includes(const char *owner, const struct caller *c);

/* Returns the owners (const char *) that include the caller, without duplicates. */
struct vec owners_of_caller(struct arena *a, const struct caller *c);

/* Records the owner of a deleted application in a ConfigMap, because the application's last calls
 * are counted after its deletion. Returns false if the ConfigMap has to be read first, in which
 * case the handler must return at once. */
bool owner_remember(struct txn *t, const char *application, const char *owner) MUST_CHECK;
const char *owner_remembered(struct arena *a, const struct portal *p, const char *application);

#endif
