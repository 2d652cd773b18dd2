/* A route with `undocumented: true` may cover documented paths of its own backend. It takes the
 * calls that the document omits, so whatever drops out of the document goes to that route. */
#ifndef COMPILER_GUARD_UNDOCUMENTED_H
#define COMPILER_GUARD_UNDOCUMENTED_H

#include "compiler/openapi/model.h"

/* Returns the operation of such a route that forwards calls of the template with this method, or
 * NULL. `candidates` is as for path_gets_calls. */
const struct model_operation *undocumented_find_taker(
	struct model *m, const struct vec *candidates, enum method method, const char *template);

/* Keeps such a route from the paths below a stricter operation that ends in a parameter. */
void undocumented_close_deeper_paths(struct model *m);

/* Reports an error for each guarded operation of `before` that `after` leaves to a route without
 * that guard. */
void undocumented_check_omissions(struct model *before, struct model *after,
	const struct toolkit_settings *settings, struct reader *report);

#endif
