/* The flag --since. */
#ifndef CLI_APICTL_CLI_SINCE_H
#define CLI_APICTL_CLI_SINCE_H

#include "cli/apictl/cli/cli.h"

/* Parses a duration before now, a date or an RFC 3339 time into Unix time. Anything else is a usage
 * error. */
bool since_parse(struct cli *cli, const char *text, int64_t *ret_s, struct err *err) MUST_CHECK;

/* Parses a date or an RFC 3339 time, and drops fractions of a second. */
bool since_time_parse(struct arena *a, const char *text, int64_t *ret_s);

#endif
