#include "cli/apictl/cli/duration.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/str.h"

#define DIGITS "0123456789"

enum {
	MAX_DIGITS = 6,
	MAX_LENGTH = 40,
};

/* Consumes a unit and returns its length in milliseconds, or 0 if *text does not begin with one. */
static int64_t unit_read_ms(const char **text)
{
	static const struct {
		const char *name;
		int64_t ms;
	} units[] = { { "ms", 1 }, { "s", 1000 }, { "m", 60000 }, { "h", 3600000 },
		{ "d", 86400000 } };

	for (size_t i = 0; i < ARRAY_LEN(units); i++)
		if (str_starts(*text, units[i].name)) {
			*text += strlen(units[i].name);
			return units[i].ms;
		}
	return 0;
}

bool duration_parse(const char *text, int64_t *ret_s)
{
	int64_t total_ms = 0;

	if (!*text || strlen(text) > MAX_LENGTH)
		return false;
	while (*text) {
		const size_t digits = strspn(text, DIGITS);
		const double number = strtod(text, NULL);
		int64_t unit_ms;

		text += digits;
		if (*text == '.')
			text += 1 + strspn(text + 1, DIGITS);
		unit_ms = unit_read_ms(&text);
		if (digits == 0 || digits > MAX_DIGITS || unit_ms == 0)
			return false;
		total_ms += (int64_t)(number * (double)unit_ms);
	}
	*ret_s = (total_ms + 999) / 1000;
	return true;
}
