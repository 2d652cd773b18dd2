/* Counters of fixed windows in one block of memory that several processes may share.
 *
 * The block holds no pointers and has a fixed size. A counter is found by a key of 128 bits; it
 * belongs to one window and begins anew after its end, so nothing has to be cleaned up.
 *
 * A key has two buckets, and a quarter of the places is spare, so a table holds its stated number
 * of counters. They never move, because leases and scans refer to their index. If both buckets are
 * full of windows that still run, the one that ends first is evicted (of those, the one with the
 * smallest count), and its count is forgotten. A flood of new keys therefore costs short windows
 * before it costs long or busy ones.
 *
 * Anybody can call from many addresses, so their counters make room before all others, and never
 * take another's place. Those that find no place share one spare bucket.
 *
 * No locks: whoever shares a block lets one in at a time. Nothing here blocks or takes memory.
 */
#ifndef GATEWAY_CORE_LIMIT_WINDOW_H
#define GATEWAY_CORE_LIMIT_WINDOW_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/contract/limits.h"

struct window_table;

enum {
	WINDOW_WAYS = 16, /* the places in a bucket */
	/* The counters that one request may need: five tiers, two bursts, and the listed limits. */
	WINDOW_USES = 5 + 2 + LIMITS_MAX_OF_API + LIMITS_MAX_LISTED,
	WINDOW_SECRET_BYTES = 16,
	WINDOW_ALIGNMENT = 64, /* a cache line; lookups are faster if a table begins at one */
	WINDOW_QUOTA_S = 3600, /* a limit with a period of this length or more is a quota */
	WINDOW_LOG_ID_BITS = 29,
};

/* The launcher sets it to the descriptor of the table's memory, if quotas are stored. */
#define WINDOW_FD_VARIABLE "GATEWAY_COUNTERS_FD"

/* Of calls or bytes, in a datagram and in the store. */
#define WINDOW_MAX_AMOUNT ((INT64_C(1) << 48) - 1)

struct window_key {
	uint64_t a, b;
};

/* The upper half of `b` marks the counter of an address. The mark is part of the key, so it passes
 * unchanged through datagrams, the store, and gateways that do not know it. */
#define WINDOW_ADDRESS_MARK UINT64_C(0x61646472)

static inline void window_key_mark_address(struct window_key *key)
{
	key->b = WINDOW_ADDRESS_MARK << 32 | (uint32_t)key->b;
}

static inline bool window_key_is_address(const struct window_key *key)
{
	return key->b >> 32 == WINDOW_ADDRESS_MARK;
}

/* These return the size of a table for that many counters. The first equals its window_entries. */
size_t window_table_places(size_t entries);
size_t window_table_bytes(size_t entries);

/* Zeroed memory of that many bytes, aligned for uint64_t → an empty table. The secret is kept in it
 * for whoever makes keys. */
struct window_table *window_table_init(
	void *memory, size_t entries, const unsigned char secret[WINDOW_SECRET_BYTES]);

const unsigned char *window_table_secret(const struct window_table *t);
uint64_t window_table_evicted(const struct window_table *t);

/* The time of all processes that share the table. Each worker reads the clock once per turn of its
 * event loop, so two of them may be in different windows; a counter would begin anew with every
 * change between them. Never goes back by 5 s or less; by more, the clock was set back. */
int64_t window_now_ms(struct window_table *t, int64_t now_ms);

/* One counter that a request needs. */
struct window_use {
	struct window_key key;
	const struct limit *limit;

	/* what window_take found */
	int64_t count; /* with this request if it was counted */
	int64_t bytes;
	int64_t other_bytes; /* see window_others; replicas may have reported more */
	int64_t end_s;	     /* of the window */
	int64_t reset_s;     /* until then */
	int64_t left;	 /* that may still pass, as far as it is known here: 0 if this may not */
	bool is_lacking; /* not reached: other replicas have to be asked first */
	bool is_alone;	 /* not reached as far as is known here: they did not answer */

	bool is_shared;	 /* all APIs of the namespace use this counter */
	uint32_t log_id; /* see struct window_entry */
};

/* ---- for count.h, share.h and the store of quotas ---- */

enum window_measure {
	WINDOW_CALLS,
	WINDOW_BYTES,
	WINDOW_MEASURES,
};

struct window_entry {
	struct window_key key;
	int64_t end_s; /* 0: never used */
	int64_t count; /* of this replica, and of those that handed theirs over to it */
	int64_t bytes;
	int64_t saved[WINDOW_MEASURES];	 /* the part of these two that was added to the store */
	int64_t stored[WINDOW_MEASURES]; /* the store's total of all replicas, living or not */
	/* Identifies the log that stores a quota. It is 0 except for members of a shared gateway,
	 * and for WINDOW_PLANS_LOG_ID. */
	unsigned int log_id : WINDOW_LOG_ID_BITS;
	bool is_quota : 1;
	bool has_fixed_end : 1;	   /* see period_is_fixed */
	bool has_largest_unit : 1; /* this pod has counted in it for a period in its largest unit */
	uint32_t searched;	   /* window_table_joins when it had no window under a former key */
};

#define WINDOW_MAX_LOG_ID ((1U << WINDOW_LOG_ID_BITS) - 1)

/* Identifies the namespace's log, which stores the plans with countTogether. */
#define WINDOW_PLANS_LOG_ID WINDOW_MAX_LOG_ID

static inline void window_mark_quota(struct window_entry *e, uint32_t log_id)
{
	e->is_quota = true;
	e->log_id = log_id & WINDOW_MAX_LOG_ID;
}

static inline int64_t *window_own(struct window_entry *e, enum window_measure m)
{
	return m == WINDOW_CALLS ? &e->count : &e->bytes;
}

/* Other replicas have counted at least so much, according to the store. */
static inline int64_t window_others(const struct window_entry *e, enum window_measure m)
{
	return e->stored[m] > e->saved[m] ? e->stored[m] - e->saved[m] : 0;
}

/* Rises from 1 with each window that came from the store or another replica. */
uint32_t window_table_joins(const struct window_table *t);

struct window_entry *window_at(struct window_table *t, size_t index);
size_t window_entries(const struct window_table *t);
/* Returns the index at which a scan can stop, because no later entry has ever been used. */
size_t window_entries_used(struct window_table *t);
size_t window_index(const struct window_table *t, const struct window_entry *e);

/* NULL: there is none. Its window may have ended. */
struct window_entry *window_find(struct window_table *t, const struct window_key *key);

/* The counter in a window that ends then: begun anew if it was in an earlier one. */
struct window_entry *window_open(
	struct window_table *t, const struct window_key *key, int64_t end_s, int64_t now_s);

/* The counter for a count from elsewhere; NULL if that window has ended. Replicas may disagree
 * about an end that is not fixed: the earlier end holds. */
struct window_entry *window_join(
	struct window_table *t, const struct window_key *key, int64_t end_s, int64_t now_s);

/* Fills the results of the uses from their counters, which do not change. */
void window_look(struct window_table *t, struct window_use *uses, size_t n, int64_t now_s);

/* The counters of the uses in the window that runs now, made if necessary. */
void window_ensure(struct window_table *t, const struct window_use *uses, size_t n, int64_t now_s,
	struct window_entry **ret);

#endif
