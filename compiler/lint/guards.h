/* Warnings of guards that are lost although nobody has named them. A guard is a scope, a claim, a
 * limit, a header rule or an address range. */
#ifndef COMPILER_LINT_GUARDS_H
#define COMPILER_LINT_GUARDS_H

#include "compiler/openapi/model.h"

/* For values that replace others as a whole. Before access_apply, which replaces the scopes. */
void guards_check_sources(struct model *m);

/* For a path that ends in a wildcard, beside the same path with a parameter. After access_apply. */
void guards_check_wildcards(struct model *m);

#endif
