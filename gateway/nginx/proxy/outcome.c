#include "gateway/nginx/proxy/outcome.h"

#include "gateway/core/contract/endpoint.h"
#include "gateway/nginx/proxy/grpc.h"
#include "gateway/nginx/telemetry/metrics.h"

enum {
	GRPC_SUCCESS_MS =
		1000, /* a call that is open for this long after its headers has succeeded */
};

void outcome_init(struct outcome *o, struct ctx *ctx, const struct health *health)
{
	*o = (struct outcome){ .ctx = ctx, .endpoint = ctx->verdict.endpoint };
	if (ctx->verdict.when)
		return;
	o->breaker = health->breaker;
	o->ejection = health->ejection;
}

/* A backend may give up on a body that comes too slowly or is too large for it, and on a call whose
 * deadline has passed. A backend that stops reading has failed. */
bool outcome_is_inconclusive(const struct outcome *o)
{
	ngx_http_request_t *r = o->ctx->request;
	const ngx_connection_t *c = r->upstream->peer.connection;
	const bool has_body = r->headers_in.content_length_n > 0 || r->headers_in.chunked;

	if (!c || !r->upstream->request_sent || c->write->timedout)
		return false;
	return (has_body && !r->upstream->request_body_sent) ||
	       (o->ctx->is_grpc && grpc_deadline_has_passed(r));
}

/* ---- the circuit breaker ---- */

static void call_count(struct outcome *o, enum breaker_outcome result)
{
	if (!o->call_awaits_count)
		return;
	o->call_awaits_count = false;
	breaker_tell(o->breaker, result, o->is_circuit_trial, (int64_t)ngx_current_msec);
}

/* Counts the call by the status of its final response, which is 0 if that is not HTTP. */
static void call_count_status(struct outcome *o, ngx_uint_t status)
{
	if (!o->call_awaits_count)
		return;
	if (status != 0 && !contract_codes_have(&o->endpoint->breaker->codes, status))
		call_count(o, BREAKER_SUCCESS);
	else
		call_count(o, outcome_is_inconclusive(o) ? BREAKER_NOTHING : BREAKER_FAILURE);
}

static bool refusal_blames_backend(enum refusal_id r)
{
	return r == REFUSAL_BACKEND_NOT_RESOLVED || r == REFUSAL_BACKEND_FAILED ||
	       r == REFUSAL_BACKEND_TIMEOUT || r == REFUSAL_ENDPOINT_TIMEOUT;
}

void outcome_end_call(struct outcome *o)
{
	const bool has_failed = refusal_blames_backend(o->ctx->refusal) && !o->is_inconclusive;

	call_count(o, has_failed ? BREAKER_FAILURE : BREAKER_NOTHING);
}

static void request_end(void *outcome)
{
	outcome_end_call(outcome);
}

bool outcome_begin_call(struct outcome *o)
{
	if (!o->breaker)
		return true;
	if (!breaker_allows(o->breaker, (int64_t)ngx_current_msec, &o->is_circuit_trial))
		return false;
	o->call_awaits_count = true;
	arena_defer(o->ctx->arena, request_end, o);
	return true;
}

/* ---- ejection ---- */

static void attempt_count(struct outcome *o, enum breaker_outcome result)
{
	if (!o->attempt_awaits_count)
		return;
	o->attempt_awaits_count = false;
	const enum ejection_change change = ejection_count(
		o->ejection, o->target, result, o->is_target_trial, (int64_t)ngx_current_msec);

	if (change == EJECTION_UNCHANGED)
		return;
	if (change != EJECTION_ENDED)
		o->ctx->ejected = o->ctx->target->url;
	backends_report(o->ctx->apim, o->endpoint, o->target, change);
}

/* Counts the attempt by its status, which is 0 if it got no response. */
static void attempt_count_status(struct outcome *o, ngx_uint_t status)
{
	if (status > 0 && status < NGX_HTTP_INTERNAL_SERVER_ERROR)
		attempt_count(o, BREAKER_SUCCESS);
	else
		attempt_count(o, outcome_is_inconclusive(o) ? BREAKER_NOTHING : BREAKER_FAILURE);
}

void outcome_begin_attempt(struct outcome *o, size_t target)
{
	o->target = target;
	if (!o->ejection)
		return;
	o->attempt_awaits_count = true;
	o->is_target_trial = ejection_attempt(o->ejection, target, (int64_t)ngx_current_msec);
}

void outcome_excuse_attempt(struct outcome *o)
{
	attempt_count(o, BREAKER_NOTHING);
}

/* ---- responses ---- */

static void stream_succeed(ngx_event_t *timer)
{
	attempt_count(timer->data, BREAKER_SUCCESS);
	call_count(timer->data, BREAKER_SUCCESS);
}

void outcome_begin_response(struct outcome *o, bool is_final)
{
	const ngx_uint_t status = o->ctx->request->upstream->headers_in.status_n;

	if (!o->call_awaits_count && !o->attempt_awaits_count)
		return;
	if (o->ctx->is_grpc && is_final && status == NGX_HTTP_OK) {
		o->stream_timer = arena_alloc(o->ctx->arena, sizeof(*o->stream_timer));
		*o->stream_timer = (ngx_event_t){
			.handler = stream_succeed, .data = o, .log = ngx_cycle->log, .cancelable = 1
		};
		ngx_add_timer(o->stream_timer, GRPC_SUCCESS_MS);
		return;
	}
	attempt_count_status(o, status);
	if (is_final)
		call_count_status(o, status);
}

void outcome_end_attempt(struct outcome *o, bool has_failed)
{
	const ngx_http_upstream_t *u = o->ctx->request->upstream;
	const ngx_connection_t *c = u->peer.connection;
	ngx_uint_t status = has_failed ? 0 : u->headers_in.status_n;

	o->is_inconclusive = outcome_is_inconclusive(o);
	if (status != 0 && o->ctx->is_grpc)
		status = grpc_http_status(o->ctx, status);
	if (o->stream_timer && o->stream_timer->timer_set) {
		ngx_del_timer(o->stream_timer);
		call_count_status(o, status);
	}
	if (!endpoint_is_metered(o->endpoint))
		return;
	/* A reused connection that fails without a timeout was probably closed while idle. */
	const bool was_stale = u->peer.cached && c && !c->read->timedout;

	/* Count each response, and each failure for which the backend is to blame. */
	if (has_failed ? o->is_inconclusive || was_stale : status == 0) {
		attempt_count(o, BREAKER_NOTHING);
		return;
	}
	attempt_count_status(o, status);
	metrics_backend(o->ctx->apim, o->ctx->target, status, ngx_current_msec - u->start_time);
}
