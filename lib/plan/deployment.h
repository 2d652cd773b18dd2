/* Checks the rollout of a gateway's or a backend's Deployment. The Deployment has the same name as
 * the root, the object that is being reconciled. */
#ifndef LIB_PLAN_DEPLOYMENT_H
#define LIB_PLAN_DEPLOYMENT_H

#include <stdint.h>

#include "lib/plan/check.h"
#include "lib/plan/failure.h"

struct json;
struct needs;
struct plan;
struct world;
struct world_list;

/* Requests the Deployment's pods and their Events while it is unavailable, and its pods at the end
 * of a rollout. */
void deployment_need_pods(const struct world *w, struct needs *n);

/* Requests the pods that deployment_all_pods returns, in any state of the rollout. */
void deployment_need_all_pods(const struct world *w, struct needs *n);

/* Returns the Deployment's pods, or NULL if they were not listed. */
const struct world_list *deployment_all_pods(const struct world *w);

/* Explains why the new pods do not run. The reason is NULL if nothing has failed. */
struct failure deployment_failure(const struct world *w);

/* Returns whether fewer pods are available than the Deployment wants, even after its rollout. */
bool deployment_is_short(const struct json *deployment);

/* Requests the pods that deployment_pull_failure reads, if the Deployment is short of pods. */
void deployment_need_missing_pods(const struct world *w, struct needs *n);

/* Explains why one of the newest pods cannot pull the image of this container, or returns NULL. */
const char *deployment_pull_failure(const struct world *w, const char *container);

/* The messages for the condition Programmed, which differ between gateways and backends. */
struct rollout_messages {
	const char *changing; /* the plan changes the Deployment's spec */
	const char *starting;
	const char *available;
	const char *stuck;
};

/* Checks the condition Programmed. is_changing means that the plan creates the Deployment or
 * changes its spec. */
struct check deployment_check(
	const struct world *w, bool is_changing, const struct rollout_messages *m);

/* Reports Draining while deleted pods of the Deployment still serve requests. A pod is awaited for
 * at most awaited_s after its deletion, or for its grace period if that is 0. */
struct check deployment_drain_check(const struct world *w, int awaited_s);

/* Checks ReplicasAvailable, which fails while a rolled-out Deployment has fewer pods than the
 * minimum. The autoscaler adds them some seconds after the minimum is raised. */
struct check deployment_replicas_check(const struct world *w, int64_t minimum);

/* Makes the ReplicaSet try again if its pods are refused. Call it after the Deployment is in the
 * plan. */
void deployment_retry_refused_pods(struct plan *p, int64_t minimum);

/* Removes the field named `member` from each container of a Deployment's spec. */
void deployment_drop(struct arena *a, struct json *spec, const char *member);

#endif
