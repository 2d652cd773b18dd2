/* A publisher can suspend an owner of applications (a user or a group). Gateways then refuse that
 * owner's keys and tokens until the suspension is lifted. A suspended user also loses their roles
 * (people/person.h).
 *
 * Each suspension is stored in its own ConfigMap as {owner, reason, user, since}, so deleting the
 * applications does not end it.
 */
#ifndef PORTAL_CORE_SUSPENSION_H
#define PORTAL_CORE_SUSPENSION_H

#include "lib/base/attr.h"

struct json;
struct txn;

/* Returns the name of the owner's ConfigMap. */
const char *suspension_object(struct txn *t, const char *owner);

/* Returns the cached data of that ConfigMap, or NULL if the owner is not suspended. */
const struct json *suspension_of(struct txn *t, const char *owner);

/* Returns a list with the data of all suspensions. */
const struct json *suspensions_all(struct txn *t);

/* Responds with 403 and returns false if the owner is suspended. Call it before issuing
 * credentials, which would otherwise work until the gateways fetch the next deny list. */
bool suspension_require_none(struct txn *t, const char *owner) MUST_CHECK;

#endif
