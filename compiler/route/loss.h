/* Compares the guards of a route with those of another route or operation, by the table of guards.
 * For routes, only the rows with GUARD_OF_ACCESS decide where a call may go. */
#ifndef COMPILER_ROUTE_LOSS_H
#define COMPILER_ROUTE_LOSS_H

#include "compiler/lint/guard_table.h"

/* Returns a hidden operation of the API's backend, in place of one that an overlay has removed. */
const struct model_operation *operation_removed(
	const struct model *m, enum method method, const char *template);

/* Returns the path's operation for the method, even if it is hidden or removed, or NULL. */
const struct model_operation *path_operation(
	const struct model *m, const struct model_path *p, enum method method);

/* Returns whether the operation calls no backend, because it is hidden or has `respond`. */
bool operation_is_closed(const struct model_operation *op);

/* Says where the author can set a field for the operation: in its route, or in a rule. */
const char *operation_holder_text(struct arena *a, const struct model_operation *op);

/* Names the first of those guards that pair->lax lacks, or returns NULL. */
const char *loss_find(const struct guard_pair *pair);

/* Returns a message about all such guards that the route of pair->lax lacks without setting that
 * field itself, or NULL. `relation` continues "lacks the scope of the route R, …". */
const char *loss_describe(const struct guard_pair *pair, const char *relation);

/* Reports the result of loss_describe as a warning. */
void loss_warn_access(const struct guard_pair *pair, const char *relation);

/* Warns of all such guards, even if the route makes an exception. Both have the same paths at the
 * backend, so the guards of pair->strict protect nothing. */
void loss_warn_alias(const struct guard_pair *pair);

/* Warns of a rate limit or a rule for a request header that the route lacks in the same way. */
void loss_warn(const struct guard_pair *pair, const char *relation);

/* Refuses the route and returns false if loss_describe has a message. Otherwise it calls loss_warn.
 * A scope or claim that a rule for a prefix once replaced gets only a warning. */
bool loss_report(const struct guard_pair *pair, const char *relation);

#endif
