/* Formats one call for `apictl logs`, as a line that is safe to print on a terminal. Pure. */
#ifndef CLI_APICTL_TOP_ENTRY_H
#define CLI_APICTL_TOP_ENTRY_H

#include "cli/apictl/top/line.h"

/* Returns the time, API, status, request, duration, caller and request ID, and why the call has
 * failed. */
const char *entry_text(struct arena *a, const struct log_line *line, bool with_namespace);

/* Adds the keys "namespace", "name" and "pod" to the line's fields, and returns all as JSON. */
const char *entry_json(struct arena *a, const struct log_line *line);

#endif
