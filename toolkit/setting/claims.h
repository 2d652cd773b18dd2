/* Rules on claims, of operations and of issuers. */
#ifndef TOOLKIT_SETTING_CLAIMS_H
#define TOOLKIT_SETTING_CLAIMS_H

#include "toolkit/setting/setting.h"

/* Sorted by name. Empty if the value is absent or was reported. */
struct claim_rules claim_rules_read(struct reader *r, struct place p);

void claims_read_setting(const struct setting *s); /* x-apim-claims */

#endif
