/* Generates the Dockerfile of a gateway's image. Kaniko runs it, and its text is part of the input
 * hash, which identifies the image.
 *
 * The Dockerfile has two stages. The toolkit bundles the mounted documents, checks their hash, and
 * tests a gateway with them. The runtime image gets the bundle and the labels. Any change of the
 * text changes every input hash, and so rebuilds every image (ADR 6).
 */
#ifndef LIB_API_DOCKERFILE_H
#define LIB_API_DOCKERFILE_H

struct arena;
struct build_recipe;

#define DOCKERFILE_KEY "Dockerfile" /* in ConfigMap <api>-dockerfile */
#define BUNDLE_IN_CONTEXT "documents.jsonl"

/* Returns the Dockerfile. The recipe's labels must not need escaping. */
char *dockerfile_text(struct arena *a, const struct build_recipe *r);

/* Returns the beginning of the Dockerfile, which depends only on the two images. */
char *dockerfile_head(struct arena *a, const struct build_recipe *r);

/* Returns a Dockerfile that only copies a finished bundle, BUNDLE_IN_CONTEXT, from the build
 * context into the runtime image. It omits the recipe's labels, because the API's team can edit
 * those and must not control what this build runs. This text is not part of the input hash. */
char *dockerfile_last_stage(struct arena *a, const struct build_recipe *r);

#endif
