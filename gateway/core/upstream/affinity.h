/* Session affinity: keeps a caller's requests on one target of an endpoint, and on one address of
 * that target. Every choice follows from the request alone, so replicas agree without shared state.
 *
 * A header, a claim or the client's address is mapped by weighted rendezvous hashing.
 *
 * A cookie records the balancer's first choice as a "pin". It has a pin for each endpoint that the
 * caller uses. Pins are only compared with known backends, so they need no signature.
 *
 * The endpoint of a rule has two pins: one under its position among the rules, and one under its
 * operations. An inserted rule changes only the first, and a new operation only the second. */
#ifndef GATEWAY_CORE_UPSTREAM_AFFINITY_H
#define GATEWAY_CORE_UPSTREAM_AFFINITY_H

#include "gateway/core/verdict.h"

struct token;

enum {
	AFFINITY_MAX_PINS = 32,
};

/* The members are results of affinity_digest. */
struct pin {
	uint32_t list;
	uint32_t url;
	uint32_t address;
};

struct pins {
	struct pin at[AFFINITY_MAX_PINS]; /* the oldest first */
	size_t n;
};

static inline bool affinity_uses_cookie(const struct contract_affinity *affinity)
{
	return affinity->per == LIMIT_PER_NOTHING;
}

/* Returns the request's cookie, or the value to hash. It is empty if there is none. t may be NULL.
 */
struct span affinity_value(struct arena *a, const struct contract_affinity *affinity,
	const struct core_request *r, const struct token *t);

/* Hashes bytes with a fixed key. Changing this function or the next would move all sessions. */
uint32_t affinity_digest(struct span bytes);

/* Returns a candidate's score for the digest of a caller's value. The highest score wins. */
uint64_t affinity_score(uint32_t caller, struct span candidate);

/* These return the index of a target, or SIZE_MAX if there is none. They skip targets with weight
 * 0, and those that have a bit in `excluded`. */
size_t affinity_hashed_target(
	const struct contract_endpoint *e, uint32_t caller, uint32_t excluded);
size_t affinity_pinned_target(
	const struct contract_endpoint *e, const struct pin *pin, uint32_t excluded);

/* Reads a cookie's value, ignoring anything that is not a pin. */
void pins_parse(struct span value, struct pins *ret);
const struct pin *pins_find(const struct pins *pins, uint32_t list); /* NULL if it has none */

void pins_remove(struct pins *pins, uint32_t list);
/* Replaces the pin of its list. In a full cookie, the oldest pin makes room. */
void pins_set(struct pins *pins, struct pin pin);
const char *pins_format(struct arena *a, const struct pins *pins); /* the cookie's value */

/* Returns whether pages of other sites may send the cookie of the request's API. */
bool affinity_serves_other_sites(const struct verdict *v, bool is_https);

/* Returns the Set-Cookie header with that value for the request's API. */
struct span affinity_set_cookie(
	struct arena *a, const struct verdict *v, const char *value, bool is_https);

#endif
