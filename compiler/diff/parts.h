/* What the files of `toolkit diff` share. A schema is a list of parts, which apply together as by
 * allOf. */
#ifndef COMPILER_DIFF_PARTS_H
#define COMPILER_DIFF_PARTS_H

#include "compiler/openapi/model.h"

/* The work that a comparison may still do. One step is about one comparison of two names. */
struct diff_budget {
	int64_t steps;
	size_t max_used; /* of the arena */
	size_t used;	 /* at the last call of diff_spend */
	size_t width;	 /* the most members that a value of the documents has */
	bool is_spent;
	struct toolkit_diagnostics discarded; /* findings of the unfinished comparisons */
};

struct diff {
	struct arena *a;
	struct reader *old;
	struct reader *fresh;
	void *compared;	    /* a tree of tsearch(3): schemas may refer to themselves */
	struct vec pending; /* struct comparison *: the queue of diff_schemas */
	struct diff_budget budget;
	struct model *old_model;
	struct model *fresh_model;
	const struct toolkit_inputs
		*before; /* for the types of Securities, as far as they are known */
	const struct toolkit_inputs *after;
	const struct model_operation *only; /* NULL: all operations are compared */
};

void diff_release(struct diff *d);

/* Charges the steps, and the memory used since the last call. Returns false once the budget is
 * spent. It then reports NotCompared, and the readers discard all later findings. */
bool diff_spend(struct diff *d, size_t steps);

/* Follows `$ref` and ignores descriptions and examples. */
bool diff_values_are_equal(struct diff *d, const struct json *old, const struct json *fresh);
bool diff_list_has(const struct json *list, const struct json *wanted);
bool schema_is_false(const struct json *schema);
bool part_is_nullable(const struct json *part);
const struct json *part_values(struct arena *a, const struct json *part); /* as parts_values */
bool keyword_is_annotation(const char *keyword);

/* name may be NULL. An absent schema has no parts, and allows every value. */
struct vec parts_of(struct reader *r, const struct json *schema);
struct vec parts_below(
	struct reader *r, const struct vec *parts, const char *keyword, const char *name);
const struct json *parts_get(const struct vec *parts, const char *keyword, const char *name);
const struct json *parts_first(const struct vec *parts);
bool parts_have_flag(const struct vec *parts, const char *keyword);
bool parts_allow_nothing(const struct vec *parts); /* one is the schema `false` */
size_t parts_closed(const struct vec *parts);	   /* those with additionalProperties: false */
bool parts_require(const struct vec *parts, const struct json *name);
struct json *parts_types(struct arena *a, const struct vec *parts); /* empty: any type */
const struct json *parts_values(
	struct arena *a, const struct vec *parts); /* NULL: no const or enum */

/* Two schemas at one place. */
struct comparison {
	struct diff *d;
	struct place place;
	struct vec old;
	struct vec fresh;
	bool is_request;
	int depth;			/* of alternatives within alternatives */
	const struct comparison *outer; /* of the schemas whose alternatives these are, or NULL */
};

#define SENDER(c) ((c)->is_request ? &(c)->old : &(c)->fresh)
#define RECEIVER(c) ((c)->is_request ? &(c)->fresh : &(c)->old)

/* True once for each pair of schemas and direction. */
bool comparison_is_new(const struct comparison *c);

#endif
