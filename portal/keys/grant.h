/* A grant is one sign-in, of a program (rest.h) or at the pages (people/session.h). It is described
 * by the JSON object {user, grant, end}: its owner, its id, and the Unix time of its expiry.
 * Nothing is stored except a mark (marks.h) for a grant that was refreshed or has ended early.
 *
 * Both functions return false if the handler must return (see txn.h).
 */
#ifndef PORTAL_KEYS_GRANT_H
#define PORTAL_KEYS_GRANT_H

#include <stdint.h>

#include "lib/base/attr.h"

struct json;
struct txn;

/* Sets *ret to the serial of the last refresh token that was used, to MARK_ENDED, or else to 0. */
bool grant_get_mark(struct txn *t, const struct json *grant, int64_t *ret) MUST_CHECK;

/* Stores a grant's mark, unless the grant has ended. A user with too many marks loses the older
 * half of their grants. */
bool grant_set_mark(struct txn *t, const struct json *grant, int64_t value) MUST_CHECK;

#endif
