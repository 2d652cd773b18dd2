/* Outlier ejection: takes a target (one URL of a backend) out of load balancing after consecutive
 * failures. Each target has a circuit breaker, and is ejected while that is not closed. After the
 * ejection time, a trial request decides whether the target returns. At most half of the targets
 * are ejected at once. */
#include "gateway/core/upstream/ejection.h"

#include <sys/param.h>

#include "gateway/core/contract/endpoint.h"
#include "lib/base/arena.h"

struct ejection {
	const struct contract_endpoint *endpoint;
	struct contract_breaker rule;
	size_t max_ejected;
	size_t n_ejected;
	/* Each target's consecutive failures. The count restarts when a target is ejected. */
	uint32_t failures[CONTRACT_MAX_TARGETS];
	struct breaker breakers[]; /* one for each target */
};

struct ejection *ejection_new(struct arena *a, const struct contract_endpoint *endpoint)
{
	struct ejection *e;
	size_t n_balanced = 0;

	if (!endpoint->ejection)
		return NULL;
	e = arena_alloc(a, sizeof(*e) + endpoint->n_urls * sizeof(*e->breakers));
	e->endpoint = endpoint;
	e->rule = (struct contract_breaker){ .in_a_row = endpoint->ejection->failures,
		.reset_ms = endpoint->ejection->seconds * 1000 };
	for (size_t i = 0; i < endpoint->n_urls; i++) {
		breaker_init(&e->breakers[i], &e->rule);
		n_balanced += endpoint_url_has_share(endpoint, i);
		/* A target starts with one failure, since it has not yet shown that it works. */
		e->failures[i] = endpoint_url_has_share(endpoint, i);
	}
	e->max_ejected = n_balanced / 2;
	return e;
}

static bool target_is_ejected(const struct ejection *e, size_t target)
{
	return e->breakers[target].state != BREAKER_CLOSED;
}

void ejection_inherit(struct ejection *e, const struct ejection *old)
{
	for (size_t i = 0; i < e->endpoint->n_urls; i++) {
		if (!endpoint_url_has_share(e->endpoint, i) ||
			(target_is_ejected(old, i) && e->n_ejected == e->max_ejected))
			continue;
		breaker_inherit(&e->breakers[i], &old->breakers[i]);
		e->failures[i] = old->failures[i];
		e->n_ejected += target_is_ejected(e, i);
	}
}

/* An ejected target is not skipped once a remaining target has failed more often in a row, because
 * the ejected one may then be the better choice. */
uint32_t ejection_skipped(const struct ejection *e, int64_t now_ms)
{
	uint32_t skipped = 0;
	uint32_t max_active_failures = 0;

	for (size_t i = 0; e->n_ejected > 0 && i < e->endpoint->n_urls; i++)
		if (!target_is_ejected(e, i))
			max_active_failures = MAX(max_active_failures, e->failures[i]);
	for (size_t i = 0; e->n_ejected > 0 && i < e->endpoint->n_urls; i++)
		if (breaker_refuses(&e->breakers[i], now_ms) &&
			max_active_failures <= MIN(e->failures[i], e->rule.in_a_row))
			skipped |= UINT32_C(1) << i;
	return skipped;
}

int64_t ejection_until_ms(const struct ejection *e, size_t target)
{
	return target_is_ejected(e, target) ? e->breakers[target].opened_ms + e->rule.reset_ms : 0;
}

bool ejection_attempt(struct ejection *e, size_t target, int64_t now_ms)
{
	bool is_due;

	(void)breaker_allows(&e->breakers[target], now_ms, &is_due);
	return target_is_ejected(e, target);
}

/* Records the outcome of an attempt, and returns how it has changed the target's ejection. */
enum ejection_change ejection_count(struct ejection *e, size_t target, enum breaker_outcome outcome,
	bool is_trial, int64_t now_ms)
{
	const bool was_ejected = target_is_ejected(e, target);

	if (outcome != BREAKER_NOTHING && (is_trial || !was_ejected))
		e->failures[target] = outcome == BREAKER_FAILURE ? e->failures[target] + 1 : 0;
	/* A call to an ejected target before its ejection has expired ends the ejection if it
	 * succeeds, but does not extend it if it fails. */
	is_trial &= outcome == BREAKER_SUCCESS || e->breakers[target].state == BREAKER_TRYING;
	if (!was_ejected && outcome == BREAKER_FAILURE && e->n_ejected == e->max_ejected)
		return EJECTION_UNCHANGED;
	breaker_tell(&e->breakers[target], outcome, is_trial, now_ms);
	if (target_is_ejected(e, target) == was_ejected)
		return was_ejected && is_trial && outcome == BREAKER_FAILURE ? EJECTION_RENEWED
									     : EJECTION_UNCHANGED;
	e->failures[target] = 0;
	e->n_ejected = was_ejected ? e->n_ejected - 1 : e->n_ejected + 1;
	return was_ejected ? EJECTION_ENDED : EJECTION_BEGUN;
}
