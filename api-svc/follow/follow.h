/* Implements spec.definition.fromService, which fetches an API's OpenAPI document from its backend
 * (ADR 110). The last valid document is stored in the ConfigMap <api>-fetched. Changing that
 * ConfigMap triggers another reconcile, which reads it like any other document. */
#ifndef API_SVC_FOLLOW_FOLLOW_H
#define API_SVC_FOLLOW_FOLLOW_H

#include "api-svc/follow/source.h"

struct inputs;
struct needs;
struct plan;

/* Makes the Service the backend, unless the API has backends. */
void follow_read(struct inputs *in);
void follow_need(const struct inputs *in, struct needs *n);

/* Returns whether ret->url has to be fetched. metrics_scrape does that, and stores the result in
 * w->observed as "document": {"status", "body"}, or {"error", "timedOut"} if there was no response,
 * or {"limit"} with the size limit that the response exceeded. */
bool follow_fetch_is_due(const struct world *w, struct source *ret);

/* Stores a fetched document, and sets the condition DocumentFetched. If no document has been stored
 * yet, a failed fetch is also recorded as a problem in `in`. */
void follow_apply(struct plan *p, struct inputs *in);

#endif
