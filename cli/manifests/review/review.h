/* Reviews a real cluster for `apictl check -A`. The services' own code reconciles each object in
 * memory, so the results are those that the operator of this version would put into the status. */
#ifndef CLI_MANIFESTS_REVIEW_REVIEW_H
#define CLI_MANIFESTS_REVIEW_REVIEW_H

#include "lib/api/object.h"

struct cluster;
struct toolkit_diagnostics;

/* These functions add diagnostics to *ret, which are allocated in `a` and name their object.
 * review_installation must come first, because it stores in the cluster what the services would
 * make of the Securities and RateLimitings. review_gateway takes an API or a SharedGateway. */
void review_installation(struct arena *a, struct cluster *c, struct toolkit_diagnostics *ret);
void review_gateway(
	struct arena *a, const struct cluster *c, struct ref root, struct toolkit_diagnostics *ret);

#endif
