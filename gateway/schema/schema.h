/* Compiled schemas, and the validation of a value against one (ADR 20).
 *
 * The compiler translates the schemas of all OpenAPI versions into one list, whose form README.md
 * describes. A set is that list in memory. After schema_set_link it is immutable, and threads and
 * processes may share it.
 *
 * The client chooses the value, so a validation has a fixed number of steps and a fixed depth. A
 * value that needs more is refused.
 */
#ifndef GATEWAY_SCHEMA_SCHEMA_H
#define GATEWAY_SCHEMA_SCHEMA_H

#include <stddef.h>

#include "gateway/schema/value.h"
#include "gateway/schema/violation.h"
#include "lib/base/vec.h"

struct arena;
struct err;
struct json;
struct schema;
struct schema_set;

enum {
	SCHEMA_MAX_ENTRIES = 200 * 1000,     /* of a set */
	SCHEMA_MAX_CHAIN = 64,		     /* schemas for one value, each inside the one before */
	SCHEMA_MAX_STEPS = 10 * 1000 * 1000, /* of about 10 ns each */
};

/* ---- loading ---- */

struct schema_set *schema_set_new(struct arena *a); /* lives as long as the arena */

/* Makes schema_set_add fail with ERR_LIMIT once the arena and the patterns take more than that. */
void schema_set_limit_memory(struct schema_set *set, size_t mib);

/* Returns the memory of the compiled patterns, which is not in the arena. */
size_t schema_set_pattern_bytes(const struct schema_set *set);

/* Loads the next entry of the list. Refuses an unknown keyword, so none is ever ignored. */
const struct schema *schema_set_add(
	struct schema_set *set, const struct json *entry, struct err *err) MUST_CHECK;

/* After the last entry. Fails for a reference without a target, and for a schema that applies
 * itself to the same value; *ret_entry is then the number of the entry. */
bool schema_set_link(struct schema_set *set, size_t *ret_entry, struct err *err) MUST_CHECK;

/* ---- validating ---- */

struct schema_options {
	const char *place;	/* precedes the JSON pointer of each violation; NULL: nothing */
	const char *media_type; /* of a body, for the causes of violations */
	int64_t max_steps;	/* 0: SCHEMA_MAX_STEPS */
	int64_t *steps;		/* replaces max_steps, and loses the steps that were taken */
	bool is_response;	/* writeOnly applies instead of readOnly */
	bool allows_read_only; /* only for a request: read-only members are optional, not refused */

	/* The value was decoded from a parameter or a form, where numbers and strings look alike. A
	 * string that reads as a number must then keep the bounds of a schema that allows both. */
	bool is_from_text;

	/* A time in a parameter may have an offset without a colon, as generated clients write it.
	 */
	bool is_parameter;

	/* The object may get further members. Only the scalars that it has are checked, and only
	 * against the schemas that apply whatever follows. */
	bool is_partial;

	/* Tolerates minor violations: most invalid formats, read-only members in a request, a
	 * mismatch with the discriminator, and rounded numbers. README.md has the list. */
	bool is_lenient;
};

enum schema_outcome {
	SCHEMA_VALID,
	SCHEMA_INVALID,
	SCHEMA_TOO_COSTLY, /* the steps ran out */
};

/* Unless the value is valid, adds at least one violation to *ret, in the arena. ret may be NULL. */
enum schema_outcome schema_validate(struct arena *a, const struct schema *s, const struct value *v,
	const struct schema_options *options, struct violations *ret);

/* ---- for converting text to the types that a schema expects ---- */

/* A mask of enum value_type, through all compositions. VALUE_NUMBER implies VALUE_INTEGER. */
unsigned int schema_types(const struct schema *s);

/* The first schema for that part of a value, through all compositions. NULL: there is none. */
const struct schema *schema_member(const struct schema *s, struct span name);
const struct schema *schema_item(const struct schema *s, size_t index);

/* The names of `properties` and `required`, through all compositions: const struct value *, each
 * once. Subtracts its work from *steps. */
struct vec schema_member_names(struct arena *a, const struct schema *s, int64_t *steps);
bool schema_has_members(const struct schema *s); /* it has a keyword about objects */

struct schema_size {
	size_t min;
	size_t max;
	bool is_file; /* the document describes a file */
};

/* True: a string is valid if its size is within *ret, which the call narrows. */
bool schema_limits_only_size(const struct schema *s, struct schema_size *ret);

#endif
