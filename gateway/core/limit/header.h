/* Reads the headers in which a backend reports its own rate limits. Draft 06 of the IETF, which the
 * gateway sends, has RateLimit-Remaining. Later drafts have one header, in these forms:
 *
 *     RateLimit: limit=100, remaining=50, reset=17
 *     RateLimit: "minute";r=50;t=17, "day";r=900;t=4000
 *     RateLimit: "minute";a=50;w=17
 */
#ifndef GATEWAY_CORE_LIMIT_HEADER_H
#define GATEWAY_CORE_LIMIT_HEADER_H

#include <stdint.h>

#include "lib/base/span.h"

/* Returns whether the header belongs to the set of any draft. */
bool header_is_of_limit(struct span name);

/* Returns the lowest number of remaining calls in a header, or INT64_MAX if it has none. */
int64_t limit_header_remaining(struct span name, struct span value);

#endif
