/* Environment variables that a project and its parameters name. */
#ifndef CLI_APICTL_PROJECT_VARIABLES_H
#define CLI_APICTL_PROJECT_VARIABLES_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct arena;
struct err;
struct json;

/* *ret: text with the values of ${NAME}. ERR_INVALID names the first that is not set. */
bool variables_replace(
	struct arena *a, const char *text, const char **ret, struct err *err) MUST_CHECK;

/* *ret: v with the values of ${NAME} and $NAME in its strings. */
bool variables_replace_all(
	struct arena *a, const struct json *v, struct json **ret, struct err *err) MUST_CHECK;

#endif
