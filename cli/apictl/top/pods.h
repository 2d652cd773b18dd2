/* Reads the logs of the gateway pods of one or several APIs, while pods start, restart and end. */
#ifndef CLI_APICTL_TOP_PODS_H
#define CLI_APICTL_TOP_PODS_H

#include "cli/apictl/cli/cli.h"
#include "cli/apictl/top/calls.h"
#include "lib/base/vec.h"

struct pods {
	struct cli *cli;
	/* An API or a SharedGateway. Without a name it is every API of the namespace, and without a
	 * namespace every API of the cluster. */
	struct ref target;
	struct calls *calls; /* receives the calls */
	struct kube_logs *logs;
	bool follows;
	int64_t since_s; /* the start time for new reads */
	struct vec list; /* struct pod_reader *: one for each pod that has started */
};

/* Lists the pods, and begins a read for each that has none. The caller frees p->logs. */
bool pods_refresh(struct pods *p, struct err *err) MUST_CHECK;

/* Processes log data for at most timeout_ms. Returns false when all reads have ended. */
bool pods_turn(struct pods *p, int timeout_ms);

/* Returns the number of pods whose last read failed, and sets err to the first cause. */
size_t pods_failed(const struct pods *p, struct err *err);

#endif
