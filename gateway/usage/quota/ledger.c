/* Synchronises a pod's quota counters with a log on the message bus, to which all pods of the API
 * append batches of totals. The ledger is this pod's copy of the log. The bus keeps only the latest
 * batches, so each new batch repeats the totals that would be lost with the oldest one.
 *
 * A counter has two measures, calls and bytes, and three numbers for each: window_own is what this
 * pod has counted, `saved` is the part of that which it has written to the log, and `stored` is the
 * log's total for all pods. */
#include "gateway/usage/quota/ledger.h"

#include <stdlib.h>
#include <string.h>

#include "gateway/core/limit/window.h"
#include "lib/bus/topology.h"

enum {
	MAGIC_BYTES = 4,
	NUMBER_BYTES = 6,
	/* A record has a 16-byte key, the end of its window, and a total for each measure. */
	RECORD_BYTES = 16 + (1 + WINDOW_MEASURES) * NUMBER_BYTES,
	HEADER_BYTES = 256, /* the headers of a message count against its size limit */
	BATCH_RECORDS = (BUS_QUOTA_BATCH_BYTES - HEADER_BYTES - MAGIC_BYTES) / RECORD_BYTES,
	ENTRIES_PER_LOCK = 128,
};

static const unsigned char magic[MAGIC_BYTES] = { 'A', 'P', 'Q', '1' };

struct record {
	struct window_key key;
	int64_t end_s;
	int64_t total[WINDOW_MEASURES];
};

struct batch {
	size_t n;
	bool is_merged; /* its totals have been copied to the counters */
	struct record *records;
};

/* The result of the last ledger_take, kept for ledger_undo and ledger_redo. */
struct draft {
	size_t n;
	struct record records[BATCH_RECORDS];
	int64_t added[BATCH_RECORDS][WINDOW_MEASURES]; /* what this pod added to each record */
	size_t from;				       /* the cursor at the start of the batch */
	unsigned char bytes[BUS_QUOTA_BATCH_BYTES];
};

struct ledger {
	struct core_counters counters;
	struct batch log[BUS_QUOTA_BATCHES]; /* a ring buffer */
	size_t oldest;
	const struct record **index; /* the last record of each key */
	size_t n_slots;
	size_t n_live;		 /* indexed records whose window has not ended */
	size_t n_addresses;	 /* live records that count an IP address */
	int64_t index_expires_s; /* the first end of a live window; 0 forces a new index */
	size_t cursor;		 /* the next entry to examine in the table of counters */
	bool has_overflowed;
	struct draft *taken; /* NULL between two passes */
};

/* Frees an array, and returns a zeroed one with n elements. A pod may have hundreds of ledgers, so
 * each takes only the memory that its log needs. */
static void *array_renew(void *old, size_t n, size_t size)
{
	void *array;

	free(old);
	array = calloc(n > 0 ? n : 1, size);
	if (!array)
		abort();
	return array;
}

struct ledger *ledger_new(const struct core_counters *counters)
{
	struct ledger *l = array_renew(NULL, 1, sizeof(*l));

	l->counters = *counters;
	for (size_t i = 0; i < BUS_QUOTA_BATCHES; i++)
		l->log[i].records = array_renew(NULL, 0, sizeof(struct record));
	return l;
}

void ledger_free(struct ledger *l)
{
	for (size_t i = 0; i < BUS_QUOTA_BATCHES; i++)
		free(l->log[i].records);
	free(l->index);
	free(l->taken);
	free(l);
}

/* ---- the format ---- */

static void number_put(unsigned char **at, size_t bytes, uint64_t value)
{
	while (bytes-- > 0)
		*(*at)++ = (unsigned char)(value >> (8 * bytes));
}

static uint64_t number_get(const unsigned char **at, size_t bytes)
{
	uint64_t value = 0;

	while (bytes-- > 0)
		value = value << 8 | *(*at)++;
	return value;
}

static struct span batch_encode(struct draft *b)
{
	unsigned char *at = mempcpy(b->bytes, magic, MAGIC_BYTES);

	for (const struct record *r = b->records; r < b->records + b->n; r++) {
		number_put(&at, sizeof(r->key.a), r->key.a);
		number_put(&at, sizeof(r->key.b), r->key.b);
		number_put(&at, NUMBER_BYTES, (uint64_t)r->end_s);
		for (size_t m = 0; m < WINDOW_MEASURES; m++)
			number_put(&at, NUMBER_BYTES, (uint64_t)r->total[m]);
	}
	return (struct span){ (const char *)b->bytes, (size_t)(at - b->bytes) };
}

static void batch_decode(struct span bytes, struct batch *ret)
{
	const unsigned char *at = (const unsigned char *)bytes.at;

	ret->n = 0;
	ret->is_merged = false;
	/* A batch consists of the magic bytes and whole records. Anything else is read as empty. */
	if (bytes.n % RECORD_BYTES != MAGIC_BYTES || bytes.n / RECORD_BYTES > BATCH_RECORDS ||
		memcmp(at, magic, MAGIC_BYTES) != 0)
		return;
	at += MAGIC_BYTES;
	ret->n = bytes.n / RECORD_BYTES;
	ret->records = array_renew(ret->records, ret->n, sizeof(struct record));
	for (struct record *r = ret->records; r < ret->records + ret->n; r++) {
		r->key.a = number_get(&at, sizeof(r->key.a));
		r->key.b = number_get(&at, sizeof(r->key.b));
		r->end_s = (int64_t)number_get(&at, NUMBER_BYTES);
		for (size_t m = 0; m < WINDOW_MEASURES; m++)
			r->total[m] = (int64_t)number_get(&at, NUMBER_BYTES);
	}
}

/* ---- from the log to the counters ---- */

void ledger_clear(struct ledger *l)
{
	for (size_t i = 0; i < BUS_QUOTA_BATCHES; i++)
		l->log[i].n = 0;
	l->cursor = 0;
	l->index_expires_s = 0;
}

void ledger_append(struct ledger *l, struct span batch)
{
	batch_decode(batch, &l->log[l->oldest]);
	l->oldest = (l->oldest + 1) % BUS_QUOTA_BATCHES;
	l->index_expires_s = 0;
}

/* Finds the key's slot by linear probing. Keys are hashes already, and at least half of the slots
 * are free. */
static const struct record **index_slot(struct ledger *l, const struct window_key *key)
{
	size_t i = key->a % l->n_slots;

	while (l->index[i] && (l->index[i]->key.a != key->a || l->index[i]->key.b != key->b))
		i = (i + 1) % l->n_slots;
	return &l->index[i];
}

static const struct record *record_find(
	struct ledger *l, const struct window_key *key, int64_t now_s)
{
	const struct record *r = *index_slot(l, key);

	return r && r->end_s > now_s ? r : NULL;
}

/* Merges a record into its counter. The record's window must not have ended, and the caller must
 * hold the lock. */
static struct window_entry *record_merge(struct ledger *l, const struct record *r, int64_t now_s)
{
	struct window_entry *e = window_join(l->counters.table, &r->key, r->end_s, now_s);

	window_mark_quota(e, l->counters.log_id);
	for (size_t m = 0; m < WINDOW_MEASURES; m++)
		if (e->stored[m] < r->total[m])
			e->stored[m] = r->total[m];
	return e;
}

static void live_add(struct ledger *l, const struct window_key *key)
{
	l->n_live++;
	l->n_addresses += window_key_is_address(key);
}

/* Indexes a batch and, if it is new, merges it into the counters. Newer batches must be indexed
 * first. */
static void batch_index(struct ledger *l, struct batch *b, int64_t now_s)
{
	for (const struct record *r = b->records; r < b->records + b->n; r++) {
		const struct record **slot = index_slot(l, &r->key);

		if (*slot) /* a newer record has the same key */
			continue;
		*slot = r;
		if (r->end_s <= now_s)
			continue;
		live_add(l, &r->key);
		if (l->index_expires_s > r->end_s)
			l->index_expires_s = r->end_s;
		if (b->is_merged)
			continue;
		l->counters.lock(l->counters.arg);
		(void)record_merge(l, r, now_s);
		l->counters.unlock(l->counters.arg);
	}
	b->is_merged = true;
}

void ledger_merge(struct ledger *l, int64_t now_s)
{
	if (now_s < l->index_expires_s)
		return;
	l->n_slots = 1;
	for (size_t i = 0; i < BUS_QUOTA_BATCHES; i++)
		l->n_slots += 2 * l->log[i].n;
	l->index = array_renew(l->index, l->n_slots, sizeof(const struct record *));
	l->n_live = 0;
	l->n_addresses = 0;
	l->index_expires_s = INT64_MAX;
	for (size_t i = BUS_QUOTA_BATCHES; i-- > 0;)
		batch_index(l, &l->log[(l->oldest + i) % BUS_QUOTA_BATCHES], now_s);
}

/* ---- from the counters to the log ---- */

/* Returns the amount that this pod has yet to write, capped so that the total does not exceed
 * WINDOW_MAX_AMOUNT. */
static int64_t entry_unsaved(struct window_entry *e, enum window_measure m)
{
	const int64_t unsaved = *window_own(e, m) - e->saved[m];
	const int64_t room = WINDOW_MAX_AMOUNT - e->stored[m];

	return unsaved < room ? unsaved : room;
}

/* Returns whether the counter must be written, because it has unsaved calls, the log has lost its
 * total, or its window has changed. r is its record, or NULL. */
static bool entry_is_ahead(struct window_entry *e, const struct record *r)
{
	for (enum window_measure m = 0; m < WINDOW_MEASURES; m++)
		if (e->stored[m] + entry_unsaved(e, m) > (r ? r->total[m] : 0))
			return true;
	return r && r->end_s != e->end_s;
}

/* Adds the counter's total to the batch that is being built, and marks its counts as saved. */
static void entry_take(struct ledger *l, struct window_entry *e)
{
	int64_t *added = l->taken->added[l->taken->n];
	struct record *r = &l->taken->records[l->taken->n++];

	*r = (struct record){ .key = e->key, .end_s = e->end_s };
	for (enum window_measure m = 0; m < WINDOW_MEASURES; m++) {
		added[m] = entry_unsaved(e, m);
		e->saved[m] += added[m];
		e->stored[m] += added[m];
		r->total[m] = e->stored[m];
	}
}

static bool record_is_oldest(const struct ledger *l, const struct record *r)
{
	const struct batch *b = &l->log[l->oldest];

	return r && r >= b->records && r < b->records + b->n;
}

/* Returns whether the log can take a new counter. Counters of IP addresses do not count against
 * other keys, which may displace them. */
static bool log_has_room(const struct ledger *l, const struct window_key *key)
{
	return l->n_live - (window_key_is_address(key) ? 0 : l->n_addresses) < LEDGER_MAX_COUNTERS;
}

/* Advances the cursor to the next counter that is to be written, and returns it with the lock held.
 * At the end of the table, it releases the lock and returns NULL. */
static struct window_entry *changed_entry_lock(struct ledger *l, int64_t now_s)
{
	const struct core_counters *c = &l->counters;

	c->lock(c->arg);
	for (const size_t n = window_entries_used(c->table); l->cursor < n; l->cursor++) {
		struct window_entry *e = window_at(c->table, l->cursor);
		const struct record *r;

		/* Release the lock briefly, so that the scan does not hold up the workers. */
		if (l->cursor % ENTRIES_PER_LOCK == 0) {
			c->unlock(c->arg);
			c->lock(c->arg);
		}
		if (!e->is_quota || e->log_id != l->counters.log_id || e->end_s <= now_s)
			continue;
		r = record_find(l, &e->key, now_s);
		if (r) /* the table may have evicted the counter since ledger_merge */
			(void)record_merge(l, r, now_s);
		if (!entry_is_ahead(e, r))
			continue;
		if (r || log_has_room(l, &e->key))
			return e;
		l->has_overflowed = true;
	}
	c->unlock(c->arg);
	return NULL;
}

/* Copies into the new batch the live totals that would be lost with the oldest batch. If the log is
 * over its limit, the totals of IP addresses are dropped. */
static void oldest_carry_over(struct ledger *l, int64_t now_s)
{
	const struct batch *b = &l->log[l->oldest];

	for (const struct record *r = b->records; r < b->records + b->n; r++) {
		/* Skip a record that has expired, or that a newer batch has replaced. */
		if (r->end_s <= now_s || *index_slot(l, &r->key) != r)
			continue;
		if (l->n_live > LEDGER_MAX_COUNTERS && window_key_is_address(&r->key)) {
			l->n_live--;
			l->n_addresses--;
			continue;
		}
		l->counters.lock(l->counters.arg);
		entry_take(l, record_merge(l, r, now_s));
		l->counters.unlock(l->counters.arg);
	}
}

void ledger_rewind(struct ledger *l)
{
	l->cursor = 0;
}

struct span ledger_take(struct ledger *l, int64_t now_s)
{
	struct window_entry *e;

	free(l->taken);
	l->taken = NULL;
	/* Write a batch only if a counter has changed. The cursor stops at that counter, so the
	 * loop below finds it again. */
	if (!changed_entry_lock(l, now_s)) {
		l->cursor = 0;
		return span_of("");
	}
	l->counters.unlock(l->counters.arg);
	l->taken = array_renew(NULL, 1, sizeof(*l->taken));
	l->taken->from = l->cursor;
	/* Force a new index, because n_live is about to include counters whose write may fail. */
	l->index_expires_s = 0;
	oldest_carry_over(l, now_s);
	for (; l->taken->n < BATCH_RECORDS && (e = changed_entry_lock(l, now_s)); l->cursor++) {
		const struct record *r = record_find(l, &e->key, now_s);

		if (!r)
			live_add(l, &e->key);
		/* oldest_carry_over has already handled the counters of the oldest batch. */
		if (!record_is_oldest(l, r))
			entry_take(l, e);
		l->counters.unlock(l->counters.arg);
	}
	return batch_encode(l->taken);
}

struct span ledger_add_nonce(struct ledger *l, uint64_t nonce)
{
	if (l->taken->n < BATCH_RECORDS)
		l->taken->records[l->taken->n++] = (struct record){ .key = { nonce, nonce } };
	return batch_encode(l->taken);
}

/* Returns the counter of the draft's record i, or NULL if it has been evicted or has begun a new
 * window. The caller must hold the lock. */
static struct window_entry *taken_entry(struct ledger *l, size_t i)
{
	const struct record *r = &l->taken->records[i];
	struct window_entry *e = window_find(l->counters.table, &r->key);

	return e && e->end_s == r->end_s ? e : NULL;
}

void ledger_undo(struct ledger *l)
{
	l->counters.lock(l->counters.arg);
	for (size_t i = 0; i < l->taken->n; i++) {
		struct window_entry *e = taken_entry(l, i);

		for (size_t m = 0; e && m < WINDOW_MEASURES; m++) {
			/* Skip a count that has meanwhile moved to another replica. */
			if (e->saved[m] < l->taken->added[i][m])
				continue;
			e->saved[m] -= l->taken->added[i][m];
			e->stored[m] -= l->taken->added[i][m];
		}
	}
	l->counters.unlock(l->counters.arg);
	l->cursor = l->taken->from;
}

bool ledger_can_redo(struct ledger *l)
{
	bool can_redo = true;

	l->counters.lock(l->counters.arg);
	for (size_t i = 0; i < l->taken->n; i++) {
		struct window_entry *e = taken_entry(l, i);

		for (enum window_measure m = 0; e && m < WINDOW_MEASURES; m++)
			if (entry_unsaved(e, m) < l->taken->added[i][m])
				can_redo = false;
	}
	l->counters.unlock(l->counters.arg);
	return can_redo;
}

void ledger_redo(struct ledger *l)
{
	l->counters.lock(l->counters.arg);
	for (size_t i = 0; i < l->taken->n; i++) {
		const struct record *r = &l->taken->records[i];
		struct window_entry *e = taken_entry(l, i);

		for (enum window_measure m = 0; e && m < WINDOW_MEASURES; m++) {
			if (entry_unsaved(e, m) >= l->taken->added[i][m])
				e->saved[m] += l->taken->added[i][m];
			if (e->stored[m] < r->total[m])
				e->stored[m] = r->total[m];
		}
	}
	l->counters.unlock(l->counters.arg);
}

size_t ledger_counters(const struct ledger *l)
{
	return l->n_live - l->n_addresses;
}

bool ledger_has_overflowed(struct ledger *l)
{
	const bool has_overflowed = l->has_overflowed;

	l->has_overflowed = false;
	return has_overflowed;
}
