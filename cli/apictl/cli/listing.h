/* Rows as a table, or by a template of --format, in the form of the original clients:
 * '{{.Name}} {{.Version}}', 'table {{.Name}}\t{{.Version}}', '{{jsonPretty .}}'.
 */
#ifndef CLI_APICTL_CLI_LISTING_H
#define CLI_APICTL_CLI_LISTING_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/attr.h"

struct cli;
struct err;
struct json;

struct column {
	const char *key; /* of a row, as templates name it */
	const char *title;
};

/* rows: an array of objects whose members are texts. format NULL: all columns as a table. */
bool listing_print(struct cli *cli, const struct column *columns, size_t n, const struct json *rows,
	const char *format, struct err *err) MUST_CHECK;

#endif
