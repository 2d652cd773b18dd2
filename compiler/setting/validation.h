/* Reads the settings for request and response validation. compile/body.c later combines them with
 * the cluster-wide defaults. */
#ifndef COMPILER_SETTING_VALIDATION_H
#define COMPILER_SETTING_VALIDATION_H

#include "compiler/setting/setting.h"

void validation_read(const struct setting *f); /* x-apim-validation */
void validation_check_json_types(const struct setting *f);

#endif
