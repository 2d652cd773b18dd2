/* Waiting for the operator, for `apictl wait` and for --wait. */
#ifndef CLI_APICTL_CLUSTER_WAIT_H
#define CLI_APICTL_CLUSTER_WAIT_H

#include "lib/base/attr.h"

struct args;
struct cli;
struct err;

enum {
	WAIT_POLL_MS = 250,
	WAIT_DEFAULT_S = 600,
};

enum wait_goal {
	WAIT_EDIT,     /* the last edit is served; fails if a rollback holds it back */
	WAIT_STRICT,   /* also waits for an address, and fails on a warning */
	WAIT_ROLLBACK, /* the image of spec.rollbackTo is served */
	WAIT_DELETION, /* the API and its gateway's Deployment and Service are gone */
};

/* Waits for the API of args->name, and prints the result or adds it to cli->report. Returns false
 * unless the goal is reached within args->timeout. */
bool wait_for(
	struct cli *cli, const struct args *args, enum wait_goal goal, struct err *err) MUST_CHECK;

#endif
