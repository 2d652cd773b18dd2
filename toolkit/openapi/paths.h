/* Path items and their operations. */
#ifndef TOOLKIT_OPENAPI_PATHS_H
#define TOOLKIT_OPENAPI_PATHS_H

#include "toolkit/openapi/model.h"

void paths_read(struct reader *r, struct model *m, struct place root);

#endif
