/* Reports settings that a document ignores, because they are indented too deeply or are written as
 * fields of the API. Guards are errors, and other settings get a warning. */
#ifndef COMPILER_LINT_MISPLACED_H
#define COMPILER_LINT_MISPLACED_H

#include "compiler/openapi/model.h"

/* Reports the member and returns true if it is a setting. */
bool misplaced_report(struct reader *r, struct place p);

/* Reports settings inside the members of the root, a path item or an operation. */
void misplaced_check_below(struct reader *r, struct place p);

/* Reports the API's fields among the members of the root or an operation. Call it before the check
 * for unknown fields, whose message it replaces. */
void misplaced_check_fields(struct model *m, struct place p);

#endif
