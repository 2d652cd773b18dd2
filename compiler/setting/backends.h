/* x-apim-backends: production backends with weights. They replace all others of the document. */
#ifndef COMPILER_SETTING_BACKENDS_H
#define COMPILER_SETTING_BACKENDS_H

#include "compiler/setting/setting.h"

void backends_read(const struct setting *s);

/* Reads x-apim-ejection. Once all endpoints are read, backends_apply_ejection applies it to each
 * one that has several targets. */
void backends_read_ejection(const struct setting *s);
void backends_apply_ejection(struct model *m);

/* Returns whether the setting is present, even if it is invalid and m->backends is NULL. */
bool backends_are_given(struct model *m);

#endif
