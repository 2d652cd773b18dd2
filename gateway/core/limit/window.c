#include "gateway/core/limit/window.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>

#include "gateway/core/contract/limits.h"

enum {
	MAX_LAG_MS = 5000, /* of a worker's clock; one that is further behind was put back */
};

struct window_table {
	unsigned char secret[WINDOW_SECRET_BYTES];
	int64_t latest_ms;
	uint64_t evicted;
	atomic_bool has_quotas;
	uint64_t n_buckets;
	struct window_entry entries[];
};

static size_t buckets_for(size_t entries)
{
	return entries < WINDOW_WAYS ? 1 : (entries + WINDOW_WAYS - 1) / WINDOW_WAYS;
}

size_t window_table_bytes(size_t entries)
{
	return sizeof(struct window_table) +
	       buckets_for(entries) * WINDOW_WAYS * sizeof(struct window_entry);
}

struct window_table *window_table_init(
	void *memory, size_t entries, const unsigned char secret[WINDOW_SECRET_BYTES])
{
	struct window_table *t = memory;

	t->n_buckets = buckets_for(entries);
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

bool window_table_has_quotas(const struct window_table *t)
{
	return t->has_quotas;
}

void window_mark_quota(struct window_table *t, struct window_entry *e)
{
	e->is_quota = true;
	t->has_quotas = true;
}

int64_t window_now_ms(struct window_table *t, int64_t now_ms)
{
	if (now_ms > t->latest_ms || t->latest_ms - now_ms > MAX_LAG_MS)
		t->latest_ms = now_ms;
	return t->latest_ms;
}

static struct window_entry *bucket(struct window_table *t, const struct window_key *key)
{
	return &t->entries[key->a % t->n_buckets * WINDOW_WAYS];
}

static int64_t next_end(const struct limit *l, int64_t now_s)
{
	return now_s - now_s % l->unit_s + limit_window_s(l);
}

/* Also ended when no window of the limit would end then: the clock was put back. */
static bool has_ended(const struct window_entry *e, const struct limit *l, int64_t now_s)
{
	if (l->units == 1)
		return e->end_s != next_end(l, now_s);
	return e->end_s <= now_s || e->end_s - now_s > limit_window_s(l);
}

size_t window_entries(const struct window_table *t)
{
	return t->n_buckets * WINDOW_WAYS;
}

struct window_entry *window_at(struct window_table *t, size_t index)
{
	return &t->entries[index];
}

size_t window_index(const struct window_table *t, const struct window_entry *e)
{
	return (size_t)(e - t->entries);
}

struct window_entry *window_find(struct window_table *t, const struct window_key *key)
{
	struct window_entry *at = bucket(t, key);

	for (size_t i = 0; i < WINDOW_WAYS; i++)
		if (at[i].end_s != 0 && at[i].key.a == key->a && at[i].key.b == key->b)
			return &at[i];
	return NULL;
}

static bool is_among(const struct window_entry *e, struct window_entry *const *kept, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (kept[i] == e)
			return true;
	return false;
}

static bool goes_first(const struct window_entry *a, const struct window_entry *b)
{
	if (a->end_s != b->end_s)
		return a->end_s < b->end_s;
	return a->count + window_others(a, WINDOW_CALLS) <
	       b->count + window_others(b, WINDOW_CALLS);
}

/* A place for a new counter; the other counters of the same request stay. */
static struct window_entry *make_room(struct window_table *t, const struct window_key *key,
	struct window_entry *const *kept, size_t n_kept, int64_t now_s)
{
	struct window_entry *at = bucket(t, key);
	struct window_entry *first = NULL;

	for (size_t i = 0; i < WINDOW_WAYS; i++)
		if (!is_among(&at[i], kept, n_kept) && (!first || goes_first(&at[i], first)))
			first = &at[i];
	if (!first) /* a request may have more counters than a bucket has places */
		first = at;
	t->evicted += first->end_s > now_s;
	*first = (struct window_entry){ .key = *key };
	return first;
}

static void begin(struct window_entry *e, const struct limit *l, int64_t now_s)
{
	*e = (struct window_entry){ .key = e->key, .end_s = next_end(l, now_s) };
}

struct window_entry *window_open(
	struct window_table *t, const struct window_key *key, int64_t end_s, int64_t now_s)
{
	struct window_entry *e = window_find(t, key);

	if (!e)
		e = make_room(t, key, NULL, 0, now_s);
	if (e->end_s <= now_s)
		*e = (struct window_entry){ .key = *key, .end_s = end_s };
	return e;
}

struct window_entry *window_join(
	struct window_table *t, const struct window_key *key, int64_t end_s, int64_t now_s)
{
	struct window_entry *e = end_s > now_s ? window_open(t, key, end_s, now_s) : NULL;

	if (e && !e->is_one_unit && e->end_s > end_s)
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
	u->end_s = next_end(u->limit, now_s);
	if (e && !has_ended(e, u->limit, now_s)) {
		u->count = e->count;
		u->bytes = e->bytes;
		u->other_bytes = window_others(e, WINDOW_BYTES);
		u->left -= e->count + window_others(e, WINDOW_CALLS);
		u->end_s = e->end_s;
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
	e->is_one_unit = u->limit->units == 1;
	if (!e->is_quota && limit_window_s(u->limit) >= WINDOW_QUOTA_S)
		window_mark_quota(t, e);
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
