/* Who may call an operation, apart from the document's own `security`. */
#ifndef TOOLKIT_SETTING_ACCESS_H
#define TOOLKIT_SETTING_ACCESS_H

#include "toolkit/openapi/extension.h"

void access_read_securities(const struct setting *s); /* x-apim-security */
void access_read_scopes(const struct setting *s);     /* x-apim-scopes */

/* Puts both settings into the `security` and scopes of all operations. */
void access_apply(struct model *m);

#endif
