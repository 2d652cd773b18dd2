/* The flag --backend, which overrides the backend addresses of the manifests. */
#ifndef CLI_GATEWAY_LOCAL_BACKENDS_H
#define CLI_GATEWAY_LOCAL_BACKENDS_H

#include "lib/base/attr.h"

struct arena;
struct contract;
struct err;
struct json;
struct vec;

/* Adds the gateway variables that redirect backends to the object env. Each flag is "URL" for all
 * backends or "HOST=URL" for one, and the last match wins. A backend keeps its path unless the URL
 * has one. */
bool backends_redirect(struct arena *a, const struct vec *flags, const struct contract *c,
	struct json *env, struct err *err) MUST_CHECK;

#endif
