/* A claim with its accepted values. auth/claim_rule.h loads such rules and matches tokens. */
#ifndef GATEWAY_CORE_CONTRACT_REQUIRED_CLAIM_H
#define GATEWAY_CORE_CONTRACT_REQUIRED_CLAIM_H

#include "gateway/core/contract/contract.h"
#include "lib/base/map.h"

struct claim_rule {
	const char *name; /* see claim_find */
	struct contract_words values;
	struct map set; /* the values as a set, filled by the loader */
};

#endif
