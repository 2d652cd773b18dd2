/* JSON numbers, compared and divided exactly: 19.99 is a multiple of 0.01, and 2^63 is greater than
 * 2^63 - 1. A decimal points into the text that it was read from.
 */
#ifndef GATEWAY_SCHEMA_DECIMAL_H
#define GATEWAY_SCHEMA_DECIMAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/base/span.h"

enum {
	DECIMAL_MAX_DIVISOR_DIGITS = 36,
};

/* sign × 0.digits × 10^exponent */
struct decimal {
	const char *digits; /* from the first that is not 0; a "." may stand between them */
	size_t n;	    /* up to the last that is not 0, without the "." */
	int64_t exponent;
	int sign; /* -1, 0, 1 */
};

bool decimal_is_valid(struct span text); /* a number of RFC 8259 */
struct decimal decimal_of(struct span valid);

int decimal_compare(const struct decimal *x, const struct decimal *y);
bool decimal_is_integer(const struct decimal *x);

/* divisor is above 0 and has at most DECIMAL_MAX_DIVISOR_DIGITS digits. */
bool decimal_is_multiple(const struct decimal *x, const struct decimal *divisor);

uint64_t decimal_hash(const struct decimal *x); /* equal for equal numbers */
double decimal_round(const struct decimal *x);

#endif
