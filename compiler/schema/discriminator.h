/* Determines which schemas each value of an OpenAPI discriminator selects. With `propertyName:
 * petType`, for example, {"petType": "Cat"} is validated against the schema Cat.
 *
 * If the schema with the discriminator has a oneOf or anyOf, the candidates are its alternatives,
 * and those of nested unions. A value may name several, of which one must match. Otherwise the
 * candidates are the components that extend the schema through allOf.
 *
 * A candidate is selected by the values that `mapping` gives it, by its own enum or const for the
 * property, or else by its component's name.
 *
 * If a oneOf has no discriminator but all its alternatives inherit the same one, that one is
 * used. */
#ifndef COMPILER_SCHEMA_DISCRIMINATOR_H
#define COMPILER_SCHEMA_DISCRIMINATOR_H

#include "compiler/schema/candidate.h"

struct selection {
	const char *value;
	/* struct candidate *; empty if the value is allowed, but selects no particular schema */
	struct vec named;
	int rank; /* decides between schemas that claim the same value; the higher wins */
};

struct discriminator_table {
	const char *property;
	/* The schema has its own discriminator and alternatives. If nothing selects among these,
	 * any one of them suffices. */
	bool is_union;
	struct vec selections;	     /* struct selection *, by value */
	struct candidate *otherwise; /* defaultMapping, or NULL */
};

/* Builds the table. Returns false if the schema has no discriminator, or one that cannot select
 * every alternative. */
bool discriminator_read(struct resources *all, struct subtypes *subtypes, struct located schema,
	struct discriminator_table *ret);

#endif
