/* From an image to a gateway that serves: which objects are wanted, and what the live ones say. */
#ifndef API_SVC_ROLLOUT_ROLLOUT_H
#define API_SVC_ROLLOUT_ROLLOUT_H

#include "lib/plan/check.h"

struct image;
struct inputs;
struct json;
struct needs;
struct plan;
struct pod;
struct stage;

/* Children that the last pass recorded, to look at their status. */
void rollout_need(const struct inputs *in, struct needs *n);

/* Applies the stage, Deployment, Service, HPA, and what brings requests to them, for the image.
 * Returns the result of stage_secret_apply. */
struct check rollout_apply(struct plan *p, const struct inputs *in, const struct image *image,
	const struct stage *stage, struct pod *pod);

/* The step of rollout_apply that a SharedGateway needs, too. It applies Deployment, Service and
 * HPA, and returns whether the Service selects these pods. */
bool rollout_apply_workload(
	struct plan *p, const struct inputs *in, struct pod *pod, struct check staged);

/* Applies a Deployment whose pods have the current runtime. */
void rollout_apply_deployment(struct plan *p, const struct inputs *in, struct json *deployment);

/* While the image of an API's first gateway is built: applies Service and routes, so that load
 * balancers and proxies get ready meanwhile. If Kubernetes refuses them, they wait for the image.
 */
void rollout_prepare(struct plan *p, const struct inputs *in);

/* The plan changes the spec of the Deployment. */
bool rollout_is_starting(const struct plan *p);

/* Checks the live Deployment, Service and routes, and sets status.endpoint. Call after
 * rollout_apply if that is called at all; staged is its result. */
void rollout_add_checks(struct plan *p, const struct inputs *in, struct check staged);

#endif
