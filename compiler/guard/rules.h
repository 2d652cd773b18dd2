/* Finds what the rules of an operation, including its route, say about a guard. */
#ifndef COMPILER_GUARD_RULES_H
#define COMPILER_GUARD_RULES_H

#include "compiler/guard/table.h"

/* Returns the operation's last rule that sets the field, or its member if that is not NULL. Returns
 * NULL if there is no such rule. */
const struct model_rule *guard_find_rule(
	const struct model_operation *op, const char *field, const char *member);

/* Returns whether a rule for "*" gives the operation a fixed response. That usually announces
 * maintenance, after which the other settings apply again. */
bool operation_is_in_maintenance(const struct model_operation *op);

/* Returns whether the operation is hidden or responds with an error. A redirect, or a page such as
 * robots.txt, is not meant to keep callers out. */
bool operation_keeps_callers_out(const struct model_operation *op);

/* Returns a copy of the operation, without a fixed response that keeps no callers out. */
struct model_operation operation_without_page(const struct model_operation *op);

/* Returns whether the operation has the Securities that spec.security or a rule for "*" lists for
 * the whole API, and not a list of its own. */
bool securities_are_general(const struct model *m, const struct model_operation *op);

/* Returns whether a rule of the operation changes or lifts the guard's entry on purpose. */
bool rule_decides_entry(struct arena *a, const struct model_operation *op,
	const struct model_rule *rule, const struct guard *g, const char *name);

/* Returns an entry of the guard that `lax` lacks, and that none of its rules for which `counts` is
 * true changes or lifts. Returns NULL if there is none. */
const char *entry_find_undecided(const struct guard_pair *pair, const struct guard *g,
	bool (*counts)(const void *arg, const struct guard *g, const struct model_rule *rule),
	const void *arg);

/* Returns whether a rule of the operation matches no other. It counts the matches, because a
 * gateway gets every `match` as a list of routes. */
bool rule_is_for_one(const struct model_operation *op, const struct model_rule *rule);

/* Returns whether a rule for this operation alone decides the field, which may be NULL. For
 * `security`, a rule that opens the operation or requires a sign-in counts, too. */
bool guard_is_set_alone(const struct model_operation *op, const char *field, const char *member);

#endif
