/* Parses a request target: the path and query in an HTTP request line. */
#ifndef GATEWAY_CORE_HTTP_TARGET_H
#define GATEWAY_CORE_HTTP_TARGET_H

#include "lib/base/span.h"

struct arena;

/* Represents "%2f" in a decoded path. It is unambiguous, because control characters are refused. */
#define ROUTE_ENCODED_SLASH '\x01'

struct target {
	struct span sent;  /* path as sent */
	struct span query; /* as sent, with its "?"; empty when there is none */
	struct span path;  /* decoded */
	bool has_encoded_slash;
	bool has_encoded_semicolon;
	bool has_encoded_backslash;
};

/* Splits a target into path and query, and decodes the path. If the target is refused, it returns
 * false and sets *ret_why to the reason. */
bool target_read(struct arena *a, struct span raw, struct target *ret, const char **ret_why);

/* Returns the path as a backend sees it if it decodes "%2f" and "%5c" before splitting the path
 * into segments. */
struct span target_with_slashes(struct arena *a, const struct target *t);

/* Returns the decoded path before the first ";", "%3B", "%2F" or "%5C", or before the second slash
 * of "//". Backends agree on this part, and differ in how they split what follows. */
struct span target_cut(const struct target *t);

/* Returns whether the path would have a dot segment if it were decoded more than once. */
bool target_hides_dot_segment(struct arena *a, const struct target *t);

/* Removes the first segment from a path, and decodes it as the router does. A segment that the
 * router refuses is returned empty. */
struct span segment_cut_decoded(struct arena *a, struct span *path);

#endif
