/* Reads the `methods` of routes, and gives a bit of enum method to each other method that the API
 * names, such as PROPFIND. */
#ifndef COMPILER_ROUTE_METHODS_H
#define COMPILER_ROUTE_METHODS_H

#include "compiler/openapi/model.h"

/* Adds the other methods that the routes in an API's fields list. It skips invalid names, and those
 * beyond the limit, because methods_read reports them. */
void methods_add_listed(struct arena *a, const struct json *fields, struct contract_words *to);

/* Adds the other methods that the openOperations of a policy name for a route without `methods`. */
void methods_add_opened(struct model *m);

/* Sets the route's methods. Without a list, it has the usual ones and all other ones of the API. */
bool methods_read(struct model *m, struct place list, struct model_route *route);

#endif
