/* Evaluates the keywords that apply other schemas to the same value: $ref, allOf, anyOf, oneOf,
 * not, if, discriminator and the unevaluated keywords.
 *
 * A frame pairs a schema with the value that it checks. Its bitmap `seen` records the members or
 * items that some keyword has evaluated, for unevaluatedProperties and unevaluatedItems. Work is
 * subtracted from e->steps, a budget that limits CPU time. Cheap loops cost a fraction of a step
 * for each element, as in n / 8.
 *
 * should_continue records a result in `ok`. After a failure, it lets the evaluation go on only if
 * more violations are to be reported. */
#include "gateway/schema/evaluate.h"
#include "lib/base/str.h"

enum {
	MAX_SUMMARIZED = 4, /* alternatives that one violation describes */
	MAX_SUMMARY = 4096,
};

/* ---- evaluated items and members ---- */

struct seen {
	uint64_t *bits; /* one bit for each item or member */
	size_t n_words;
	uint64_t inline_word; /* stores the bits of a small value, to avoid an allocation */
};

static void seen_init(struct evaluation *e, struct seen *s, const struct value *v)
{
	*s = (struct seen){ .n_words = v->n / 64 + 1 };
	e->steps -= (int64_t)(s->n_words / 4);
	s->bits = s->n_words == 1 ? &s->inline_word : calloc(s->n_words, sizeof(*s->bits));
	if (!s->bits)
		abort();
}

/* Merges the bits into `to`, unless that is NULL, and frees them. */
static void seen_fini(struct seen *s, uint64_t *to)
{
	for (size_t i = 0; to && i < s->n_words; i++)
		to[i] |= s->bits[i];
	if (s->bits != &s->inline_word)
		free(s->bits);
}

/* Tries a schema that is allowed to fail. The items or members that it evaluated are marked as seen
 * only if it matches. */
static bool branch_matches(struct evaluation *e, const struct frame *f, const struct schema *s)
{
	struct seen seen;
	bool ok;

	if (!f->seen || e->steps < 0)
		return schema_matches(e, f, s, f->value, NULL);
	seen_init(e, &seen, f->value);
	ok = schema_matches(e, f, s, f->value, seen.bits);
	seen_fini(&seen, ok ? f->seen : NULL);
	return ok;
}

/* Applies another schema to the frame's own value. Returns true if s is NULL. */
static bool in_place_check(struct evaluation *e, const struct frame *f, const struct schema *s)
{
	return !s || schema_check(e, f, s, f->value, f->seen);
}

/* ---- why no alternative matches ---- */

/* Returns whether a member of the value contradicts a constant in the schema, as {"kind": "dog"}
 * does if the schema requires "cat". */
static bool tag_differs(struct evaluation *e, const struct schema *s, const struct value *v)
{
	for (size_t i = 0; v->type == VALUE_OBJECT && i < v->n && e->steps >= 0; i++) {
		const struct schema *m = schema_member_find(s, &v->members[i].name, &e->steps);

		if (m && m->enums && m->enums->list.n == 1 &&
			!enum_has(e, m->enums, &v->members[i].value))
			return true;
	}
	return false;
}

/* Returns whether the object lacks a member that the schema requires, itself or through $ref and
 * allOf. A member that may be readOnly or writeOnly does not count. */
static bool member_is_missing(
	struct evaluation *e, const struct schema *s, const struct value *v, int depth)
{
	if (!s || v->type != VALUE_OBJECT || --e->steps < 0 || depth > SCHEMA_MAX_CHAIN)
		return false;
	if (s->object) {
		const struct named_list *list = &s->object->properties;

		e->steps -= (int64_t)(list->n / 8);
		for (size_t i = 0; i < list->n; i++)
			if (list->at[i].is_required && !(list->at[i].access & e->hidden) &&
				!value_get(v, &list->at[i].name, &e->steps))
				return true;
	}
	if (!s->logic)
		return false;
	for (size_t i = 0; i < s->logic->all.n; i++)
		if (member_is_missing(e, s->logic->all.at[i], v, depth + 1))
			return true;
	return member_is_missing(e, s->logic->ref, v, depth + 1);
}

/* What rules out an alternative. Each level includes the previous ones. */
enum exclusion {
	EXCLUDE_BY_TYPE,
	EXCLUDE_BY_TAG,
	EXCLUDE_BY_MISSING_MEMBER,
};

/* The alternatives that the sender may have meant. */
struct candidates {
	const struct schema *at[MAX_SUMMARIZED];
	size_t n; /* may exceed MAX_SUMMARIZED */
};

static struct candidates candidates_find(struct evaluation *e, const struct value *v,
	const struct schema_list *list, enum exclusion level)
{
	struct candidates c = { .n = 0 };

	for (size_t i = 0; i < list->n; i++) {
		if (!type_is_among(v, list->at[i]->all_types) ||
			(level >= EXCLUDE_BY_TAG && tag_differs(e, list->at[i], v)) ||
			(level >= EXCLUDE_BY_MISSING_MEMBER &&
				member_is_missing(e, list->at[i], v, 0)))
			continue;
		if (c.n < MAX_SUMMARIZED)
			c.at[c.n] = list->at[i];
		c.n++;
	}
	return c;
}

/* Returns the first violation of each candidate, as in ": /card is required; or /iban is
 * required". */
static const char *candidates_summarize(
	struct evaluation *e, const struct frame *f, const struct candidates *c)
{
	struct violations *const outer = e->violations;
	const size_t max_violations = e->max_violations;
	const char *here = frame_place(e, f);
	struct violations reasons = { 0 };
	struct str s;

	/* Redirect the violations into `reasons`, and allow one more for each candidate. */
	e->violations = &reasons;
	e->is_summary = true;
	for (size_t i = 0; i < c->n && i < MAX_SUMMARIZED; i++) {
		e->max_violations = reasons.n + 1;
		(void)in_place_check(e, f, c->at[i]);
	}
	e->violations = outer;
	e->max_violations = max_violations;
	e->is_summary = false;

	str_init(&s, e->a, MAX_SUMMARY);
	for (size_t i = 0; i < reasons.n; i++)
		str_addf(&s, "%s%s %s", i > 0 ? "; or " : ": ",
			str_eq(reasons.at[i].place, here) ? "it" : reasons.at[i].place,
			reasons.at[i].text);
	return s.ptr;
}

/* Reports that no alternative matches, and returns false. If only one alternative is plausible, its
 * own violations are reported, since they are more helpful. */
static bool alternatives_refuse(struct evaluation *e, const struct frame *f,
	const struct schema_list *list, const char *rule)
{
	unsigned int types = f->schema->is_nullable ? VALUE_NULL : 0;
	struct candidates c;

	if (!violations_are_wanted(e))
		return false;
	c = candidates_find(e, f->value, list, EXCLUDE_BY_MISSING_MEMBER);
	if (c.n == 0)
		c = candidates_find(e, f->value, list, EXCLUDE_BY_TAG);
	if (c.n == 0)
		c = candidates_find(e, f->value, list, EXCLUDE_BY_TYPE);
	for (size_t i = 0; i < list->n; i++)
		types |= list->at[i]->all_types;
	if (c.n == 0)
		return violate_type(e, f, types);
	if (c.n == 1 && !in_place_check(e, f, c.at[0]))
		return false;
	return violate(e, f, NULL, rule, "must match one of %zu alternatives%s", list->n,
		e->is_summary ? "" : candidates_summarize(e, f, &c));
}

/* ---- alternatives ---- */

static bool any_check(struct evaluation *e, const struct frame *f, const struct schema_list *list,
	const char *rule)
{
	bool ok = list->n == 0;

	/* Stop at the first match, unless an unevaluated keyword needs the marks of all matches. */
	for (size_t i = 0; i < list->n && (!ok || f->seen); i++)
		ok |= branch_matches(e, f, list->at[i]);
	return ok || alternatives_refuse(e, f, list, rule);
}

/* Returns whether an alternative allows only null. Generators make a type nullable by adding an
 * alternative for null, even if the type has null already. Null then matches twice, but is clearly
 * meant to be valid. */
static bool null_has_own_alternative(const struct schema_list *list)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->at[i]->all_types == VALUE_NULL)
			return true;
	return false;
}

/* Checks oneOf. An alternative can match although a required member is missing, if readOnly or
 * writeOnly excuses it. Several matches are therefore accepted if exactly one of them needs no such
 * excuse. */
static bool one_of_check(struct evaluation *e, const struct frame *f)
{
	const struct schema_list *list = &f->schema->logic->one;
	size_t n_matches = 0;
	size_t n_complete = 0; /* matches that needed no excuse */

	for (size_t i = 0; i < list->n && n_complete < 2; i++) {
		const size_t excused_before = e->n_excused;

		if (branch_matches(e, f, list->at[i])) {
			n_matches++;
			if (e->n_excused == excused_before)
				n_complete++;
		} else {
			e->n_excused = excused_before;
		}
	}
	if (list->n == 0 || n_matches == 1 || n_complete == 1)
		return true;
	if (n_matches == 0)
		return alternatives_refuse(e, f, list, "oneOf");
	if (f->value->type == VALUE_NULL && null_has_own_alternative(list))
		return true;
	return violate_several(e, f, list->n);
}

static bool alternatives_check(struct evaluation *e, const struct frame *f)
{
	bool ok = true;

	return should_continue(e, &ok, any_check(e, f, &f->schema->logic->any, "anyOf")) &&
	       one_of_check(e, f) && ok;
}

/* ---- discriminators ---- */

/* Returns true if the evaluation came here from a subtype that extends the schema with the
 * discriminator. Choosing the subtype again would never end. */
static bool subtype_is_chosen(struct evaluation *e, const struct frame *f)
{
	const struct named_list *mapping = &f->schema->logic->discriminator->mapping;

	for (const struct frame *g = f->up; g && g->value == f->value; g = g->up) {
		e->steps -= (int64_t)(mapping->n / 8);
		if (g->schema == f->schema ||
			g->schema == f->schema->logic->discriminator->otherwise)
			return true;
		for (size_t i = 0; i < mapping->n; i++)
			if (mapping->at[i].schema == g->schema)
				return true;
	}
	return false;
}

/* Checks an object for which the discriminator has selected no schema. */
static bool unselected_check(struct evaluation *e, const struct frame *f)
{
	const struct logic_rules *r = f->schema->logic;

	return r->discriminator->any_suffices && r->one.n > 0 ? any_check(e, f, &r->one, "oneOf")
							      : alternatives_check(e, f);
}

/* Applies the schema that the discriminator has selected. If that is NULL or the current schema,
 * anyOf and oneOf decide instead. */
static bool selected_check(struct evaluation *e, const struct frame *f, const struct schema *s)
{
	return s && s != f->schema ? in_place_check(e, f, s) : unselected_check(e, f);
}

/* Validates the object against the schema that the value of its discriminator property selects. */
static bool subtype_check(struct evaluation *e, const struct frame *f)
{
	const struct discriminator *d = f->schema->logic->discriminator;
	const struct value *tag = value_get(f->value, &d->property, &e->steps);

	if (!tag && !d->otherwise && !d->any_suffices)
		return violate(e, f, &d->property, "discriminator", "is required");
	if (!tag)
		return selected_check(e, f, d->otherwise);
	if (tag->type != VALUE_STRING)
		return unselected_check(e, f);
	e->steps -= (int64_t)(d->mapping.n / 8);
	for (const struct named *m = d->mapping.at; m < d->mapping.at + d->mapping.n; m++)
		if (m->name.n == tag->n && memcmp(m->name.text, tag->text, tag->n) == 0)
			return selected_check(e, f, m->schema);
	if (d->otherwise)
		return selected_check(e, f, d->otherwise);
	return violate_choice(e, f, &d->property, "discriminator", "must be ", &d->mapping);
}

static bool discriminator_check(struct evaluation *e, const struct frame *f)
{
	struct violations *const violations = e->violations;
	bool is_tolerated = false;

	if (subtype_is_chosen(e, f))
		return true;
	if (f->value->type != VALUE_OBJECT)
		return alternatives_check(e, f);
	/* Lenient validation accepts an object that satisfies anyOf and oneOf, whatever subtype it
	 * names. This is only a trial, so its violations are not recorded. */
	if (!e->is_strict) {
		e->violations = NULL;
		is_tolerated = alternatives_check(e, f);
		e->violations = violations;
	}
	/* Lenient validation tries the subtype too, because it may match where the alternatives
	 * alone are ambiguous. */
	return is_tolerated || subtype_check(e, f);
}

/* ---- conditions and references ---- */

static bool condition_holds(struct evaluation *e, const struct frame *f, const struct schema *s)
{
	const bool was_condition = e->is_condition;
	bool holds;

	e->is_condition = true;
	holds = branch_matches(e, f, s);
	e->is_condition = was_condition;
	return holds;
}

/* Checks `not`. Two common forms get a specific message: a negated enum, and a negated `required`
 * with one name. */
static bool not_check(struct evaluation *e, const struct frame *f)
{
	const struct schema *s = f->schema->logic->negated;
	/* The frame has no bitmap, because nothing under `not` counts as evaluated. */
	const struct frame unseen = { f->up, f->schema, f->value, NULL };

	if (!s || !condition_holds(e, &unseen, s))
		return true;
	if (s->enums)
		return violate(e, f, NULL, "not", "must not be %s", s->enums->text);
	if (s->object && s->object->n_required == 1 && s->object->properties.n == 1 &&
		!s->object->properties.at[0].schema && f->value->type == VALUE_OBJECT)
		return violate(e, f, &s->object->properties.at[0].name, "not", "is not allowed");
	return violate(e, f, NULL, "not", "must not match the schema under \"not\"");
}

static bool if_check(struct evaluation *e, const struct frame *f)
{
	const struct logic_rules *r = f->schema->logic;

	return !r->condition ||
	       in_place_check(e, f, condition_holds(e, f, r->condition) ? r->then : r->otherwise);
}

/* Resolves $dynamicRef to the outermost resource that has its dynamic anchor. Returns NULL if the
 * schema has no $dynamicRef. */
static const struct schema *dynamic_target(struct evaluation *e, const struct frame *f)
{
	const struct named_list *reference = &f->schema->logic->dynamic;
	const struct schema *target = reference->n > 0 ? reference->at->schema : NULL;

	/* The walk goes outwards, so the last match is the outermost one. */
	for (; target && f; f = f->up) {
		const size_t n = f->schema->logic ? f->schema->logic->anchors.n : 0;

		e->steps -= 1 + (int64_t)n;
		for (size_t i = 0; i < n; i++)
			if (value_name_eq(
				    &f->schema->logic->anchors.at[i].name, &reference->at->name))
				target = f->schema->logic->anchors.at[i].schema;
	}
	return target;
}

/* ---- all keywords together ---- */

static bool applicators_check(struct evaluation *e, const struct frame *f)
{
	const struct logic_rules *r = f->schema->logic;
	bool ok = true;

	if (!should_continue(e, &ok, in_place_check(e, f, r->ref)))
		return false;
	for (size_t i = 0; i < r->all.n; i++)
		if (!should_continue(e, &ok, in_place_check(e, f, r->all.at[i])))
			return false;
	return should_continue(e, &ok, assertions_check(e, f)) &&
	       should_continue(e, &ok, in_place_check(e, f, dynamic_target(e, f))) &&
	       should_continue(e, &ok,
		       r->discriminator ? discriminator_check(e, f) : alternatives_check(e, f)) &&
	       should_continue(e, &ok, not_check(e, f)) && if_check(e, f) && ok;
}

/* Evaluates all other keywords first, and then applies s to each member or item that none of them
 * has evaluated. */
static bool unevaluated_check(struct evaluation *e, const struct frame *outer,
	const struct schema *s, const char *keyword)
{
	struct frame f = *outer;
	struct seen seen;
	bool ok;

	seen_init(e, &seen, f.value);
	f.seen = seen.bits;
	ok = applicators_check(e, &f);
	e->steps -= f.value->n / 8;
	/* Skip s after a failure, when a member may look unevaluated only because the alternative
	 * that declares it has failed. */
	if (ok) {
		for (size_t i = 0; i < f.value->n; i++) {
			const bool is_seen = (seen.bits[i / 64] >> (i % 64)) & 1;

			if (!is_seen && !should_continue(e, &ok, part_check(e, &f, s, i, keyword)))
				break;
		}
	}
	seen_fini(&seen, outer->seen);
	return ok;
}

bool logic_check(struct evaluation *e, const struct frame *f)
{
	const struct logic_rules *r = f->schema->logic;

	if (f->value->type == VALUE_OBJECT && r->unevaluated_members)
		return unevaluated_check(e, f, r->unevaluated_members, "unevaluatedProperties");
	if (f->value->type == VALUE_ARRAY && r->unevaluated_items)
		return unevaluated_check(e, f, r->unevaluated_items, "unevaluatedItems");
	return applicators_check(e, f);
}
