/* Settings that are indented too deeply, and so stand where nothing reads them. */
#ifndef TOOLKIT_LINT_MISPLACED_H
#define TOOLKIT_LINT_MISPLACED_H

#include "toolkit/openapi/reader.h"

/* Warns and returns true if the member is a setting. */
bool misplaced_warn(struct reader *r, struct place p);

/* Warns of settings inside the members of the root, a path item or an operation. */
void misplaced_check_below(struct reader *r, struct place p);

#endif
