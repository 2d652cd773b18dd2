/* Compares the guards of a route with those of another route or operation, by the table of guards.
 * For routes, only the rows with GUARD_OF_ACCESS decide where a call may go. */
#ifndef COMPILER_ROUTE_LOSS_H
#define COMPILER_ROUTE_LOSS_H

#include "compiler/lint/guard_table.h"

/* Returns a hidden operation of the API's backend, in place of one that an overlay has removed. */
const struct model_operation *operation_removed(
	const struct model *m, enum method method, const char *template);

/* Names the first of those guards that pair->lax lacks, or returns NULL. */
const char *loss_find(const struct guard_pair *pair);

/* Returns a message about all such guards that the route of pair->lax lacks without setting that
 * field itself, or NULL. `relation` continues "lacks the scope of the route R, …". */
const char *loss_describe(const struct guard_pair *pair, const char *relation);

/* Warns of a rate limit or a header rule that the route lacks in the same way. */
void loss_warn(const struct guard_pair *pair, const char *relation);

/* Reports the result of loss_describe as an error, or else calls loss_warn. */
void loss_report(const struct guard_pair *pair, const char *relation);

#endif
