/* The request with the headers that the gateway supplies: by rules, from claims, and from the
 * authorization service. Every guard after authentication reads this one (ADR 97).
 *
 * It is a view, because a decision is repeated after a wait and needs the caller's headers again.
 */
#ifndef GATEWAY_CORE_HTTP_SETTLED_H
#define GATEWAY_CORE_HTTP_SETTLED_H

#include "gateway/core/verdict.h"

struct token;

/* Sets v->claim_values. The result points to r and v, and follows v->authorization. t may be NULL.
 */
const struct core_request *request_settle(
	struct arena *a, const struct core_request *r, const struct token *t, struct verdict *v);

/* True: the caller's header of this name does not count. ret->at is NULL if none replaces it. */
bool header_is_supplied(const struct verdict *v, struct span name, struct span *ret);

/* The name of the claim that supplies the header; NULL: none does. */
const char *header_claim(const struct verdict *v, struct span name);

#endif
