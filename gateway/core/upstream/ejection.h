/* Outlier ejection: takes a target (one URL of an endpoint) out of load balancing after consecutive
 * failures. When the ejection time is over, a trial request decides whether the target returns. At
 * most half of the load-balanced targets are ejected at once.
 *
 * If a remaining target starts to fail too, an ejected one may be the better choice, so it gets its
 * trial early. That happens once the remaining target has more consecutive failures than the
 * configured threshold, or than the ejected target has had since its ejection. */
#ifndef GATEWAY_CORE_UPSTREAM_EJECTION_H
#define GATEWAY_CORE_UPSTREAM_EJECTION_H

#include "gateway/core/upstream/breaker.h"

struct ejection;

enum ejection_change {
	EJECTION_UNCHANGED,
	EJECTION_BEGUN,
	EJECTION_RENEWED, /* its trial has failed */
	EJECTION_ENDED,
};

/* Creates the state for an endpoint, to which it keeps a pointer. Returns NULL if the endpoint does
 * not use ejection. */
struct ejection *ejection_new(struct arena *a, const struct contract_endpoint *endpoint);

/* Copies the state of the same targets in an earlier revision, as far as the new weights allow. */
void ejection_inherit(struct ejection *e, const struct ejection *old);

/* Returns a bit for each target that should be picked only if no other is left. */
uint32_t ejection_skipped(const struct ejection *e, int64_t now_ms);

/* Returns when the target's next trial is due, or 0 if it is not ejected. */
int64_t ejection_until_ms(const struct ejection *e, size_t target);

/* Starts an attempt at a target, which must be followed by one ejection_count. Returns true if the
 * target is ejected, so that the attempt is a trial. */
bool ejection_attempt(struct ejection *e, size_t target, int64_t now_ms);
enum ejection_change ejection_count(struct ejection *e, size_t target, enum breaker_outcome outcome,
	bool is_trial, int64_t now_ms);

#endif
