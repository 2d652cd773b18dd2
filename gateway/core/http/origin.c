#include "gateway/core/http/origin.h"

#include <ctype.h>

#include "lib/base/arena.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"

/* Returns the longest prefix that consists of letters, digits and the given punctuation. */
static struct span prefix_of(struct span s, const char *punctuation)
{
	size_t n = 0;

	while (n < s.n && s.at[n] &&
		(isalnum((unsigned char)s.at[n]) || strchr(punctuation, s.at[n])))
		n++;
	return (struct span){ s.at, n };
}

bool origin_parse_port(struct span digits, uint16_t *ret)
{
	int64_t port = 0;

	if (digits.n > 0 && !integer_parse(digits, 1, UINT16_MAX, &port))
		return false;
	*ret = (uint16_t)port;
	return true;
}

bool origin_parse_authority(struct span authority, struct origin *ret)
{
	struct span host = prefix_of(authority, "-._");
	struct span rest;

	if (span_starts_nocase(authority, "[")) {
		host = prefix_of(authority, "[:.");
		if (!span_starts_nocase(span_from(authority, host.n), "]"))
			return false;
		host.n++;
	}
	*ret = (struct origin){ .scheme = span_of(""), .host = host };
	rest = span_from(authority, host.n);
	if (host.n == 0 || (rest.n > 0 && rest.at[0] != ':'))
		return false;
	return origin_parse_port(span_from(rest, 1), &ret->port);
}

struct span origin_find_port(struct span authority)
{
	size_t start = authority.n;
	uint16_t port;

	while (start > 0 && authority.at[start - 1] >= '0' && authority.at[start - 1] <= '9')
		start--;
	const struct span digits = span_from(authority, start);

	if (start == 0 || authority.at[start - 1] != ':' || !origin_parse_port(digits, &port))
		return span_of("");
	return digits;
}

bool origin_parse(struct span url, struct origin *ret, struct span *ret_rest)
{
	const struct span scheme = prefix_of(url, "+-.");
	const char *separator = scheme.n > 0 ? "://" : "//";
	const struct span rest = span_from(url, scheme.n + strlen(separator));
	const struct span authority = span_before(span_before(span_before(rest, '/'), '?'), '#');

	if (!span_starts_nocase(span_from(url, scheme.n), separator) ||
		!origin_parse_authority(authority, ret))
		return false;
	ret->scheme = scheme;
	*ret_rest = span_from(rest, authority.n);
	return true;
}

bool origin_has_host(const struct origin *o, struct span host)
{
	return o->host.n == host.n && strncasecmp(o->host.at, host.at, host.n) == 0;
}

bool origin_has_port(const struct origin *o, uint16_t port)
{
	const uint16_t usual = span_is_nocase(o->scheme, "https") ? 443 : 80;

	return (o->port ? o->port : usual) == (port ? port : usual);
}

struct span origin_text(struct arena *a, const struct origin *o)
{
	const char *port = origin_has_port(o, 0) ? "" : arena_printf(a, ":%u", o->port);
	const char *text = arena_printf(a, "%.*s://%.*s%s", (int)o->scheme.n, o->scheme.at,
		(int)o->host.n, o->host.at, port);

	return span_of(str_lower(a, text));
}
