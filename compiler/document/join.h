/* Paths that differ only in the names of parameters, a fragment or a query match the same requests.
 * They become one path. Two operations of one method become one if the gateway treats them alike.
 */
#ifndef COMPILER_DOCUMENT_JOIN_H
#define COMPILER_DOCUMENT_JOIN_H

#include "compiler/openapi/model.h"

void join_paths(struct reader *r, struct model *m);

#endif
