/* spec.backends replaces the production backends of a document, together with their settings. */
#ifndef COMPILER_LINT_DROPPED_BACKENDS_H
#define COMPILER_LINT_DROPPED_BACKENDS_H

#include "compiler/openapi/model.h"

/* Warns of an operation's own backend, and of each password, failover, timeout, retry and circuit
 * breaker, that the field drops and no other setting replaces. Call it after hidden operations are
 * taken out. */
void dropped_backends_warn(struct model *m);

#endif
