/* A view of bytes that are owned elsewhere, and need not end with a NUL. */
#ifndef LIB_BASE_SPAN_H
#define LIB_BASE_SPAN_H

#include <stddef.h>
#include <string.h>
#include <strings.h>

struct span {
	const char *at;
	size_t n;
};

/* Returns the span of a string, or an empty span for NULL. These functions are inline, so that the
 * length of a literal costs nothing. */
static inline struct span span_of(const char *text)
{
	return text ? (struct span){ text, strlen(text) } : (struct span){ "", 0 };
}

static inline bool span_is(struct span s, const char *text)
{
	return s.n == strlen(text) && (s.n == 0 || memcmp(s.at, text, s.n) == 0);
}

static inline bool span_starts_nocase(struct span s, const char *prefix)
{
	const size_t n = strlen(prefix);

	return s.n >= n && (n == 0 || strncasecmp(s.at, prefix, n) == 0);
}

static inline bool span_eq_nocase(struct span x, struct span y)
{
	return x.n == y.n && strncasecmp(x.at, y.at, x.n) == 0;
}

static inline bool span_is_nocase(struct span s, const char *text)
{
	return s.n == strlen(text) && span_starts_nocase(s, text);
}

/* Returns the bytes from index i on, or an empty span if i is beyond the end. */
static inline struct span span_from(struct span s, size_t i)
{
	return i < s.n ? (struct span){ s.at + i, s.n - i } : span_of("");
}

bool span_is_printable(struct span s); /* only printable ASCII, and no spaces */

struct span span_trim(struct span s);		/* removes spaces and tabs at both ends */
struct span span_before(struct span s, char c); /* all of s if c is not in it */

/* Moves the next item of a list from *rest to *ret, and trims it. Returns false at the end of the
 * list. */
bool span_next(struct span *rest, char separator, struct span *ret);

#endif
