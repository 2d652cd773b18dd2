#include "gateway/shared/text.h"

#include <string.h>

#include "lib/base/attr.h"
#include "lib/base/str.h"

static char *add(char *at, const char *end, const char *bytes, size_t n)
{
	if ((size_t)(end - at) < n)
		return at;
	memcpy(at, bytes, n);
	return at + n;
}

char *text_number(char *at, const char *end, uint64_t n)
{
	size_t length = 1;

	for (uint64_t rest = n; rest >= 10; rest /= 10)
		length++;
	if ((size_t)(end - at) < length)
		return at;
	for (size_t i = length; i-- > 0; n /= 10)
		at[i] = (char)('0' + n % 10);
	return at + length;
}

static char *add_control(char *at, const char *end, unsigned char c)
{
	static const char digits[] = "0123456789abcdef";
	char escape[] = { '\\', 'u', '0', '0', digits[c >> 4], digits[c & 15] };

	return add(at, end, escape, sizeof(escape));
}

/* Checks eight bytes at once. A byte below n borrows from its top bit when n is subtracted. */
static inline bool word_is_plain(const char *bytes, unsigned char least)
{
	const uint64_t ones = UINT64_C(0x0101010101010101);
	uint64_t w;

	memcpy(&w, bytes, sizeof(w));
	return !((w | (w + ones) | (w - ones * least) | ((w ^ ones * '"') - ones) |
			 ((w ^ ones * '\\') - ones)) &
		 ones * 0x80);
}

/* What stands at the front and for itself, from the character `least` on: most of any text. */
static inline struct span plain(struct span s, size_t from, unsigned char least)
{
	size_t n = from;

	while (s.n - n >= sizeof(uint64_t) && word_is_plain(s.at + n, least))
		n += sizeof(uint64_t);
	/* One word that overlaps the previous one covers the remaining bytes. */
	if (n > from && s.n - n < sizeof(uint64_t) &&
		word_is_plain(s.at + s.n - sizeof(uint64_t), least))
		n = s.n;
	while (n < s.n && (unsigned char)s.at[n] >= least && (unsigned char)s.at[n] < 0x7f &&
		s.at[n] != '"' && s.at[n] != '\\')
		n++;
	return (struct span){ s.at + from, n - from };
}

static char *add_plain(char *at, const char *end, struct span s)
{
	size_t room = (size_t)(end - at);

	return add(at, end, s.at, s.n < room ? s.n : room);
}

/* Not inlined, so that the usual text in text_json needs no stack frame. */
__attribute__((noinline)) static char *add_escaped(char *at, const char *end, struct span s)
{
	for (size_t i = 0; i < s.n;) {
		const unsigned char *p = (const unsigned char *)s.at + i;
		struct span run = plain(s, i, ' ');
		size_t n;

		if (run.n > 0) {
			at = add_plain(at, end, run);
			i += run.n;
			continue;
		}
		n = utf8_sequence(p, s.n - i);
		if (n == 0 || *p == '\0')
			at = add(at, end, "\xef\xbf\xbd", 3);
		else if (*p < 0x20 || *p == 0x7f)
			at = add_control(at, end, *p);
		else if (*p == '"' || *p == '\\')
			at = add(at, end, (const char[]){ '\\', (char)*p }, 2);
		else
			at = add(at, end, (const char *)p, n);
		i += n > 0 ? n : 1;
	}
	return at;
}

char *text_json(char *at, const char *end, struct span s)
{
	if (s.n == 0 || s.n > (size_t)(end - at) || plain(s, 0, ' ').n < s.n)
		return add_escaped(at, end, s);
	return mempcpy(at, s.at, s.n);
}

char *text_path(char *at, const char *end, struct span s)
{
	static const char digits[] = "0123456789ABCDEF";

	for (size_t i = 0; i < s.n;) {
		struct span run = plain(s, i, '!');
		unsigned char c = (unsigned char)s.at[i];

		if (run.n > 0)
			at = add_plain(at, end, run);
		else
			at = add(at, end, (const char[]){ '%', digits[c >> 4], digits[c & 15] }, 3);
		i += run.n > 0 ? run.n : 1;
	}
	return at;
}

char *text_label(char *at, const char *end, struct span s)
{
	for (size_t i = 0; i < s.n;) {
		const unsigned char *p = (const unsigned char *)s.at + i;
		size_t n = utf8_sequence(p, s.n - i);

		if (n == 0 || *p < 0x20)
			at = add(at, end, *p == '\n' ? "\\n" : "?", *p == '\n' ? 2 : 1);
		else if (*p == '"' || *p == '\\')
			at = add(at, end, (const char[]){ '\\', (char)*p }, 2);
		else
			at = add(at, end, (const char *)p, n);
		i += n > 0 ? n : 1;
	}
	return at;
}
