/* A circuit breaker: when too many calls failed, recently or in a row, none are made until it was
 * quiet for some time. Then one call is a trial. A trial that takes longer than the reset time
 * gives way to the next one, since its client may be stalling it. Pure.
 *
 * Every call that breaker_allows let through must be told of: failed, not failed, or without
 * outcome (the client went away).
 */
#ifndef GATEWAY_CORE_UPSTREAM_BREAKER_H
#define GATEWAY_CORE_UPSTREAM_BREAKER_H

#include <stdint.h>

#include "gateway/core/contract/contract.h"

enum breaker_state {
	BREAKER_CLOSED,
	BREAKER_OPEN,
	BREAKER_TRYING, /* one call is under way */
};

struct breaker_bucket {
	int64_t number; /* of the step of time it counts */
	uint32_t calls;
	uint32_t failures;
};

struct breaker {
	const struct contract_breaker *contract;
	enum breaker_state state;
	int64_t opened_ms; /* or when the last trial began */
	uint32_t in_a_row; /* failures since the last success */
	struct breaker_bucket buckets[CONTRACT_MAX_BUCKETS];
};

enum breaker_outcome {
	BREAKER_SUCCESS,
	BREAKER_FAILURE,
	BREAKER_NOTHING,
};

void breaker_init(struct breaker *b, const struct contract_breaker *contract);
void breaker_inherit(struct breaker *b, const struct breaker *old); /* of an earlier revision */
bool breaker_refuses(const struct breaker *b, int64_t now_ms);	    /* begins no trial */
bool breaker_allows(struct breaker *b, int64_t now_ms, bool *ret_is_trial);
/* Returns the seconds until the next trial, rounded up, and at least 1. */
uint32_t breaker_retry_after_s(const struct breaker *b, int64_t now_ms);
void breaker_tell(struct breaker *b, enum breaker_outcome outcome, bool is_trial, int64_t now_ms);

#endif
