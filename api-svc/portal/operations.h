/* The operations of an API as the portal lists them: what the gateway enforces, beside the words of
 * the document. */
#ifndef API_SVC_PORTAL_OPERATIONS_H
#define API_SVC_PORTAL_OPERATIONS_H

struct arena;
struct contract;
struct contract_api;
struct json;
struct tier;

/* [{method, path, summary, scopes, limit, open}], in the order of the contract. root: of the
 * document. */
struct json *operations_listed(struct arena *a, const struct contract *c,
	const struct contract_api *api, const struct json *root);

/* {name, count, seconds, bytes}; NULL: there is no limit. */
struct json *operations_limit(struct arena *a, const struct tier *tier);

#endif
