/* Reports the compiler's warnings in the condition DocumentWarnings. */
#ifndef API_SVC_INPUTS_WARNINGS_H
#define API_SVC_INPUTS_WARNINGS_H

#include "lib/plan/check.h"

struct inputs;
struct toolkit_diagnostics;

/* `compiled` has the diagnostics of a successful compilation, or is NULL if there was none. */
struct check warnings_check(const struct inputs *in, const struct toolkit_diagnostics *compiled);

#endif
