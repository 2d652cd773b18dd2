/* x-apim-backends: production backends with weights. They replace all others of the document. */
#ifndef TOOLKIT_SETTING_BACKENDS_H
#define TOOLKIT_SETTING_BACKENDS_H

#include "toolkit/setting/setting.h"

void backends_read(const struct setting *s);

/* True also if they are invalid, and m->backends is NULL. */
bool backends_are_given(struct model *m);

#endif
