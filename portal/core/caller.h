/* Decides which role a caller has for an API (ADR 181).
 *
 * A "namespace publisher" is a publisher for the APIs of some namespaces, and has caller.role for
 * all others. `gateway` is an API's "<namespace>/<name>". It is NULL for an import that has joined
 * no API, which belongs to no namespace. */
#ifndef PORTAL_CORE_CALLER_H
#define PORTAL_CORE_CALLER_H

#include "portal/core/txn.h"

enum role caller_role_at(const struct caller *c, const char *gateway);

/* Returns whether caller_role_at is that of a publisher or an administrator. */
bool caller_publishes(const struct caller *c, const char *gateway);

/* Returns whether the caller is a publisher for all namespaces. */
bool caller_publishes_all(const struct caller *c);

/* Responds with 403 and returns false unless the caller has at least that role for the API. */
bool caller_require_role(struct txn *t, enum role needed, const char *gateway) MUST_CHECK;

#endif
