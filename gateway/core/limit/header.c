#include "gateway/core/limit/header.h"

#include <sys/param.h>

enum {
	MAX_DIGITS = 18, /* fit into an int64_t */
};

bool header_is_of_limit(struct span name)
{
	return span_is_nocase(name, "ratelimit") || span_starts_nocase(name, "ratelimit-");
}

/* Returns INT64_MAX unless the text is a number. */
static int64_t count_parse(struct span text)
{
	int64_t n = 0;

	if (text.n == 0 || text.n > MAX_DIGITS)
		return INT64_MAX;
	for (size_t i = 0; i < text.n; i++) {
		if (text.at[i] < '0' || text.at[i] > '9')
			return INT64_MAX;
		n = n * 10 + (text.at[i] - '0');
	}
	return n;
}

/* Returns the text up to the first comma or semicolon that is not in a quoted name. */
static struct span first_part(struct span s)
{
	bool is_quoted = false;

	for (size_t i = 0; i < s.n; i++) {
		if (s.at[i] == '\\')
			i++;
		else if (s.at[i] == '"')
			is_quoted = !is_quoted;
		else if (!is_quoted && (s.at[i] == ',' || s.at[i] == ';'))
			return (struct span){ s.at, i };
	}
	return s;
}

int64_t limit_header_remaining(struct span name, struct span value)
{
	int64_t lowest = INT64_MAX;

	if (span_is_nocase(name, "ratelimit-remaining"))
		return count_parse(value);
	if (!span_is_nocase(name, "ratelimit"))
		return INT64_MAX;
	while (value.n > 0) {
		const struct span part = first_part(value);
		const struct span key = span_before(part, '=');
		const struct span word = span_trim(key);

		if (span_is(word, "remaining") || span_is(word, "r") || span_is(word, "a"))
			lowest = MIN(lowest, count_parse(span_trim(span_from(part, key.n + 1))));
		value = span_from(value, part.n + 1);
	}
	return lowest;
}
