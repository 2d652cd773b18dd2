/* Reads the `paths` of an OpenAPI document, with their operations, into the model. */
#ifndef COMPILER_DOCUMENT_PATHS_H
#define COMPILER_DOCUMENT_PATHS_H

#include "compiler/openapi/model.h"

void paths_read(struct reader *r, struct model *m, struct place root);

/* Gives one method and template of a route an operation of its own, so that rules can match it.
 * `whole` is the route's operation that has taken these calls, and `path` has the template's shape
 * or is NULL. Call it after access_apply. */
void paths_carve(struct model *m, struct model_path *path, const struct model_operation *whole,
	enum method method, const char *template);

#endif
