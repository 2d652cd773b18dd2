/* Path items and their operations. */
#ifndef COMPILER_DOCUMENT_PATHS_H
#define COMPILER_DOCUMENT_PATHS_H

#include "compiler/openapi/model.h"

void paths_read(struct reader *r, struct model *m, struct place root);

#endif
