/* The state of a validation in progress. This header is private to its folder.
 *
 * The check functions return whether the value is valid. While violations are being collected, they
 * continue after a failure; otherwise they return at the first one.
 */
#ifndef GATEWAY_SCHEMA_EVALUATE_H
#define GATEWAY_SCHEMA_EVALUATE_H

#include "gateway/schema/node.h"
#include "gateway/schema/pattern.h"

struct evaluation {
	/* The remaining budget. Below 0, the value is invalid whatever the checks return. */
	int64_t steps;
	int depth;
	/* An enum access: readOnly members are hidden in requests, and writeOnly members in
	 * responses. */
	uint8_t hidden;
	bool is_strict;
	bool allows_read_only;
	bool is_parameter;
	bool is_from_text; /* the value was decoded from a parameter or a form, not from JSON */
	bool is_condition; /* inside `not` or `if`, where `required` only tests for presence */
	bool is_summary;   /* only the first violation of an alternative is wanted */
	size_t n_excused;  /* counts the required members that were missing but hidden */
	struct violations *violations; /* NULL if violations are not collected */
	size_t max_violations;
	struct arena *a;
	const char *place;
	const char *media_type;
	struct pattern_memory patterns;
};

/* A schema applied to a value. The value is that of the parent frame `up`, or one of its items or
 * members. */
struct frame {
	const struct frame *up;
	const struct schema *schema;
	const struct value *value;

	/* Has a bit for each item or member that was evaluated. It is NULL unless unevaluatedItems
	 * or unevaluatedProperties needs it. */
	uint64_t *seen;
};

/* Validates v against s in a new frame. `up` is NULL for the outermost value. */
bool schema_check(struct evaluation *e, const struct frame *up, const struct schema *s,
	const struct value *v, uint64_t *seen);

/* Works like schema_check, but records no violations. */
bool schema_matches(struct evaluation *e, const struct frame *up, const struct schema *s,
	const struct value *v, uint64_t *seen);

/* Applies s to item or member i of the frame's value. If s is the schema `false`, the violation is
 * reported under `keyword`. */
bool part_check(struct evaluation *e, const struct frame *f, const struct schema *s, size_t i,
	const char *keyword);

/* Checks those keywords of the frame's schema that are specific to the type of its value. */
bool assertions_check(struct evaluation *e, const struct frame *f);

/* Checks that the count n is within r. `keywords` are those of the minimum and the maximum, and
 * `unit` names what is counted, such as "character". */
bool range_check(struct evaluation *e, const struct frame *f, struct range r, size_t n,
	const char *const keywords[2], const char *unit);
bool type_is_among(const struct value *v, unsigned int types);
bool enum_has(struct evaluation *e, const struct enum_rules *r, const struct value *v);

bool array_check(struct evaluation *e, const struct frame *f);	 /* array.c */
bool object_check(struct evaluation *e, const struct frame *f);	 /* object.c */
bool partial_check(struct evaluation *e, const struct frame *f); /* object.c */
bool logic_check(struct evaluation *e, const struct frame *f);	 /* logic.c */

static inline bool violations_are_wanted(const struct evaluation *e)
{
	return e->violations && e->violations->n < e->max_violations && e->steps >= 0;
}

/* Records the result of a check in *ok. Returns false if further checks would change nothing. */
static inline bool should_continue(const struct evaluation *e, bool *ok, bool result)
{
	*ok &= result;
	return result || violations_are_wanted(e);
}

static inline void seen_set(uint64_t *seen, size_t i)
{
	if (seen)
		seen[i / 64] |= UINT64_C(1) << i % 64;
}

/* ---- describe.c: these return false ---- */

/* Adds a violation at the frame's value, or at its member of that name if name is not NULL. */
bool violate(struct evaluation *e, const struct frame *f, const struct value *name,
	const char *rule, const char *fmt, ...) PRINTF_LIKE(5, 6) __attribute__((cold));
bool violate_type(struct evaluation *e, const struct frame *f, unsigned int types);
bool violate_several(struct evaluation *e, const struct frame *f, size_t n_alternatives);

/* Works like violate. The message is `before`, followed by the names in the form "a" or "b". */
bool violate_choice(struct evaluation *e, const struct frame *f, const struct value *name,
	const char *rule, const char *before, const struct named_list *names);

/* Returns the cause of a violation (cause.c). `name` has the same meaning as for violate. */
struct violation_cause cause_find(
	struct evaluation *e, const struct frame *f, const struct value *name);

/* Returns the location of the frame's value, as e->place followed by a JSON pointer. */
const char *frame_place(const struct evaluation *e, const struct frame *f);

/* Returns the index of the frame's value among the items or members of its parent. */
size_t frame_index(const struct frame *f);

#endif
