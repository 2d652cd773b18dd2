/* Credentials in the query and in cookies: API keys, and tokens where `tokenFrom` says. */
#ifndef GATEWAY_CORE_AUTH_PLACE_H
#define GATEWAY_CORE_AUTH_PLACE_H

#include "gateway/core/contract/stricter.h"
#include "gateway/core/verdict.h"

/* Value of a parameter of the query, decoded; false: it is not there. */
bool query_find(struct arena *a, struct span query, const char *name, struct span *ret);

/* The query without that parameter; with its "?", or empty. */
struct span query_without(struct arena *a, struct span query, const char *name);

/* In the value of a Cookie header. A key's name matches in any case. A token's must be exact, or
 * "__host-" would get around what browsers guarantee for "__Host-". */
bool cookie_find(struct span cookies, const char *name, bool is_exact, struct span *ret);

/* The names of an operation's credentials in the query, or in cookies. *at begins as 0. NULL: no
 * more. */
const char *place_name_next(
	const struct contract *c, struct api_operation o, enum key_place in, size_t *at);

/* A query, or the value of a Cookie header, without them. */
struct span place_strip(struct arena *a, const struct contract *c, const struct verdict *v,
	enum key_place in, struct span text);

#endif
