/* Reads the logs of all pods of an API's gateway, as they come, restart and go. */
#ifndef CLI_APICTL_TOP_PODS_H
#define CLI_APICTL_TOP_PODS_H

#include "cli/apictl/cli/cli.h"
#include "lib/base/vec.h"

struct pods {
	struct cli *cli;
	const char *api;
	struct kube_logs *logs;
	bool follows;
	int64_t since_s; /* for the reads that begin from now on */
	struct vec list; /* struct pod_reader *: those that exist and have started */
};

/* Lists the pods, and begins a read for each that has none. */
bool pods_refresh(struct pods *p, struct err *err) MUST_CHECK;

/* Moves the reads for at most timeout_ms. False: all have ended. */
bool pods_turn(struct pods *p, int timeout_ms);

/* The number of pods whose last read has failed. err has the cause for one of them. */
size_t pods_failed(const struct pods *p, struct err *err);

#endif
