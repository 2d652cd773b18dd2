/* Warns of security settings that are valid, but do not have the effect that they suggest. */
#ifndef COMPILER_LINT_SECURITY_WARNING_H
#define COMPILER_LINT_SECURITY_WARNING_H

#include "compiler/openapi/model.h"

void security_warning_check(struct model *m, const struct model_operation *op);
void security_warning_check_document(struct reader *r, const struct model *m);

#endif
