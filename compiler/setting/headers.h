/* x-apim-headers: what the gateway sets and removes in requests and responses. */
#ifndef COMPILER_SETTING_HEADERS_H
#define COMPILER_SETTING_HEADERS_H

#include "compiler/setting/setting.h"

void headers_read(const struct setting *s);

/* Refuses a rule that sets the header of backend JWTs, whose name is a setting of the gateway. */
void headers_check_jwt(struct model *m, const char *jwt_header);

#endif
