/* The only I/O of builder-svc's own: it asks Amazon for a token, and the registry for the image. */
#ifndef BUILDER_SVC_OBSERVE_H
#define BUILDER_SVC_OBSERVE_H

#include <stdbool.h>

#include "builder-svc/registry/client.h"
#include "lib/base/attr.h"

struct err;
struct world;

/* Asks what the build's state needs, and sets w->observed (registry/lookup.h). A failed request is
 * an outcome of the lookup, so this always returns true. */
MUST_CHECK bool build_observe(struct world *w, struct err *err);

/* The same with a replacement for registry_look. */
typedef bool registry_look_fn(struct arena *a, const struct image *image, bool plain_http,
	struct login login, struct registry_answer *ret, struct err *err);
void build_observe_by(struct world *w, registry_look_fn *look);

#endif
