/* The outcome of a build's pods: the digest, the failure, or why they do not start. */
#ifndef BUILDER_SVC_KANIKO_PODS_H
#define BUILDER_SVC_KANIKO_PODS_H

#include "lib/plan/failure.h"

struct arena;
struct login;
struct world_list;

/* "sha256:…", from the termination message of a container that ended well; NULL if there is none.
 */
const char *pods_digest(struct arena *a, const struct world_list *pods);

/* The last useful lines of the log (at most a kilobyte, without colours, without the registry's
 * password), or what kept the container from starting. Never NULL. */
const char *pods_failure(struct arena *a, const struct world_list *pods, const struct login *login);

/* Why the pod does not start. */
struct failure pods_blocker(struct arena *a, const struct world_list *pods);

#endif
