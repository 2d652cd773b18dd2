/* Which schema each value of a discriminator selects.
 *
 * The candidates are the alternatives of the oneOf or anyOf beside it. Without those, they are the
 * components that extend its schema through allOf. A candidate's values are those of `mapping`, of
 * its own enum or const for the property, or else the name of its component.
 * A oneOf without a discriminator has the one that all its alternatives inherit.
 */
#ifndef COMPILER_SCHEMA_DISCRIMINATOR_H
#define COMPILER_SCHEMA_DISCRIMINATOR_H

#include "compiler/openapi/resource.h"

struct selection {
	const char *value;
	struct located schema; /* place.at NULL: the value is allowed, but selects no one schema */
	int rank;
};

struct discriminator_table {
	const char *property;
	struct vec selections;	  /* struct selection *, by value */
	struct located otherwise; /* defaultMapping; place.at NULL: none */
};

/* The components that extend each schema of a document. Zero-initialised is ready. */
struct subtypes {
	struct map by_parent;
	size_t n_visited; /* by all discriminators */
	bool is_indexed;
};

/* False: the schema has no discriminator, or one that cannot select each alternative. */
bool discriminator_read(struct resources *all, struct subtypes *subtypes, struct located schema,
	struct discriminator_table *ret);

#endif
