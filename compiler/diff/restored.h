/* Checks the operations that a rollback restores, which are those that the newest image lacks.
 *
 * A release that removes an operation must remove its rules, too. So each entry of an API's history
 * has a "record" of the guards that rules have set: a list of rules with one guard each (ADR 173).
 */
#ifndef COMPILER_DIFF_RESTORED_H
#define COMPILER_DIFF_RESTORED_H

#include "compiler/toolkit.h"

struct guard;
struct model_rule;
struct routed_operation;

/* Returns the record for these rules of spec.operations. It keeps the guards of the earlier record
 * `before` that they no longer set, because a release may apply its rules before its documents. */
struct json *restored_record_make(
	struct arena *a, const struct json *rules, const struct json *before);

/* Returns whether no rule in the JSON list `rules` has the same match and value of the guard. */
bool restored_rule_is_new(const void *rules, const struct guard *g, const struct model_rule *rule);

/* Adds the guard, with the value from the operation's rules, to a rule for that operation alone.
 * `rules` has such rules by the names of their operations. */
void restored_rule_extend(struct arena *a, struct json *rules,
	const struct routed_operation *strict, const struct guard *g);

/* Reports an error for each restored operation that lacks a guard of the record, with the rule to
 * add. A rule that sets the same field to any value is enough, unless the record has it already.
 * If `record` is NULL, each restored operation needs a rule for it alone. Both inputs have the same
 * fields and settings. */
void restored_guards_check(struct arena *a, const struct toolkit_inputs *target,
	const struct toolkit_inputs *newest, const struct json *record,
	struct toolkit_diagnostics *ret);

#endif
