/* Waiting for the operator, for `apictl wait` and for --wait. */
#ifndef CLI_APICTL_CLUSTER_WAIT_H
#define CLI_APICTL_CLUSTER_WAIT_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"

struct cli;
struct err;

enum wait_goal {
	WAIT_EDIT,     /* the last edit is served; fails if a rollback holds it back */
	WAIT_STRICT,   /* also waits for an address, and fails on a warning */
	WAIT_ROLLBACK, /* the image of spec.rollbackTo is served */
	WAIT_DELETION, /* the API and its gateway's Deployment and Service are gone */
};

/* Waits for the goal, and returns whether it was reached. Prints the result, or adds it to
 * cli->report. A negative timeout_s selects the default. */
bool wait_for(struct cli *cli, const char *name, enum wait_goal goal, int64_t timeout_s,
	struct err *err) MUST_CHECK;

#endif
