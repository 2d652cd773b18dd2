/* The list of revoked tokens and API keys. Its size is limited, but a revocation must always
 * succeed (ADR 70).
 *
 * Ids with the same text before their first dot form a family. A family is either a client's API
 * keys, or its access tokens since they were last all revoked. The wildcard "<family>.*" revokes a
 * whole family.
 *
 * When the list is full, the entries of the owner who has the most are replaced by wildcards.
 * Wildcards cannot be compacted further, so an owner with too many of them cannot start a new
 * family.
 */
#ifndef PORTAL_TOKEN_REVOCATION_DENYLIST_H
#define PORTAL_TOKEN_REVOCATION_DENYLIST_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/attr.h"

struct application;
struct mark;
struct txn;

/* Revokes ids or wildcards of the application. Only id and expires_s of each mark are read. Returns
 * false if the handler must return (see txn.h). */
bool denylist_add(struct txn *t, const struct application *app, const struct mark *marks,
	size_t n) MUST_CHECK;

/* Between these calls, denylist_add only collects its marks. Each write copies the whole list, so a
 * handler that revokes for many applications would otherwise run out of memory. */
void denylist_batch_begin(struct txn *t);
bool denylist_batch_end(struct txn *t) MUST_CHECK;

/* Sets *ret to whether the list has the family's wildcard. Returns false if the handler must return
 * (see txn.h). */
bool denylist_has_family(struct txn *t, const char *family, bool *ret) MUST_CHECK;

/* Returns whether the user may begin another family, or false if t->incomplete is set. */
bool denylist_has_room(struct txn *t, const char *user) MUST_CHECK;

/* Works like denylist_has_room, and responds with 429 if there is no room. */
bool denylist_require_room(struct txn *t, const char *user) MUST_CHECK;

#endif
