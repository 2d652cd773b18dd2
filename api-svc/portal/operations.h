/* Builds the list of operations that the portal shows for an API. Authentication and limits come
 * from the contract (the compiled gateway configuration), and descriptions from the OpenAPI
 * document. */
#ifndef API_SVC_PORTAL_OPERATIONS_H
#define API_SVC_PORTAL_OPERATIONS_H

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
	/* Whether to include descriptions and field names, which the portal's search uses. */
	bool includes_search_text;
};

/* Returns spec.operations of a PortalAPI, in the order of the contract. */
struct json *operations_to_json(struct arena *a, const struct operations_source *from);

/* Returns the limit of `tier`, or else the first of `rate_limits`, as {name, count, seconds,
 * months, bytes, per, perName}. Returns NULL if there is no limit. */
struct json *operations_limit(
	struct arena *a, const struct tier *tier, const struct tiers *rate_limits);

#endif
