/* Joins an import with a running document, and separates them again (ADR 138). A bool result of
 * false means that the handler must return (see txn.h). */
#ifndef PORTAL_IDENTITY_JOIN_H
#define PORTAL_IDENTITY_JOIN_H

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct entry;
struct txn;

/* Stores the join of an import that has no API with a running document that has no import. The
 * joined entry keeps the restrictions of both. */
bool join_store(struct txn *t, const struct entry *import, const struct entry *api) MUST_CHECK;

/* Returns the ids (const char *) of the applications whose subscriptions join_undo would move from
 * the API to the import. */
struct vec join_subscribers(struct txn *t, const struct entry *e);

/* Separates a joined import from its API, and sets *ret_id to the id of the import. The API keeps
 * its state and settings, and the import is hidden until a publisher decides about it. */
bool join_undo(struct txn *t, const struct entry *e, const char **ret_id) MUST_CHECK;

/* Queues the next write that an entry's record needs, if any: the migration of an earlier release's
 * record, or the join of a waiting import. Returns
 * whether there was anything to do. */
bool join_advance(struct txn *t, const struct entry *e);

#endif
