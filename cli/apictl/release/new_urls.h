/* Finds the backends to which a promotion would send calls because the source's documents name
 * them. Such a URL is the same in every environment, so it may be the source's backend. */
#ifndef CLI_APICTL_RELEASE_NEW_URLS_H
#define CLI_APICTL_RELEASE_NEW_URLS_H

#include "compiler/toolkit.h"

/* Returns a message (const char *) for each URL that a served operation would get from the
 * documents. Both inputs are those of the target, `api`. */
struct vec new_urls_find(struct arena *a, const struct json *api,
	const struct toolkit_inputs *served, const struct toolkit_inputs *promoted);

#endif
