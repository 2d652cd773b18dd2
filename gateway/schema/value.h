/* The values that schemas validate: read from JSON text, or built from parameters and form fields.
 *
 * A value points to its text and its parts, and owns neither. Strings are UTF-8 and may contain
 * NUL. Numbers keep their text, so no digit is lost. These functions are thread-safe. lib/json is
 * not used, because it has global state, rounds numbers and is several times slower.
 */
#ifndef GATEWAY_SCHEMA_VALUE_H
#define GATEWAY_SCHEMA_VALUE_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct arena;
struct err;
struct value_member;

enum {
	VALUE_MAX_TEXT = 16 * 1024 * 1024,
	VALUE_MAX_DEPTH = 48,	       /* levels below the root */
	VALUE_MAX_COUNT = 1000 * 1000, /* values and names of members in one text */
};

/* The types are bits, so that a set of types is a mask. Only schemas use VALUE_INTEGER: a value
 * never has that type. */
enum value_type {
	VALUE_STRING = 1 << 0,
	VALUE_NUMBER = 1 << 1,
	VALUE_INTEGER = 1 << 2,
	VALUE_BOOLEAN = 1 << 3,
	VALUE_OBJECT = 1 << 4,
	VALUE_ARRAY = 1 << 5,
	VALUE_NULL = 1 << 6,
	VALUE_ANY = (1 << 7) - 1,
};

struct value {
	union {
		const char *text; /* a string or a number, without a terminating NUL */
		const struct value *items;
		const struct value_member *members;
	};
	uint32_t n; /* the number of bytes, items or members; for a boolean, 1 or 0 */
	uint8_t type;
	bool is_plain; /* known to be ASCII, or a number without fraction and exponent */
	uint16_t hash; /* set only if the value is a member's name */
};

struct value_member {
	struct value name;
	struct value value;
};

/* Reads JSON as RFC 8259 defines it. Duplicate members are refused, because a backend may read the
 * other one. An escaped surrogate without its partner becomes U+FFFD. The value takes at most nine
 * times the size of the text, and at most 16 MB more than the text, in the arena. The error message
 * is meant to follow the name of the text, as in "is not valid JSON: …". */
bool value_parse(struct arena *a, struct span text, struct value *ret, struct err *err) MUST_CHECK;

/* ---- building ---- */

struct value value_null(void);
struct value value_boolean(bool b);
/* These fail unless the text is a JSON number, or valid UTF-8. */
bool value_number(struct span text, struct value *ret) MUST_CHECK;
bool value_string(struct span text, struct value *ret) MUST_CHECK;
struct value value_array(const struct value *items, size_t n);

/* Makes an object and sets the hashes of its names, which must be distinct strings. */
struct value value_object(struct value_member *members, size_t n);

/* ---- reading: the functions subtract their work from *steps ---- */

/* Returns whether two values are equal: 1 equals 1.0, and the order of members is ignored. Returns
 * false if the steps run out. */
bool value_equal(const struct value *x, const struct value *y, int64_t *steps);
uint64_t value_hash(const struct value *v, int64_t *steps); /* equal values have equal hashes */

/* Returns the member with that name, or NULL if it is absent. name->hash must be set. */
const struct value *value_get(const struct value *object, const struct value *name, int64_t *steps);

static inline struct span value_span(const struct value *v)
{
	return (struct span){ v->text, v->n };
}

/* Hashes a member's name. It reads only the two ends of the name, since a collision costs just one
 * comparison. */
static inline uint16_t value_name_hash(const char *at, size_t n)
{
	uint64_t head = 0;
	uint64_t tail = 0;

	if (n >= 8) {
		memcpy(&head, at, 8);
		memcpy(&tail, at + n - 8, 8);
	} else if (n >= 4) {
		memcpy(&head, at, 4);
		memcpy(&tail, at + n - 4, 4);
	} else if (n > 0) {
		head = (uint64_t)(unsigned char)at[0] << 8 | (unsigned char)at[n / 2];
		tail = (uint64_t)(unsigned char)at[n - 1] << 8;
	}
	return (uint16_t)((head * 0x9e3779b97f4a7c15 + (tail + n) * 0xc2b2ae3d27d4eb4f) >> 48);
}

static inline bool value_name_eq(const struct value *x, const struct value *y)
{
	return x->hash == y->hash && x->n == y->n && memcmp(x->text, y->text, x->n) == 0;
}

#endif
