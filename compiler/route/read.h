/* Reads spec.routes. A route has a path, optional methods, and the settings of a rule.
 * document/paths.c turns it into operations, so that everything else treats it like a documented
 * path. */
#ifndef COMPILER_ROUTE_READ_H
#define COMPILER_ROUTE_READ_H

#include "compiler/openapi/model.h"

/* Sets m->routes from m->fields. */
void route_list_parse(struct model *m);

/* Refuses and removes each route whose path is in m->paths, which has only the document's. */
void routes_drop_documented(struct model *m);

#endif
