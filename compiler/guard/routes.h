/* Refuses a list of routes that would lose a guard on the callers' paths. guard/rivals.h does the
 * same for the paths at the backend. */
#ifndef COMPILER_GUARD_ROUTES_H
#define COMPILER_GUARD_ROUTES_H

#include "compiler/openapi/model.h"

/* The models must be valid. The result is complete only if the URLs of all backends are resolved.
 */
void routes_check(const struct vec *models);

#endif
