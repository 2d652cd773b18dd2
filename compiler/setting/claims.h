/* Reads the claims that operations and issuers require. */
#ifndef COMPILER_SETTING_CLAIMS_H
#define COMPILER_SETTING_CLAIMS_H

#include "compiler/setting/setting.h"

/* Returns the rules, sorted by name. They are empty if the value is absent or invalid. */
struct claim_rules claim_rules_read(struct reader *r, struct place p);

void claims_read_setting(const struct setting *s); /* x-apim-claims */

#endif
