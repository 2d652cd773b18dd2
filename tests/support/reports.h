/* Runs the compiler's checks on a small document, and compares what they report. */
#ifndef TESTS_SUPPORT_REPORTS_H
#define TESTS_SUPPORT_REPORTS_H

#include "compiler/toolkit.h"

/* Returns the inputs of a document "d" with these security schemes and paths, and of an API with
 * these fields. Each text has the members of a map in YAML's flow style. The Securities are "users"
 * and "staff" for tokens, "partner" for passwords, and "jobs" for the keys of consumers. A
 * policy can name "keys". If `paths` is NULL, the API has no document, and the backend http://t. */
struct toolkit_inputs inputs_of(
	struct arena *a, const char *schemes, const char *paths, const char *fields);

/* Fails unless an error or warning contains `expected`. If that is empty, there must be none. The
 * failure begins with `label`. */
void assert_reported(struct arena *a, const struct toolkit_diagnostics *found, const char *label,
	const char *expected);

#endif
