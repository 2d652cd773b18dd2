/* YAML 1.2 core schema as JSON values, with the line each came from. libyaml reads; this decides.
 *
 * Refused, with line and column: aliases beyond YAML_MAX_COPIED, duplicate keys,
 * keys that are not scalars, several documents in one text, tags other than the core ones, nesting
 * deeper than JSON_MAX_DEPTH. Plain scalars follow the core schema: true/false, null/~, decimal,
 * 0x, 0o integers, floats; everything else, yes/no/on/off too, is a string. Long integers keep
 * their digits. JSON is YAML: a JSON text is read the same way.
 */
#ifndef LIB_YAML_YAML_H
#define LIB_YAML_YAML_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "lib/yaml/lines.h"

struct arena;
struct err;
struct json;

enum {
	YAML_MAX_COPIED = 16 * 1024 * 1024, /* bytes that aliases and merge keys expand to */
	YAML_MAX_VALUES = 750 * 1000, /* where lines are asked for; each takes some 130 bytes */
};

/* NULL on failure. ret_lines may be NULL. */
struct json *yaml_parse(struct arena *a, const char *text, size_t n, struct yaml_lines **ret_lines,
	struct err *err) MUST_CHECK;

/* Returns the documents of a text as a JSON array, without the empty ones, or NULL on failure. */
struct json *yaml_parse_all(
	struct arena *a, const char *text, size_t n, struct err *err) MUST_CHECK;

/* Works like yaml_parse_all, and fills `lines`, which comes from yaml_lines_new. */
struct json *yaml_parse_all_with_lines(struct arena *a, const char *text, size_t n,
	struct yaml_lines *lines, struct err *err) MUST_CHECK;

/* As a block, members in their order. Strings are quoted where a reader of YAML 1.1 or 1.2 would
 * see another type, so that every client reads back the same value. */
char *yaml_text(struct arena *a, const struct json *v);

/* The same, but numbers keep the spelling that `lines` has for them. */
char *yaml_text_as_written(struct arena *a, const struct json *v, const struct yaml_lines *lines);

#endif
