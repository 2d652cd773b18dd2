/* The live list, with revocations, the states of APIs and changed plans. Every gateway polls it
 * every two seconds.
 *
 * A list is never cut off. If it does not fit, it is replaced by one that blocks every API. To keep
 * that from happening, the portal refuses new things first (ADR 161).
 */
#ifndef PORTAL_TOKEN_REVOCATION_LIVE_H
#define PORTAL_TOKEN_REVOCATION_LIVE_H

#include "lib/base/attr.h"

struct arena;
struct entry;
struct portal;
struct txn;

/* The background task that keeps the results of the following functions current, even on a replica
 * that no gateway polls. */
void live_measure(struct txn *t);

/* Returns the share of a list's room that is used, which exceeds 1 if the list is full. */
double live_used_ratio(const struct portal *p);

/* Returns whether room is scarce, and an owner (see marks_owner) has more than a fair share. */
bool live_share_is_exceeded(const struct portal *p, const char *owner);

/* Returns whether live_require_room would succeed. */
bool live_has_room(struct txn *t, const char *user);

/* Checks that the user may add something that can lengthen the list. Otherwise sets an error
 * response and returns false. Never call this for a request that takes access away. */
bool live_require_room(struct txn *t, const char *user) MUST_CHECK;

/* Returns the line with the state of a running document, without its names. */
const char *live_document_line(struct arena *a, struct entry *e);

#endif
