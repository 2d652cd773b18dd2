/* x-apim-authorization: an outside service that allows or denies each call. */
#ifndef COMPILER_SETTING_AUTHORIZATION_H
#define COMPILER_SETTING_AUTHORIZATION_H

#include "compiler/setting/setting.h"

void authorization_read_setting(const struct setting *s);

#endif
