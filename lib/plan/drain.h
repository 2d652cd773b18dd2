/* Old pods that still answer after a rollout, or after their Deployment was deleted. */
#ifndef LIB_PLAN_DRAIN_H
#define LIB_PLAN_DRAIN_H

#include <stdbool.h>

#include "lib/plan/check.h"

struct world;

/* The pods of one workload in the root's namespace. The world has their list, or none drains. */
struct drain {
	const char *selector;
	const char *container;	   /* that takes the requests; NULL: each */
	const char *template_hash; /* of the pods that stay */
	bool is_removed;	   /* no pod stays, even if it is not deleted yet */
	int awaited_s; /* after its deletion, a pod counts so long at most; 0: its grace period */
};

/* Progressing with reason Draining while an old pod's container runs. */
struct check drain_check(const struct world *w, const struct drain *d);

/* kube-proxy may still send new connections to a pod of an older template. */
bool drain_is_routed(const struct world *w, const struct drain *d);

#endif
