#include "gateway/core/mcp/text.h"

enum {
	BLOCK = 512,
	LONGEST_ESCAPE = 6,
};

/* The text is escaped into a local buffer, because calling str_addn for each run between two
 * escapes would cost more than the extra copy. */
void str_add_quoted(struct str *s, struct span utf8)
{
	char block[BLOCK];
	size_t n = 0;

	block[n++] = '"';
	for (size_t i = 0; i < utf8.n; i++) {
		const unsigned char c = (unsigned char)utf8.at[i];

		if (c == '\n') {
			block[n++] = '\\';
			block[n++] = 'n';
		} else if (c < ' ') {
			memcpy(block + n, (const char[]){ '\\', 'u', '0', '0' }, 4);
			block[n + 4] = (char)('0' + (c >> 4));
			block[n + 5] = "0123456789abcdef"[c & 15];
			n += LONGEST_ESCAPE;
		} else {
			/* Always write a backslash, but keep it only if the character needs
			 * escaping. */
			block[n] = '\\';
			n += c == '"' || c == '\\';
			block[n++] = (char)c;
		}
		if (n >= BLOCK - LONGEST_ESCAPE) {
			str_addn(s, block, n);
			n = 0;
		}
	}
	block[n++] = '"';
	str_addn(s, block, n);
}

static void container_add(struct str *s, const struct value *v)
{
	const bool is_object = v->type == VALUE_OBJECT;

	str_addc(s, is_object ? '{' : '[');
	for (size_t i = 0; i < v->n; i++) {
		if (i > 0)
			str_addc(s, ',');
		if (is_object) {
			str_add_quoted(s, value_span(&v->members[i].name));
			str_addc(s, ':');
		}
		str_add_value(s, is_object ? &v->members[i].value : &v->items[i]);
	}
	str_addc(s, is_object ? '}' : ']');
}

void str_add_value(struct str *s, const struct value *v)
{
	if (v->type == VALUE_STRING)
		str_add_quoted(s, value_span(v));
	else if (v->type == VALUE_NUMBER)
		str_add_span(s, value_span(v));
	else if (v->type == VALUE_BOOLEAN)
		str_add(s, v->n ? "true" : "false");
	else if (v->type == VALUE_NULL)
		str_add(s, "null");
	else
		container_add(s, v);
}
