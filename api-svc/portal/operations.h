/* The operations of an API as the portal lists them: what the gateway enforces, together with the
 * document's descriptions. */
#ifndef API_SVC_PORTAL_OPERATIONS_H
#define API_SVC_PORTAL_OPERATIONS_H

#include <stdbool.h>

struct arena;
struct contract;
struct contract_api;
struct json;
struct tier;
struct tiers;

struct operations_source {
	const struct contract *contract;
	const struct contract_api *api;
	const struct json *root; /* of the document */
	const char *portal_issuer;
	bool has_fields; /* with descriptions, and the names of parameters and properties */
};

/* Returns spec.operations of a PortalAPI, in the order of the contract. */
struct json *operations_listed(struct arena *a, const struct operations_source *from);

/* Returns the limit as {name, count, seconds, months, bytes, per, perName}, or NULL if there is
 * none. */
struct json *operations_limit(struct arena *a, const struct tier *tier, const struct tiers *listed);

#endif
