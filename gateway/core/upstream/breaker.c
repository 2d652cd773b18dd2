#include "gateway/core/upstream/breaker.h"

void breaker_init(struct breaker *b, const struct contract_breaker *contract)
{
	*b = (struct breaker){ .contract = contract };
}

void breaker_inherit(struct breaker *b, const struct breaker *old)
{
	b->state = old->state;
	b->opened_ms = old->opened_ms;
	b->in_a_row = old->in_a_row;
	if (b->contract->window_ms == old->contract->window_ms &&
		b->contract->bucket_ms == old->contract->bucket_ms)
		memcpy(b->buckets, old->buckets, sizeof(b->buckets));
}

bool breaker_refuses(const struct breaker *b, int64_t now_ms)
{
	return b->state != BREAKER_CLOSED && now_ms - b->opened_ms < b->contract->reset_ms;
}

bool breaker_allows(struct breaker *b, int64_t now_ms, bool *ret_is_trial)
{
	*ret_is_trial = false;
	if (b->state == BREAKER_CLOSED)
		return true;
	if (breaker_refuses(b, now_ms))
		return false;
	b->opened_ms = now_ms;
	b->state = BREAKER_TRYING;
	*ret_is_trial = true;
	return true;
}

uint32_t breaker_retry_after_s(const struct breaker *b, int64_t now_ms)
{
	const int64_t left_ms = b->opened_ms + b->contract->reset_ms - now_ms;

	/* A trial that is under way may close the circuit at any moment. */
	if (b->state != BREAKER_OPEN || left_ms <= 0)
		return 1;
	return (uint32_t)((left_ms + 999) / 1000);
}

static void count(struct breaker *b, bool failed, int64_t now_ms)
{
	int64_t number = now_ms / b->contract->bucket_ms;
	uint32_t n = b->contract->window_ms / b->contract->bucket_ms;
	struct breaker_bucket *bucket = &b->buckets[number % n];

	if (bucket->number != number)
		*bucket = (struct breaker_bucket){ .number = number };
	bucket->calls++;
	bucket->failures += failed;
}

static bool is_too_much(const struct breaker *b, int64_t now_ms)
{
	int64_t number = now_ms / b->contract->bucket_ms;
	uint32_t n = b->contract->window_ms / b->contract->bucket_ms;
	uint64_t failures = 0;
	uint64_t calls = 0;

	for (uint32_t i = 0; i < n; i++) {
		if (b->buckets[i].number <= number - n)
			continue;
		calls += b->buckets[i].calls;
		failures += b->buckets[i].failures;
	}
	return calls >= b->contract->volume && failures * 100 > calls * b->contract->percent;
}

/* True if this outcome opens it. */
static bool outcome_add(struct breaker *b, bool failed, int64_t now_ms)
{
	if (b->contract->in_a_row > 0) {
		b->in_a_row = failed ? b->in_a_row + 1 : 0;
		return b->in_a_row >= b->contract->in_a_row;
	}
	count(b, failed, now_ms);
	return failed && is_too_much(b, now_ms);
}

static void after_trial(struct breaker *b, enum breaker_outcome outcome, int64_t now_ms)
{
	if (outcome == BREAKER_SUCCESS) {
		breaker_init(b, b->contract);
		return;
	}
	b->state = BREAKER_OPEN;
	/* Without an outcome the next call tries at once. */
	b->opened_ms = outcome == BREAKER_FAILURE ? now_ms : now_ms - b->contract->reset_ms;
}

/* Calls that began before it opened and end later say nothing. */
void breaker_tell(struct breaker *b, enum breaker_outcome outcome, bool is_trial, int64_t now_ms)
{
	if (is_trial && b->state != BREAKER_CLOSED) {
		after_trial(b, outcome, now_ms);
		return;
	}
	if (b->state != BREAKER_CLOSED || outcome == BREAKER_NOTHING)
		return;
	if (outcome_add(b, outcome == BREAKER_FAILURE, now_ms)) {
		b->state = BREAKER_OPEN;
		b->opened_ms = now_ms;
	}
}
