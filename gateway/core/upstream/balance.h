/* Which of an endpoint's targets gets the next request. Pure; one for each endpoint and worker.
 *
 * - Round robin begins with the first target.
 * - Failover begins with the target that worked last.
 * - Weights are smooth, as in nginx: 5, 1, 1 gives a a b a c a a. Weight 0 is never picked.
 *
 * A target that failed a moment ago is left out, unless all have failed.
 */
#ifndef GATEWAY_CORE_UPSTREAM_BALANCE_H
#define GATEWAY_CORE_UPSTREAM_BALANCE_H

#include "gateway/core/contract/contract.h"

struct balance {
	size_t n;
	bool failover;
	size_t turn;			       /* round robin: next; failover: the one that works */
	const uint32_t *weights;	       /* NULL: none */
	int64_t credits[CONTRACT_MAX_TARGETS]; /* with weights: the highest is next */
	int64_t down_until_ms[CONTRACT_MAX_TARGETS]; /* 0: did not fail */
};

/* Keeps a pointer to the endpoint's weights. */
void balance_init(struct balance *b, const struct contract_endpoint *e);

/* From the same targets in an earlier revision. */
void balance_inherit(struct balance *b, const struct balance *old);

/* The target to try, as an index into the endpoint's targets; SIZE_MAX if none is left. excluded
 * has a bit for each target that must not be picked. */
size_t balance_pick(struct balance *b, uint32_t excluded, int64_t now_ms);

void balance_worked(struct balance *b, size_t target);
void balance_failed(struct balance *b, size_t target, int64_t now_ms);

#endif
