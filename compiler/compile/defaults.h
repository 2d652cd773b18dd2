/* A policy's default never weakens an API, and never makes it invalid. Such a default is taken out
 * before the merge, so it reaches no stage either. */
#ifndef COMPILER_COMPILE_DEFAULTS_H
#define COMPILER_COMPILE_DEFAULTS_H

#include "compiler/toolkit.h"

/* Returns in->fields without those defaults. Adds a struct toolkit_change to *skipped for each. */
const struct json *defaults_settle(
	struct arena *a, const struct toolkit_inputs *in, struct vec *skipped);

#endif
