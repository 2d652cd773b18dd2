/* The part of `toolkit diff` that tells the alternatives of a oneOf apart. */
#ifndef COMPILER_DIFF_OVERLAP_H
#define COMPILER_DIFF_OVERLAP_H

#include "compiler/diff/parts.h"

/* A list of alternatives that differ in the const or enum of one required property, their tag. */
struct tagged_union {
	const struct json
		*tag;	     /* the property's name; NULL if the alternatives' own values differ */
	struct map by_value; /* const struct json *: the alternatives, by the JSON text of each
				value */
};

/* Returns NULL if the list is no tagged union. */
const struct tagged_union *tagged_union_of(
	struct diff *d, struct reader *r, const struct json *list);

/* Returns the alternative with the same tag as a schema of the document r, or NULL. */
const struct json *tagged_union_select(
	struct diff *d, const struct tagged_union *u, struct reader *r, const struct json *schema);

/* Warns if a new or changed alternative in the list `fresh` may overlap with another one. If `old`
 * is NULL, all alternatives are new. */
void overlaps_check(const struct comparison *c, const struct json *old, const struct json *fresh);

#endif
