/* Guards against backends that interpret a path differently from the gateway (ADR 97):
 *
 * - Express and ASP.NET Core ignore letter case.
 * - Rails and older Spring drop a suffix, such as ".json".
 * - FastAPI decodes "%2f" before it splits. Only an API that allows "%2f" forwards it.
 * - Go and FastAPI treat a trailing slash as significant.
 * - Servlets drop ";…". Only a parameter of style matrix may have it.
 *
 * A request is refused if such an interpretation leads to an operation with stricter rules.
 */
#ifndef GATEWAY_CORE_HTTP_READING_H
#define GATEWAY_CORE_HTTP_READING_H

#include "gateway/core/http/route.h"

/* Returns why the target must be refused as a bad request, or NULL if it is acceptable. */
const char *route_refusal(struct arena *a, const struct route_table *table,
	const struct route *route, const struct target *t, enum method method);

/* Returns a hint that names the API setting that would admit a refused target, or NULL if there is
 * none. */
const char *route_refusal_remedy(const struct route *route, const struct target *t);

/* Returns whether any interpretation of the target matches a table from route_table_of_paths. */
bool reading_may_match(struct arena *a, const struct route_table *table, const struct target *t);

#endif
