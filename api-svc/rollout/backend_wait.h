/* Delays a rollout until its new TargetEndpoints are ready.
 *
 * Replacing a running gateway with one whose backend is not ready would take the API down. An
 * annotation on the Deployment, or an entry of a member's Secret, lists the URLs that the running
 * gateway calls. Those backends never delay a rollout, because their former pods keep serving
 * during their own rollouts.
 */
#ifndef API_SVC_ROLLOUT_BACKEND_WAIT_H
#define API_SVC_ROLLOUT_BACKEND_WAIT_H

#include "lib/plan/check.h"

struct inputs;
struct json;

/* Lists the URLs of the TargetEndpoints that a Deployment calls, separated by spaces. A Deployment
 * of an earlier release lacks this annotation. */
#define ANNOTATION_BACKENDS "apim.wso2.com/backends"

/* Writes the URLs on the Deployment to be applied. */
void backends_annotate(const struct inputs *in, struct json *deployment);

/* Returns the condition Programmed if a new backend is not ready, and the gateway must then stay
 * unchanged. Otherwise returns CHECK_NONE. */
struct check backends_wait_check(const struct inputs *in);

/* Fails the condition BackendsReady if a TargetEndpoint has failed. */
struct check backends_check(const struct inputs *in);

#endif
