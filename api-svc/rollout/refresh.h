/* Annotates a pod so that its mounted Secrets and ConfigMaps are updated at once. The kubelet
 * updates those files whenever the pod object changes, and otherwise only every 60 to 90
 * seconds. */
#ifndef API_SVC_ROLLOUT_REFRESH_H
#define API_SVC_ROLLOUT_REFRESH_H

#include <stdint.h>

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct plan;
struct report;
struct world;

enum {
	REFRESH_CERTAIN_S = 100, /* by then, a pod has the files even without an annotation */
};

/* Lists the pods if an input has changed, so that the reconcile of an edit can annotate them. */
void refresh_need(const struct inputs *in, struct needs *n);

/* Annotates the pod, after the plan's other writes. version names the contents, which changed at
 * since_s. */
void refresh_pod(struct plan *p, const struct report *r, const char *version, int64_t since_s);

/* Schedules the check to be repeated, every second while the change is recent. */
struct check refresh_poll(const struct world *w, struct check c, int64_t since_s);

#endif
