/* Reports the compiler's warnings in the condition DocumentWarnings. */
#ifndef API_SVC_INPUTS_WARNINGS_H
#define API_SVC_INPUTS_WARNINGS_H

#include "compiler/toolkit.h"
#include "lib/plan/check.h"

struct inputs;

/* `compiled` has the diagnostics of a successful compilation, or is NULL if there was none. */
struct check warnings_check(const struct inputs *in, const struct toolkit_diagnostics *compiled);

/* Returns the diagnostics from which that condition is made. */
struct toolkit_diagnostics warnings_collect(
	const struct inputs *in, const struct toolkit_diagnostics *compiled);

#endif
