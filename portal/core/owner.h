/* The owner of an application: a user's name, or "group:<name>" for a group of the identity
 * provider.
 *
 * Sign-in refuses names with a colon. A user who has such a name by other means owns nothing by it.
 * Customers own nothing through groups: accounts that registered themselves share the provider's
 * default groups, and a colleague may have subscribed a group's application to any API.
 */
#ifndef PORTAL_CORE_OWNER_H
#define PORTAL_CORE_OWNER_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct caller;
struct portal;
struct txn;

const char *owner_of_group(struct arena *a, const char *group);

/* Returns the group's name, or NULL if the owner is a user. */
const char *owner_group(const char *owner);

/* Whether the caller is that user, or a member of that group. */
bool owner_includes(const char *owner, const struct caller *c);

/* const char *: each owner that includes the caller, once. */
struct vec owners_of_caller(struct arena *a, const struct caller *c);

/* The last calls of an application are counted after its deletion, so a ConfigMap keeps the owners
 * of the latest deleted ones. False: it has to be read first; return at once. */
bool owner_remember(struct txn *t, const char *application, const char *owner) MUST_CHECK;
const char *owner_remembered(struct arena *a, const struct portal *p, const char *application);

#endif
