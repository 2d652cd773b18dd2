/* Finds the servers that the target would call after a promotion because the source's documents
 * name them. Such a URL is the same in every environment, so it may be one of the source's. */
#ifndef CLI_APICTL_RELEASE_NEW_URLS_H
#define CLI_APICTL_RELEASE_NEW_URLS_H

#include "compiler/toolkit.h"

/* Returns a description (const char *) of each such URL that the target does not call yet.
 * Both inputs are those of the target, `api`. */
struct vec new_urls_find(struct arena *a, const struct json *api,
	const struct toolkit_inputs *served, const struct toolkit_inputs *promoted);

#endif
