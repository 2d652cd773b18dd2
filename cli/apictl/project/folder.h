/* Reads an API project from a folder or an archive, and prepares it for import into a portal. */
#ifndef CLI_APICTL_PROJECT_FOLDER_H
#define CLI_APICTL_PROJECT_FOLDER_H

#include "lib/base/attr.h"
#include "portal/project/project.h"

struct arena;
struct err;

/* Reads the project, and sets *ret_name to the name of its folder. Expands ${NAME} from the
 * environment, and fails with ERR_INVALID if a variable is not set. */
bool folder_read(struct arena *a, const char *path, struct project *ret, const char **ret_name,
	struct err *err) MUST_CHECK;

/* Merges the environment's values from api_params.yaml into the project. If path is NULL, the file
 * is looked up in the project, next to it, and in the working directory. The file itself is never
 * uploaded. */
bool folder_apply_params(struct arena *a, struct project *p, const char *folder, const char *path,
	const char *environment, struct err *err) MUST_CHECK;

#endif
