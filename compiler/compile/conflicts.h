/* Checks that span all documents of an API. They are part of toolkit_compile (toolkit.h), which
 * builds the gateway's configuration. */
#ifndef COMPILER_COMPILE_CONFLICTS_H
#define COMPILER_COMPILE_CONFLICTS_H

#include "compiler/openapi/model.h"

/* Reports conflicts between the documents (struct model *), and operations without an endpoint.
 * `whole` receives the diagnostics that belong to no document. */
void compile_check_models(struct reader *whole, const struct vec *models);

/* Checks the fields of an API against all of its documents. */
void compile_check_fields(struct reader *whole, const struct vec *models);

/* Refuses retryOn if no operation has retries. Only a scan checks this, because a running gateway
 * must accept the removal of a policy that has supplied the retries. */
void compile_check_retry_on(const struct vec *models);

#endif
