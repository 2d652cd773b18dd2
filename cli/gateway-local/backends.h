/* The flag --backend: sends calls to another address than the manifests say. */
#ifndef CLI_GATEWAY_LOCAL_BACKENDS_H
#define CLI_GATEWAY_LOCAL_BACKENDS_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct arena;
struct contract;
struct err;
struct json;
struct vec;

/* flags: const char *, each "URL" for all backends or "HOST=URL"; the last one that matches counts.
 * A backend keeps its path unless URL has one. Sets variables of the object env. */
bool backends_redirect(struct arena *a, const struct vec *flags, const struct contract *c,
	struct json *env, struct err *err) MUST_CHECK;

#endif
