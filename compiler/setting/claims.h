/* Rules on claims, of operations and of issuers. */
#ifndef COMPILER_SETTING_CLAIMS_H
#define COMPILER_SETTING_CLAIMS_H

#include "compiler/setting/setting.h"

/* Sorted by name. Empty if the value is absent or was reported. */
struct claim_rules claim_rules_read(struct reader *r, struct place p);

void claims_read_setting(const struct setting *s); /* x-apim-claims */

#endif
