/* Durations in flags. */
#ifndef CLI_APICTL_CLI_DURATION_H
#define CLI_APICTL_CLI_DURATION_H

#include <stdint.h>

#include "lib/base/attr.h"

/* Parses a duration in kubectl's format, extended by days: "90s", "1h30m", "1.5m", "500ms", "2d".
 * Rounds up to seconds. */
bool duration_parse(const char *text, int64_t *ret_s) MUST_CHECK;

#endif
