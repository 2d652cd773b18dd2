/* A project of the user, as a folder or an archive, made ready for a portal. */
#ifndef CLI_APICTL_PROJECT_FOLDER_H
#define CLI_APICTL_PROJECT_FOLDER_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "portal/project/project.h"

struct arena;
struct err;

/* ${NAME} in its texts is replaced by the environment variable; ERR_INVALID if one is not set.
 * *ret_name: of its folder. */
bool folder_read(struct arena *a, const char *path, struct project *ret, const char **ret_name,
	struct err *err) MUST_CHECK;

/* Merges what api_params.yaml has for the environment. The file is path, or if that is NULL the one
 * in the project, beside it or in the working folder; it is never sent. */
bool folder_apply_params(struct arena *a, struct project *p, const char *folder, const char *path,
	const char *environment, struct err *err) MUST_CHECK;

#endif
