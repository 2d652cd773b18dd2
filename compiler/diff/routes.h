/* The part of `toolkit diff` that follows calls between routes. Routes overlap on purpose, so the
 * calls of a removed route usually go to a wider one rather than nowhere. */
#ifndef COMPILER_DIFF_ROUTES_H
#define COMPILER_DIFF_ROUTES_H

#include "compiler/diff/state.h"

/* Returns whether the model sends calls that match the template and have the method to this path,
 * which must have the method. A narrower path may take or refuse them all. */
bool diff_path_gets_calls(struct diff *d, struct model *m, const struct model_path *path,
	const char *template, enum method method);

/* Reports an error and returns true if the new version leaves calls of the old operation to one
 * with weaker guards, and either of them is a route. `now` is the new operation with the same path
 * and method, or NULL. */
bool diff_report_weaker_heir(
	struct diff *d, const struct model_operation *old, const struct model_operation *now);

/* Returns the new route that gets all calls of a removed route's operation, or NULL. */
const struct model_operation *diff_find_heir(struct diff *d, const struct model_operation *old);

/* Works like undocumented_find_taker for one of the two models, and charges the budget. */
const struct model_operation *diff_find_taker(
	struct diff *d, struct model *m, enum method method, const char *template);

#endif
