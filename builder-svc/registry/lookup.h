/* What the registry has answered about an image, and its form in world->observed. */
#ifndef BUILDER_SVC_REGISTRY_LOOKUP_H
#define BUILDER_SVC_REGISTRY_LOOKUP_H

#include <stdbool.h>
#include <stdint.h>

struct arena;
struct json;

/* Bits, so that a transition can name several. */
enum lookup_outcome {
	LOOKUP_SKIPPED = 1 << 0, /* the registry was not asked */
	LOOKUP_PRESENT = 1 << 1,
	LOOKUP_ABSENT = 1 << 2, /* 404 */
	LOOKUP_HIDDEN = 1 << 3, /* 401 or 403 after an accepted login: probably absent */
	LOOKUP_FAILED = 1 << 4,
	LOOKUP_ANY = (1 << 5) - 1,
};

/* Of a builder that has builder-svc push. */
struct push_outcome {
	const char *digest; /* NULL: nothing was pushed */
	const char *error;
	bool is_premature; /* the inputs are not those of the request yet */
};

struct lookup {
	enum lookup_outcome outcome;
	const char *digest; /* PRESENT */

	/* FAILED: */
	const char *error;
	bool is_denied;	       /* the credentials were refused */
	bool is_untrusted;     /* the registry's certificate was refused */
	int64_t retry_after_s; /* 0: the registry named no time */

	const char *token; /* of Amazon's, obtained for this reconcile; NULL: none */
	int64_t token_expires_at;

	struct push_outcome push;
};

struct json *lookup_encode(struct arena *a, const struct lookup *l);

/* observed may be NULL. */
struct lookup lookup_decode(const struct json *observed);

#endif
