/* Compares path templates as the sets of paths that they match. Letter case counts. */
#ifndef COMPILER_OPENAPI_TEMPLATE_H
#define COMPILER_OPENAPI_TEMPLATE_H

#include "compiler/openapi/model.h"

/* Returns whether two segments with parameters can match the same text. Parameters match anything,
 * so only the literal prefixes and suffixes have to agree. */
bool segment_patterns_overlap(struct span x, struct span y);

/* Returns whether some path matches both templates. */
bool templates_overlap(const char *x, const char *y);

/* Returns whether `wide` matches every path that `narrow` matches. */
bool template_covers(const char *wide, const char *narrow);

/* Returns a template for the paths that match both templates, which must overlap. */
const char *templates_intersect(struct arena *a, const char *x, const char *y);

/* Returns the path's template in lower case, since backends may ignore case. A wildcard replaces
 * what follows a multi-segment parameter. */
const char *template_comparable(struct arena *a, const struct model_path *p);

/* Returns the result of template_comparable for each path of the model. */
const char **templates_comparable(const struct model *m);

#endif
