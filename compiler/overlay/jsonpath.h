/* JSONPath (RFC 9535). The patterns of match() and search() may use all of ECMA-262. */
#ifndef COMPILER_OVERLAY_JSONPATH_H
#define COMPILER_OVERLAY_JSONPATH_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct err;
struct json;
struct jsonpath;

struct jsonpath_node {
	const struct json *value;
	const struct json *parent; /* NULL if the value is the root */
	int depth;
};

/* Parses a query. Returns NULL on an error, whose message has the column. */
const struct jsonpath *jsonpath_parse(
	struct arena *a, const char *text, struct err *err) MUST_CHECK;

/* Returns whether the query selects at most one value. */
bool jsonpath_is_singular(const struct jsonpath *path);

/* Returns the name of the one member that segment i selects, or NULL for any other segment. */
const char *jsonpath_name_at(const struct jsonpath *path, size_t i);

/* Returns the selected nodes (struct jsonpath_node *), possibly with duplicates. The work and
 * memory are charged to *steps, and the list is incomplete if that becomes negative. */
struct vec jsonpath_select(
	struct arena *a, const struct jsonpath *path, const struct json *root, int64_t *steps);

#endif
