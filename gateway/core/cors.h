/* Cross-origin resource sharing: which web pages may read an API's answers.
 *
 * An API without `cors` says nothing about origins, its backends may. With it the gateway alone
 * answers: what a backend says about origins is replaced, on every answer, faults included. A
 * request from an origin that is not listed is served all the same, without these headers; keeping
 * the answer from the page is the browser's part.
 */
#ifndef GATEWAY_CORE_CORS_H
#define GATEWAY_CORE_CORS_H

#include <stdbool.h>

#include "gateway/core/verdict.h"
#include "lib/base/attr.h"

struct arena;

/* A wildcard has "*." at the start of its host. That stands for one or more labels; scheme and port
 * must be equal. Any other text matches nothing here. */
bool cors_origin_is_wildcard(const char *origin);
bool cors_wildcard_matches(const char *wildcard, struct span origin);

/* Sets the CORS headers of any response to the request. c is NULL if CORS is left to the backend.
 */
void cors_simple(const struct contract_cors *c, const struct core_request *r, struct cors *ret);

/* Sets v->cors for an OPTIONS request that no operation takes. `methods` are those of the path. If
 * a preflight is refused, it also sets the verdict's reason and detail for the log. */
void cors_preflight(struct arena *a, const struct contract_cors *c, unsigned int methods,
	const struct core_request *r, struct verdict *v);

/* Returns whether a page may send this request header. */
bool cors_allows_header(const struct contract_cors *c, struct span name);

/* Returns false if the request comes from a page whose origin is neither the API's own nor listed
 * with credentials. c is NULL for an API without `cors`. */
bool cors_admits_cookie(
	struct arena *a, const struct contract_cors *c, const struct core_request *r);

#endif
