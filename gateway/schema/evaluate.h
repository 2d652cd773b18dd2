/* One validation in progress, for the files of this folder.
 *
 * The check functions return whether the value is valid. While violations are wanted they go on
 * after a failure; otherwise they return at the first.
 */
#ifndef GATEWAY_SCHEMA_EVALUATE_H
#define GATEWAY_SCHEMA_EVALUATE_H

#include "gateway/schema/node.h"
#include "gateway/schema/pattern.h"

struct evaluation {
	int64_t steps; /* below 0: the value is invalid, whatever the checks return */
	int depth;
	uint8_t hidden; /* enum access: the members that this direction does not have */
	bool is_strict;
	bool is_condition; /* inside `not` or `if`, where `required` asks and does not demand */
	bool is_summary;   /* only the first violation of an alternative is wanted */
	size_t n_excused;  /* required members that were missing, and hidden */
	struct violations *violations; /* NULL: none are wanted */
	size_t max_violations;
	struct arena *a;
	const char *place;
	const char *media_type;
	struct pattern_memory patterns;
};

/* A schema applied to a value. The value is that of the frame above, or a part of it. */
struct frame {
	const struct frame *up;
	const struct schema *schema;
	const struct value *value;

	/* A bit for each item or member that was evaluated. NULL: no keyword asks. */
	uint64_t *seen;
};

bool schema_check(struct evaluation *e, const struct frame *up, const struct schema *s,
	const struct value *v, uint64_t *seen);

/* The same without violations. */
bool schema_matches(struct evaluation *e, const struct frame *up, const struct schema *s,
	const struct value *v, uint64_t *seen);

/* Applies s to one item or member of the frame's value. `keyword` is the rule if s is `false`. */
bool part_check(struct evaluation *e, const struct frame *f, const struct schema *s, size_t i,
	const char *keyword);

/* The keywords of the frame's schema that are about the type of its value. */
bool assertions_check(struct evaluation *e, const struct frame *f);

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

/* Notes the result of a check in *ok. False: further checks would change nothing. */
static inline bool goes_on(const struct evaluation *e, bool *ok, bool result)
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

/* As violate, with the text `before` followed by the names: "a" or "b". */
bool violate_choice(struct evaluation *e, const struct frame *f, const struct value *name,
	const char *rule, const char *before, const struct named_list *names);

/* cause.c; name is as for violate. */
struct violation_cause cause_find(
	struct evaluation *e, const struct frame *f, const struct value *name);

/* The place of the frame's value, in the arena. */
const char *frame_place(const struct evaluation *e, const struct frame *f);

/* The number of the item or member that f is of the frame above. */
size_t frame_index(const struct frame *f);

#endif
