/* Keeps ConfigMap <api>-fetched equal to the last valid document of spec.definition.fromService
 * (ADR 110). The other aspects read that ConfigMap like any other, in the reconcile that its change
 * causes.
 */
#ifndef API_SVC_FOLLOW_FOLLOW_H
#define API_SVC_FOLLOW_FOLLOW_H

#include <stdbool.h>

#include "api-svc/follow/source.h"

struct inputs;
struct needs;
struct plan;

/* Makes the Service the backend, unless the API has backends. */
void follow_read(struct inputs *in);
void follow_need(const struct inputs *in, struct needs *n);

/* Returns whether the service's effect has to fetch ret->url. The effect stores the result in
 * w->observed as "document": {"status", "body"}, or {"error", "timedOut"} if there was no response,
 * or
 * {"limit"} with the size limit that the response exceeded. */
bool follow_fetch_is_due(const struct world *w, struct source *ret);

/* Stores a fetched document, and checks DocumentFetched. While none is stored, the cause becomes a
 * problem of the inputs. */
void follow_apply(struct plan *p, struct inputs *in);

#endif
