#include "portal/people/guesses.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"

enum {
	SETS = 512,
	WAYS = 8, /* the table is set-associative, with this many counters in each set */
	NETWORK_BYTES = 8,
	MAX_SHIFT = 6, /* A delay of 2^6 seconds would exceed GUESSES_MAX_WAIT_S. */
};

struct count {
	uint64_t key;	 /* 0 if the slot is free */
	int64_t last_s;	 /* the time of the last wrong password */
	int64_t until_s; /* the earliest time of the next attempt */
	int64_t n;
};

struct guesses {
	uint64_t secret;
	struct count at[SETS][WAYS];
};

struct guesses *guesses_new(uint64_t secret)
{
	struct guesses *g = calloc(1, sizeof(*g));

	if (!g)
		abort();
	g->secret = secret;
	return g;
}

void guesses_free(struct guesses *g)
{
	free(g);
}

/* ---- keys ---- */

/* Returns the place at which a client's guesses are counted: its address, or "" if that is unknown.
 * An IPv6 address is reduced to its /64, because a client usually controls that whole network. */
static const char *network(struct arena *a, const char *peer)
{
	struct in6_addr address;

	if (!peer)
		return "";
	if (inet_pton(AF_INET6, peer, &address) != 1 || IN6_IS_ADDR_V4MAPPED(&address))
		return peer;
	return hex(a, address.s6_addr, NETWORK_BYTES);
}

/* Hashes a user and a place into the key of a counter. The key is never 0, which marks a free slot.
 */
static uint64_t key_of(
	const struct guesses *g, struct arena *a, const char *user, const char *place)
{
	const char *user_hash = sha256_hex(a, user, strlen(user));
	const char *text = arena_printf(a, "%s %s", user_hash, place);
	unsigned char sum[SHA256_BYTES];
	uint64_t key;

	hmac_sha256(&g->secret, sizeof(g->secret), text, strlen(text), sum);
	memcpy(&key, sum, sizeof(key));
	return key ? key : 1;
}

/* ---- counts ---- */

static const struct count *count_find(const struct guesses *g, uint64_t key, int64_t now_s)
{
	static const struct count none;
	const struct count *set = g->at[key % SETS];

	for (const struct count *c = set; c < set + WAYS; c++)
		if (c->key == key && now_s - c->last_s < GUESSES_FORGET_S)
			return c;
	return &none;
}

/* Returns the counter of that key. A new counter evicts the oldest one of its set. */
static struct count *find_or_create(struct guesses *g, uint64_t key, int64_t now_s)
{
	struct count *set = g->at[key % SETS];
	struct count *slot = set;

	for (struct count *c = set; c < set + WAYS; c++) {
		if (c->key == key) {
			slot = c;
			break;
		}
		if (c->last_s < slot->last_s)
			slot = c;
	}
	if (slot->key != key || now_s - slot->last_s >= GUESSES_FORGET_S)
		*slot = (struct count){ .key = key };
	return slot;
}

/* Counts a wrong password. Once the free guesses are used up, the delay begins at one second and
 * doubles each time. */
static void count_increment(struct guesses *g, uint64_t key, int64_t free_guesses, int64_t now_s)
{
	struct count *c = find_or_create(g, key, now_s);
	int64_t over = ++c->n - free_guesses;
	int64_t wait_s = 0;

	if (over >= 0)
		wait_s = over < MAX_SHIFT ? (int64_t)1 << over : GUESSES_MAX_WAIT_S;
	c->last_s = now_s;
	c->until_s = now_s + wait_s;
}

/* ---- the backoff ---- */

int64_t guesses_wait_s(const struct guesses *g, const char *user, const char *peer, int64_t now_s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const uint64_t key = key_of(g, a, user, network(a, peer));
	const int64_t wait_s = count_find(g, key, now_s)->until_s - now_s;

	return wait_s > 0 ? wait_s : 0;
}

void guesses_add(struct guesses *g, const char *user, const char *peer, int64_t now_s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const uint64_t everywhere = key_of(g, a, user, "everywhere");
	const bool attacked = count_find(g, everywhere, now_s)->n >= GUESSES_FREE_USER;
	const uint64_t here = key_of(g, a, user, network(a, peer));

	count_increment(g, here, attacked ? 1 : GUESSES_FREE, now_s);
	/* The sum over all addresses has no delay of its own. */
	count_increment(g, everywhere, INT64_MAX, now_s);
}

void guesses_end(struct guesses *g, const char *user, const char *peer)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const uint64_t key = key_of(g, a, user, network(a, peer));
	struct count *set = g->at[key % SETS];

	for (struct count *c = set; c < set + WAYS; c++)
		if (c->key == key)
			*c = (struct count){ .key = 0 };
}
