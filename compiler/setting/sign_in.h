/* x-apim-sign-in: whether an operation requires or skips forward authentication (ADR 170). */
#ifndef COMPILER_SETTING_SIGN_IN_H
#define COMPILER_SETTING_SIGN_IN_H

#include "compiler/setting/setting.h"

#define EXTENSION_SIGN_IN "x-apim-sign-in"

/* Reads the setting of an operation whose rules are known. */
enum sign_in sign_in_read(struct model *m, const struct model_operation *op);

/* Returns whether callers need neither credentials nor a sign-in. */
bool model_operation_is_open(const struct model_operation *op);

/* Reports sign-ins that lack a service or would drop a guard, and recommends the setting for open
 * operations that rely on a service. Call it after access_apply. */
void sign_in_check(struct model *m);

#endif
