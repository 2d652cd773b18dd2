/* Resolves `$ref` within one document.
 *
 * A reader remembers targets and indexes large objects, so its document must not change. */
#ifndef COMPILER_OPENAPI_REFERENCE_H
#define COMPILER_OPENAPI_REFERENCE_H

#include "lib/base/vec.h"

struct arena;
struct json;
struct map;
struct reader;

/* Follows a chain of references to an object. Returns NULL if it does not end at an object of this
 * document. */
const struct json *reference_followed(struct reader *r, const struct json *v);

/* Returns the value that one `$ref` names, or NULL. */
const struct json *reference_target(struct reader *r, const char *ref);

/* Works like json_get, but takes constant time even in a large object. */
const struct json *reference_get(struct reader *r, const struct json *object, const char *key);

/* Splits and decodes the JSON pointer in a URI fragment. "/a~1b/%7B" gives "a/b" and "{". */
struct vec reference_tokens(struct arena *a, const char *fragment);
/* Returns the member or element that a token names, or NULL. */
const struct json *reference_child(const struct json *v, const char *token);

/* Works like reference_child, and caches members in `index`, which must start as an empty map. */
const struct json *reference_member(
	struct arena *a, struct map *index, const struct json *v, const char *token);

/* Appends an escaped name to a reference: "#/definitions" and "a/b" give "#/definitions/a~1b". */
const char *reference_to_member(struct arena *a, const char *object, const char *name);

/* Returns the decoded path before the "#", which is "" for the same file. Returns NULL for a
 * URL. */
const char *reference_file(struct arena *a, const char *ref);

/* Returns the advice for the message about a `$ref` without a target. */
const char *reference_remedy(struct arena *a, const char *ref);

#endif
