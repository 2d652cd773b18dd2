/* The settings that decide who may call an operation, apart from the document's own `security`. */
#ifndef COMPILER_SETTING_ACCESS_H
#define COMPILER_SETTING_ACCESS_H

#include "compiler/setting/setting.h"

void access_read_securities(const struct setting *s); /* x-apim-security */
void access_read_scopes(const struct setting *s);     /* x-apim-scopes */
void access_read_hidden(const struct setting *s);     /* x-apim-hidden */
void access_read_identify_callers(const struct setting *s);

/* Takes hidden operations out of the model, and sets `security` and scopes of the others. */
void access_apply(struct model *m);

/* Does the same for a path's operations, or just for `only` unless that is NULL. */
void access_apply_to_path(struct model *m, struct model_path *p, struct model_operation *only);

#endif
