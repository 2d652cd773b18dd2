/* Reads the header Cache-Control, in messages and in an operation's rules. */
#ifndef GATEWAY_CORE_CONTRACT_CACHE_CONTROL_H
#define GATEWAY_CORE_CONTRACT_CACHE_CONTROL_H

#include "gateway/core/contract/contract.h"
#include "lib/base/span.h"

/* Returns whether the header's value has the directive, with or without an argument. */
bool cache_control_has(struct span list, const char *name);

/* Returns whether the value keeps every cache from reusing a response without asking again. */
bool cache_control_forbids_reuse(struct span value);

/* Returns whether a response rule forbids shared caches to store the response. */
bool traffic_forbids_caching(const struct contract_traffic *t);

#endif
