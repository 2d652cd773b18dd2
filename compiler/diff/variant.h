/* The part of `toolkit diff` that compares oneOf, anyOf and the subtypes of a discriminator. */
#ifndef COMPILER_DIFF_VARIANT_H
#define COMPILER_DIFF_VARIANT_H

#include "compiler/diff/parts.h"

/* Returns the oneOf and anyOf lists of all parts. The lists of two schemas are paired in this
 * order. */
struct vec parts_lists(struct arena *a, const struct vec *parts);

/* Returns whether the schema is itself one of the list's alternatives. */
bool parts_are_alternative(
	struct diff *d, struct reader *r, const struct vec *parts, const struct json *list);

typedef void comparison_fn(const struct comparison *c);

/* Calls `compare` for each pair of alternatives. Returns false if only the new schema has
 * alternatives, in which case comparing its other keywords is meaningless. */
bool variants_compare(const struct comparison *c, comparison_fn *compare);

#endif
