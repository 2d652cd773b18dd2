/* `toolkit learn`: feeds a folder's documents and access logs to compiler/learn. */
#ifndef CLI_MANIFESTS_LOGS_H
#define CLI_MANIFESTS_LOGS_H

#include "compiler/toolkit.h"

/* Returns an overlay for the document whose calls are in the logs, and prints the errors of
 * documents. `paths` lists the folder and then the logs, and ends with NULL. `document` optionally
 * selects a document by the name of its ConfigMap or file. */
const char *logs_learn(
	struct arena *a, char *const *paths, const char *document, struct err *err) MUST_CHECK;

#endif
