/* Null has many spellings, so it is compared apart from types, values and alternatives. */
#ifndef COMPILER_DIFF_NULL_H
#define COMPILER_DIFF_NULL_H

#include "compiler/diff/parts.h"

bool schema_is_null(const struct json *schema); /* it has no other value */

void nulls_compare(const struct comparison *c);

/* If only one side writes `anyOf: [X, null]`, that becomes X. */
struct comparison comparison_without_null(const struct comparison *c);

#endif
