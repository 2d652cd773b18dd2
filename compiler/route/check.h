/* Refuses a list of routes that would lose a guard on the callers' paths. compile/rivals.h does the
 * same for the paths at the backend. */
#ifndef COMPILER_ROUTE_CHECK_H
#define COMPILER_ROUTE_CHECK_H

#include "compiler/openapi/model.h"

/* The models must be valid. The result is complete only if the URLs of all backends are resolved.
 */
void routes_check(const struct vec *models);

#endif
