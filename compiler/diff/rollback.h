/* Decides whether a rollback may ignore the rules that only a newer release matches (ADR 173).
 *
 * A rule that matches nothing is normally an error, because the operation that it should guard may
 * be served without it. */
#ifndef COMPILER_DIFF_ROLLBACK_H
#define COMPILER_DIFF_ROLLBACK_H

#include "compiler/toolkit.h"

/* Returns target->fields, in which each rule is optional that matches only in `newest`. Both inputs
 * have the same fields and settings.
 *
 * Returns NULL and reports an error if ignoring such a rule could admit a call that `newest`
 * refuses: the target would route a call of the rule's operations, or it has an operation that
 * `newest` lacks or guards more strictly. It does the same if the target would bypass the security,
 * sourceRanges or respond of any rule. */
const struct json *rollback_excuse_rules(struct arena *a, const struct toolkit_inputs *target,
	const struct toolkit_inputs *newest, struct toolkit_diagnostics *ret);

/* Reports an error for each guarded operation of `newest` that the target omits, if a route with
 * `undocumented: true` would take its calls without that guard. The backend is not rolled back, so
 * it still has the operation. */
void rollback_check_omissions(struct arena *a, const struct toolkit_inputs *target,
	const struct toolkit_inputs *newest, struct toolkit_diagnostics *ret);

#endif
