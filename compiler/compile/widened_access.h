/* Warns if spec.security admits callers to an operation that its document keeps for others. */
#ifndef COMPILER_COMPILE_WIDENED_ACCESS_H
#define COMPILER_COMPILE_WIDENED_ACCESS_H

#include "compiler/openapi/model.h"

void widened_access_warn(const struct toolkit_inputs *in, struct model *m);

#endif
