/* Cross-origin resource sharing: which web pages may read an API's answers.
 *
 * An operation without `cors` leaves origins to its backend. With it the gateway alone
 * answers: what a backend says about origins is replaced, on every answer, faults included. A
 * request from an origin that is not listed is served all the same, without these headers; keeping
 * the answer from the page is the browser's part.
 */
#ifndef GATEWAY_CORE_CORS_H
#define GATEWAY_CORE_CORS_H

#include "gateway/core/verdict.h"
#include "lib/base/attr.h"

struct arena;

/* A wildcard has "*." at the start of its host, which stands for one or more labels. */
bool cors_origin_is_wildcard(const char *origin);

/* Returns whether the origin ends in ":*", which stands for any port, including the default one. */
bool cors_origin_has_any_port(const char *origin);

/* Returns an entry of c's origins that stands for an origin which `other` does not allow, or NULL.
 * The second function considers only calls with credentials. Both arguments may be NULL. */
const char *cors_find_further_origin(
	const struct contract_cors *c, const struct contract_cors *other);
const char *cors_find_further_credentials(
	const struct contract_cors *c, const struct contract_cors *other);

/* Returns whether c, which may be NULL, allows the method for the origin and credentials of
 * `granted`. */
bool cors_allows_call(
	const struct contract_cors *c, const struct cors *granted, const char *method);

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
 * with credentials. c is NULL for an operation without `cors`. */
bool cors_admits_cookie(
	struct arena *a, const struct contract_cors *c, const struct core_request *r);

#endif
