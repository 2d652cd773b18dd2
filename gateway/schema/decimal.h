/* JSON numbers, compared and divided exactly: 19.99 is a multiple of 0.01, and 2^63 is greater than
 * 2^63 - 1. A decimal points into the text that it was read from.
 */
#ifndef GATEWAY_SCHEMA_DECIMAL_H
#define GATEWAY_SCHEMA_DECIMAL_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/span.h"

enum {
	DECIMAL_MAX_DIVISOR_DIGITS = 36,
};

/* sign × 0.digits × 10^exponent */
struct decimal {
	const char *digits; /* starts at the first nonzero digit, and may contain a "." */
	size_t n; /* the number of digits up to the last nonzero one, not counting the "." */
	int64_t exponent;
	int sign; /* -1, 0, 1 */
};

bool decimal_is_valid(struct span text); /* by the grammar of RFC 8259 */
struct decimal decimal_of(struct span valid);

int decimal_compare(const struct decimal *x, const struct decimal *y);
bool decimal_is_integer(const struct decimal *x);

/* Returns whether x is an exact multiple of the divisor, which must be positive and have at most
 * DECIMAL_MAX_DIVISOR_DIGITS digits. */
bool decimal_is_multiple(const struct decimal *x, const struct decimal *divisor);

uint64_t decimal_hash(const struct decimal *x); /* equal numbers have equal hashes */
double decimal_round(const struct decimal *x);

/* Returns true if the text is a number for the parsers of common backends. Unlike JSON, they accept
 * surrounding white space, a plus sign, leading zeros, ".5" and "5.". *ret is valid for decimal_of.
 */
bool decimal_find_lax(struct span text, struct span *ret);

#endif
