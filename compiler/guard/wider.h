/* Relates each route to the wider routes and operations that would get its calls if it were
 * removed. A documented operation is related in the same way to the routes with `undocumented:
 * true`. */
#ifndef COMPILER_GUARD_WIDER_H
#define COMPILER_GUARD_WIDER_H

#include "compiler/openapi/path_index.h"

struct wider_pair {
	const struct model_operation *narrow; /* it may be hidden */
	const struct model_operation *wide;   /* it may be hidden, or removed by an overlay */
	const char *common;		      /* a template for those calls, in lower case */
	bool is_next;			      /* no path lies between the two */
	/* A path of another backend lies between them, whose exceptions say nothing about this one.
	 */
	bool needs_same_backend;
	bool is_beyond_open; /* see RELATION_BEYOND_OPEN */
};

/* Returns a struct wider_pair * for each method of a route and each of those wider paths. */
struct vec wider_pairs(struct model *m, const struct path_index *index);

/* Warns if the narrower one omits the `backends` or `backendPath` of the next wider route. */
void wider_check_target(struct model *m, const struct wider_pair *pair);

#endif
