/* JSONPath (RFC 9535). The patterns of match() and search() may use all of ECMA-262. */
#ifndef COMPILER_OVERLAY_JSONPATH_H
#define COMPILER_OVERLAY_JSONPATH_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct err;
struct json;
struct jsonpath;

struct jsonpath_node {
	const struct json *value;
	const struct json *parent; /* NULL: the value is the root */
	int depth;
};

/* NULL on failure; err has the column. */
const struct jsonpath *jsonpath_parse(
	struct arena *a, const char *text, struct err *err) MUST_CHECK;

/* struct jsonpath_node *; a value may occur several times. Subtracts its work and memory from
 * *steps. If they end below 0, the list is incomplete. */
struct vec jsonpath_select(
	struct arena *a, const struct jsonpath *path, const struct json *root, int64_t *steps);

#endif
