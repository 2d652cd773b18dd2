/* Compiles an API's documents, and derives what its image is built from.
 *
 * The documents are compiled here too, so that a mistake is a condition and never reaches a pod.
 * The hash of their bundle decides whether there is anything to build (ADR 6).
 */
#ifndef API_SVC_IMAGE_BUILD_H
#define API_SVC_IMAGE_BUILD_H

#include "compiler/toolkit.h"

struct build_recipe;
struct contract;
struct inputs;

/* The image to run. */
struct image {
	const char *ref;	/* registry/repository:tag or what the user wrote; NULL: none yet */
	const char *digest;	/* NULL: not known (provided by the user) */
	const char *input_hash; /* NULL: provided by the user */
};

struct build {
	bool is_compiled; /* the compiler found no error */
	struct toolkit_diagnostics diagnostics;
	const struct contract *contract; /* NULL: the API is invalid */
	const char *documents_sha256;
	const char *bundle; /* gzip in base64; only a member of a SharedGateway has it */
	const char *stage;  /* see compiler/bundle.h */
	const struct build_recipe *recipe;
	const char *input_hash;
	const char *image; /* full name with tag; NULL: no registry is configured */
};

/* What the compiler gets. */
struct toolkit_inputs build_inputs(const struct inputs *in);

/* Reports what is wrong as problems of the inputs. For is_accepted_revision, see struct
 * toolkit_inputs. */
void build_compile(struct inputs *in, bool is_accepted_revision, struct build *ret);

/* Returns the hash that the image's bundle must have. It is NULL in a rollback to an entry that
 * does not record it, whose digest then identifies the bundle. */
const char *build_image_documents(const struct inputs *in, const struct build *b);

/* Returns whether the image of spec.image or spec.rollbackTo is known to have the compiled bundle.
 */
bool build_reproduces_image(const struct inputs *in, const struct build *b);

/* Returns the version of the first document, or NULL if there is no document. */
const char *build_version(const struct inputs *in);

#endif
