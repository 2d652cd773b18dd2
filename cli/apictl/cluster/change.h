/* Implements --dry-run, --wait and -o json for the commands that change an API or wait for it. */
#ifndef CLI_APICTL_CLUSTER_CHANGE_H
#define CLI_APICTL_CLUSTER_CHANGE_H

#include "cli/apictl/cli/commands.h"

/* Fails with ERR_INVALID if these flags contradict each other. */
bool change_check_args(command_fn *run, const struct args *args, struct err *err) MUST_CHECK;

/* Runs the command according to these flags. With -o json it prints one object, even after a
 * failure. */
bool change_run(
	struct cli *cli, command_fn *run, const struct args *args, struct err *err) MUST_CHECK;

#endif
