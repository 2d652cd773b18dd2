/* Compares and divides JSON numbers exactly, by working on their decimal digits. A struct decimal
 * means sign * 0.DIGITS * 10^exponent. Its n digits point into the original text, and may have the
 * decimal point among them. */
#include "gateway/schema/decimal.h"

#include <ctype.h>

#include "lib/base/attr.h"

__extension__ typedef unsigned __int128 uint128_t;

/* Reading an exponent stops once it has reached this value, so that it cannot overflow. */
#define MAX_EXPONENT INT64_C(100000000000000000)

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

/* Advances *i past a run of digits. Returns false if there is no digit. */
static bool digits_skip(struct span text, size_t *i)
{
	const size_t from = *i;

	while (*i < text.n && is_digit(text.at[*i]))
		++*i;
	return *i > from;
}

/* Advances *i past one character if it is either of the two given, which may be the same. */
static bool char_skip(struct span text, size_t *i, char one, char other)
{
	if (*i == text.n || (text.at[*i] != one && text.at[*i] != other))
		return false;
	++*i;
	return true;
}

/* Returns true if the text from i on is empty or an exponent. */
static inline bool exponent_is_valid(struct span text, size_t i)
{
	if (!char_skip(text, &i, 'e', 'E'))
		return i == text.n;
	(void)char_skip(text, &i, '+', '-');
	return digits_skip(text, &i) && i == text.n;
}

bool decimal_is_valid(struct span text)
{
	size_t i = 0;

	(void)char_skip(text, &i, '-', '-');
	if (!char_skip(text, &i, '0', '0') && !digits_skip(text, &i))
		return false;
	if (char_skip(text, &i, '.', '.') && !digits_skip(text, &i))
		return false;
	return exponent_is_valid(text, i);
}

bool decimal_find_lax(struct span text, struct span *ret)
{
	size_t i = 0;
	bool has_digits;

	while (text.n > 0 && isspace((unsigned char)text.at[0]))
		text = span_from(text, 1);
	while (text.n > 0 && isspace((unsigned char)text.at[text.n - 1]))
		text.n--;
	*ret = span_starts_nocase(text, "+") ? span_from(text, 1) : text;
	(void)char_skip(text, &i, '+', '-');
	has_digits = digits_skip(text, &i);
	if (char_skip(text, &i, '.', '.'))
		has_digits |= digits_skip(text, &i);
	return has_digits && exponent_is_valid(text, i);
}

/* Parses an exponent. `at` points just after the "e". */
static int64_t exponent_read(const char *at, const char *end)
{
	const bool is_negative = *at == '-';
	int64_t n = 0;

	if (!is_digit(*at))
		at++; /* the sign */
	for (; at < end && n < MAX_EXPONENT; at++)
		n = n * 10 + (*at - '0');
	return is_negative ? -n : n;
}

struct decimal decimal_of(struct span valid)
{
	const char *end = valid.at + valid.n;
	const char *at = valid.at + (*valid.at == '-');
	const char *point = NULL;
	const char *first = NULL;
	const char *last = NULL;

	/* Up to the "e" or "E", find the decimal point and the first and last nonzero digits. */
	for (; at < end && (*at | 0x20) != 'e'; at++) {
		if (*at == '.') {
			point = at;
		} else if (*at != '0') {
			first = first ? first : at;
			last = at;
		}
	}
	if (!first)
		return (struct decimal){ .digits = "" };
	point = point ? point : at;
	/* The value is 0.DIGITS times 10^exponent, so 12.5 has the exponent 2, and 0.05 has -1. The
	 * comparisons with `point` keep the decimal point from being counted as a digit. */
	return (struct decimal){
		.digits = first,
		.n = (size_t)(last - first) + 1 - (first < point && point < last),
		.exponent = point - first + (first > point) +
			    (at < end ? exponent_read(at + 1, end) : 0),
		.sign = *valid.at == '-' ? -1 : 1,
	};
}

/* Returns the next digit's value and advances *at, skipping the decimal point. */
static unsigned int digit_take(const char **at)
{
	if (**at == '.')
		++*at;
	return (unsigned int)(*(*at)++ - '0');
}

static int magnitude_compare(const struct decimal *x, const struct decimal *y)
{
	const char *p = x->digits;
	const char *q = y->digits;

	if (x->exponent != y->exponent)
		return x->exponent < y->exponent ? -1 : 1;
	for (size_t i = 0; i < x->n && i < y->n; i++) {
		const unsigned int c = digit_take(&p);
		const unsigned int d = digit_take(&q);

		if (c != d)
			return c < d ? -1 : 1;
	}
	/* The common digits are equal, so the number with more digits is larger. */
	return (x->n > y->n) - (x->n < y->n);
}

int decimal_compare(const struct decimal *x, const struct decimal *y)
{
	if (x->sign != y->sign)
		return x->sign < y->sign ? -1 : 1;
	return x->sign * magnitude_compare(x, y);
}

bool decimal_is_integer(const struct decimal *x)
{
	return x->exponent >= (int64_t)x->n;
}

bool decimal_is_multiple(const struct decimal *x, const struct decimal *divisor)
{
	/* A divisor below 2^120 has fewer than 120 factors of 2 or 5, so further trailing zeros
	 * cannot change the result. */
	const int64_t max_zeros = 120;
	/* Scale both numbers so that the divisor is an integer without trailing zeros. This many
	 * zeros then follow the digits of x. If the count is negative, x has a fraction. */
	int64_t zeros = (x->exponent - (int64_t)x->n) - (divisor->exponent - (int64_t)divisor->n);
	const char *at = divisor->digits;
	uint128_t modulus = 0;
	uint128_t rest = 0;

	if (x->sign == 0)
		return true;
	if (zeros < 0)
		return false;
	for (size_t i = 0; i < divisor->n; i++)
		modulus = modulus * 10 + digit_take(&at);
	if (modulus <= 1)
		return true;
	zeros = zeros < max_zeros ? zeros : max_zeros;
	at = x->digits;
	/* Long division. The remainder is reduced only when another digit might overflow it. */
	for (size_t i = 0; i < x->n + (size_t)zeros; i++) {
		rest = rest * 10 + (i < x->n ? digit_take(&at) : 0);
		if (rest >> 124)
			rest %= modulus;
	}
	return rest % modulus == 0;
}

/* Hashes the digits with FNV-1a, seeded with the exponent and the sign. */
uint64_t decimal_hash(const struct decimal *x)
{
	uint64_t h = ((uint64_t)x->exponent * 3 + (uint64_t)x->sign) * 0x9e3779b97f4a7c15;
	const char *at = x->digits;

	for (size_t i = 0; i < x->n; i++)
		h = (h ^ digit_take(&at)) * 0x100000001b3;
	return h;
}

/* Converts the number to a double. */
double decimal_round(const struct decimal *x)
{
	char digits[40] = "";
	char text[80];
	const char *at = x->digits;

	for (size_t i = 0; i < x->n && i < sizeof(digits) - 1; i++)
		digits[i] = (char)('0' + digit_take(&at));
	(void)snprintf(text, sizeof(text), "0.%s0e%lld", digits, (long long)x->exponent);
	return x->sign * strtod(text, NULL);
}
