/* The setting `backendPath` of an operation. guard/rivals.h keeps it from bypassing guards. */
#ifndef COMPILER_SETTING_BACKEND_PATH_H
#define COMPILER_SETTING_BACKEND_PATH_H

#include "compiler/setting/setting.h"

void backend_path_read(const struct setting *s);

/* Refuses the setting for a path that takes any number of segments. Call it when the paths are
 * complete. */
void backend_paths_check(struct model *m);

/* Returns the operation's backendPath, or else its own template. */
const char *backend_template(const struct model_operation *op);

/* Returns the template to which the operation sends the calls of `narrower`, a template that its
 * own covers. */
const char *backend_template_below(
	struct arena *a, const struct model_operation *op, const char *narrower);

#endif
