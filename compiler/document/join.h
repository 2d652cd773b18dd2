/* Merges the paths of a document that match the same requests, such as /pets/{id} and /pets/{name}.
 * Such paths differ only in parameter names, a fragment or a query. Their operations with the same
 * method are merged too, if the gateway treats them alike. */
#ifndef COMPILER_DOCUMENT_JOIN_H
#define COMPILER_DOCUMENT_JOIN_H

#include "compiler/openapi/model.h"

void join_paths(struct reader *r, struct model *m);

#endif
