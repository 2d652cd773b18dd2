/* Reports breaking changes in an OpenAPI document that is fetched from a backend through
 * spec.definition.fromService (ADR 110).
 *
 * The documents are compared once, when the new one is stored. The result is an annotation of the
 * same ConfigMap, from which later reconciles derive the condition and the event.
 */
#ifndef API_SVC_FOLLOW_BREAKING_H
#define API_SVC_FOLLOW_BREAKING_H

#include "lib/base/span.h"

/* JSON: {previous, reason, message}. `previous` is the hash of the document that a rollback would
 * restore. The others are those of condition BreakingChanges. Each may be absent. */
#define ANNOTATION_COMPARISON "apim.wso2.com/comparison"

struct fetched;
struct inputs;
struct json;
struct plan;

/* Compares the fetched document with the stored one, and returns the new annotation. */
const char *breaking_compare(const struct inputs *in, const struct json *config_map,
	struct span stored, const struct fetched *fetched);

/* Sets the condition from the annotation, and publishes api.breaking if the condition is new. */
void breaking_report(struct plan *p, const struct json *config_map);

#endif
