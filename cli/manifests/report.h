/* Formats diagnostics as text, JSON, SARIF or GitHub annotations. */
#ifndef CLI_MANIFESTS_REPORT_H
#define CLI_MANIFESTS_REPORT_H

#include "compiler/toolkit.h"

/* Prints the diagnostics and notes to standard error. */
void report_print(struct arena *a, const struct toolkit_diagnostics *list);

char *report_json(struct arena *a, const struct toolkit_diagnostics *list);
char *report_sarif(struct arena *a, const struct toolkit_diagnostics *list); /* version 2.1.0 */

/* Returns a workflow command of GitHub Actions, which annotates the line in a pull request. */
char *report_github(struct arena *a, const struct toolkit_diagnostic *d);

#endif
