/* Limits with a counter for each value of a claim, of a header, or of the client's address. */
#ifndef GATEWAY_CORE_LIMIT_PER_H
#define GATEWAY_CORE_LIMIT_PER_H

#include "gateway/core/verdict.h"

struct loader;
struct token;

/* Checks `per` and indexes the overrides. */
bool per_finish(struct loader *l, struct limit *limit) MUST_CHECK;

/* Returns the value that selects the request's counter and its override. It is empty if the request
 * has none, or has the header twice. t may be NULL. The result may point into buffer. */
struct span per_value(const struct limit *limit, const struct core_request *r,
	const struct token *t, char buffer[ADDRESS_BYTES]);

/* Returns the limit that applies to the value: `limit` itself, or a copy with the count of the
 * value's override. If the claim is a list, the highest override of its elements applies. */
const struct limit *per_limit(
	struct arena *a, const struct limit *limit, struct span value, const struct token *t);

#endif
