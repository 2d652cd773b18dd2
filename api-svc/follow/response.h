/* Validates an OpenAPI document that was fetched from a backend's pod, and converts it to the form
 * that is stored. */
#ifndef API_SVC_FOLLOW_RESPONSE_H
#define API_SVC_FOLLOW_RESPONSE_H

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct arena;
struct err;

struct fetched {
	const char *text; /* JSON without the servers; the stored text if the documents are equal */
	const char *sha256;
	const char *stored_sha256; /* NULL if no document is stored */
	const char *path_prefix;   /* of the server that the document named, or NULL */
	bool is_changed;	   /* a different document is stored */
};

/* Parses the response body. Fails if it is not an OpenAPI document, in which case the error does
 * not quote it. Also fails if the document has an extension that configures the gateway. */
bool response_read(struct arena *a, const char *body, struct span stored, struct fetched *ret,
	struct err *err) MUST_CHECK;

#endif
