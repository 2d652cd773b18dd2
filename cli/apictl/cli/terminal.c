#include "cli/apictl/cli/terminal.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the length of the control character with which the UTF-8 text begins, or 0. The marks
 * that reverse the direction of text count too, because they can disguise the rest of a line. */
static size_t control_read(const char *text, unsigned int *ret_code)
{
	const unsigned char *c = (const unsigned char *)text;
	size_t n = 1;

	*ret_code = c[0];
	if (c[0] == 0xc2) {
		*ret_code = c[1];
		n = 2;
	} else if (c[0] == 0xe2) {
		*ret_code = 0x2000 | (c[1] & 0x3fU) << 6 | (c[2] & 0x3fU);
		n = 3;
	} else if (c[0] > 0x7f) {
		return 0;
	}
	const unsigned int code = *ret_code;
	const bool sets_direction =
		(code >= 0x202a && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);

	return code < ' ' || (code >= 0x7f && code <= 0x9f) || sets_direction ? n : 0;
}

const char *terminal_text(struct arena *a, const char *text)
{
	char *copy = arena_dup(a, utf8_repair(a, text));
	unsigned int code;

	for (char *c = copy; *c; c++)
		memset(c, '?', control_read(c, &code));
	return copy;
}

const char *terminal_json(struct arena *a, const struct json *value)
{
	const char *text = utf8_repair(a, json_text(a, value));
	const char *copied = text;
	struct str s;

	str_init(&s, a, strlen(text) * strlen("\\u0000") + 1);
	for (const char *c = text; *c; c++) {
		unsigned int code;
		const size_t n = control_read(c, &code);

		if (n == 0)
			continue;
		str_addf(&s, "%.*s\\u%04x", (int)(c - copied), copied, code);
		copied = c + n;
	}
	str_add(&s, copied);
	return s.ptr;
}

const char *caller_name(struct arena *a, const char *logged)
{
	static const char tenant[] = "@carbon.super";
	const size_t n = strlen(logged) - (str_ends(logged, tenant) ? strlen(tenant) : 0);
	struct span name;

	(void)percent_decode(a, (struct span){ logged, n }, ' ', &name);
	/* A NUL would end the name, which could then look like another caller's. */
	return memchr(name.at, '\0', name.n) ? logged : arena_dupn(a, name.at, name.n);
}
