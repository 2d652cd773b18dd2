/* Handles a gateway's pod that cannot pull its image (ADR 172). The build request names the digest
 * as "unpulled", and builder-svc builds the image again if the registry has pruned it. */
#ifndef API_SVC_IMAGE_UNPULLED_H
#define API_SVC_IMAGE_UNPULLED_H

#include "lib/plan/check.h"

struct inputs;
struct needs;

void unpulled_need(const struct inputs *in, struct needs *n);

/* Returns the digest of status.image if a pod cannot pull its image, and otherwise NULL. */
const char *unpulled_digest(const struct inputs *in);

/* Returns whether the stored build request would reproduce the image that the gateway runs. */
bool unpulled_can_be_rebuilt(const struct inputs *in);

/* Fails the condition ReplicasAvailable if a missing pod cannot pull its image. Polls while a pod
 * is missing, because the watcher does not see pods. */
struct check unpulled_check(const struct inputs *in);

#endif
