/* Formats the compiler's diagnostics as messages of conditions. */
#ifndef API_SVC_INPUTS_DIAGNOSTICS_H
#define API_SVC_INPUTS_DIAGNOSTICS_H

#include "compiler/toolkit.h"

/* Returns a text such as `ConfigMap "store-swagger", line 12, paths./products.get: …`. */
char *diagnostics_text(struct arena *a, const struct toolkit_diagnostic *d);

/* Returns the diagnostics of one severity that a condition shows, the most serious first. */
struct vec diagnostics_select(
	struct arena *a, const struct toolkit_diagnostics *d, enum toolkit_severity severity);

/* Joins the errors into one message of bounded length. */
char *diagnostics_errors(struct arena *a, const struct toolkit_diagnostics *d);

/* Joins the warnings likewise, the most serious first. *ret_code is the first one's code, or NULL
 * if there are none. */
char *diagnostics_warnings(
	struct arena *a, const struct toolkit_diagnostics *d, const char **ret_code);

/* Returns InvalidField if the first error is in a field of the API, otherwise InvalidDefinition. */
const char *diagnostics_reason(const struct toolkit_diagnostics *d);

#endif
