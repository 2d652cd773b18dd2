/* The result of looking up an image in the registry, and its encoding in world->observed. */
#ifndef BUILDER_SVC_REGISTRY_LOOKUP_H
#define BUILDER_SVC_REGISTRY_LOOKUP_H

#include <stdint.h>

struct arena;
struct json;

/* The values are bits, so that a transition of the build's state machine can match several
 * outcomes. */
enum lookup_outcome {
	LOOKUP_SKIPPED = 1 << 0, /* the registry was not asked */
	LOOKUP_PRESENT = 1 << 1,
	LOOKUP_ABSENT = 1 << 2, /* 404 */
	LOOKUP_HIDDEN = 1 << 3, /* 401 or 403 after an accepted login: probably absent */
	LOOKUP_FAILED = 1 << 4,
	LOOKUP_ANY = (1 << 5) - 1,
};

/* The result of a push by builder-svc itself, for the builder `direct`. */
struct push_outcome {
	const char *digest; /* NULL if nothing was pushed */
	const char *error;
	bool is_premature; /* the inputs do not match the request yet */
};

struct lookup {
	enum lookup_outcome outcome;
	const char *digest; /* set for LOOKUP_PRESENT */

	/* Set for LOOKUP_FAILED: */
	const char *error;
	bool is_denied;	       /* the credentials were refused */
	bool is_untrusted;     /* the registry's certificate was refused */
	int64_t retry_after_s; /* 0 unless the registry asked for a delay */

	const char *token; /* an ECR token obtained in this reconcile, or NULL */
	int64_t token_expires_at;

	struct push_outcome push;
};

struct json *lookup_encode(struct arena *a, const struct lookup *l);

/* Decodes world->observed, which may be NULL. */
struct lookup lookup_decode(const struct json *observed);

#endif
