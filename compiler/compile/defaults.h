/* Removes the defaults of APIPolicies that would weaken an API's protection or make the API
 * invalid. This happens before settings are merged, so gateways do not apply those defaults
 * either. */
#ifndef COMPILER_COMPILE_DEFAULTS_H
#define COMPILER_COMPILE_DEFAULTS_H

#include "compiler/toolkit.h"

/* Returns in->fields without those defaults. Adds a struct toolkit_change to *skipped for each. */
const struct json *defaults_settle(
	struct arena *a, const struct toolkit_inputs *in, struct vec *skipped);

#endif
