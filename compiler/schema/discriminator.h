/* Determines which schema each value of a discriminator selects.
 *
 * The candidates are the alternatives of the oneOf or anyOf beside it. Without those, they are the
 * components that extend its schema through allOf. A candidate's values are those of `mapping`, of
 * its own enum or const for the property, or else the name of its component. A oneOf without a
 * discriminator has the one that all its alternatives inherit.
 */
#ifndef COMPILER_SCHEMA_DISCRIMINATOR_H
#define COMPILER_SCHEMA_DISCRIMINATOR_H

#include "compiler/openapi/resource.h"

struct selection {
	const char *value;
	/* place.at is NULL if the value is allowed but selects no single schema. */
	struct located schema;
	int rank;
};

struct discriminator_table {
	const char *property;
	struct vec selections;	  /* struct selection *, by value */
	struct located otherwise; /* defaultMapping; place.at is NULL if there is none */
};

/* An index of the components that extend each schema of a document. Initialise it with zeros. */
struct subtypes {
	struct map by_parent;
	size_t n_visited; /* by all discriminators */
	bool is_indexed;
};

/* Builds the table. Returns false if the schema has no discriminator, or one that cannot select
 * every alternative. */
bool discriminator_read(struct resources *all, struct subtypes *subtypes, struct located schema,
	struct discriminator_table *ret);

#endif
