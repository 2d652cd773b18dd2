/* `apictl explain -o csv`: lists who may call each operation of many APIs, for an audit. */
#ifndef CLI_APICTL_CLUSTER_EXPLAIN_CSV_H
#define CLI_APICTL_CLUSTER_EXPLAIN_CSV_H

#include "cli/apictl/cli/commands.h"

/* An API that cannot be read gets a row with the reason, and fails the command at its end. */
bool explain_csv_run(struct cli *cli, const struct args *args, struct err *err) MUST_CHECK;

#endif
