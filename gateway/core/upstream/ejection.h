/* Skips the targets of an endpoint that keep failing, with a circuit breaker for each. Pure.
 *
 * At most half of the targets that have a share of the requests are out.
 *
 * An ejected target is skipped only while the others do better. It gets trials before their time
 * while one of them has more failures in a row than it has had since its ejection, or more than the
 * rule allows.
 */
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

/* NULL if the endpoint has no ejection. Keeps a pointer to the endpoint. */
struct ejection *ejection_new(struct arena *a, const struct contract_endpoint *endpoint);

/* From the same targets in an earlier revision, as far as the new weights allow. */
void ejection_inherit(struct ejection *e, const struct ejection *old);

/* A bit for each target that should be picked only if no other is left. */
uint32_t ejection_skipped(const struct ejection *e, int64_t now_ms);

/* When the target's next trial is due; 0 if it is not out. */
int64_t ejection_until_ms(const struct ejection *e, size_t target);

/* An attempt at a target. Each needs one ejection_count. Returns true for a trial: the target is
 * out. */
bool ejection_attempt(struct ejection *e, size_t target, int64_t now_ms);
enum ejection_change ejection_count(struct ejection *e, size_t target, enum breaker_outcome outcome,
	bool is_trial, int64_t now_ms);

#endif
