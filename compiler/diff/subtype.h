/* Lists the schemas that a discriminator selects, for `toolkit diff`. */
#ifndef COMPILER_DIFF_SUBTYPE_H
#define COMPILER_DIFF_SUBTYPE_H

#include "compiler/diff/parts.h"

struct subtype_table {
	struct json *refs; /* an object with a `$ref` for each value of the discriminator */
	size_t n;
};

/* Returns the subtypes of a schema with a discriminator: those of its mapping, and the components
 * in its oneOf or anyOf. If it has no such list, they are the components that include it through
 * allOf. A subtype without an explicit mapping is selected by its name. */
const struct subtype_table *subtypes_of(
	struct diff *d, struct reader *r, const struct json *parent);

#endif
