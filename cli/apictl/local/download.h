/* A document that the user names by its URL. */
#ifndef CLI_APICTL_LOCAL_DOWNLOAD_H
#define CLI_APICTL_LOCAL_DOWNLOAD_H

#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;

/* Downloads the document, and returns NULL on failure. The certificates of trust.h are trusted, or
 * any certificate if is_insecure is set. */
const char *download_document(struct arena *a, const char *url, bool is_insecure, size_t max_bytes,
	size_t *ret_n, struct err *err) MUST_CHECK;

#endif
