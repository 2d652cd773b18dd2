/* A route whose `respond` redirects to its own path plus a slash takes only the path without it.
 * Routing otherwise ignores a last slash, so the redirect would loop. */
#ifndef COMPILER_OPENAPI_LAST_SLASH_H
#define COMPILER_OPENAPI_LAST_SLASH_H

#include "compiler/openapi/model.h"

/* Returns whether the operation belongs to such a route. */
bool operation_adds_slash(const struct model *m, const struct model_operation *op);

/* Returns the methods (enum method) for which the path takes no call with a last slash. If the path
 * does nothing but add one, these include the methods that it lacks. */
unsigned int path_bare_methods(const struct model *m, const struct model_path *p);

#endif
