/* Tokens whose signature was verified, by a keyed hash: bounded, the longest unused goes
 * first.
 *
 * An entry remembers what the token says and which key signed it, nothing that depends on time or
 * on the operation: those are judged anew on every request. Entries are copies on the heap; a
 * pointer is good until the next cache_put.
 */
#ifndef GATEWAY_CORE_AUTH_JWT_TOKEN_CACHE_H
#define GATEWAY_CORE_AUTH_JWT_TOKEN_CACHE_H

#include <stddef.h>

#include "lib/base/hash.h"
#include "lib/base/span.h"

struct token;
struct cache;

struct cache_key {
	uint64_t hash[2];
	struct span text; /* stored and compared, where the hash covers only a part of it */
};

/* The hash covers all parts. Its secret is the process' own, so nobody can find two alike. */
struct cache_key cache_key_of(const struct span *parts, size_t n);

/* Faster, for tokens that are stored only once they are verified: it hashes the signature's end. */
struct cache_key cache_key_of_signed(struct span token);

struct cache *cache_new(size_t max_entries); /* 0: remembers nothing */
void cache_free(struct cache *c);	     /* accepts NULL */

/* The memory that several caches divide. When it is used up, the largest cache loses its oldest
 * entry. A cache keeps its few latest entries, so that a put to another cache frees no token that a
 * request is using. */
struct cache_budget {
	size_t max_bytes;
	size_t bytes;
	struct cache *caches; /* a list of those with entries to spare */
};

/* Makes an empty cache count towards the budget, which may be NULL. */
void cache_join(struct cache *c, struct cache_budget *budget);

/* NULL when not there. */
const struct token *cache_get(struct cache *c, const struct cache_key *key);

/* Copies t; replaces an entry of the same key. */
void cache_put(struct cache *c, const struct cache_key *key, const struct token *t);

/* Forgets everything. */
void cache_clear(struct cache *c);
void cache_disable(struct cache *c); /* frees its memory; it keeps nothing from now on */

size_t cache_entries(const struct cache *c);

#endif
