/* Keeps the calls of an operation from getting past its rule's security, sourceRanges or respond
 * through another operation: a wildcard, an alias at the backend, or one of an earlier release. */
#ifndef COMPILER_LINT_BYPASS_H
#define COMPILER_LINT_BYPASS_H

#include "compiler/lint/guard_table.h"

struct bypass {
	const char *guard;  /* such as "the source ranges" */
	const char *remedy; /* for the operation `lax` */
};

/* Returns whether `lax` lacks such a setting of `strict`. A rule that sets it for `lax` alone is a
 * deliberate exception, and no bypass. */
bool bypass_find(const struct guard_pair *pair, struct bypass *ret);

/* Returns whether a rule for this operation alone decides the field. */
bool bypass_is_exception(const struct model_operation *op, const char *field, const char *member);

/* Returns whether such a rule gives the guard an empty value, which drops it on purpose. */
bool bypass_is_cleared(const struct model_operation *op, const struct guard *g);

#endif
