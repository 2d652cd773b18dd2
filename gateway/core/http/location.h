/* Completes the Location of a redirect in `respond` with the call's path parameters and query.
 *
 * A placeholder is a name in braces, such as "{id}". "{*}" is the rest that a wildcard matches.
 * Placeholders in the scheme or host are never filled in, and values are percent-encoded, so a
 * caller cannot choose the host or add a header. */
#ifndef GATEWAY_CORE_HTTP_LOCATION_H
#define GATEWAY_CORE_HTTP_LOCATION_H

#include "gateway/core/http/route.h"

/* Returns the Location header of a redirect, or NULL for any other response. */
const struct answer_header *location_of_redirect(const struct contract_example *response);

/* Returns the length of the scheme and host with which the URL begins, or 0 if it has neither. */
size_t location_origin_length(const char *url);

/* Returns the first placeholder in the text, with its braces. It is empty if there is none. */
struct span location_next_placeholder(const char *text);

/* Returns whether a path template has a value for the placeholder. */
bool location_placeholder_is_known(const char *template, struct span placeholder);

/* Replaces the Location in the verdict, which has the operation's fixed response. `query` is the
 * caller's, with its "?" and without credentials. It is added to a path that has no query. */
void location_complete(
	struct arena *a, const struct route *route, struct span query, struct verdict *v);

#endif
