/* Prints rows as a table, or with a --format template in the syntax of WSO2's apictl: '{{.Name}}
 * {{.Version}}', 'table {{.Name}}\t{{.Version}}', '{{jsonPretty .}}'. */
#ifndef CLI_APICTL_CLI_LISTING_H
#define CLI_APICTL_CLI_LISTING_H

#include <stddef.h>

#include "lib/base/attr.h"

struct cli;
struct err;
struct json;

struct column {
	const char *key; /* the field of a row, and its name in templates */
	const char *title;
};

/* Prints rows, an array of objects with string fields. If format is NULL, prints a table of all
 * columns. */
bool listing_print(struct cli *cli, const struct column *columns, size_t n, const struct json *rows,
	const char *format, struct err *err) MUST_CHECK;

#endif
