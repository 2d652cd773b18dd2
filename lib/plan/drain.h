/* Detects old pods that still serve requests after a rollout, or after their Deployment was
 * deleted. */
#ifndef LIB_PLAN_DRAIN_H
#define LIB_PLAN_DRAIN_H

#include "lib/plan/check.h"

struct world;

/* The pods of one workload in the root's namespace. If the world has no list of them, none counts
 * as draining. */
struct drain {
	const char *selector;
	const char *container;	   /* the container that serves requests, or NULL for any */
	const char *template_hash; /* identifies the new pods */
	bool is_removed;	   /* the workload is removed, so even undeleted pods count */
	/* The maximum time to wait for a pod after its deletion. With 0, its grace period
	 * applies. */
	int awaited_s;
};

/* Returns a progressing check with the reason Draining while an old pod's container runs, and
 * CHECK_NONE otherwise. */
struct check drain_check(const struct world *w, const struct drain *d);

/* Returns whether kube-proxy may still send new connections to a pod of an older template. */
bool drain_is_routed(const struct world *w, const struct drain *d);

#endif
