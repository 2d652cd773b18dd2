#include "gateway/core/limit/window.h"

#include <string.h>

#include "gateway/core/limit/directory.h"
#include "gateway/core/limit/period.h"

enum {
	MAX_LAG_MS = 5000, /* of a worker's clock; one that is further behind was put back */
	/* The mean load of a bucket in a table with its stated number of counters. With 13, some
	 * keys find both buckets full while counters come and go. */
	MEAN_LOAD = 12,
	/* Addresses weigh less, so that a flood of them leaves other counters evenly spread. */
	ADDRESS_WEIGHT = 3,
	CALLER_WEIGHT = 4,
	LIGHT_WEIGHT = ADDRESS_WEIGHT * WINDOW_WAYS / 2, /* a lighter bucket is not half full */
};

/* What it costs to give a place to a new counter, in ascending order. */
enum loss {
	LOSS_NONE,
	LOSS_ADDRESS,
	LOSS_CALLER, /* the counter of anything but an address */
};

struct window_table {
	unsigned char secret[WINDOW_SECRET_BYTES];
	int64_t latest_ms;
	uint64_t evicted;
	uint64_t n_buckets;
	uint32_t joins;
	uint32_t padding[5];
	struct window_entry entries[]; /* the spare bucket, the others, and then their directory */
};

/* Most lookups end at the first place of a bucket, whose key and end must share a cache line. */
static_assert(offsetof(struct window_table, entries) % WINDOW_ALIGNMENT == 0);
static_assert(WINDOW_WAYS * sizeof(struct window_entry) % WINDOW_ALIGNMENT == 0);

static size_t buckets_for(size_t entries)
{
	return entries <= WINDOW_WAYS ? 1 : (entries + MEAN_LOAD - 1) / MEAN_LOAD;
}

size_t window_table_places(size_t entries)
{
	return (buckets_for(entries) + 1) * WINDOW_WAYS;
}

size_t window_table_bytes(size_t entries)
{
	return sizeof(struct window_table) +
	       window_table_places(entries) * sizeof(struct window_entry) +
	       directory_bytes(buckets_for(entries));
}

static struct directory *directory_of(struct window_table *t)
{
	return (void *)&t->entries[window_entries(t)];
}

struct window_table *window_table_init(
	void *memory, size_t entries, const unsigned char secret[WINDOW_SECRET_BYTES])
{
	struct window_table *t = memory;

	t->n_buckets = buckets_for(entries);
	directory_of(t)->n_buckets = (uint32_t)t->n_buckets;
	memcpy(t->secret, secret, WINDOW_SECRET_BYTES);
	return t;
}

const unsigned char *window_table_secret(const struct window_table *t)
{
	return t->secret;
}

uint64_t window_table_evicted(const struct window_table *t)
{
	return t->evicted;
}

uint32_t window_table_joins(const struct window_table *t)
{
	return t->joins + 1;
}

int64_t window_now_ms(struct window_table *t, int64_t now_ms)
{
	if (now_ms > t->latest_ms || t->latest_ms - now_ms > MAX_LAG_MS)
		t->latest_ms = now_ms;
	return t->latest_ms;
}

static struct window_entry *bucket(struct window_table *t, uint64_t hash)
{
	return &t->entries[(1 + directory_ensure(directory_of(t), hash)) * WINDOW_WAYS];
}

/* Returns the hash of a key's second bucket, which differs from its first if the table has two.
 * Only the lower half of `b` is random in the key of an address. */
static uint64_t second_hash(const struct window_table *t, const struct window_key *key)
{
	const uint32_t n_others = (uint32_t)t->n_buckets - 1;

	return n_others == 0 ? 0 : key->a % t->n_buckets + 1 + (uint32_t)key->b % n_others;
}

static struct window_entry *spare_bucket(struct window_table *t)
{
	return t->entries;
}

/* Also ended when no window of the limit would end then: the clock was put back. */
static bool has_ended(const struct window_entry *e, const struct limit *l, int64_t now_s)
{
	if (period_is_fixed(l))
		return e->end_s != period_end_s(l, now_s);
	return e->end_s <= now_s || e->end_s - now_s > period_longest_s(l);
}

size_t window_entries(const struct window_table *t)
{
	return (t->n_buckets + 1) * WINDOW_WAYS;
}

size_t window_entries_used(struct window_table *t)
{
	return (1 + (size_t)directory_of(t)->n_used) * WINDOW_WAYS;
}

struct window_entry *window_at(struct window_table *t, size_t index)
{
	return &t->entries[index];
}

size_t window_index(const struct window_table *t, const struct window_entry *e)
{
	return (size_t)(e - t->entries);
}

/* A bucket's places are taken in order, and keep a key from then on. */
static bool place_was_used(const struct window_entry *e)
{
	return e->end_s != 0 || e->key.a != 0;
}

/* Such a bucket has sent no key to its second bucket or to the spare one: see place_choose. */
static bool bucket_was_always_light(const struct window_entry *at)
{
	for (size_t i = 0; i < LIGHT_WEIGHT / CALLER_WEIGHT; i++)
		if (!place_was_used(&at[i]))
			return true;
	return false;
}

static struct window_entry *bucket_find(struct window_entry *at, const struct window_key *key)
{
	for (size_t i = 0; i < WINDOW_WAYS && place_was_used(&at[i]); i++)
		if (at[i].key.a == key->a && at[i].key.b == key->b && at[i].end_s != 0)
			return &at[i];
	return NULL;
}

struct window_entry *window_find(struct window_table *t, const struct window_key *key)
{
	if (!directory_has(directory_of(t), key->a))
		return NULL;
	struct window_entry *first = bucket(t, key->a);
	struct window_entry *e = bucket_find(first, key);

	if (e || bucket_was_always_light(first))
		return e;
	if (directory_has(directory_of(t), second_hash(t, key)))
		e = bucket_find(bucket(t, second_hash(t, key)), key);
	return e || !window_key_is_address(key) ? e : bucket_find(spare_bucket(t), key);
}

static bool is_among(const struct window_entry *e, struct window_entry *const *kept, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (kept[i] == e)
			return true;
	return false;
}

static enum loss loss_of(const struct window_entry *e, int64_t now_s)
{
	if (e->end_s <= now_s)
		return LOSS_NONE;
	return window_key_is_address(&e->key) ? LOSS_ADDRESS : LOSS_CALLER;
}

static bool goes_first(const struct window_entry *a, const struct window_entry *b, int64_t now_s)
{
	if (loss_of(a, now_s) != loss_of(b, now_s))
		return loss_of(a, now_s) < loss_of(b, now_s);
	if (a->end_s != b->end_s)
		return a->end_s < b->end_s;
	return a->count + window_others(a, WINDOW_CALLS) <
	       b->count + window_others(b, WINDOW_CALLS);
}

/* Returns the first free place, or else the counter that is to be evicted. */
static struct window_entry *bucket_first_to_go(
	struct window_entry *at, struct window_entry *const *kept, size_t n_kept, int64_t now_s)
{
	struct window_entry *first = NULL;

	for (size_t i = 0; i < WINDOW_WAYS; i++) {
		if ((first && !goes_first(&at[i], first, now_s)) || is_among(&at[i], kept, n_kept))
			continue;
		first = &at[i];
		if (loss_of(first, now_s) == LOSS_NONE)
			break;
	}
	return first ? first : at; /* a request may have more counters than a bucket has places */
}

static size_t bucket_weigh(const struct window_entry *at, int64_t now_s)
{
	static const size_t weights[] = {
		[LOSS_ADDRESS] = ADDRESS_WEIGHT, [LOSS_CALLER] = CALLER_WEIGHT
	};
	size_t weight = 0;

	for (size_t i = 0; i < WINDOW_WAYS; i++)
		weight += weights[loss_of(&at[i], now_s)];
	return weight;
}

/* Returns the better place in the key's two buckets (two-choice hashing). A light first bucket
 * is always chosen, so that most lookups end there. */
static struct window_entry *place_choose(struct window_table *t, const struct window_key *key,
	struct window_entry *const *kept, size_t n_kept, int64_t now_s)
{
	struct window_entry *first = bucket(t, key->a);
	struct window_entry *a = bucket_first_to_go(first, kept, n_kept, now_s);
	const size_t weight = bucket_weigh(first, now_s);

	if (weight < LIGHT_WEIGHT && loss_of(a, now_s) == LOSS_NONE)
		return a;
	struct window_entry *second = bucket(t, second_hash(t, key));
	struct window_entry *b = bucket_first_to_go(second, kept, n_kept, now_s);

	if (loss_of(a, now_s) != loss_of(b, now_s) || loss_of(a, now_s) == LOSS_CALLER)
		return goes_first(b, a, now_s) ? b : a;
	return bucket_weigh(second, now_s) < weight ? b : a;
}

/* A place for a new counter; the other counters of the same request stay. */
static struct window_entry *make_room(struct window_table *t, const struct window_key *key,
	struct window_entry *const *kept, size_t n_kept, int64_t now_s)
{
	struct window_entry *first = place_choose(t, key, kept, n_kept, now_s);

	if (window_key_is_address(key) && loss_of(first, now_s) == LOSS_CALLER)
		first = bucket_first_to_go(spare_bucket(t), kept, n_kept, now_s);
	t->evicted += first->end_s > now_s;
	*first = (struct window_entry){ .key = *key };
	return first;
}

static void begin(struct window_entry *e, const struct limit *l, int64_t now_s)
{
	*e = (struct window_entry){ .key = e->key, .end_s = period_end_s(l, now_s) };
}

struct window_entry *window_open(
	struct window_table *t, const struct window_key *key, int64_t end_s, int64_t now_s)
{
	struct window_entry *e = window_find(t, key);

	if (!e)
		e = make_room(t, key, NULL, 0, now_s);
	if (e->end_s <= now_s) {
		*e = (struct window_entry){ .key = *key, .end_s = end_s };
		t->joins++;
	}
	return e;
}

struct window_entry *window_join(
	struct window_table *t, const struct window_key *key, int64_t end_s, int64_t now_s)
{
	struct window_entry *e = end_s > now_s ? window_open(t, key, end_s, now_s) : NULL;

	if (e && !e->has_fixed_end && e->end_s > end_s)
		e->end_s = end_s;
	return e;
}

/* What the counter says now, without changing anything. */
static void look(const struct window_entry *e, struct window_use *u, int64_t now_s)
{
	u->count = 0;
	u->bytes = 0;
	u->other_bytes = 0;
	u->left = u->limit->count;
	if (e && !has_ended(e, u->limit, now_s)) {
		u->count = e->count;
		u->bytes = e->bytes;
		u->other_bytes = window_others(e, WINDOW_BYTES);
		u->left -= e->count + window_others(e, WINDOW_CALLS);
		u->end_s = e->end_s;
	} else {
		u->end_s = period_end_s(u->limit, now_s);
	}
	u->reset_s = u->end_s - now_s;
	u->is_lacking = false;
}

/* The counter, in the window that runs now. */
static struct window_entry *current(struct window_table *t, const struct window_use *u,
	struct window_entry *found, struct window_entry *const *kept, size_t n_kept, int64_t now_s)
{
	struct window_entry *e = found ? found : make_room(t, &u->key, kept, n_kept, now_s);

	if (has_ended(e, u->limit, now_s))
		begin(e, u->limit, now_s);
	e->has_fixed_end = period_is_fixed(u->limit);
	e->has_largest_unit |= period_largest_unit_s(u->limit) == u->limit->unit_s;
	if (!e->is_quota && limit_window_s(u->limit) >= WINDOW_QUOTA_S)
		window_mark_quota(e, u->log_id);
	return e;
}

void window_look(struct window_table *t, struct window_use *uses, size_t n, int64_t now_s)
{
	for (size_t i = 0; i < n; i++)
		look(window_find(t, &uses[i].key), &uses[i], now_s);
}

void window_ensure(struct window_table *t, const struct window_use *uses, size_t n, int64_t now_s,
	struct window_entry **ret)
{
	for (size_t i = 0; i < n; i++)
		ret[i] = window_find(t, &uses[i].key);
	for (size_t i = 0; i < n; i++)
		ret[i] = current(t, &uses[i], ret[i], ret, n, now_s);
}
