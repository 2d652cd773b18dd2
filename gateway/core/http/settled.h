/* Provides the "settled" view of a request, in which the headers that the gateway supplies replace
 * those of the client. They come from header rules, claims and the authorization service. Every
 * check after authentication reads this view (ADR 97).
 *
 * The request itself is not changed, because the checks start over after waiting for I/O, and then
 * need the client's headers again. */
#ifndef GATEWAY_CORE_HTTP_SETTLED_H
#define GATEWAY_CORE_HTTP_SETTLED_H

#include "gateway/core/verdict.h"

/* Creates the view. v must already have the values of its header rules. The view points to r and v,
 * so it reflects a later change of v->authorization. */
const struct core_request *request_settle(
	struct arena *a, const struct core_request *r, const struct verdict *v);

/* Returns whether the gateway supplies this header, so that the caller's is ignored. *ret is then
 * the new value, or has a NULL `at` if the header is only removed. */
bool header_is_supplied(const struct verdict *v, struct span name, struct span *ret);

/* Returns the name of the claim that supplies the header, or NULL if none does. */
const char *header_claim(const struct verdict *v, struct span name);

#endif
