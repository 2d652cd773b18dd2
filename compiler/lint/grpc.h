/* gRPC clients call /package.Service/Method, and cannot put a base path before it. */
#ifndef COMPILER_LINT_GRPC_H
#define COMPILER_LINT_GRPC_H

#include "compiler/openapi/model.h"

/* Adds a note if the API has a base path, and an operation looks like a gRPC method. It is no
 * warning, because the clients of Connect and Twirp use the same paths, and do accept a prefix. */
void grpc_check_base_path(struct model *m);

#endif
