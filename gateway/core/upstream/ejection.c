#include "gateway/core/upstream/ejection.h"

#include <sys/param.h>

#include "gateway/core/contract/endpoint.h"
#include "lib/base/arena.h"

struct ejection {
	const struct contract_endpoint *endpoint;
	struct contract_breaker rule;
	size_t most_out;
	size_t n_out;
	/* Failures in a row. An ejected target counts from its ejection. */
	uint32_t failures[CONTRACT_MAX_TARGETS];
	struct breaker breakers[]; /* one for each target */
};

struct ejection *ejection_new(struct arena *a, const struct contract_endpoint *endpoint)
{
	struct ejection *e;
	size_t n_shares = 0;

	if (!endpoint->ejection)
		return NULL;
	e = arena_alloc(a, sizeof(*e) + endpoint->n_urls * sizeof(*e->breakers));
	e->endpoint = endpoint;
	e->rule = (struct contract_breaker){ .in_a_row = endpoint->ejection->failures,
		.reset_ms = endpoint->ejection->seconds * 1000 };
	for (size_t i = 0; i < endpoint->n_urls; i++) {
		breaker_init(&e->breakers[i], &e->rule);
		n_shares += endpoint_url_has_share(endpoint, i);
		e->failures[i] = endpoint_url_has_share(endpoint, i); /* until it has succeeded */
	}
	e->most_out = n_shares / 2;
	return e;
}

static bool target_is_out(const struct ejection *e, size_t target)
{
	return e->breakers[target].state != BREAKER_CLOSED;
}

void ejection_inherit(struct ejection *e, const struct ejection *old)
{
	for (size_t i = 0; i < e->endpoint->n_urls; i++) {
		if (!endpoint_url_has_share(e->endpoint, i) ||
			(target_is_out(old, i) && e->n_out == e->most_out))
			continue;
		breaker_inherit(&e->breakers[i], &old->breakers[i]);
		e->failures[i] = old->failures[i];
		e->n_out += target_is_out(e, i);
	}
}

uint32_t ejection_skipped(const struct ejection *e, int64_t now_ms)
{
	uint32_t skipped = 0;
	uint32_t worst = 0;

	for (size_t i = 0; e->n_out > 0 && i < e->endpoint->n_urls; i++)
		if (!target_is_out(e, i))
			worst = MAX(worst, e->failures[i]);
	for (size_t i = 0; e->n_out > 0 && i < e->endpoint->n_urls; i++)
		if (breaker_refuses(&e->breakers[i], now_ms) &&
			worst <= MIN(e->failures[i], e->rule.in_a_row))
			skipped |= UINT32_C(1) << i;
	return skipped;
}

int64_t ejection_until_ms(const struct ejection *e, size_t target)
{
	return target_is_out(e, target) ? e->breakers[target].opened_ms + e->rule.reset_ms : 0;
}

bool ejection_attempt(struct ejection *e, size_t target, int64_t now_ms)
{
	bool is_due;

	(void)breaker_allows(&e->breakers[target], now_ms, &is_due);
	return target_is_out(e, target);
}

enum ejection_change ejection_count(struct ejection *e, size_t target, enum breaker_outcome outcome,
	bool is_trial, int64_t now_ms)
{
	const bool was_out = target_is_out(e, target);

	if (outcome != BREAKER_NOTHING && (is_trial || !was_out))
		e->failures[target] = outcome == BREAKER_FAILURE ? e->failures[target] + 1 : 0;
	/* A trial before its time can end the ejection, but does not renew it. */
	is_trial &= outcome == BREAKER_SUCCESS || e->breakers[target].state == BREAKER_TRYING;
	if (!was_out && outcome == BREAKER_FAILURE && e->n_out == e->most_out)
		return EJECTION_UNCHANGED;
	breaker_tell(&e->breakers[target], outcome, is_trial, now_ms);
	if (target_is_out(e, target) == was_out)
		return was_out && is_trial && outcome == BREAKER_FAILURE ? EJECTION_RENEWED
									 : EJECTION_UNCHANGED;
	e->failures[target] = 0;
	e->n_out = was_out ? e->n_out - 1 : e->n_out + 1;
	return was_out ? EJECTION_ENDED : EJECTION_BEGUN;
}
