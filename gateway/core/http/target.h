/* Parses a request target: the path and query in an HTTP request line. */
#ifndef GATEWAY_CORE_HTTP_TARGET_H
#define GATEWAY_CORE_HTTP_TARGET_H

#include <stdbool.h>

#include "lib/base/span.h"

struct arena;

/* Stands for "%2f" in a decoded path, where no control character can be. */
#define ROUTE_ENCODED_SLASH '\x01'

struct target {
	struct span sent;  /* path as sent */
	struct span query; /* as sent, with its "?"; empty when there is none */
	struct span path;  /* decoded */
	bool has_encoded_slash;
	bool has_encoded_semicolon;
};

/* Decodes; *ret_why says what is wrong with a target that is refused. */
bool target_read(struct arena *a, struct span raw, struct target *ret, const char **ret_why);

/* The path for a backend that decodes "%2f" before it splits. */
struct span target_with_slashes(struct arena *a, const struct target *t);

#endif
