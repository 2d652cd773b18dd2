/* Backends outside of the gateway's pod.
 *
 * A gateway that runs is not replaced by one that calls a backend which has never answered: the API
 * would be down until the backend is there. Which URLs the running one calls is written on its
 * Deployment. A backend that it calls already holds nothing up: while that is rolled out, its
 * former pods serve.
 */
#ifndef API_SVC_ROLLOUT_BACKEND_WAIT_H
#define API_SVC_ROLLOUT_BACKEND_WAIT_H

#include "lib/plan/check.h"

struct inputs;
struct json;

/* Writes the URLs on the Deployment to be applied. */
void backends_annotate(const struct inputs *in, struct json *deployment);

/* live: the Deployment, or NULL. A result is Programmed, and names the backend that is not ready.
 * The Deployment then has to stay as it is. */
struct check backends_wait_check(const struct inputs *in, const struct json *live);

/* Condition BackendsReady, if one has failed. */
struct check backends_check(const struct inputs *in);

#endif
