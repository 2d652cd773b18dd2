/* A rule for a prefix selects the operations and routes below a path. Its author expects it to hold
 * for every call below that path, which is untrue if a wider wildcard takes some of those calls to
 * the same backend. */
#ifndef COMPILER_GUARD_PREFIX_H
#define COMPILER_GUARD_PREFIX_H

#include "compiler/openapi/model.h"

/* Refuses each such rule, and each rule with a guard whose calls a route with parameters takes. The
 * requirements are those of routes_check. */
void prefixes_check(const struct vec *models);

#endif
