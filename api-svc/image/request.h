/* Requests builds from builder-svc, and reads its results. Both are annotations of the ConfigMap
 * <api>-dockerfile. */
#ifndef API_SVC_IMAGE_REQUEST_H
#define API_SVC_IMAGE_REQUEST_H

#include "lib/plan/check.h"

struct build;
struct image;
struct inputs;
struct needs;
struct plan;

/* Requests that ConfigMap, once it exists. */
void request_need(const struct inputs *in, struct needs *n);

/* Applies the request and the build's inputs, and returns the check Built. If the build has
 * succeeded, this also sets *image. */
struct check request_apply(
	struct plan *p, const struct inputs *in, const struct build *b, struct image *image);

/* Requests the build again until builder-svc has answered with an image. Withdraws a request
 * that the API does not need. */
void request_follow(struct plan *p, const struct inputs *in);

#endif
