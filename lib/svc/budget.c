/* Limits the bytes of ConfigMaps that concurrent reconciles hold. Each lane of the scheduler (the
 * normal or the slow reconciles of one namespace) has a limit of its own, so a slow reconcile does
 * not keep other lanes from reading. */
#include "lib/base/fiber.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/svc/runtime.h"

enum {
	/* A parsed document takes some twenty times its size until the reconcile ends. */
	LANE_PARSED = 1024 * 1024,
	LANE_READ = 6 * 1024 * 1024,
	FULL_LANES = 3, /* all lanes together may hold this many times a lane's limit */
	/* Reserved before a read: the maximum size of a ConfigMap. */
	READ_RESERVATION = 1024 * 1024,
};

static size_t text_bytes(const struct json *texts)
{
	size_t n = 0;

	json_foreach (text, texts)
		n += json_str(text) ? strlen(json_str(text)) : 0;
	return n;
}

/* Sums the sizes of the ConfigMaps. binaryData may be compressed, so it counts as a full lane. */
static size_t document_bytes(const struct world *w)
{
	size_t n = 0;

	vec_foreach (const struct object *, o, &w->objects)
		if (o->ref.kind == KIND_CONFIG_MAP)
			n += text_bytes(json_get(o->json, "data")) +
			     (json_get(o->json, "binaryData") ? LANE_PARSED : 0);
	return n;
}

/* One counter of struct budget at its three levels: this reconcile, its lane, and all lanes. */
struct account {
	struct reserved *reconcile;
	struct reserved *lane;
	struct reserved *total;
	size_t lane_max;
};

static struct account account_read(struct runtime *rt)
{
	return (struct account){ &rt->budget.read, &rt->lane_budget->read, &rt->total_budget->read,
		LANE_READ };
}

static struct account account_parsed(struct runtime *rt)
{
	return (struct account){ &rt->budget.parsed, &rt->lane_budget->parsed,
		&rt->total_budget->parsed, LANE_PARSED };
}

static void account_set_backfilled(struct account x, size_t bytes)
{
	x.total->backfilled = x.total->backfilled - x.reconcile->backfilled + bytes;
	x.reconcile->backfilled = bytes;
}

static void account_set(struct account x, size_t bytes)
{
	if (bytes < x.reconcile->backfilled)
		account_set_backfilled(x, bytes);
	x.lane->bytes = x.lane->bytes - x.reconcile->bytes + bytes;
	x.total->bytes = x.total->bytes - x.reconcile->bytes + bytes;
	x.reconcile->bytes = bytes;
}

/* Joins the queue, and waits until this reconcile is at its head and the bytes fit. Without the
 * queue, others could take each free byte first, for as long as their namespace is busy. */
static void room_await(struct runtime *rt, struct reserved *r, size_t bytes, size_t max)
{
	const uint64_t ticket = r->next_ticket++;

	while (ticket != r->current_ticket || r->bytes + bytes > max) {
		runtime_keep_alive(rt);
		fiber_wait();
		rt->admitted_us = rt->clock.monotonic_us(rt->clock.self);
	}
}

/* Returns whether the bytes may be taken ahead of the queue of all lanes, whose head may be waiting
 * for a reconcile that hangs. Backfilling always leaves room for one full lane, so it cannot starve
 * that head. */
static bool account_may_backfill(struct account x, size_t bytes)
{
	return x.total->next_ticket != x.total->current_ticket &&
	       x.total->bytes + bytes <= FULL_LANES * x.lane_max &&
	       x.total->backfilled + bytes <= (FULL_LANES - 1) * x.lane_max;
}

/* Waits until the bytes fit into the limits, and reserves them. A reconcile that needs more than a
 * lane's limit fits if it is alone in its lane. */
static void account_take(struct runtime *rt, struct account x, size_t bytes)
{
	const size_t needed = bytes < x.lane_max ? bytes : x.lane_max;

	/* Release this reservation before waiting, so that two reconciles cannot deadlock. */
	account_set(x, 0);
	/* This reconcile stays first in its lane's queue while it waits for the total, so no other
	 * takes the lane's room. */
	room_await(rt, x.lane, needed, x.lane_max);
	if (account_may_backfill(x, bytes)) {
		account_set_backfilled(x, bytes);
	} else {
		room_await(rt, x.total, needed, FULL_LANES * x.lane_max);
		x.total->current_ticket++;
	}
	account_set(x, bytes);
	x.lane->current_ticket++;
}

void budget_wait_to_read(struct runtime *rt)
{
	if (rt->lane_budget)
		account_take(rt, account_read(rt), READ_RESERVATION);
}

void budget_wait_to_parse(struct runtime *rt, const struct world *w)
{
	const size_t bytes = document_bytes(w);

	if (!rt->lane_budget)
		return;
	/* Reserve again only if the size has more than doubled. Waiting releases the reservation,
	 * which would admit other reconciles while this one still holds parsed documents. */
	if (bytes > 2 * rt->budget.parsed.bytes) {
		account_set(account_read(rt), bytes < READ_RESERVATION ? bytes : READ_RESERVATION);
		account_take(rt, account_parsed(rt), bytes);
	}
	account_set(account_read(rt), 0);
}

void budget_release(struct runtime *rt)
{
	account_set(account_read(rt), 0);
	account_set(account_parsed(rt), 0);
}
