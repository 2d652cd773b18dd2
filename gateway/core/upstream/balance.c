#include "gateway/core/upstream/balance.h"

enum {
	DOWN_MS = 5000, /* how long a failed target is skipped */
	MAX_FAILURES_IN_ROW = 3,
};

void balance_init(struct balance *b, const struct contract_endpoint *e)
{
	*b = (struct balance){ .n = e->n_urls,
		.failover = e->failover,
		.weights = e->n_weights > 0 ? e->weights : NULL };
}

void balance_inherit(struct balance *b, const struct balance *old)
{
	memcpy(b->down_until_ms, old->down_until_ms, sizeof(b->down_until_ms));
	memcpy(b->failures_in_row, old->failures_in_row, sizeof(b->failures_in_row));
	if (b->failover == old->failover)
		b->first.turn = old->first.turn;
	if (b->weights && old->weights &&
		memcmp(b->weights, old->weights, b->n * sizeof(*b->weights)) == 0)
		memcpy(b->first.credits, old->first.credits, sizeof(b->first.credits));
}

static bool target_is_candidate(
	const struct balance *b, uint32_t excluded, size_t i, int64_t now_ms)
{
	return !(excluded & UINT32_C(1) << i) && b->down_until_ms[i] <= now_ms;
}

static size_t pick_in_order(
	const struct balance *b, struct rotation *r, uint32_t excluded, int64_t now_ms)
{
	for (size_t k = 0; k < b->n; k++) {
		const size_t i = (r->turn + k) % b->n;

		if (!target_is_candidate(b, excluded, i, now_ms))
			continue;
		if (!b->failover)
			r->turn = (i + 1) % b->n;
		return i;
	}
	return SIZE_MAX;
}

/* Picks a target by smooth weighted round robin, as nginx does. */
static size_t pick_by_weight(
	const struct balance *b, struct rotation *r, uint32_t excluded, int64_t now_ms)
{
	size_t best = SIZE_MAX;
	int64_t total_weight = 0;

	for (size_t i = 0; i < b->n; i++) {
		if (b->weights[i] == 0 || !target_is_candidate(b, excluded, i, now_ms))
			continue;
		r->credits[i] += b->weights[i];
		total_weight += b->weights[i];
		if (best == SIZE_MAX || r->credits[i] > r->credits[best])
			best = i;
	}
	if (best != SIZE_MAX)
		r->credits[best] -= total_weight;
	return best;
}

static size_t target_pick(
	const struct balance *b, struct rotation *r, uint32_t excluded, int64_t now_ms)
{
	return b->weights ? pick_by_weight(b, r, excluded, now_ms)
			  : pick_in_order(b, r, excluded, now_ms);
}

static size_t rotation_pick(
	const struct balance *b, struct rotation *r, uint32_t excluded, int64_t now_ms)
{
	const size_t i = target_pick(b, r, excluded, now_ms);

	/* If all targets are down, try them anyway: at INT64_MAX, every down time has expired. */
	return i != SIZE_MAX ? i : target_pick(b, r, excluded, INT64_MAX);
}

size_t balance_pick(struct balance *b, uint32_t excluded, int64_t now_ms)
{
	return rotation_pick(b, &b->first, excluded, now_ms);
}

size_t balance_pick_retry(struct balance *b, uint32_t excluded, int64_t now_ms)
{
	return rotation_pick(b, b->failover ? &b->first : &b->retries, excluded, now_ms);
}

void balance_worked(struct balance *b, size_t target)
{
	b->down_until_ms[target] = 0;
	b->failures_in_row[target] = 0;
	if (b->failover)
		b->first.turn = target;
}

void balance_failed(struct balance *b, size_t target, int64_t now_ms)
{
	b->down_until_ms[target] = now_ms + DOWN_MS;
	if (b->failover && b->first.turn == target)
		b->first.turn = (target + 1) % b->n;
}

void balance_call_failed(struct balance *b, size_t target, int64_t now_ms)
{
	if (b->failures_in_row[target] < MAX_FAILURES_IN_ROW)
		b->failures_in_row[target]++;
	if (b->failover || b->failures_in_row[target] == MAX_FAILURES_IN_ROW)
		balance_failed(b, target, now_ms);
}
