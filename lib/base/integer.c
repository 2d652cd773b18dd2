#include "lib/base/integer.h"

#include <stdckdint.h>

bool integer_parse(struct span text, int64_t min, int64_t max, int64_t *ret)
{
	const bool is_negative = min < 0 && text.n > 0 && text.at[0] == '-';
	const struct span digits = span_from(text, is_negative ? 1 : 0);
	int64_t n = 0;

	for (size_t i = 0; i < digits.n; i++) {
		const int digit = digits.at[i] - '0';

		if (digit < 0 || digit > 9 || ckd_mul(&n, n, 10) ||
			ckd_add(&n, n, is_negative ? -digit : digit))
			return false;
	}
	if (digits.n == 0 || n < min || n > max)
		return false;
	*ret = n;
	return true;
}

int64_t integer_or(const char *text, int64_t min, int64_t max, int64_t otherwise)
{
	int64_t n = 0;

	return integer_parse(span_of(text), min, max, &n) ? n : otherwise;
}
