/* Expands environment variables in a project and its parameters. */
#ifndef CLI_APICTL_PROJECT_VARIABLES_H
#define CLI_APICTL_PROJECT_VARIABLES_H

#include "lib/base/attr.h"

struct arena;
struct err;
struct json;

/* Expands ${NAME} in the text. Fails with ERR_INVALID at the first variable that is not set. */
bool variables_replace(
	struct arena *a, const char *text, const char **ret, struct err *err) MUST_CHECK;

/* Does the same in a YAML or JSON document, except in descriptions, summaries, examples and
 * comments. Those are published, and often contain sample commands with a variable for a token. */
bool variables_replace_in_settings(
	struct arena *a, const char *text, const char **ret, struct err *err) MUST_CHECK;

/* Copies v, and expands both ${NAME} and $NAME in its strings. */
bool variables_replace_all(
	struct arena *a, const struct json *v, struct json **ret, struct err *err) MUST_CHECK;

#endif
