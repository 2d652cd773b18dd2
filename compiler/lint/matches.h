/* Checks what the rules of an API match in all of its documents together. */
#ifndef COMPILER_LINT_MATCHES_H
#define COMPILER_LINT_MATCHES_H

#include "lib/base/vec.h"

/* Refuses each rule that matches no operation of any model, unless the rule is optional. Adds
 * a note for each rule that opens operations of several models. */
void matches_check(const struct vec *models);

#endif
