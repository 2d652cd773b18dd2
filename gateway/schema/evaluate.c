/* Validates a value against a JSON Schema. This file has the entry point, schema_validate, and the
 * keywords for scalars. A frame pairs a schema with the value that it checks.
 *
 * Each check subtracts its estimated cost from e->steps, at about 10 ns per step, and the value is
 * refused if they run out. Lenient validation (!e->is_strict) tolerates rounded numbers and most
 * violations of `format`. */
#include "gateway/schema/evaluate.h"

#include <math.h>

#include "gateway/schema/format.h"

enum {
	MAX_DEPTH = 1000,     /* limits the nesting of schemas, to protect the stack */
	MAX_SCANNED_ENUM = 8, /* longer enums are searched by hash */
	STEPS_PER_ROUNDING = 25,
};

/* ---- any type ---- */

bool type_is_among(const struct value *v, unsigned int types)
{
	struct decimal d;

	if (types & v->type)
		return true;
	if (v->type != VALUE_NUMBER || !(types & VALUE_INTEGER))
		return false;
	if (v->is_plain)
		return true;
	d = decimal_of(value_span(v));
	return decimal_is_integer(&d);
}

bool enum_has(struct evaluation *e, const struct enum_rules *r, const struct value *v)
{
	size_t low = 0;
	uint64_t hash;

	/* Values of different lengths cannot be equal, except for numbers such as 1 and 1.0. */
	if (r->list.n <= MAX_SCANNED_ENUM) {
		for (size_t i = 0; i < r->list.n; i++)
			if ((v->n == r->list.items[i].n || v->type == VALUE_NUMBER) &&
				value_equal(v, &r->list.items[i], &e->steps))
				return true;
		return false;
	}
	hash = value_hash(v, &e->steps);
	/* Binary search for the first value with this hash. */
	for (size_t high = r->list.n; low < high;) {
		const size_t middle = (low + high) / 2;

		if (r->by_hash[middle].hash < hash)
			low = middle + 1;
		else
			high = middle;
	}
	for (; low < r->list.n && r->by_hash[low].hash == hash; low++)
		if (value_equal(v, r->by_hash[low].value, &e->steps))
			return true;
	return false;
}

bool range_check(struct evaluation *e, const struct frame *f, struct range r, size_t n,
	const char *const keywords[2], const char *unit)
{
	const bool is_short = n < r.min;
	const size_t limit = is_short ? r.min : r.max;
	const char *relation = is_short ? "at least" : "at most";

	if (!is_short && n <= r.max)
		return true;
	/* keywords[0] names the minimum, and keywords[1] the maximum. */
	return violate(e, f, NULL, keywords[is_short ? 0 : 1], "must have %s %zu %s%s",
		r.min == r.max ? "exactly" : relation, limit, unit, limit == 1 ? "" : "s");
}

/* ---- numbers ---- */

static bool bound_holds(const struct bound *b, const struct decimal *x)
{
	switch (b->kind) {
	case BOUND_MINIMUM:
		return decimal_compare(x, &b->number) >= 0;
	case BOUND_EXCLUSIVE_MINIMUM:
		return decimal_compare(x, &b->number) > 0;
	case BOUND_MAXIMUM:
		return decimal_compare(x, &b->number) <= 0;
	case BOUND_EXCLUSIVE_MAXIMUM:
		return decimal_compare(x, &b->number) < 0;
	case BOUND_MULTIPLE_OF:
		break;
	}
	return decimal_is_multiple(x, &b->number);
}

/* Returns whether lenient validation accepts a number that misses the bound. It allows for
 * rounding: in floating point, 0.30000000000000004 is a multiple of 0.1. */
static bool bound_is_tolerated(struct evaluation *e, const struct bound *b, const struct decimal *x)
{
	double quotient;

	if (e->is_strict)
		return false;
	if (b->is_strict_only)
		return true;
	e->steps -= 2 * (int64_t)STEPS_PER_ROUNDING;
	if (b->kind == BOUND_MINIMUM || b->kind == BOUND_MAXIMUM)
		return decimal_round(x) == decimal_round(&b->number);
	if (b->kind != BOUND_MULTIPLE_OF)
		return false;
	quotient = decimal_round(x) / decimal_round(&b->number);
	return fabs(quotient - round(quotient)) <= 1e-12 * fmax(1, fabs(quotient));
}

static inline bool number_check(struct evaluation *e, const struct frame *f, struct span number)
{
	static const char *const words[] = { "at least", "greater than", "at most", "less than",
		"a multiple of" };
	const struct decimal x = decimal_of(number);

	for (const struct bound *b = f->schema->bounds; b; b = b->next) {
		e->steps -= b->kind == BOUND_MULTIPLE_OF ? 10 + f->value->n : 1;
		if (!bound_holds(b, &x) && !bound_is_tolerated(e, b, &x))
			return violate(e, f, NULL, b->keyword, "must be %s %.60s", words[b->kind],
				b->text);
	}
	return true;
}

/* Applies the bounds to a string that a backend would convert to a number. */
static bool numeric_string_check(struct evaluation *e, const struct frame *f)
{
	struct span number;

	if (!e->is_from_text || !(f->schema->all_types & (VALUE_NUMBER | VALUE_INTEGER)))
		return true;
	e->steps -= f->value->n / 4;
	return !decimal_find_lax(value_span(f->value), &number) || number_check(e, f, number);
}

/* ---- strings ---- */

static bool length_check(struct evaluation *e, const struct frame *f, struct range r)
{
	static const char *const keywords[] = { "minLength", "maxLength" };
	const struct value *v = f->value;
	size_t n = v->n;

	/* A character has one to four bytes, so the byte count often decides without decoding.
	 * A plain string is ASCII, with one byte per character. */
	if (n <= r.max && (v->is_plain ? n : (n + 3) / 4) >= r.min)
		return true;
	e->steps -= v->n / 8;
	/* Count the characters by subtracting the continuation bytes of UTF-8. */
	for (size_t i = 0; i < v->n; i++)
		n -= ((unsigned char)v->text[i] & 0xc0) == 0x80;
	return range_check(e, f, r, n, keywords, "character");
}

static bool format_holds(struct evaluation *e, const struct string_format *format, struct span text)
{
	e->steps -= (int64_t)(text.n / 2);
	if (e->is_strict)
		return format->is_valid(text) ||
		       (e->is_parameter && string_format_accepts_basic_offset(format, text));
	/* is_tolerated is the format's lenient check. Without one, any text passes. */
	return !format->is_tolerated || format->is_tolerated(text);
}

static bool pattern_check(struct evaluation *e, const struct frame *f, const struct pattern *p)
{
	return pattern_matches(p, value_span(f->value), e->is_strict, &e->patterns, &e->steps) ||
	       violate(e, f, NULL, "pattern", "must match the pattern %.200s", pattern_text(p));
}

static bool string_check(struct evaluation *e, const struct frame *f)
{
	const struct string_rules *r = f->schema->string;
	bool ok = length_check(e, f, r->length);

	/* Skip the pattern, because authors also use maxLength to limit the cost of matching. */
	if (f->value->n > r->length.max && !ok)
		return false;
	if (r->format && !format_holds(e, r->format, value_span(f->value)))
		ok = violate(e, f, NULL, "format", "must be %s", r->format->expected);
	if (r->pattern && (ok || violations_are_wanted(e)))
		ok &= pattern_check(e, f, r->pattern);
	return ok;
}

/* ---- schemas ---- */

/* Returns whether the enum contains the number after both are rounded to doubles, so that
 * 0.10000000000000001 equals 0.1. */
static bool enum_has_rounded(
	struct evaluation *e, const struct enum_rules *r, const struct value *v)
{
	struct decimal d = decimal_of(value_span(v));
	const double x = decimal_round(&d);

	for (size_t i = 0; i < r->list.n && e->steps >= 0; i++) {
		e->steps -= STEPS_PER_ROUNDING;
		if (r->list.items[i].type != VALUE_NUMBER)
			continue;
		d = decimal_of(value_span(&r->list.items[i]));
		if (decimal_round(&d) == x)
			return true;
	}
	return false;
}

static bool enums_check(struct evaluation *e, const struct frame *f)
{
	for (const struct enum_rules *r = f->schema->enums; r; r = r->next) {
		if (enum_has(e, r, f->value))
			continue;
		if (!e->is_strict && f->value->type == VALUE_NUMBER &&
			enum_has_rounded(e, r, f->value))
			continue;
		if (r->list.n == 0)
			return violate_type(e, f, 0); /* an empty enum allows no value */
		return violate(e, f, NULL, "enum", "must be %s", r->text);
	}
	return true;
}

static inline bool own_keywords_check(struct evaluation *e, const struct frame *f)
{
	const struct schema *s = f->schema;

	switch (f->value->type) {
	case VALUE_STRING:
		if (s->bounds && !numeric_string_check(e, f))
			return false;
		return !s->string || string_check(e, f);
	case VALUE_NUMBER:
		return !s->bounds || number_check(e, f, value_span(f->value));
	case VALUE_OBJECT:
		return !s->object || object_check(e, f);
	case VALUE_ARRAY:
		return !s->array || array_check(e, f);
	default:
		return true;
	}
}

bool schema_check(struct evaluation *e, const struct frame *up, const struct schema *s,
	const struct value *v, uint64_t *seen)
{
	const struct frame f = { up, s, v, seen };
	bool ok;

	e->steps -= v->type == VALUE_NUMBER ? 1 + v->n / 4 : 1;
	if (e->depth == MAX_DEPTH)
		e->steps = -1;
	if (e->steps < 0)
		return false;
	if (v->type == VALUE_NULL && s->is_nullable)
		return true;
	/* In such a schema, lenient validation ignores the keywords beside $ref. */
	if (s->logic && s->logic->is_ref_only_if_lenient && s->logic->ref && !e->is_strict)
		return schema_check(e, &f, s->logic->ref, v, seen);
	/* After a wrong type or enum value, the other keywords would only report the same error. */
	if (s->enums && !enums_check(e, &f))
		return false;
	/* The first test only saves a call in the common case. */
	if (!(s->types & v->type) && !type_is_among(v, s->types))
		return violate_type(e, &f, s->types | (s->is_nullable ? VALUE_NULL : 0));
	e->depth++;
	/* logic_check handles $ref, allOf and the like, and also checks the schema's own
	 * keywords. */
	ok = s->logic ? logic_check(e, &f) : own_keywords_check(e, &f);
	e->depth--;
	return ok;
}

bool assertions_check(struct evaluation *e, const struct frame *f)
{
	return own_keywords_check(e, f);
}

bool schema_matches(struct evaluation *e, const struct frame *up, const struct schema *s,
	const struct value *v, uint64_t *seen)
{
	struct violations *violations = e->violations;
	bool ok;

	e->violations = NULL;
	ok = schema_check(e, up, s, v, seen);
	e->violations = violations;
	return ok;
}

bool part_check(struct evaluation *e, const struct frame *f, const struct schema *s, size_t i,
	const char *keyword)
{
	const struct value *whole = f->value;
	const struct value *v =
		whole->type == VALUE_OBJECT ? &whole->members[i].value : &whole->items[i];

	seen_set(f->seen, i);
	/* For the schema `false`, the violation names the keyword that has applied it. */
	if (s->types == 0 && !s->is_nullable)
		return violate(
			e, &(struct frame){ .up = f, .value = v }, NULL, keyword, "is not allowed");
	return schema_check(e, f, s, v, NULL);
}

enum schema_outcome schema_validate(struct arena *a, const struct schema *s, const struct value *v,
	const struct schema_options *options, struct violations *ret)
{
	struct evaluation e = {
		.steps = options->max_steps > 0 ? options->max_steps : SCHEMA_MAX_STEPS,
		.hidden = options->is_response ? ACCESS_WRITE_ONLY : ACCESS_READ_ONLY,
		.is_strict = !options->is_lenient,
		.allows_read_only = options->allows_read_only,
		.is_from_text = options->is_from_text,
		.is_parameter = options->is_parameter,
		.violations = ret,
		.max_violations = VIOLATIONS_MAX,
		.a = a,
		.place = options->place ? options->place : "",
		.media_type = options->media_type,
	};
	bool ok;

	if (options->steps)
		e.steps = *options->steps;
	ok = options->is_partial ? partial_check(&e, &(struct frame){ .schema = s, .value = v })
				 : schema_check(&e, NULL, s, v, NULL);
	pattern_memory_fini(&e.patterns);
	if (options->steps)
		*options->steps = e.steps;
	if (e.steps >= 0)
		return ok ? SCHEMA_VALID : SCHEMA_INVALID;
	if (ret)
		violations_add(a, ret,
			(struct violation){ e.place, "limit", "takes too many steps to validate" });
	return SCHEMA_TOO_COSTLY;
}
