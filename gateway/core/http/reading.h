/* The other ways in which backends read a path (ADR 97).
 *
 * - Express and ASP.NET Core ignore letter case.
 * - Rails and older Spring drop a suffix, such as ".json".
 * - FastAPI decodes "%2f" before it splits. Only an API that allows "%2f" forwards it.
 * - Go and FastAPI mind the last slash.
 * - Servlets drop ";…". Only a parameter of style matrix may have it.
 *
 * A request is refused if such a reading leads to an operation with stricter rules.
 */
#ifndef GATEWAY_CORE_HTTP_READING_H
#define GATEWAY_CORE_HTTP_READING_H

#include "gateway/core/http/route.h"

/* Why the target is a bad request; else NULL. */
const char *route_refusal(struct arena *a, const struct route_table *table,
	const struct route *route, const struct target *t, enum method method);

/* For the response to a refused target of an API: the setting that would admit it. NULL: there is
 * none. */
const char *route_refusal_remedy(const struct route *route, const struct target *t);

#endif
