#include "lib/base/percent.h"

#include <ctype.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

void percent_encode(struct str *s, struct span text, const char *kept)
{
	static const char digits[] = "0123456789ABCDEF";
	size_t from = 0;

	for (size_t i = 0; i < text.n; i++) {
		const unsigned char c = (unsigned char)text.at[i];

		if (isalnum(c) || (c != '\0' && strchr(kept, c)))
			continue;
		str_addn(s, text.at + from, i - from);
		str_addn(s, (const char[]){ '%', digits[c >> 4], digits[c & 15] }, 3);
		from = i + 1;
	}
	str_addn(s, text.at + from, text.n - from);
}

void percent_add_component(struct str *s, const char *text)
{
	percent_encode(s, span_of(text), PERCENT_UNRESERVED);
}

bool percent_decode(struct arena *a, struct span text, char blank, struct span *ret)
{
	bool ok = true;
	size_t n = 0;
	char *out;

	while (n < text.n && text.at[n] != '%' && text.at[n] != blank)
		n++;
	*ret = text;
	if (n == text.n)
		return true;
	out = memcpy(arena_alloc(a, text.n), text.at, n);
	for (size_t i = n; i < text.n; i++) {
		char c = text.at[i];

		if (c == '%' && i + 2 < text.n && hex_digit(text.at[i + 1]) >= 0 &&
			hex_digit(text.at[i + 2]) >= 0) {
			c = (char)(hex_digit(text.at[i + 1]) * 16 + hex_digit(text.at[i + 2]));
			i += 2;
		} else if (c == '%') {
			ok = false;
		} else if (c == blank) {
			c = ' ';
		}
		out[n++] = c;
	}
	*ret = (struct span){ out, n };
	return ok;
}

char *percent_decode_string(struct arena *a, const char *text)
{
	struct span decoded;

	(void)percent_decode(a, span_of(text), ' ', &decoded);
	return arena_dupn(a, decoded.at, decoded.n);
}
