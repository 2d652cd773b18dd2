/* Why the root's Deployment, a gateway or a backend, is not available. It has the root's name. */
#ifndef LIB_PLAN_DEPLOYMENT_H
#define LIB_PLAN_DEPLOYMENT_H

#include <stdint.h>

#include "lib/plan/failure.h"

struct needs;
struct plan;
struct world;

/* Asks for its pods and their Events while it is not available, and at the end of a rollout. */
void deployment_need_pods(const struct world *w, struct needs *n);

void deployment_need_all_pods(const struct world *w, struct needs *n);

/* Each pod that is not terminating was created after that time. False if they were not listed. */
bool deployment_pods_are_newer(const struct world *w, int64_t than_s);

struct failure deployment_failure(const struct world *w);

/* Asks for another reconcile while the Deployment is not available or old pods drain. True: it has
 * failed or old pods still get new connections, and condition Programmed says so. Call after the
 * Deployment is in the plan. */
bool deployment_report(struct plan *p);

/* ReplicasAvailable is False while a rolled-out Deployment has fewer pods than the minimum. The
 * autoscaler adds them some seconds after the minimum is raised. */
void deployment_report_replicas(struct plan *p, int64_t minimum);

/* Removes that member from each container of a Deployment's spec.
 */
void deployment_drop(struct arena *a, struct json *spec, const char *member);

#endif
