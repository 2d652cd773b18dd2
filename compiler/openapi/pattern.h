/* Recognizes the regular expressions that people copy from other gateways into a path, and suggests
 * a path without them. */
#ifndef COMPILER_OPENAPI_PATTERN_H
#define COMPILER_OPENAPI_PATTERN_H

struct arena;

/* Returns a message that says what to write instead if the path looks like a regular expression,
 * and otherwise NULL. Parentheses and "$" alone do not count, because OData has them. */
const char *pattern_describe(struct arena *a, const char *path);

/* Returns a valid prefix for a path that is not, such as "/v1/" with a star for "^/v1/(.+)". */
const char *pattern_suggest_prefix(struct arena *a, const char *path);

/* Works like pattern_suggest_prefix for the path of a route. If the pattern continues a name, as in
 * "/app_*", the result has a parameter in that segment, and quotes for YAML. */
const char *pattern_suggest_route(struct arena *a, const char *path);

#endif
