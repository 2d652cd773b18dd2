/* The scheme, host and port of a URL in a header (RFC 3986, section 3; RFC 6454). */
#ifndef GATEWAY_CORE_HTTP_ORIGIN_H
#define GATEWAY_CORE_HTTP_ORIGIN_H

#include <stdint.h>

#include "lib/base/span.h"

struct arena;

/* The spans point into the text that was parsed. */
struct origin {
	struct span scheme; /* empty for "//host" and for a Host header */
	struct span host;
	uint16_t port; /* 0 if the text has none */
};

/* Parses "host[:port]". Returns false if it is malformed or contains a user name. */
bool origin_parse_authority(struct span authority, struct origin *ret);

/* Parses what follows the colon of an authority. An empty text is port 0. */
bool origin_parse_port(struct span digits, uint16_t *ret);

/* Returns the port of "host[:port]", or "" if it has no valid one. The host is not checked. */
struct span origin_find_port(struct span authority);

/* Parses "[scheme:]//host[:port]" at the start of a URL. *ret_rest is its path, query and fragment.
 * Returns false if the URL has no valid authority. */
bool origin_parse(struct span url, struct origin *ret, struct span *ret_rest);

bool origin_has_host(const struct origin *o, struct span host);

/* Compares the origin's port. On either side, 0 means the default port of the origin's scheme. */
bool origin_has_port(const struct origin *o, uint16_t port);

/* Serializes the origin as browsers do: in lower case, and without a default port. */
struct span origin_text(struct arena *a, const struct origin *o);

#endif
