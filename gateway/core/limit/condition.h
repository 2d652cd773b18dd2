/* Which requests a limit is for: those with a certain header, from certain addresses, or of callers
 * whose token has a certain claim. */
#ifndef GATEWAY_CORE_LIMIT_CONDITION_H
#define GATEWAY_CORE_LIMIT_CONDITION_H

#include "gateway/core/contract/limits.h"
#include "gateway/core/verdict.h"

struct json;

/* Bytes in network order, IPv4 as ::ffff:a.b.c.d. False: text is no address. */
bool address_parse(struct span text, unsigned char ret[ADDRESS_BYTES]);

/* What counts as one client: an IPv4 address, or an IPv6 network of 64 bits. The result is for
 * hashing, and points to `text` or `buffer`. */
struct span address_network(struct span text, char buffer[ADDRESS_BYTES]);

/* Each proxy appends its peer to X-Forwarded-For, so the client is that many entries from the end.
 * What stands before is the client's own text. Returns peer if that entry is no address. */
struct span address_of_client(struct span peer, struct span forwarded_for, unsigned int proxies);

/* Returns X-Forwarded-For for the backend: the client that address_of_client has found in the
 * header, and then the trusted proxies. */
struct span address_list_trusted(struct arena *a, struct span client, struct span peer,
	struct span forwarded_for, unsigned int proxies);

/* The entries of X-Forwarded-For that no trusted proxy wrote. */
struct span address_list_untrusted(struct span forwarded_for, unsigned int proxies);

/* What a limit is asked for: a request, its client's address, and its verified token or consumer
 * (NULL: none). */
struct condition_facts {
	const struct core_request *request;
	struct span address;
	const struct token *token;
};

/* Whether they satisfy every condition of the limit. A header that is sent more than once satisfies
 * its condition: it may mean any of its values. So does a claim that is a list with the value. */
bool condition_holds(const struct limit *l, const struct condition_facts *facts);

#endif
