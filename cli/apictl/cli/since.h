/* The flag --since. */
#ifndef CLI_APICTL_CLI_SINCE_H
#define CLI_APICTL_CLI_SINCE_H

#include "cli/apictl/cli/cli.h"

/* A duration before now, a date, or a time of RFC 3339. Fails with cli_misused. */
bool since_parse(struct cli *cli, const char *text, int64_t *ret_s, struct err *err) MUST_CHECK;

#endif
