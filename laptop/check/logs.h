/* toolkit learn: a folder and access logs, for toolkit/learn. */
#ifndef LAPTOP_CHECK_LOGS_H
#define LAPTOP_CHECK_LOGS_H

#include "toolkit/toolkit.h"

/* The overlay for the one document that the logs are about. paths: the folder, the logs, and NULL.
 * document: the name of its ConfigMap or file; may be NULL. Prints the errors of documents. */
const char *logs_learn(
	struct arena *a, char *const *paths, const char *document, struct err *err) MUST_CHECK;

#endif
