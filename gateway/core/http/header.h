/* Who may set which HTTP header, and the syntax of headers. */
#ifndef GATEWAY_CORE_HTTP_HEADER_H
#define GATEWAY_CORE_HTTP_HEADER_H

#include "lib/base/span.h"

enum header_author {
	HEADER_BY_CLIENT = 1 << 0, /* for the backend; the same holds for a request's hook */
	HEADER_BY_HOOK = 1 << 1,
	HEADER_BY_EXAMPLE = 1 << 2,
};

bool header_is_denied(struct span name, enum header_author author);

/* CGI and PHP see "X_JWT.Assertion" and "X-JWT-Assertion" as one header: case does not count, and
 * all punctuation is alike. */
bool header_names_match(struct span x, struct span y);

bool header_name_is_valid(struct span name); /* a token of RFC 9110 */
bool header_name_is_usual(struct span name); /* letters, digits, "-" and "_" */
bool header_name_is_lower(const char *name); /* valid, and in lower case */

/* It is not empty, and reaches a backend unchanged. */
bool header_value_is_exact(struct span value);

int accept_weight(struct span accept, const char *type); /* in thousandths */
bool accept_names(struct span accept, const char *type); /* a wildcard does not */

/* Text formats gain by gzip. Event streams are left out: proxies would hold back their events. */
bool media_type_is_compressible(struct span content_type);

#endif
