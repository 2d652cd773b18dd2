/* Keeps the namespace's copy of the registry's password current (ADR 172). The kubelet reads the
 * copy at each pull, so a new password restarts nothing.
 *
 * With buildNamespace, the copy has the pull-only password. Otherwise it has the push password, and
 * only builder-svc creates it. */
#ifndef API_SVC_IMAGE_PULL_SECRET_H
#define API_SVC_IMAGE_PULL_SECRET_H

#include "lib/base/vec.h"

struct image;
struct inputs;
struct needs;
struct plan;

void pull_secret_need(const struct inputs *in, struct needs *n);

/* Writes or deletes the copy, even if the inputs are invalid. A team's own Secret of that name is
 * never changed. */
void pull_secret_apply(struct plan *p, const struct inputs *in, bool rolled_out);

/* Returns the names (const char *) of the imagePullSecrets of a pod that runs this image. */
struct vec pull_secret_names(const struct inputs *in, const struct image *image);

/* Returns the same for the operator's runtime image. */
struct vec pull_secret_names_of_runtime(const struct inputs *in);

#endif
