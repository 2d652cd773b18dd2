/* Reads x-apim-session-affinity, which applies to every list of backends in the document. */
#ifndef COMPILER_SETTING_AFFINITY_H
#define COMPILER_SETTING_AFFINITY_H

#include "compiler/setting/setting.h"

void affinity_read_setting(const struct setting *s);

/* Gives the setting to each endpoint. Call it once all endpoints are read. */
void affinity_apply(struct model *m);

#endif
