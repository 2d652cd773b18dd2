/* Reads the settings for request and response validation. compile/body.c later combines them with
 * the cluster-wide defaults. */
#ifndef COMPILER_SETTING_VALIDATION_H
#define COMPILER_SETTING_VALIDATION_H

#include "compiler/setting/setting.h"

void validation_read(const struct setting *f); /* x-apim-validation */
void validation_check_json_types(const struct setting *f);

/* Drops another author's readOnly: allow, because the author who sets `requests` also decides
 * about readOnly. */
const struct json *validation_remainder(struct arena *a, const struct setting_pair *pair);

/* Returns whether a value of the setting turns any check on. `value` may be NULL. */
bool validation_asks_for_checks(const struct json *value);

#endif
