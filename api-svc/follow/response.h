/* Converts the body of a pod's response to the document that is stored. */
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
};

/* Reads the body as a document. Fails if it is none, without quoting it, or if it has an extension
 * for a setting. */
bool response_read(struct arena *a, const char *body, struct span stored, struct fetched *ret,
	struct err *err) MUST_CHECK;

#endif
