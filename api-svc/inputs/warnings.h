/* Reports the compiler's warnings in the condition DocumentWarnings. */
#ifndef API_SVC_INPUTS_WARNINGS_H
#define API_SVC_INPUTS_WARNINGS_H

#include "lib/plan/check.h"

struct inputs;

struct check warnings_check(const struct inputs *in);

#endif
