/* toolkit learn: a folder and access logs, for compiler/learn. */
#ifndef CLI_MANIFESTS_LOGS_H
#define CLI_MANIFESTS_LOGS_H

#include "compiler/toolkit.h"

/* The overlay for the one document that the logs are about. paths: the folder, the logs, and NULL.
 * document: the name of its ConfigMap or file; may be NULL. Prints the errors of documents. */
const char *logs_learn(
	struct arena *a, char *const *paths, const char *document, struct err *err) MUST_CHECK;

#endif
