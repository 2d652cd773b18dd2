#include "gateway/core/auth/jwt/token_cache.h"

#include <openssl/rand.h>
#include <stdint.h>

#include "gateway/core/auth/jwt/token.h"

enum {
	MAX_BYTES = 2048, /* of an entry on average: larger tokens leave room for fewer */
	MAX_STORED_TOKEN = 1536,
	KEPT_ENTRIES = 8, /* a budget takes none of these from a cache */
};

struct entry {
	size_t size;
	struct cache_key key;
	struct entry *chain; /* next in the same bucket */
	struct entry *older;
	struct entry *newer;
	struct token token;
	char texts[];
};

struct cache {
	struct entry **buckets;
	size_t mask;
	size_t n;
	size_t max;
	size_t bytes;
	struct entry *newest;
	struct entry *oldest;
	struct cache_budget *budget; /* may be NULL */
	struct cache *next;	     /* in budget->caches, while it has more than KEPT_ENTRIES */
};

static struct entry **bucket(struct cache *c, const struct cache_key *key)
{
	return &c->buckets[key->hash[0] & c->mask];
}

/* The table follows the number of entries, because most caches of a shared gateway are empty. n is
 * a power of two. */
static void buckets_resize(struct cache *c, size_t n)
{
	free(c->buckets);
	c->buckets = calloc(n, sizeof(struct entry *));
	if (!c->buckets)
		abort();
	c->mask = n - 1;
	for (struct entry *e = c->oldest; e; e = e->newer) {
		e->chain = *bucket(c, &e->key);
		*bucket(c, &e->key) = e;
	}
}

struct cache *cache_new(size_t max_entries)
{
	struct cache *c = calloc(1, sizeof(*c));

	if (!c)
		abort();
	buckets_resize(c, 1);
	c->max = max_entries;
	return c;
}

void cache_join(struct cache *c, struct cache_budget *budget)
{
	c->budget = budget;
}

void cache_free(struct cache *c)
{
	if (!c)
		return;
	cache_clear(c);
	free(c->buckets);
	free(c);
}

static const unsigned char *secret_get(void)
{
	static unsigned char secret[SIPHASH_KEY_BYTES];
	static bool is_made;

	if (!is_made && RAND_bytes(secret, sizeof(secret)) != 1)
		abort();
	is_made = true;
	return secret;
}

struct cache_key cache_key_of(const struct span *parts, size_t n)
{
	struct cache_key key = { .text = span_of("") };

	/* Each hash is the secret of the next. */
	memcpy(key.hash, secret_get(), sizeof(key.hash));
	for (size_t i = 0; i < n; i++)
		siphash((const unsigned char *)key.hash, parts[i].at, parts[i].n, key.hash);
	return key;
}

struct cache_key cache_key_of_signed(struct span token)
{
	const struct span end = span_from(token, token.n > 32 ? token.n - 32 : 0);
	struct cache_key key = cache_key_of(&end, 1);

	key.text = token;
	return token.n <= MAX_STORED_TOKEN ? key : cache_key_of(&token, 1);
}

static bool key_eq(const struct cache_key *x, const struct cache_key *y)
{
	return x->hash[0] == y->hash[0] && x->hash[1] == y->hash[1] && x->text.n == y->text.n &&
	       memcmp(x->text.at, y->text.at, x->text.n) == 0;
}

static struct entry *find(struct cache *c, const struct cache_key *key)
{
	struct entry *e = *bucket(c, key);

	while (e && !key_eq(&e->key, key))
		e = e->chain;
	return e;
}

static void unlink_age(struct cache *c, struct entry *e)
{
	*(e->newer ? &e->newer->older : &c->newest) = e->older;
	*(e->older ? &e->older->newer : &c->oldest) = e->newer;
}

static void link_newest(struct cache *c, struct entry *e)
{
	e->newer = NULL;
	e->older = c->newest;
	*(c->newest ? &c->newest->newer : &c->oldest) = e;
	c->newest = e;
}

static void budget_charge(struct cache *c, const struct entry *added)
{
	c->budget->bytes += sizeof(*added) + added->size;
	if (c->n != KEPT_ENTRIES + 1)
		return;
	c->next = c->budget->caches;
	c->budget->caches = c;
}

static void budget_refund(struct cache *c, const struct entry *removed)
{
	struct cache **link = &c->budget->caches;

	c->budget->bytes -= sizeof(*removed) + removed->size;
	if (c->n != KEPT_ENTRIES)
		return;
	while (*link != c)
		link = &(*link)->next;
	*link = c->next;
}

static void drop(struct cache *c, struct entry *e)
{
	struct entry **at = bucket(c, &e->key);

	while (*at != e)
		at = &(*at)->chain;
	*at = e->chain;
	unlink_age(c, e);
	c->bytes -= e->size;
	c->n--;
	if (c->budget)
		budget_refund(c, e);
	free(e);
	if (c->n < c->mask / 8)
		buckets_resize(c, (c->mask + 1) / 2);
}

static size_t cache_bytes(const struct cache *c)
{
	return c->bytes + c->n * sizeof(struct entry);
}

static void budget_enforce(struct cache_budget *budget)
{
	while (budget->caches && budget->bytes > budget->max_bytes) {
		struct cache *largest = budget->caches;

		for (struct cache *c = largest->next; c; c = c->next)
			if (cache_bytes(c) > cache_bytes(largest))
				largest = c;
		drop(largest, largest->oldest);
	}
}

const struct token *cache_get(struct cache *c, const struct cache_key *key)
{
	struct entry *e = find(c, key);

	if (!e)
		return NULL;
	if (e != c->newest) {
		unlink_age(c, e);
		link_newest(c, e);
	}
	return &e->token;
}

static const char *put(char **at, const char *bytes, size_t n)
{
	char *copy = *at;

	if (n > 0)
		memcpy(copy, bytes, n);
	*at += n;
	return copy;
}

/* What of a token points outside of it. */
static const size_t texts[] = {
	offsetof(struct token, id),
	offsetof(struct token, client),
	offsetof(struct token, issuer),
	offsetof(struct token, backend_jwt),
	offsetof(struct token, binding),
	offsetof(struct token, subject),
	offsetof(struct token, application),
	offsetof(struct token, application_id),
	offsetof(struct token, application_tier),
	offsetof(struct token, api_tier),
	offsetof(struct token, plan),
	offsetof(struct token, scope),
	offsetof(struct token, ignored_roles),
};

static const size_t lists[] = {
	offsetof(struct token, audience),
	offsetof(struct token, subscribed),
	offsetof(struct token, claims),
	offsetof(struct token, values),
	offsetof(struct token, introspected),
};

static const char **text_in(struct token *t, size_t i)
{
	return (const char **)((char *)t + texts[i]);
}

static struct texts *list_in(struct token *t, size_t i)
{
	return (struct texts *)((char *)t + lists[i]);
}

static size_t size_of(const char *text)
{
	return text ? strlen(text) + 1 : 0;
}

static struct entry *copy_of(const struct cache_key *key, struct token t)
{
	size_t bytes = key->text.n;
	struct entry *e;
	char *at;

	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		bytes += size_of(*text_in(&t, i));
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		bytes += list_in(&t, i)->bytes;
	e = calloc(1, sizeof(*e) + bytes);
	if (!e)
		abort();
	e->size = bytes;
	at = e->texts;
	e->key = *key;
	e->key.text.at = put(&at, key->text.at, key->text.n);
	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		if (*text_in(&t, i))
			*text_in(&t, i) = put(&at, *text_in(&t, i), size_of(*text_in(&t, i)));
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		list_in(&t, i)->at = put(&at, list_in(&t, i)->at, list_in(&t, i)->bytes);
	e->token = t;
	e->token.payload = NULL;
	return e;
}

void cache_put(struct cache *c, const struct cache_key *key, const struct token *t)
{
	struct entry *old = find(c, key);
	struct entry *e;

	if (c->max == 0)
		return;
	e = copy_of(key, *t);
	if (old)
		drop(c, old);
	c->bytes += e->size;
	while (c->oldest && (c->n == c->max || c->bytes > c->max * MAX_BYTES))
		drop(c, c->oldest);
	e->chain = *bucket(c, key);
	*bucket(c, key) = e;
	link_newest(c, e);
	c->n++;
	if (c->n > c->mask)
		buckets_resize(c, 2 * (c->mask + 1));
	if (c->budget) {
		budget_charge(c, e);
		budget_enforce(c->budget);
	}
}

void cache_clear(struct cache *c)
{
	while (c->oldest)
		drop(c, c->oldest);
}

void cache_disable(struct cache *c)
{
	cache_clear(c);
	c->max = 0;
}

size_t cache_entries(const struct cache *c)
{
	return c->n;
}
