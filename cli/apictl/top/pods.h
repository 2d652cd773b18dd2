/* Reads the logs of the gateway pods of one or several APIs, while pods start, restart and end. */
#ifndef CLI_APICTL_TOP_PODS_H
#define CLI_APICTL_TOP_PODS_H

#include "cli/apictl/cli/cli.h"
#include "cli/apictl/top/line.h"
#include "lib/base/vec.h"

struct pods {
	struct cli *cli;
	/* An API or a SharedGateway. Without a name it is every API of the namespace, and without a
	 * namespace every API of the cluster. */
	struct ref target;
	/* Receives the target's calls. The line and the arena end when it returns. */
	bool (*add)(void *arg, struct arena *a, const struct log_line *line, struct err *err);
	void *arg;
	struct kube_logs *logs;
	bool follows;
	int64_t since_s; /* the start time for new reads */
	struct vec list; /* struct pod_reader *: one for each pod that has started */
	/* Of the pods that ran at first, the one whose log begins last. Calls before that time may
	 * have gone to a pod that it has replaced, or into a file that the node has rotated. */
	struct {
		const struct log_source *source;
		int64_t time_s; /* 0 while no log's beginning is known */
	} latest_start;
};

/* Returns the target's name if it is one API, and otherwise NULL. */
static inline const char *pods_api(const struct pods *p)
{
	return p->target.kind == KIND_API ? p->target.name : NULL;
}

/* Lists the pods, and begins a read for each that has none. The caller frees p->logs. */
bool pods_refresh(struct pods *p, struct err *err) MUST_CHECK;

/* Processes log data for at most timeout_ms. Returns false when all reads have ended. */
bool pods_turn(struct pods *p, int timeout_ms);

/* Returns the number of pods whose last read failed, and sets err to the first cause. */
size_t pods_failed(const struct pods *p, struct err *err);

#endif
