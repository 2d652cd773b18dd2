/* Finds and removes credentials in the query and in cookies: API keys, and the tokens that
 * `tokenFrom` places there. */
#ifndef GATEWAY_CORE_AUTH_PLACE_H
#define GATEWAY_CORE_AUTH_PLACE_H

#include "gateway/core/contract/stricter.h"
#include "gateway/core/verdict.h"

/* Finds a query parameter and decodes its value. Returns false if it is absent. */
bool query_find(struct arena *a, struct span query, const char *name, struct span *ret);

/* Returns the query without that parameter. The result begins with "?", or is empty. */
struct span query_without(struct arena *a, struct span query, const char *name);

/* Finds a cookie in the value of a Cookie header. Without is_exact, the name's letter case is
 * ignored. Tokens need is_exact, because browsers may not protect a "__host-" cookie as they do a
 * "__Host-" cookie. */
bool cookie_find(struct span cookies, const char *name, bool is_exact, struct span *ret);

/* Returns a cookie's value without the quotes that may enclose it (RFC 6265, 4.1.1). */
struct span cookie_unquote(struct span value);

/* Finds the cookie with an API key. The document's spelling is preferred to any other. */
bool key_cookie_find(struct span cookies, const struct key_location *k, struct span *ret);

/* Gets location i of those from which any operation reads an API key. A scheme of another type has
 * KEY_NOWHERE. Returns false after the last. */
static inline bool contract_key_location(
	const struct contract *c, size_t i, struct key_location *ret)
{
	if (i >= c->n_schemes + c->n_key_locations)
		return false;
	*ret = i < c->n_schemes ? scheme_key_location(&c->schemes[i])
				: c->key_locations[i - c->n_schemes];
	return true;
}

/* Iterates over the names of an operation's credentials in the query or in cookies. *at must start
 * at 0. Returns NULL at the end. */
const char *place_name_next(
	const struct contract *c, struct api_operation o, enum key_place in, size_t *at);

/* Removes the operation's credentials from a query, or from the value of a Cookie header. A
 * route that forwards the token in v->bearer keeps the cookie with that token. */
struct span place_strip(struct arena *a, const struct contract *c, const struct verdict *v,
	enum key_place in, struct span text);

/* Works like place_strip, but removes the credentials of all operations, because clients often send
 * credentials where none are needed. Hooks and the authorization service see only the result.
 * Returns `text` itself if nothing was removed. */
struct span place_strip_all(
	struct arena *a, const struct contract *c, enum key_place in, struct span text);

/* Works like place_strip_all, but also removes the keys that only the API's backend
 * reads. */
struct span place_strip_declared(struct arena *a, const struct contract *c,
	const struct contract_api *api, enum key_place in, struct span text);

#endif
