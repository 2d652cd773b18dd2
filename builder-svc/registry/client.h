/* One question to a container registry: is this image there, and which digest has it?
 *
 * OCI distribution: HEAD of one manifest by its tag. A call takes at most 9 s (three
 * requests of 3 s).
 */
#ifndef BUILDER_SVC_REGISTRY_CLIENT_H
#define BUILDER_SVC_REGISTRY_CLIENT_H

#include "builder-svc/registry/image.h"
#include "lib/base/attr.h"

struct arena;
struct err;

struct registry_answer {
	bool present;
	const char *digest; /* "sha256:…" when present */
	bool is_hidden;	    /* not present, but the registry did not say 404 */
	/* Of a failure: */
	bool is_untrusted; /* its certificate was refused */
	int retry_after_s; /* it limits the rate; 0: not so */
};

/* Not present: also a repository that the registry hides from a user whose login it accepted, as
 * Quay and Docker Hub do with one that does not exist yet. Whether the user may push there, the
 * build finds out. ERR_DENIED: the registry wants other credentials. ERR_TIMEOUT, ERR_UNAVAILABLE:
 * it cannot be asked now. Messages name the registry, never a password or a token. */
bool registry_look(struct arena *a, const struct image *image, bool plain_http, struct login login,
	struct registry_answer *ret, struct err *err) MUST_CHECK;

#endif
