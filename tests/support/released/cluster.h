/* Checks of a simulated cluster that the present operator has taken over from a release. */
#ifndef TESTS_SUPPORT_RELEASED_CLUSTER_H
#define TESTS_SUPPORT_RELEASED_CLUSTER_H

#include "tests/sim/inside.h"

enum {
	SETTLE_US = 600 * US_PER_S,
};

void cluster_assert_ready(struct sim *s);

/* Asserts that each API in the recorded file is reached as before, and admits the same callers. An
 * image names the operator's version, so each is built and rolled out once. */
void cluster_assert_taken_over(struct sim *s, const struct json *file);

/* Counts the changes of a Deployment that have replaced its pods. */
size_t cluster_count_rollouts(struct sim *s, const char *name);
size_t cluster_count_builds(struct sim *s);

/* Returns the name of the Deployment that serves an API. */
const char *api_gateway_name(const struct json *api);

#endif
