/* The setting `respond`, with which the gateway sends a fixed response instead of calling the
 * backend. */
#ifndef COMPILER_SETTING_RESPOND_H
#define COMPILER_SETTING_RESPOND_H

#include "compiler/setting/setting.h"

#define EXTENSION_RESPOND "x-apim-respond"

void respond_read(const struct setting *s);

#endif
