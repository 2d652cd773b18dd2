/* A build recipe as a Dockerfile, for Kaniko and for the input hash. No program parses this text.
 *
 * It has two stages. The toolkit bundles the mounted documents, checks their hash, and tests a
 * gateway with them. The runtime image gets the bundle and the labels.
 * Any change of the text changes every input hash, and so rebuilds every image (ADR 6).
 */
#ifndef LIB_API_DOCKERFILE_H
#define LIB_API_DOCKERFILE_H

struct arena;
struct build_recipe;

#define DOCKERFILE_KEY "Dockerfile" /* in ConfigMap <api>-dockerfile */
#define BUNDLE_IN_CONTEXT "documents.jsonl"

/* Labels must need no escaping. */
char *dockerfile_text(struct arena *a, const struct build_recipe *r);

/* The beginning of that text, which depends on the two images only. */
char *dockerfile_head(struct arena *a, const struct build_recipe *r);

/* A Dockerfile for a bundle that is already made, and is BUNDLE_IN_CONTEXT of the build context.
 * It has no labels, since a team can edit those. It is no part of the input hash. */
char *dockerfile_last_stage(struct arena *a, const struct build_recipe *r);

#endif
