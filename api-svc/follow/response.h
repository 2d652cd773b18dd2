/* From the body of a pod's response to the document that is stored. */
#ifndef API_SVC_FOLLOW_RESPONSE_H
#define API_SVC_FOLLOW_RESPONSE_H

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct arena;
struct err;

/* Returns the document as JSON without its servers, or the text of `stored` if that is equal.
 * NULL: the body is no document, and err quotes none of it; or it has an extension for a setting.
 */
const char *response_document(
	struct arena *a, const char *body, struct span stored, struct err *err) MUST_CHECK;

#endif
