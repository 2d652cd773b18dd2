/* A summary (summary.h) as tables for people. */
#ifndef CLI_APICTL_TOP_REPORT_H
#define CLI_APICTL_TOP_REPORT_H

#include <stddef.h>
#include <stdio.h>

struct arena;
struct json;

/* The summary also has "name", "since" and "pods". max_rows is for each table. */
void top_report_print(struct arena *a, const struct json *summary, size_t max_rows, FILE *out);

/* The most rows for each table with which the report has at most so many lines; at least 1. */
size_t report_rows_for(const struct json *summary, size_t lines);

#endif
