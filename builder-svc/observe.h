/* The only I/O of builder-svc's own: it asks Amazon for a token and the registry for the image, and
 * pushes for the direct builder. */
#ifndef BUILDER_SVC_OBSERVE_H
#define BUILDER_SVC_OBSERVE_H

#include "builder-svc/registry/append.h"
#include "builder-svc/registry/client.h"
#include "lib/base/attr.h"

struct err;
struct world;

/* Asks what the build's state needs, and sets w->observed (registry/lookup.h). A failed request is
 * an outcome of the lookup, so this always returns true. */
MUST_CHECK bool build_observe(struct world *w, struct err *err);

/* The same with another registry. */
struct registry_ops {
	bool (*look)(struct arena *a, const struct image *image, bool plain_http,
		struct login login, struct registry_answer *ret, struct err *err);
	bool (*append)(struct arena *a, const struct append *order, struct registry_answer *ret,
		struct err *err);
};

void build_observe_by(struct world *w, const struct registry_ops *registry);

#endif
