/* Converts the body of a pod's response to the document that is stored. */
#ifndef API_SVC_FOLLOW_RESPONSE_H
#define API_SVC_FOLLOW_RESPONSE_H

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct arena;
struct err;

/* Returns the document as JSON without its servers, or the text of `stored` if that is equal.
 * Returns NULL if the document has an extension for a setting, or if the body is not a document, in
 * which case the error quotes none of it. */
const char *response_document(
	struct arena *a, const char *body, struct span stored, struct err *err) MUST_CHECK;

#endif
