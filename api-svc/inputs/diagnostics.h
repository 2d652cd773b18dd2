/* The toolkit's diagnostics as messages of conditions. */
#ifndef API_SVC_INPUTS_DIAGNOSTICS_H
#define API_SVC_INPUTS_DIAGNOSTICS_H

struct arena;
struct toolkit_diagnostic;
struct toolkit_diagnostics;

/* `ConfigMap "store-swagger", line 12, paths./products.get: what is wrong` */
char *diagnostics_text(struct arena *a, const struct toolkit_diagnostic *d);

/* Errors of a diagnostics list as one message of bounded length. */
char *diagnostics_errors(struct arena *a, const struct toolkit_diagnostics *d);

/* The same of its warnings, the gravest first, and the code of the first; NULL: there are none. */
char *diagnostics_warnings(
	struct arena *a, const struct toolkit_diagnostics *d, const char **ret_code);

/* InvalidField if the first error is in a field of the API, otherwise InvalidDefinition. */
const char *diagnostics_reason(const struct toolkit_diagnostics *d);

#endif
