#include "lib/base/span.h"

bool span_is_printable(struct span s)
{
	for (size_t i = 0; i < s.n; i++)
		if (s.at[i] <= ' ' || s.at[i] > '~')
			return false;
	return true;
}

struct span span_trim(struct span s)
{
	for (; s.n > 0 && (*s.at == ' ' || *s.at == '\t'); s.n--)
		s.at++;
	while (s.n > 0 && (s.at[s.n - 1] == ' ' || s.at[s.n - 1] == '\t'))
		s.n--;
	return s;
}

struct span span_before(struct span s, char c)
{
	const char *end = s.n > 0 ? memchr(s.at, c, s.n) : NULL;

	return (struct span){ s.at, end ? (size_t)(end - s.at) : s.n };
}

bool span_next(struct span *rest, char separator, struct span *ret)
{
	const struct span item = span_before(*rest, separator);

	if (rest->n == 0)
		return false;
	*ret = span_trim(item);
	*rest = span_from(*rest, item.n + 1);
	return true;
}
