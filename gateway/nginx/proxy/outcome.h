/* Reports how a call and its attempts went to the circuit breaker, to ejection and to the metrics.
 *
 * The breaker counts a call once, by its last attempt. Ejection counts each attempt, so that a
 * retry does not hide a failing backend. Both count a response when it begins, because a stream may
 * last for hours. The status of a gRPC call comes at its end, so such a call counts then, or as a
 * success if it is still open a second after its headers.
 *
 * A call that a `when` rule routes is neither counted nor refused. */
#ifndef GATEWAY_NGINX_PROXY_OUTCOME_H
#define GATEWAY_NGINX_PROXY_OUTCOME_H

#include "gateway/nginx/proxy/backends.h"

/* The state of one call. It must live in the request's arena, and only outcome.c writes to it. */
struct outcome {
	struct ctx *ctx;
	const struct contract_endpoint *endpoint;
	struct breaker *breaker;   /* NULL if none applies to the call */
	struct ejection *ejection; /* NULL if none applies to the call */
	size_t target;		   /* of the last attempt; an index into the endpoint's targets */
	ngx_event_t *stream_timer; /* NULL until a gRPC response has begun */
	bool call_awaits_count;	   /* the breaker has admitted the call, but not yet counted it */
	bool attempt_awaits_count; /* ejection has not yet counted the attempt */
	bool is_circuit_trial;	   /* the call tests a half-open circuit */
	bool is_target_trial;	   /* the attempt tests an ejected target */
	bool is_inconclusive;	   /* the client may have caused the last attempt's outcome */
};

void outcome_init(struct outcome *o, struct ctx *ctx, const struct health *health);

/* Asks the circuit breaker. Returns false if the call must not reach a backend. */
bool outcome_begin_call(struct outcome *o);

void outcome_begin_attempt(struct outcome *o, size_t target);

/* Records that the headers of a response have arrived. `is_final` is false if the response is
 * discarded for a retry. */
void outcome_begin_response(struct outcome *o, bool is_final);

/* Keeps ejection from counting the attempt, because only one of the target's addresses is down. */
void outcome_excuse_attempt(struct outcome *o);

/* Returns whether the client may have caused the outcome of the current attempt. */
bool outcome_is_inconclusive(const struct outcome *o);

/* Counts what is still uncounted of the attempt. `has_failed` means that it got no response. */
void outcome_end_attempt(struct outcome *o, bool has_failed);

/* Counts a call that gets the gateway's own error instead of a backend's response. A call without
 * any response is released when its request ends. */
void outcome_end_call(struct outcome *o);

#endif
