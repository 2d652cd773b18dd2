/* Relates each route to the next wider routes and operations, whatever their backends are. Those
 * would get its calls if it were removed. A documented operation is related in the same way to the
 * routes with `undocumented: true`. */
#ifndef COMPILER_ROUTE_WIDER_H
#define COMPILER_ROUTE_WIDER_H

#include "compiler/openapi/model.h"

struct wider_pair {
	const struct model_operation *narrow; /* it may be hidden */
	const struct model_operation *wide;   /* it may be hidden, or removed by an overlay */
	const char *common;		      /* a template for those calls, in lower case */
};

/* Returns a struct wider_pair * for each method of a route and each of its next wider paths. */
struct vec wider_pairs(const struct model *m);

/* Warns of each route that lacks a guard of a wider one with another backend, or that omits the
 * wider one's `backends` or `backendPath`. */
void wider_pairs_warn(struct model *m);

#endif
