/* x-apim-authorization: an outside service that allows or denies each call. */
#ifndef TOOLKIT_SETTING_AUTHORIZATION_H
#define TOOLKIT_SETTING_AUTHORIZATION_H

#include "toolkit/setting/setting.h"

void authorization_read_setting(const struct setting *s);

#endif
