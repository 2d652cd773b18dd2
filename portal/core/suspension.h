/* An owner whose keys and tokens gateways refuse until a publisher resumes them.
 *
 * A ConfigMap for each has {owner, reason, user, since}, so it outlasts the owner's applications.
 */
#ifndef PORTAL_CORE_SUSPENSION_H
#define PORTAL_CORE_SUSPENSION_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct json;
struct txn;

const char *suspension_object(struct txn *t, const char *owner);

/* The ConfigMap's data, from the cache. NULL: the owner is not suspended. */
const struct json *suspension_of(struct txn *t, const char *owner);

/* The same for all owners, as a list. */
const struct json *suspensions_all(struct txn *t);

/* New credentials would work until gateways have the next list. False: the response is 403. */
bool suspension_require_none(struct txn *t, const char *owner) MUST_CHECK;

#endif
