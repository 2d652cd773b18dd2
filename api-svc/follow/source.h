/* The Service of spec.definition.fromService, and the pod that is asked for its document. */
#ifndef API_SVC_FOLLOW_SOURCE_H
#define API_SVC_FOLLOW_SOURCE_H

#include <stdint.h>

#include "lib/plan/check.h"

struct json;
struct world;

struct source {
	const char *name;
	const char *selector;
	const char *path;
	int64_t port; /* the Service's port, or 0 if it is unknown */
	const struct json *target_port;

	/* source_choose_pod sets these members. */
	const char *url;
	const char *revision; /* the same for all pods of one release */
};

/* These functions fill in the source. They return CHECK_NONE, or the reason why no pod can be
 * asked. The second needs the list of the selector's pods. */
struct check source_read(const struct world *w, const char *name, struct source *ret);
struct check source_choose_pod(const struct world *w, struct source *s);

#endif
