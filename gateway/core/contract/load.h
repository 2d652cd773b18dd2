/* Loads a contract, the gateway's compiled configuration, from JSON, and converts it back. */
#ifndef GATEWAY_CORE_CONTRACT_LOAD_H
#define GATEWAY_CORE_CONTRACT_LOAD_H

#include "gateway/core/contract/contract.h"

/* Returns the contract as canonical JSON, as it is stored in contract.json. */
struct json *contract_json(struct arena *a, const struct contract *c);

/* Parses a contract, checks every bound and reference, and decodes its keys, which are released
 * with the arena. On failure it returns NULL, and err names the JSON path. */
struct contract *contract_load(
	struct arena *a, const char *text, size_t n, struct err *err) MUST_CHECK;
struct contract *contract_load_file(struct arena *a, const char *path, struct err *err) MUST_CHECK;

struct contract_shared;

/* Works like contract_load, but saves memory in a gateway that holds several revisions. If the
 * contract has the same schemas, parameters, bodies, examples and tools as *shared, it reuses them.
 * Otherwise, or if *shared is NULL, a new *shared is created. It lives as
 * long as any arena that uses it. */
struct contract *contract_load_sharing(struct arena *a, const char *text, size_t n,
	struct contract_shared **shared, struct err *err) MUST_CHECK;
size_t contract_shared_bytes(const struct contract_shared *shared);

#endif
