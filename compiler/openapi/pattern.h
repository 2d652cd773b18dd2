/* Recognizes the regular expressions that people copy from other gateways into a path, and suggests
 * a path without them. */
#ifndef COMPILER_OPENAPI_PATTERN_H
#define COMPILER_OPENAPI_PATTERN_H

#include "compiler/openapi/reader.h"

/* Returns the path with a parameter for each segment that looks like a regular expression, or NULL
 * if none does. Parentheses and "$" alone do not count, because OData has them. */
const char *pattern_generalize(struct arena *a, const char *path);

/* Refuses the edit of such a path at p. `general` is the result of pattern_generalize. */
void pattern_refuse(struct reader *r, const char *code, struct place p, const char *general);

/* Returns a valid prefix for a path that is not, such as "/v1/" with a star for "^/v1/(.+)". */
const char *pattern_suggest_prefix(struct arena *a, const char *path);

/* Works like pattern_suggest_prefix for the path of a route. If the pattern continues a name, as in
 * "/app_*", the result has a parameter in that segment, and quotes for YAML. */
const char *pattern_suggest_route(struct arena *a, const char *path);

#endif
