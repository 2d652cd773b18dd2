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

#endif
