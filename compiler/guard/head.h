/* Gives a declared HEAD the guards of its path's GET, because backends serve both with one handler.
 * Nothing that opens GET is passed on, and a rule that matches only HEAD makes an exception. */
#ifndef COMPILER_GUARD_HEAD_H
#define COMPILER_GUARD_HEAD_H

#include "compiler/openapi/model.h"

/* Adds a rule for each guard that has a field. Call it before the settings of `head` are read. */
void head_take_settings(
	struct model *m, struct model_operation *head, const struct model_operation *get);

/* Takes the `security` and the hooks from the document. Call it after these settings are read. */
void head_take_declarations(
	struct model *m, struct model_operation *head, const struct model_operation *get);

#endif
