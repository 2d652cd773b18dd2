/* The settings `authHeader` and `tokenFrom`: where callers send their token. */
#ifndef COMPILER_SETTING_AUTH_HEADER_H
#define COMPILER_SETTING_AUTH_HEADER_H

#include "compiler/setting/setting.h"

/* Reads authHeader, which is {name, scheme}. The extension may also be a name alone. */
void auth_header_read(const struct setting *s);

/* Reads tokenFrom, which is {cookie, query}. */
void auth_header_read_token_from(const struct setting *s);

#endif
