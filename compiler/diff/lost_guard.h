/* Finds the operations that lose a guard in a new release of a document (ADR 149).
 *
 * Rules and overlays select operations by tags and operationIds, which a release may change. Both
 * releases are read with the same fields, so each difference is caused by the document. */
#ifndef COMPILER_DIFF_LOST_GUARD_H
#define COMPILER_DIFF_LOST_GUARD_H

#include "compiler/toolkit.h"

/* Reports the error GuardDropped for each operation that keeps its method and path, but has a
 * weaker guard in `after`. A rule that sets the field for that method and path accepts the change.
 * A new HEAD is compared with the GET that has served its calls. The schemes, scopes and schemas
 * that only the document declares are not compared, unless they bind the API's Securities. An
 * operation that `after` lacks is compared with the route that takes its calls because of
 * `undocumented: true`.
 *
 * Each input has one document, and the API's fields as their author wrote them. The check has
 * no budget, so it is never cut short. */
void toolkit_find_lost_guards(struct arena *a, const struct toolkit_inputs *before,
	const struct toolkit_inputs *after, struct toolkit_diagnostics *ret);

#endif
