/* Determines which schema each value of an OpenAPI discriminator selects. With `propertyName:
 * petType`, for example, {"petType": "Cat"} is validated against the schema Cat.
 *
 * If the schema with the discriminator has a oneOf or anyOf, the candidates are its alternatives.
 * Otherwise they are the components that extend the schema through allOf.
 *
 * A candidate is selected by the values that `mapping` gives it, by its own enum or const for the
 * property, or else by its component's name.
 *
 * If a oneOf has no discriminator but all its alternatives inherit the same one, that one is
 * used. */
#ifndef COMPILER_SCHEMA_DISCRIMINATOR_H
#define COMPILER_SCHEMA_DISCRIMINATOR_H

#include "compiler/openapi/resource.h"

struct selection {
	const char *value;
	/* place.at is NULL if the value is allowed but selects no single schema. */
	struct located schema;
	int rank; /* decides between schemas that claim the same value; the higher wins */
};

struct discriminator_table {
	const char *property;
	struct vec selections;	  /* struct selection *, by value */
	struct located otherwise; /* defaultMapping; place.at is NULL if there is none */
};

/* An index of the components that extend each schema of a document. Initialise it with zeros. */
struct subtypes {
	struct map by_parent;
	size_t n_visited; /* subtypes that all discriminators have visited, to limit the work */
	bool is_indexed;
};

/* Builds the table. Returns false if the schema has no discriminator, or one that cannot select
 * every alternative. */
bool discriminator_read(struct resources *all, struct subtypes *subtypes, struct located schema,
	struct discriminator_table *ret);

/* Compares the lengths of two enums in the time that the shorter one takes, because each subtype
 * may inherit an enum with the values of all. */
bool enum_is_shorter(const struct json *x, const struct json *y);

#endif
