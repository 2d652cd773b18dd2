/* Load balancing: chooses which of an endpoint's targets gets the next request. Each worker has one
 * balancer per endpoint. It does no I/O.
 *
 * - Round robin begins with the first target.
 * - Failover begins with the target that worked last.
 * - Weights are smooth, as in nginx: 5, 1, 1 gives a a b a c a a. Weight 0 is never picked.
 *
 * A target that is down is left out for a moment, unless all are down. Retries take turns of their
 * own, so that they do not change the targets' shares of first attempts.
 */
#ifndef GATEWAY_CORE_UPSTREAM_BALANCE_H
#define GATEWAY_CORE_UPSTREAM_BALANCE_H

#include "gateway/core/contract/contract.h"

struct rotation {
	size_t turn; /* the next target of round robin, or the active one of failover */
	int64_t credits[CONTRACT_MAX_TARGETS]; /* the current weights; the highest is picked */
};

struct balance {
	size_t n;
	bool failover;
	const uint32_t *weights; /* NULL if the targets have no weights */
	struct rotation first;
	struct rotation retries;		     /* unused with failover */
	int64_t down_until_ms[CONTRACT_MAX_TARGETS]; /* 0 unless the target has failed */
	uint8_t failures_in_row[CONTRACT_MAX_TARGETS];
};

/* Initialises a balancer, which keeps a pointer to the endpoint's weights. */
void balance_init(struct balance *b, const struct contract_endpoint *e);

/* Copies the state of an earlier revision's balancer for the same targets. */
void balance_inherit(struct balance *b, const struct balance *old);

/* These return the index of the target for a first attempt and for a retry, or SIZE_MAX if none is
 * left. `excluded` has a bit for each target that must not be picked. */
size_t balance_pick(struct balance *b, uint32_t excluded, int64_t now_ms);
size_t balance_pick_retry(struct balance *b, uint32_t excluded, int64_t now_ms);

void balance_worked(struct balance *b, size_t target);

/* Marks the target as down. */
void balance_failed(struct balance *b, size_t target, int64_t now_ms);

/* Records a call that the target has accepted, but has not responded to. The call itself may be the
 * cause, so outside failover the target is down only after three of them in a row. */
void balance_call_failed(struct balance *b, size_t target, int64_t now_ms);

#endif
