/* `$ref` within one document. */
#ifndef COMPILER_OPENAPI_REFERENCE_H
#define COMPILER_OPENAPI_REFERENCE_H

#include "lib/base/vec.h"

struct arena;
struct json;
struct map;

/* Follows a chain of references to an object. Returns NULL if it does not end at an object of this
 * document. */
const struct json *reference_followed(
	struct arena *a, const struct json *root, const struct json *v);

/* One step of that: the value that a `$ref` names, or NULL. */
const struct json *reference_target(struct arena *a, const struct json *root, const char *ref);

/* The steps of a JSON pointer in a URI, as const char *: "/a~1b/%7B" has "a/b" and "{". */
struct vec reference_tokens(struct arena *a, const char *fragment);
const struct json *reference_child(const struct json *v, const char *token); /* NULL: none */

/* The same through an index, which is zero at first. */
const struct json *reference_member(
	struct arena *a, struct map *index, const struct json *v, const char *token);

/* "#/definitions" and "a/b" give "#/definitions/a~1b". */
const char *reference_to_member(struct arena *a, const char *object, const char *name);

/* The decoded path before the "#"; "" for the same file, NULL for a URL. */
const char *reference_file(struct arena *a, const char *ref);

/* For the message about a `$ref` without a target. */
const char *reference_remedy(struct arena *a, const char *ref);

#endif
