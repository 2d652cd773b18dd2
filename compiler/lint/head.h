/* Compares a declared HEAD operation with the GET of its path. Without the declaration, HEAD has
 * the guards of GET, and many backends serve both methods with one handler. */
#ifndef COMPILER_LINT_HEAD_H
#define COMPILER_LINT_HEAD_H

#include "compiler/openapi/model.h"

/* Reports each HEAD that lacks a guard of its GET, unless a rule for that HEAD alone sets the
 * field. Call it after rivals_find, because a warning would hide an error at the same place. */
void head_check_guards(struct model *m);

#endif
