/* Reads the logs of all gateway pods of an API, while pods start, restart and end. */
#ifndef CLI_APICTL_TOP_PODS_H
#define CLI_APICTL_TOP_PODS_H

#include "cli/apictl/cli/cli.h"
#include "lib/base/vec.h"

struct pods {
	struct cli *cli;
	const char *api;
	struct kube_logs *logs;
	bool follows;
	bool are_shared; /* some of the pods may serve other APIs too */
	int64_t since_s; /* the start time for new reads */
	struct vec list; /* struct pod_reader *: one for each pod that has started */
};

/* Lists the pods, and begins a read for each that has none. */
bool pods_refresh(struct pods *p, struct err *err) MUST_CHECK;

/* Processes log data for at most timeout_ms. Returns false when all reads have ended. */
bool pods_turn(struct pods *p, int timeout_ms);

/* Returns the number of pods whose last read failed, and sets err to the first cause. */
size_t pods_failed(const struct pods *p, struct err *err);

#endif
