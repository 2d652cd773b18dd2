/* Compares whether two schemas allow null. There are many ways to write that, so it is handled
 * separately from types, values and alternatives. */
#ifndef COMPILER_DIFF_NULL_H
#define COMPILER_DIFF_NULL_H

#include "compiler/diff/parts.h"

/* Returns whether null is the schema's only value. */
bool schema_is_null(const struct json *schema);

void nulls_compare(const struct comparison *c);

/* Returns the comparison with `anyOf: [X, null]` replaced by X, if only one side has that form. */
struct comparison comparison_without_null(const struct comparison *c);

#endif
