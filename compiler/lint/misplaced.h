/* Warns of settings that are ignored because they are indented too deeply. */
#ifndef COMPILER_LINT_MISPLACED_H
#define COMPILER_LINT_MISPLACED_H

#include "compiler/openapi/reader.h"

/* Warns and returns true if the member is a setting. */
bool misplaced_warn(struct reader *r, struct place p);

/* Warns of settings inside the members of the root, a path item or an operation. */
void misplaced_check_below(struct reader *r, struct place p);

#endif
