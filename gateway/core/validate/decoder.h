/* Converts text to the value that a schema expects: "5" is a number if the schema has numbers.
 *
 * A text may have several readings, such as "5" for a schema with numbers and strings. The first
 * that satisfies the schema is chosen. If none does, the first reading is returned, so the result
 * must still be validated. With a NULL schema, every text is a string.
 */
#ifndef GATEWAY_CORE_VALIDATE_DECODER_H
#define GATEWAY_CORE_VALIDATE_DECODER_H

#include <stdint.h>

#include "gateway/core/http/pair.h"
#include "gateway/schema/schema.h"

enum {
	VALUE_SCALAR = VALUE_ANY & ~(VALUE_ARRAY | VALUE_OBJECT),
};

struct decoder {
	struct arena *a;
	int64_t steps; /* the remaining work budget; below 0, every function fails */
	enum escaping escaping;
	bool is_parameter;     /* false for a form in a body */
	bool allows_read_only; /* readOnly members are accepted */
	const char *place; /* the location that violations name: "query seats", or "" for a body */
	struct violations *violations;
	const char *problem; /* why the last call failed, or NULL if that is already a violation */
};

/* Sets the problem, and returns false. */
bool decoder_fail(struct decoder *d, const char *problem);

/* Records the pending problem as a violation at that place. */
void decoder_report(struct decoder *d, const char *place);

/* Subtracts work from the remaining steps. Returns false if they have run out. */
bool decoder_spend(struct decoder *d, size_t steps) MUST_CHECK;

/* Returns the options for validating a value that the decoder has produced. */
static inline struct schema_options decoder_options(struct decoder *d)
{
	return (struct schema_options){
		.steps = &d->steps,
		.allows_read_only = d->allows_read_only,
		.is_from_text = true,
		.is_parameter = d->is_parameter,
	};
}

/* Adds the violations of the value at that place. */
void decoder_validate(
	struct decoder *d, const struct schema *s, const struct value *v, const char *place);

/* Returns the types that a text is read as. For a schema without `type`, its other keywords
 * decide. */
unsigned int shapes_of(const struct schema *s);

/* The readings of one text so far. */
struct readings {
	const struct schema *schema;
	struct value best; /* the first valid reading, or else the first one */
	size_t n;
	bool is_valid; /* `best` satisfies the schema; not computed for a single reading */
};

void readings_add(struct decoder *d, struct readings *r, struct value v);

/* These decode a text that is still escaped as it was sent. */
bool scalar_decode(struct decoder *d, struct span text, const struct schema *s, struct value *ret);
bool json_decode(struct decoder *d, struct span text, struct value *ret);

/* Decodes an item, a member or a field of a multipart body, as a scalar or as JSON. */
bool part_decode(struct decoder *d, struct span text, const struct schema *s, struct value *ret);

/* Decodes a scalar, the items "3,4", or the members "x,3,y,4"; with has_equals, "x=3,y=4". */
bool list_decode(struct decoder *d, struct span text, char delimiter, bool has_equals,
	const struct schema *s, struct value *ret);

#endif
