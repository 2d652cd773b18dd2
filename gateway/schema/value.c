/* Builds, compares and hashes JSON values. The functions subtract their estimated cost from *steps,
 * the budget that limits a validation's CPU time. The divisors are the bytes or members that one
 * step pays for. */
#include "gateway/schema/value.h"

#include "gateway/schema/decimal.h"
#include "lib/base/str.h"

struct value value_null(void)
{
	return (struct value){ .type = VALUE_NULL };
}

struct value value_boolean(bool b)
{
	return (struct value){ .type = VALUE_BOOLEAN, .n = b };
}

bool value_number(struct span text, struct value *ret)
{
	if (text.n > VALUE_MAX_TEXT || !decimal_is_valid(text))
		return false;
	*ret = (struct value){ .type = VALUE_NUMBER, .text = text.at, .n = (uint32_t)text.n };
	return true;
}

bool value_string(struct span text, struct value *ret)
{
	if (text.n > VALUE_MAX_TEXT || !utf8_ok(text.at, text.n))
		return false;
	*ret = (struct value){
		.type = VALUE_STRING, .text = text.n > 0 ? text.at : "", .n = (uint32_t)text.n
	};
	return true;
}

struct value value_array(const struct value *items, size_t n)
{
	return (struct value){ .type = VALUE_ARRAY, .items = items, .n = (uint32_t)n };
}

struct value value_object(struct value_member *members, size_t n)
{
	for (size_t i = 0; i < n; i++)
		members[i].name.hash = value_name_hash(members[i].name.text, members[i].name.n);
	return (struct value){ .type = VALUE_OBJECT, .members = members, .n = (uint32_t)n };
}

const struct value *value_get(const struct value *object, const struct value *name, int64_t *steps)
{
	*steps -= 1 + object->n / 4;
	for (size_t i = 0; i < object->n; i++)
		if (value_name_eq(&object->members[i].name, name))
			return &object->members[i].value;
	return NULL;
}

static bool numbers_equal(const struct value *x, const struct value *y, int64_t *steps)
{
	const struct decimal p = decimal_of(value_span(x));
	const struct decimal q = decimal_of(value_span(y));

	*steps -= (x->n + y->n) / 4;
	return decimal_compare(&p, &q) == 0;
}

bool value_equal(const struct value *x, const struct value *y, int64_t *steps)
{
	if (--*steps < 0 || x->type != y->type)
		return false;
	if (x->type == VALUE_NUMBER)
		return numbers_equal(x, y, steps);
	if (x->n != y->n)
		return false;
	if (x->type == VALUE_STRING) {
		*steps -= x->n / 64;
		return memcmp(x->text, y->text, x->n) == 0;
	}
	for (size_t i = 0; x->type == VALUE_ARRAY && i < x->n; i++)
		if (!value_equal(&x->items[i], &y->items[i], steps))
			return false;
	for (size_t i = 0; x->type == VALUE_OBJECT && i < x->n; i++) {
		const struct value *other = value_get(y, &x->members[i].name, steps);

		if (!other || !value_equal(&x->members[i].value, other, steps))
			return false;
	}
	return true;
}

/* Mixes a word into a hash, by multiplying with 2^64 divided by the golden ratio. */
static uint64_t hash_mix(uint64_t h, uint64_t more)
{
	h = (h ^ more) * 0x9e3779b97f4a7c15;
	return h ^ h >> 29;
}

static uint64_t string_hash(const struct value *v)
{
	uint64_t h = v->n;
	uint64_t word = 0;
	size_t i = 0;

	for (; i + 8 <= v->n; i += 8) {
		memcpy(&word, v->text + i, 8);
		h = hash_mix(h, word);
	}
	for (word = 0; i < v->n; i++)
		word = word << 8 | (unsigned char)v->text[i];
	return hash_mix(h * 0x100000001b3, word);
}

uint64_t value_hash(const struct value *v, int64_t *steps)
{
	uint64_t h = hash_mix(v->type, (uint64_t)v->n << 8);

	*steps -= 1 + v->n / (v->type == VALUE_STRING ? 16 : 4);
	if (v->type == VALUE_STRING)
		return string_hash(v);
	if (v->type == VALUE_NUMBER) {
		const struct decimal d = decimal_of(value_span(v));

		return decimal_hash(&d);
	}
	for (size_t i = 0; v->type == VALUE_ARRAY && i < v->n; i++)
		h = hash_mix(h, value_hash(&v->items[i], steps));
	for (size_t i = 0; v->type == VALUE_OBJECT && i < v->n; i++)
		/* A sum ignores the order of members. The factor distinguishes a name from its
		 * value. */
		h += hash_mix(3 * value_hash(&v->members[i].name, steps),
			value_hash(&v->members[i].value, steps));
	return h;
}
