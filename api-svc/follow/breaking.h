/* Reports breaking changes in an OpenAPI document that is fetched from a backend through
 * spec.definition.fromService (ADR 110).
 *
 * The documents are compared once, after the new one is stored (ADR 150). The result is an
 * annotation of the same ConfigMap, from which later reconciles derive the condition and the event.
 */
#ifndef API_SVC_FOLLOW_BREAKING_H
#define API_SVC_FOLLOW_BREAKING_H

#include "lib/base/span.h"
#include "lib/plan/plan.h"

/* JSON: {previous, reason, message, pendingUntil}. `previous` is the hash of the document that a
 * rollback would restore. `reason` and `message` are those of condition BreakingChanges. Before the
 * time `pendingUntil`, in seconds, a running comparison may still replace them. Each may be absent.
 */
#define ANNOTATION_COMPARISON "apim.wso2.com/comparison"

struct fetched;
struct inputs;

/* Adds the annotation to those with which the fetched document will be stored. If the documents
 * have to be compared, it reports an interrupted comparison, and the returned amendment replaces it
 * with the result. */
struct plan_amendment breaking_prepare(const struct inputs *in, const struct json *config_map,
	struct span stored, const struct fetched *fetched, struct json *annotations);

/* Returns a progressing result for DocumentFetched while another reconcile may still be comparing
 * the documents, and otherwise `ok`. */
struct check breaking_await(const struct world *w, const struct json *config_map, struct check ok);

/* Sets the condition from the annotation, and publishes api.breaking if the condition is new. */
void breaking_report(struct plan *p, const struct json *config_map);

#endif
