/* Collects the schemas that a discriminator may select. A "component" is a named schema of the
 * document, and a "union" is a schema with a oneOf or an anyOf. */
#ifndef COMPILER_SCHEMA_CANDIDATE_H
#define COMPILER_SCHEMA_CANDIDATE_H

#include "compiler/openapi/resource.h"

enum {
	MAX_SUBTYPES = 50 * 1000, /* of all discriminators of a document */
};

/* An index of the components that extend each schema of a document. Initialise it with zeros. */
struct subtypes {
	struct map by_parent;
	size_t n_visited; /* subtypes that all discriminators have visited, to limit the work */
	bool is_indexed;
};

struct candidate {
	struct located schema;
	const struct json *component; /* the component that it refers to or is, or NULL */
	struct candidate *parent;     /* the nested union that it belongs to, or NULL */

	const struct json *values; /* its enum or const for the property, or NULL */
	bool inherits_values;	   /* they belong to a schema that it extends through allOf */
	bool is_mapped;		   /* `mapping` or defaultMapping names it */

	/* For a nested union; otherwise `nested.place.at` is NULL. */
	struct located nested; /* the union itself, to which `schema` may only refer */
	/* It has further conditions that concern its alternatives, so it must apply as a whole. */
	bool is_whole;
	struct map mapped_values; /* the set of the values in its own `mapping` */
};

struct candidates {
	struct resources *all;
	struct subtypes *subtypes;
	const char *property;
	struct vec list;	 /* struct candidate *; a union precedes its alternatives */
	struct map by_component; /* struct candidate *: the first one */
};

/* Returns the name of the schema's own discriminating property, or NULL. */
const char *discriminator_property(const struct json *schema);

/* Returns "oneOf" or "anyOf" if the schema has exactly one of them, and otherwise NULL. */
const char *union_keyword(const struct json *schema);

/* Adds the alternatives of a union, and optionally those of the unions among them. Returns false if
 * the document has too many candidates. */
bool candidates_add_alternatives(struct candidates *c, struct located schema, bool with_nested);

/* Adds the schema and all components that extend it. The result is the same as above. */
bool candidates_add_descendants(struct candidates *c, struct located schema);

struct candidate *candidates_find(const struct candidates *c, const struct json *component);

/* Resolves the schema's $ref. Returns false if it has none, or its target is missing. */
bool located_follow_ref(struct resources *all, struct located from, struct located *ret);

/* Compares the lengths of two enums in the time that the shorter one takes, because each subtype
 * may inherit an enum with the values of all. */
bool enum_is_shorter(const struct json *x, const struct json *y);

#endif
