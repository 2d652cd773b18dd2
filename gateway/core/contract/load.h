/* A contract from its JSON file, and back. */
#ifndef GATEWAY_CORE_CONTRACT_LOAD_H
#define GATEWAY_CORE_CONTRACT_LOAD_H

#include "gateway/core/contract/contract.h"

/* The contract as JSON, canonical: what toolkit writes to contract.json. */
struct json *contract_json(struct arena *a, const struct contract *c);

/* Parses, checks every bound and reference, decodes keys. NULL on failure; err names the JSON path.
 * Keys are released with the arena. */
struct contract *contract_load(
	struct arena *a, const char *text, size_t n, struct err *err) MUST_CHECK;
struct contract *contract_load_file(struct arena *a, const char *path, struct err *err) MUST_CHECK;

struct contract_shared;

/* The same for a gateway that holds several revisions at a time. If the schemas are those of
 * *shared, the contract shares them, and its operations' parameters, bodies and examples. If not,
 * or if it is NULL, *shared becomes a new one. It lives as long as any arena that uses it. */
struct contract *contract_load_sharing(struct arena *a, const char *text, size_t n,
	struct contract_shared **shared, struct err *err) MUST_CHECK;
size_t contract_shared_bytes(const struct contract_shared *shared);

#endif
