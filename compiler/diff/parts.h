/* The shared state and helpers of `toolkit diff`. A schema is represented as a list of parts, which
 * all apply to a value, as in allOf. */
#ifndef COMPILER_DIFF_PARTS_H
#define COMPILER_DIFF_PARTS_H

#include "compiler/openapi/model.h"

/* The work that a comparison may still do. One step is about one comparison of two names. */
struct diff_budget {
	int64_t steps;
	size_t max_used; /* the limit for the arena's size, in bytes */
	size_t used;	 /* the arena's size at the last call of diff_spend */
	size_t width;	 /* the most members that a value of the documents has */
	bool is_spent;
	struct toolkit_diagnostics discarded; /* findings of the unfinished comparisons */
};

struct diff {
	struct arena *a;
	struct reader *old;
	struct reader *fresh; /* "fresh" always means the new version */
	void *compared; /* a tsearch(3) tree of visited pairs, because schemas may be recursive */
	struct vec pending; /* struct comparison *: the queue of diff_schemas */
	struct diff_budget budget;
	struct model *old_model;
	struct model *fresh_model;
	/* The old and the new inputs, which supply the types of the known Securities. */
	const struct toolkit_inputs *before;
	const struct toolkit_inputs *after;
	const struct model_operation *only; /* if not NULL, only this operation is compared */
};

void diff_release(struct diff *d);

/* Charges the steps, and the memory used since the last call. Returns false once the budget is
 * spent. It then reports NotCompared, and the readers discard all later findings. */
bool diff_spend(struct diff *d, size_t steps);

/* Compares two values. Follows `$ref` and ignores descriptions and examples. */
bool diff_values_are_equal(struct diff *d, const struct json *old, const struct json *fresh);
/* Returns whether the list contains the value. A single value counts as a list of one, because
 * `type` may be written either way. */
bool diff_list_has(const struct json *list, const struct json *wanted);
bool schema_is_false(const struct json *schema);
bool part_is_nullable(const struct json *part);
/* Works like parts_values, for a single part. */
const struct json *part_values(struct arena *a, const struct json *part);
bool keyword_is_annotation(const char *keyword);

/* Returns the parts of a schema. An absent schema has no parts, and allows every value. */
struct vec parts_of(struct reader *r, const struct json *schema);
/* Returns the parts of the subschemas at keyword.name, or at the keyword if name is NULL. */
struct vec parts_below(
	struct reader *r, const struct vec *parts, const char *keyword, const char *name);
/* Returns the first value that a part has at keyword.name, or at the keyword if name is NULL. */
const struct json *parts_get(const struct vec *parts, const char *keyword, const char *name);
const struct json *parts_first(const struct vec *parts);
bool parts_have_flag(const struct vec *parts, const char *keyword);
/* Returns whether one of the parts is the schema `false`. */
bool parts_allow_nothing(const struct vec *parts);
/* Counts the parts with `additionalProperties: false`. */
size_t parts_closed(const struct vec *parts);
bool parts_require(const struct vec *parts, const struct json *name);
/* Returns the allowed types. An empty list allows any type. */
struct json *parts_types(struct arena *a, const struct vec *parts);
/* Returns the values that const and enum allow, or NULL if the parts have neither. */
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

/* Returns true only on the first call for each pair of schemas and direction. */
bool comparison_is_new(const struct comparison *c);

#endif
