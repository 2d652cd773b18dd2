/* Pushes a base image plus one file, following the OCI distribution specification. If the base is
 * an index, so is the result. Layers of the base are mounted where the registry allows it, and
 * otherwise copied. */
#ifndef BUILDER_SVC_REGISTRY_APPEND_H
#define BUILDER_SVC_REGISTRY_APPEND_H

#include "builder-svc/registry/client.h"
#include "builder-svc/registry/image.h"
#include "lib/base/attr.h"

/* The order for one push. */
struct append {
	struct image base;
	struct login base_login;
	struct image image; /* the image to push, with `login` */
	struct login login;
	/* Push without TLS. A base image in another registry is tried with TLS first, and then
	 * without. */
	bool plain_http;
	const char *path; /* where the added file is placed in the image */
	const char *content;
	const struct json *labels;
};

/* Pushes the image and sets ret->digest. Fails with ERR_INVALID if the base cannot be pulled or the
 * registry refuses the image, and otherwise like registry_look. */
bool registry_append(struct arena *a, const struct append *order, struct registry_answer *ret,
	struct err *err) MUST_CHECK;

#endif
