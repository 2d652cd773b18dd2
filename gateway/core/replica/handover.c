/* Moves the counts of a terminating replica to the other replicas (see README.md).
 *
 * The replica that receives a count, its heir, adds it to its own, so each count must arrive
 * exactly once. A count is therefore moved from the table into one of HANDOVER_SLOTS slots, and is
 * resent until it is acknowledged. The heir detects duplicates by remembering the last sequence
 * number of each slot.
 */
#include "gateway/core/replica/member.h"

enum {
	RESEND_MS = 50,
	DEADLINE_MS = 3000,
};

/* Limits a count to the largest value that a message may carry. */
static int64_t wire_clamp(int64_t n)
{
	return n < WINDOW_MAX_AMOUNT ? n : WINDOW_MAX_AMOUNT;
}

/* Adds a moved count to this replica's counter. Returns the counter, or NULL if its window has
 * ended.
 *
 * A move reuses the fields of other messages: `held` is the count, `amount` is the part of it that
 * the quota store already has, `limit` is the store's total, and `bytes` is 1 + log_id for a quota.
 */
static struct window_entry *count_add(struct share *s, const struct share_item *item)
{
	const enum window_measure m = item->kind == SHARE_MOVE_CALLS ? WINDOW_CALLS : WINDOW_BYTES;
	struct window_entry *e = window_join(s->table, &item->key, item->end_s, s->now_ms / 1000);

	if (!e)
		return NULL;
	*window_own(e, m) = wire_clamp(wire_clamp(*window_own(e, m)) + item->held);
	e->saved[m] = wire_clamp(e->saved[m] + item->amount);
	if (e->stored[m] < item->limit)
		e->stored[m] = item->limit;
	if (item->bytes != 0)
		window_mark_quota(e, (uint32_t)(item->bytes - 1));
	return e;
}

static bool slot_is_free(const struct handover_slot *slot)
{
	return slot->heir == MEMBER_SELF;
}

static void slot_send(struct share *s, struct handover_slot *slot)
{
	if (member_send(s, slot->heir, &slot->item))
		slot->sent_ms = s->now_ms;
}

/* Moves the next count that has an heir from the table into the slot, and sends it. If no such
 * count is left, the slot remains free, which is marked by the heir MEMBER_SELF. */
static void slot_fill(struct share *s, size_t index)
{
	struct handover *h = &s->memory->handover;
	struct handover_slot *slot = &h->slots[index];

	/* The cursor visits each measure (calls and bytes) of each entry in the table. */
	while (h->cursor < window_entries_used(s->table) * WINDOW_MEASURES) {
		const enum window_measure m = (enum window_measure)(h->cursor % WINDOW_MEASURES);
		struct window_entry *e = window_at(s->table, h->cursor++ / WINDOW_MEASURES);
		struct lease *lease;

		/* Skip a counter whose window has ended, or that has counted nothing. */
		if (e->end_s <= s->now_ms / 1000 || (*window_own(e, m) == 0 && e->stored[m] == 0))
			continue;
		slot->heir = member_heir(s, &e->key);
		if (slot->heir == MEMBER_SELF)
			continue;
		slot->item = (struct share_item){
			.kind = m == WINDOW_CALLS ? SHARE_MOVE_CALLS : SHARE_MOVE_BYTES,
			.key = e->key,
			.end_s = e->end_s,
			/* Encodes both a new sequence number and the slot's index. */
			.round = ++h->sequence * HANDOVER_SLOTS + (int64_t)index,
			.held = wire_clamp(*window_own(e, m)),
			.amount = wire_clamp(e->saved[m]),
			.limit = wire_clamp(e->stored[m]),
			.bytes = e->is_quota ? 1 + e->log_id : 0,
		};
		/* Give up the lease, which is this replica's part of the limit. is_told keeps the
		 * replica from admitting more calls than it holds. */
		lease = member_lease(s, e);
		if (m == WINDOW_CALLS)
			lease->handed_over += e->count;
		lease->held = 0;
		lease->is_told = true;
		*window_own(e, m) = 0;
		e->saved[m] = 0;
		slot_send(s, slot);
		return;
	}
}

/* Frees the slot and returns its count to the table, from where it can go to another heir or to the
 * quota store. */
static void slot_cancel(struct share *s, struct handover_slot *slot)
{
	(void)count_add(s, &slot->item);
	slot->heir = MEMBER_SELF;
	s->memory->handover.cursor = 0;
}

static void members_notify(struct share *s, enum share_kind kind)
{
	/* Member 0 is this replica. */
	for (size_t i = 1; i < SHARE_MEMBERS; i++)
		if (member_knows_handover(&s->memory->members[i]))
			(void)member_send(s, i, &(struct share_item){ .kind = kind });
}

/* Advances the handover by filling free slots and resending unacknowledged ones. Returns true once
 * nothing is left to send, or the deadline has passed. */
bool share_hand_over(struct share *s)
{
	struct handover *h = &s->memory->handover;
	bool is_waiting = false;
	bool is_late;

	if (h->is_done)
		return true;
	s->is_leaving = true;
	share_tick(s);
	if (h->begun_ms == 0)
		h->begun_ms = s->now_ms;
	is_late = s->now_ms - h->begun_ms >= DEADLINE_MS;
	members_notify(s, SHARE_ENDING);
	for (size_t i = 0; i < HANDOVER_SLOTS; i++) {
		struct handover_slot *slot = &h->slots[i];

		if (!slot_is_free(slot) &&
			(is_late || !member_can_inherit(&s->memory->members[slot->heir])))
			slot_cancel(s, slot);
	}
	for (size_t i = 0; i < HANDOVER_SLOTS && !is_late; i++) {
		struct handover_slot *slot = &h->slots[i];

		if (slot_is_free(slot))
			slot_fill(s, i);
		else if (s->now_ms - slot->sent_ms >= RESEND_MS)
			slot_send(s, slot);
		is_waiting = is_waiting || !slot_is_free(slot);
	}
	if (is_waiting)
		return false;
	members_notify(s, SHARE_ENDED);
	h->is_done = true;
	return true;
}

/* Receives a count from the terminating replica `from`, and acknowledges it. */
void handover_inherit(struct share *s, size_t from, const struct share_item *item)
{
	int64_t *last = &s->memory->inherited[from][item->round % HANDOVER_SLOTS];

	s->memory->members[from].is_ending = true;
	/* Add the count only if it is new. A duplicate is just acknowledged again. */
	if (item->round > *last) {
		const struct window_entry *e;

		/* If this replica is terminating too, its SHARE_ENDING makes the sender choose
		 * another heir. */
		if (s->memory->handover.begun_ms != 0)
			return;
		*last = item->round;
		e = count_add(s, item);
		if (e)
			pool_inherit(s, from, e);
	}
	(void)member_send(
		s, from, &(struct share_item){ .kind = SHARE_MOVED, .round = item->round });
}

/* Handles an heir's acknowledgement, and reuses the slot for the next count. */
void handover_confirm(struct share *s, size_t from, const struct share_item *item)
{
	const size_t index = (size_t)(item->round % HANDOVER_SLOTS);
	struct handover_slot *slot = &s->memory->handover.slots[index];

	if (slot->heir != from || slot->item.round != item->round)
		return;
	slot->heir = MEMBER_SELF;
	slot_fill(s, index);
}
