/* Sums up calls, as the object that `apictl top -o json` prints. Pure. */
#ifndef CLI_APICTL_TOP_SUMMARY_H
#define CLI_APICTL_TOP_SUMMARY_H

struct arena;
struct json;
struct vec;

/* Summarizes a list of struct logged_call *. The result has "total", and a list of rows for each
 * call_group but BY_API. Rows with more errors come first, and then those whose calls took more
 * time in total. For operations and backends, only 5xx count as errors. */
struct json *summary_of(struct arena *a, const struct vec *calls);

/* Returns "total", and "apis" with a row for each API that has calls or is in `apis`, a list of
 * struct object *. */
struct json *summary_of_apis(struct arena *a, const struct vec *calls, const struct vec *apis);

#endif
