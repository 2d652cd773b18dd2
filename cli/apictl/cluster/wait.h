/* Waiting for the operator, for `apictl wait` and for --wait. */
#ifndef CLI_APICTL_CLUSTER_WAIT_H
#define CLI_APICTL_CLUSTER_WAIT_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"

struct cli;
struct err;

enum wait_goal {
	WAIT_EDIT,     /* the last edit answers; a rollback that holds it back is a refusal */
	WAIT_STRICT,   /* the same with an address, and a warning is a refusal */
	WAIT_ROLLBACK, /* the image of spec.rollbackTo answers */
	WAIT_DELETION, /* the API and its gateway's Deployment and Service are gone */
};

/* Prints the result, or adds it to cli->report. False unless the goal is reached. timeout_s below
 * 0: the default. */
bool wait_for(struct cli *cli, const char *name, enum wait_goal goal, int64_t timeout_s,
	struct err *err) MUST_CHECK;

#endif
