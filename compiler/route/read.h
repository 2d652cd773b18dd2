/* Reads spec.routes. A route has a path, optional methods, and the settings of a rule.
 * document/paths.c turns it into operations, so that everything else treats it like a documented
 * path. */
#ifndef COMPILER_ROUTE_READ_H
#define COMPILER_ROUTE_READ_H

#include "compiler/openapi/model.h"

/* Sets m->routes to the valid routes, and reports the others. m->paths must have the document's
 * paths. */
void route_list_parse(struct model *m);

#endif
