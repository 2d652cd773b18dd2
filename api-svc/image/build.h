/* From documents to an image: what is to be built, and what became of it.
 *
 * The documents are compiled here too, so that a mistake is a condition and never reaches a pod.
 * The hash of their bundle decides whether there is anything to build (ADR 6).
 */
#ifndef API_SVC_IMAGE_BUILD_H
#define API_SVC_IMAGE_BUILD_H

#include <stdbool.h>

#include "lib/plan/check.h"

struct build_recipe;
struct contract;
struct inputs;
struct needs;
struct plan;
struct problem;
struct toolkit_inputs;

/* The image to run. */
struct image {
	const char *ref;	/* registry/repository:tag or what the user wrote; NULL: none yet */
	const char *digest;	/* NULL: not known (provided by the user) */
	const char *input_hash; /* NULL: provided by the user */
};

struct build {
	const struct contract *contract; /* NULL: nothing was compiled */
	const char *documents_sha256;
	const char *bundle; /* gzip in base64; only a member of a SharedGateway has it */
	const char *stage;  /* see compiler/bundle.h */
	const struct build_recipe *recipe;
	const char *input_hash;
	const char *image; /* full name with tag; NULL: no registry is configured */
	struct check known_faults;
};

/* The note on <api>-dockerfile, once there is one. */
void build_need(const struct inputs *in, struct needs *n);

/* False: build_decide will not yield an image. */
bool build_may_have_image(const struct inputs *in);

/* What the compiler gets. */
struct toolkit_inputs build_inputs(const struct inputs *in);

/* Reports what is wrong as problems of the inputs. */
void build_compile(struct inputs *in, struct build *ret);

/* Returns whether the image of spec.image or spec.rollbackTo is known to have the compiled bundle.
 */
bool build_reproduces_image(const struct inputs *in, const struct build *b);

/* Returns the check Built, and applies the inputs of a build if one is needed. *ret_image is
 * what to run: NULL ref as long as there is nothing. */
struct check build_decide(
	struct plan *p, struct inputs *in, const struct build *b, struct image *ret_image);

/* Sets status.image. Without an image it stays as it was. */
void build_record(
	struct plan *p, const struct inputs *in, const struct build *b, const struct image *image);

/* Requests the build again until builder-svc has answered with an image. Withdraws a request
 * that the API does not need. */
void build_follow(struct plan *p, const struct inputs *in);

#endif
