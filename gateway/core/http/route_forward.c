/* Encodes a routed path for its backend. */
#include "gateway/core/http/route.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Characters that stand for themselves in a path: RFC 3986, pchar and "/". */
static bool stands_for_itself(unsigned char c)
{
	/* One bit for each character. Those from 0x20 to 0x7f are in the second to fourth word. */
	static const uint32_t bits[256 / 32] = { 0, 0x2fffffd2, 0x87ffffff, 0x47fffffe };

	return bits[c / 32] >> c % 32 & 1;
}

/* RFC 3986, 2.2: "%2C" and "," differ where a comma separates values. */
static bool is_reserved(unsigned char c)
{
	return c != '\0' && strchr("!$&'()*+,;=:@", c) != NULL;
}

struct span route_forward(struct arena *a, const struct route *route, struct span query)
{
	const struct span rest = route->rest;
	/* Only escapes need these two. */
	const char *sent = route->sent && memchr(route->sent, '%', rest.n) ? route->sent : NULL;
	struct span template = span_of(sent && route->path ? route->path->template : "");
	struct span own = template;
	static const char digits[] = "0123456789ABCDEF";
	char *out = arena_alloc(a, 3 * rest.n + query.n + 1);
	size_t n = 0, segment = 0;

	/* A path without escapes is usually forwarded as it is. */
	for (; !sent && n < rest.n && stands_for_itself((unsigned char)rest.at[n]); n++)
		out[n] = rest.at[n];
	for (size_t i = n; i < rest.n; i++) {
		unsigned char c = (unsigned char)rest.at[i];
		bool escaped = sent && *sent == '%';

		if (sent)
			sent += escaped ? 3 : 1;
		if (c == ROUTE_ENCODED_SLASH && escaped) {
			memcpy(out + n, sent - 3, 3);
			n += 3;
			continue;
		}
		if (c == '/' && template.n > 0 &&
			(++segment <= route->path->spanning ||
				segment > route->path->spanning + route->n_surplus))
			own = segment_cut(&template);
		/* A character of the template's own segment has one spelling: with another one it
		 * could be another operation of the backend. */
		if (escaped && c != '*' && memchr(own.at, c, own.n))
			escaped = false;
		if (stands_for_itself(c) && !(escaped && is_reserved(c))) {
			out[n++] = (char)c;
		} else {
			out[n++] = '%';
			out[n++] = digits[c >> 4];
			out[n++] = digits[c & 15];
		}
	}
	if (query.n > 0)
		memcpy(out + n, query.at, query.n);
	return (struct span){ out, n + query.n };
}
