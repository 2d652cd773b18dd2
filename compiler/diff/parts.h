/* The shared helpers of `toolkit diff`. A schema is represented as a list of parts, which
 * all apply to a value, as in allOf. */
#ifndef COMPILER_DIFF_PARTS_H
#define COMPILER_DIFF_PARTS_H

#include "compiler/diff/state.h"

/* Compares two values. Follows `$ref` and ignores descriptions and examples. */
bool diff_values_are_equal(struct diff *d, const struct json *old, const struct json *fresh);
/* Returns whether the value of `type`, which is a name or a list of names, has this name. */
bool type_has(const struct json *type, const char *name);
bool schema_is_false(const struct json *schema);
bool part_is_nullable(const struct json *part);
bool keyword_is_annotation(const char *keyword);

/* Returns the parts of a schema. An absent schema has no parts, and allows every value. */
struct vec parts_of(struct diff *d, struct reader *r, const struct json *schema);
/* Returns the parts of the subschemas at keyword.name, or at the keyword if name is NULL. */
struct vec parts_below(struct diff *d, struct reader *r, const struct vec *parts,
	const char *keyword, const char *name);
/* Returns the first value that a part has for the keyword. */
const struct json *parts_get(const struct vec *parts, const char *keyword);
const struct json *parts_first(const struct vec *parts);
bool parts_have_flag(const struct vec *parts, const char *keyword);
/* Returns whether one of the parts is the schema `false`. */
bool parts_allow_nothing(const struct vec *parts);
/* Counts the parts with `additionalProperties: false`. */
size_t parts_closed(const struct vec *parts);
bool parts_require(struct diff *d, const struct vec *parts, const struct json *name);
/* Returns the allowed types. An empty list allows any type. */
struct json *parts_types(struct diff *d, const struct vec *parts);
/* Returns the values of const, or else the shortest enum, or NULL if the parts have neither. */
const struct json *parts_values(struct arena *a, const struct vec *parts);

/* The old and the new schema at one place of the document. */
struct comparison {
	struct diff *d;
	struct place place;
	struct vec old;
	struct vec fresh;
	bool is_request;
	int depth; /* of alternatives within alternatives */
	/* For alternatives, the comparison of the enclosing schemas; otherwise NULL. */
	const struct comparison *outer;
};

/* The parts of the schema that produces values, and of the one that must accept them. Existing
 * clients follow the old document, and the backend follows the new one. */
#define SENDER(c) ((c)->is_request ? &(c)->old : &(c)->fresh)
#define RECEIVER(c) ((c)->is_request ? &(c)->fresh : &(c)->old)
#define SENDER_READER(c) ((c)->is_request ? (c)->d->old : (c)->d->fresh)
#define RECEIVER_READER(c) ((c)->is_request ? (c)->d->fresh : (c)->d->old)

/* Returns true only on the first call for each pair of schemas and direction. */
bool comparison_is_new(const struct comparison *c);
/* The same for two values within the schemas, such as lists that many schemas inherit. */
bool comparison_pair_is_new(
	const struct comparison *c, const struct json *old, const struct json *fresh);

#endif
