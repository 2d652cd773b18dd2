/* Prints a summary (summary.h) as tables. */
#ifndef CLI_APICTL_TOP_REPORT_H
#define CLI_APICTL_TOP_REPORT_H

#include <stddef.h>
#include <stdio.h>

struct arena;
struct json;

/* Prints at most max_rows rows per table. The summary must also have "name", "since" and "pods",
 * and "logsBegin" if the logs do not cover the period. */
void top_report_print(struct arena *a, const struct json *summary, size_t max_rows, FILE *out);

/* Returns the largest max_rows, at least 1, with which the report fits into this many lines. */
size_t report_rows_for(const struct json *summary, size_t lines);

#endif
