#include "lib/yaml/scalar.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/str.h"
#include "lib/json/json.h"

static bool all_in(const char *text, const char *digits)
{
	return *text && text[strspn(text, digits)] == '\0';
}

static struct json *integer_parse(struct arena *a, const char *digits, int base, bool negative)
{
	/* A double cannot represent all integers above this. */
	const uint64_t max_exact = UINT64_C(1) << 53;
	unsigned long long n;

	errno = 0;
	n = strtoull(digits, NULL, base);
	if (errno || n > max_exact)
		return NULL;
	return json_number(a, negative ? -(double)n : (double)n);
}

static bool is_float(const char *p)
{
	size_t before;
	size_t after = 0;

	p += *p == '+' || *p == '-';
	before = strspn(p, "0123456789");
	p += before;
	if (*p == '.') {
		after = strspn(++p, "0123456789");
		p += after;
	}
	if (before + after == 0)
		return false;
	if (*p == 'e' || *p == 'E') {
		p++;
		p += *p == '+' || *p == '-';
		return all_in(p, "0123456789");
	}
	return *p == '\0';
}

/* Parses a number of YAML 1.2's core schema, or returns NULL. Decimal integers with more than 15
 * digits go to json_long_integer, because a double may round them. */
static struct json *number_parse(struct arena *a, const char *text)
{
	const char *digits = text + (*text == '+' || *text == '-');
	double d;

	if (all_in(digits, "0123456789") && *text != '+' && *digits != '0' && strlen(digits) > 15)
		return json_long_integer(a, text);
	if (all_in(digits, "0123456789"))
		return integer_parse(a, digits, 10, *text == '-');
	if (str_starts(text, "0x") && all_in(text + 2, "0123456789abcdefABCDEF"))
		return integer_parse(a, text + 2, 16, false);
	if (str_starts(text, "0o") && all_in(text + 2, "01234567"))
		return integer_parse(a, text + 2, 8, false);
	if (!is_float(text))
		return NULL;
	d = strtod(text, NULL);
	return isfinite(d) ? json_number(a, d) : NULL;
}

struct json *scalar_resolve(struct arena *a, const char *text)
{
	static const char *const null[] = { "", "~", "null", "Null", "NULL" };
	static const char *const yes[] = { "true", "True", "TRUE" };
	static const char *const no[] = { "false", "False", "FALSE" };

	if (str_is_among(text, null, ARRAY_LEN(null)))
		return json_null(a);
	if (str_is_among(text, yes, ARRAY_LEN(yes)))
		return json_boolean(a, true);
	if (str_is_among(text, no, ARRAY_LEN(no)))
		return json_boolean(a, false);
	return number_parse(a, text);
}
