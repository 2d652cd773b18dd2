/* Lowers a JSON Schema from an OpenAPI document to the simpler form that the gateway validates
 * with.
 *
 * Schemas are stored in a table of numbered entries. A $ref is replaced by the number of its
 * target's entry, which schema.c lowers later.
 */
#ifndef COMPILER_SCHEMA_LOWER_H
#define COMPILER_SCHEMA_LOWER_H

#include "compiler/openapi/resource.h"
#include "compiler/schema/discriminator.h"
#include "compiler/schema/keyword.h"

struct schema_document {
	struct resources *resources;
	struct subtypes subtypes;
};

struct schema_entry {
	size_t number;
	struct schema_document *document;
	struct located schema;
	const char *text; /* NULL until the entry is compiled */
	bool is_needed;	  /* something other than a discriminator refers to it */
};

struct schemas {
	struct arena *a;
	struct vec entries;   /* struct schema_entry * */
	struct vec needed;    /* the entries with is_needed, in the order in which they got it */
	struct map by_schema; /* entries, by the address of their schema */
	struct map by_text;   /* the entries that schemas_add made, by their compiled text */
	struct map documents; /* struct schema_document *, by the address of the reader */
	struct map patterns;  /* the set of regular expressions that are known to be valid */
};

/* The translation of one entry. */
struct lowering {
	struct schemas *all;
	struct schema_document *document;
	struct keyword_reader k;
};

struct json *schema_lower(struct lowering *l, struct located s);
bool schema_has_only_ref(const struct resources *resources, struct located s);

/* Adds the resource's dynamic anchors to o. Call it for each schema through which a validation can
 * enter the resource. */
void schema_anchors_put(struct lowering *l, const struct resource *resource, struct json *o);

struct schema_entry *schema_entry_new(struct lowering *l, struct located s);
struct schema_entry *schema_entry_find(const struct schemas *all, struct located s); /* or NULL */
void schema_entry_remember(struct schemas *all, struct located s, struct schema_entry *e);

/* Finds or makes the entry of s, or of the schema that s only refers to. */
struct schema_entry *schema_entry_get(struct lowering *l, struct located s, bool is_needed);

#endif
