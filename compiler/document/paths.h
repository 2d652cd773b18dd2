/* Reads the `paths` of an OpenAPI document, with their operations, into the model. */
#ifndef COMPILER_DOCUMENT_PATHS_H
#define COMPILER_DOCUMENT_PATHS_H

#include "compiler/openapi/model.h"

void paths_read(struct reader *r, struct model *m, struct place root);

#endif
