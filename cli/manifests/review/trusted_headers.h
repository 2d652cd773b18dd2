/* Finds the APIs that are affected by what the gateway believes from this version on: identity
 * headers, the headers that OPA returns, and X-Forwarded-Proto under httpsOnly. */
#ifndef CLI_MANIFESTS_REVIEW_TRUSTED_HEADERS_H
#define CLI_MANIFESTS_REVIEW_TRUSTED_HEADERS_H

struct contract;
struct inputs;
struct review;

/* `contract` is NULL if the API is invalid. */
void trusted_headers_review(
	struct review *r, const struct inputs *in, const struct contract *contract);

#endif
