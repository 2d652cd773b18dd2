#include "gateway/nginx/log.h"

#include <limits.h>

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/mcp/exchange.h"
#include "gateway/nginx/client/drain.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/limit/meter.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/proxy/grpc.h"
#include "gateway/nginx/telemetry/causes.h"
#include "gateway/nginx/telemetry/flush.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "gateway/nginx/telemetry/trace.h"
#include "gateway/nginx/telemetry/usage.h"
#include "gateway/shared/text.h"

enum {
	LONGEST_PATH = 1024,
	LONGEST_NAME = 256,
};

static void log_flush(void);

static char waiting[PIPE_BUF];
static size_t n_waiting;
static struct flush later = { .write = log_flush, .period_ms = 200 };

/* ---- writing ---- */

/* A pipe whose reader stalls would stop the worker in write(). Other processes have the same pipe
 * and may want to wait, so it is opened again for this one. Not a file: its position would be lost.
 */
static void stop_blocking(int fd)
{
	struct stat st;
	char path[32];
	int own;

	if (fstat(fd, &st) != 0 || !S_ISFIFO(st.st_mode))
		return;
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	own = open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
	if (own < 0)
		return;
	(void)dup2(own, fd);
	(void)close(own);
}

void log_open(void)
{
	stop_blocking(STDOUT_FILENO);
	stop_blocking(STDERR_FILENO);
}

static size_t lines_in(const char *text, size_t n)
{
	size_t lines = 0;

	for (size_t i = 0; i < n; i++)
		lines += text[i] == '\n';
	return lines;
}

static void log_flush(void)
{
	size_t at = 0;

	while (at < n_waiting) {
		ssize_t n = write(STDOUT_FILENO, waiting + at, n_waiting - at);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			break;
		at += (size_t)n;
	}
	if (at < n_waiting)
		metrics_lines_lost(apim_of_cycle((ngx_cycle_t *)(uintptr_t)ngx_cycle),
			lines_in(waiting + at, n_waiting - at));
	n_waiting = 0;
}

void log_stop(struct apim *m UNUSED)
{
	log_flush();
}

static void write_line(const char *line, size_t n)
{
	if (n_waiting + n > sizeof(waiting))
		log_flush();
	ngx_memcpy(waiting + n_waiting, line, n);
	n_waiting += n;
	flush_later(&later);
}

/* ---- one line ---- */

struct line {
	char *at;
	const char *end;
};

static inline void add(struct line *l, const char *s)
{
	l->at = text_add(l->at, l->end, s);
}

static inline void add_number(struct line *l, const char *key, uint64_t n)
{
	add(l, key);
	l->at = text_number(l->at, l->end, n);
}

static const char *bounded(const struct line *l, size_t most)
{
	return (size_t)(l->end - l->at) > most ? l->at + most : l->end;
}

/* The key comes with its comma, quotes and colon. */
static inline void add_text(struct line *l, const char *key, struct span s)
{
	if (s.n == 0)
		return;
	add(l, key);
	add(l, "\"");
	l->at = text_json(l->at, bounded(l, LONGEST_NAME), s);
	add(l, "\"");
}

/* Adds a text that is known to need no escaping. */
static inline void add_span(struct line *l, struct span s)
{
	if (s.n <= (size_t)(l->end - l->at))
		l->at = mempcpy(l->at, s.at, s.n);
}

/* The state has the keys that name each of the contract's APIs, and last those for no API. */
bool log_load(struct apim *m, struct err *err UNUSED)
{
	const struct contract *c = m->contract;
	struct span *names = arena_alloc(m->arena, (c->n_apis + 1) * sizeof(*names));

	for (size_t i = 0; i <= c->n_apis; i++) {
		char text[3 * LONGEST_NAME +
			  sizeof(",\"member\":\"\",\"api\":\"\",\"version\":\"\"")];
		struct line l = { text, text + sizeof(text) };

		add_text(&l, ",\"member\":", span_of(m->member->name));
		if (i < c->n_apis) {
			add_text(&l, ",\"api\":", span_of(c->apis[i].title));
			add_text(&l, ",\"version\":", span_of(c->apis[i].version));
		}
		names[i] = span_of(arena_dupn(m->arena, text, (size_t)(l.at - text)));
	}
	m->features[FEATURE_LOG] = names;
	return true;
}

static void add_time(struct line *l)
{
	static char text[sizeof("{\"time\":\"2026-11-23T12:00:00")];
	static time_t of;
	const ngx_time_t *now = ngx_timeofday();
	struct tm tm;

	if (now->sec != of)
		(void)strftime(text, sizeof(text), "{\"time\":\"%Y-%m-%dT%H:%M:%S",
			gmtime_r(&now->sec, &tm));
	of = now->sec;
	add_span(l, (struct span){ text, sizeof(text) - 1 });
	add_number(l, now->msec < 10 ? ".00" : now->msec < 100 ? ".0" : ".", now->msec);
	add(l, "Z\"");
}

/* Lower-case hex and dashes only: "00-…-…-01" (W3C Trace Context). Anything else is not logged. */
static bool is_traceparent(struct span s)
{
	if (s.n != 55 || s.at[2] != '-' || s.at[35] != '-' || s.at[52] != '-')
		return false;
	for (size_t i = 0; i < s.n; i++)
		if (s.at[i] == '\0' || !strchr("0123456789abcdef-", s.at[i]))
			return false;
	return true;
}

static void add_upstream(struct line *l, const ngx_http_request_t *r)
{
	if (!r->upstream_states || r->upstream_states->nelts == 0)
		return;
	add_number(l, ",\"upstream_ms\":", request_upstream_ms(r));
	if (r->upstream_states->nelts > 1)
		add_number(l, ",\"upstream_tries\":", r->upstream_states->nelts);
}

static void add_backend(struct line *l, const struct ctx *ctx)
{
	if (ctx->apim->contract->n_targets > 1 || ctx->verdict.endpoint->n_weights > 0)
		add_text(l, ",\"backend\":", span_of(ctx->target->url));
	if (ctx->ejected)
		add_text(l, ",\"ejected\":", span_of(ctx->ejected));
}

static void add_violations(
	struct line *l, const char *key, const struct ctx *ctx, const struct violations *list)
{
	if (list->n > 0)
		add_text(l, key, span_of(violations_text(ctx->arena, list)));
}

static void add_cost(struct line *l, struct cost cost)
{
	if (cost.source == COST_MISSING)
		add(l, ",\"cost_missing\":true");
	if (cost.source != COST_REPORTED && cost.source != COST_ESTIMATED)
		return;
	add_number(l, ",\"cost\":", (uint64_t)cost.amount);
	if (cost.source == COST_ESTIMATED)
		add(l, ",\"cost_estimated\":true");
}

static void add_verdict(struct line *l, const struct ctx *ctx)
{
	const struct span *api_names = ctx->apim->features[FEATURE_LOG];
	const struct contract *c = ctx->apim->contract;
	const struct verdict *v = &ctx->verdict;

	add_span(l, api_names[v->api ? (size_t)(v->api - c->apis) : c->n_apis]);
	if (v->operation)
		add_text(l, ",\"operation\":", span_of(v->operation->id));
	if (ctx->mcp && ctx->mcp->tool)
		add_text(l, ",\"tool\":", span_of(ctx->mcp->tool->name));
	add_text(l, ",\"issuer\":", v->issuer);
	add_text(l, ",\"user\":", v->subject);
	add_text(l, ",\"application\":",
		v->application.n > 0 ? v->application : v->refused_application);
	add_text(l, ",\"key_id\":", v->api_key_id.n > 0 ? v->api_key_id : v->key_id);
	if (v->sandbox)
		add(l, ",\"key_type\":\"SANDBOX\"");
	if (v->authorization && !v->authorization->is_skipped)
		add_number(l, ",\"authorization_ms\":", v->authorization->ms);
	add_cost(l, ctx->cost);
	if (ctx->fault != 0)
		add_number(l, ",\"fault\":", (uint64_t)ctx->fault);
	add_text(l, ",\"reason\":", span_of(ctx->reason));
	add_text(l, ",\"detail\":", span_of(v->detail));
	if (v->limit_name) {
		add_text(l, ",\"limit\":", span_of(v->limit_name));
		add_text(l, ",\"limit_key\":", span_of(v->limit_key));
	}
	add_violations(l, ",\"violations\":", ctx, &v->violations);
	add_violations(l, ",\"response_violations\":", ctx, &ctx->response_violations);
	if (ctx->id.n == 0)
		return;
	add(l, ",\"request_id\":\"");
	add_span(l, ctx->id); /* request_id admits only letters, digits, "-", "_" and "." */
	add(l, "\"");
	add_text(l, ",\"backend_request_id\":", ctx->backend_id);
}

/* Adds the keys for `learn`, and leaves room for the end of the line. */
static void add_causes(struct line *l, const struct ctx *ctx)
{
	const struct verdict *v = &ctx->verdict;
	const char *end = l->end - sizeof(",\"tls\":true}\n");

	if (v->repeated_lists.n > 0)
		l->at = repeated_lists_write(l->at, end, &v->repeated_lists);
	if (v->violations.n + ctx->response_violations.n > 0)
		l->at = causes_write(l->at, end, &v->violations, &ctx->response_violations);
}

static void add_request(struct line *l, ngx_http_request_t *r)
{
	struct span method = { (const char *)r->method_name.data, r->method_name.len };

	add_text(l, ",\"method\":", method);
	add(l, ",\"path\":\"");
	l->at = text_path(l->at, bounded(l, LONGEST_PATH), span_before(request_target(r), '?'));
	add(l, "\"");
}

static ngx_uint_t status_of(const ngx_http_request_t *r, const struct ctx *ctx)
{
	const ngx_uint_t sent = r->err_status ? r->err_status : r->headers_out.status;

	/* nginx has 499 or 0 here, as if the client had left. */
	if (ctx && ctx->is_terminated && (!r->header_sent || ctx->is_grpc))
		return NGX_HTTP_SERVICE_UNAVAILABLE;
	if (ctx && ctx->operation_status)
		return ctx->operation_status;
	return ctx && ctx->is_grpc ? grpc_http_status(ctx, sent) : sent;
}

static uint64_t duration_ms(const ngx_http_request_t *r)
{
	const ngx_time_t *now = ngx_timeofday();
	int64_t ms = (int64_t)(now->sec - r->start_sec) * 1000 + (int64_t)now->msec -
		     (int64_t)r->start_msec;

	return ms > 0 ? (uint64_t)ms : 0;
}

static size_t format(
	ngx_http_request_t *r, const struct ctx *ctx, ngx_uint_t status, char *to, size_t size)
{
	struct line l = { to, to + size };
	struct span trace;
	size_t n;

	add_time(&l);
	add_request(&l, r);
	add_number(&l, ",\"status\":", status);
	if (ctx && ctx->is_grpc && grpc_code(ctx) >= 0)
		add_number(&l, ",\"grpc_status\":", (uint64_t)grpc_code(ctx));
	add_number(&l, ",\"bytes\":", (uint64_t)ngx_max(r->connection->sent, 0));
	add_number(&l, ",\"ms\":", duration_ms(r));
	add_text(&l, ",\"client\":",
		ctx && ctx->client.n > 0 ? ctx->client : span_of_ngx(&r->connection->addr_text));
	add_text(&l, ",\"host\":", span_of_ngx(&r->headers_in.server));
	add_upstream(&l, r);
	if (ctx && ctx->target && r->upstream_states)
		add_backend(&l, ctx);
	if (ctx)
		add_verdict(&l, ctx);
	if (trace_of_log(ctx).n > 0)
		add_text(&l, ",\"traceparent\":", trace_of_log(ctx));
	else if (header_find(r, "traceparent", &trace, &n) && is_traceparent(trace))
		add_text(&l, ",\"traceparent\":", trace);
	if (ctx)
		add_causes(&l, ctx);
	add(&l, r->connection->ssl || r->http_version == NGX_HTTP_VERSION_20 ? ",\"tls\":true}\n"
									     : "}\n");
	return (size_t)(l.at - to);
}

/* Returns whether the client got a status, but not the whole body. r->out has unsent data. */
static bool response_is_cut(const ngx_http_request_t *r, const struct ctx *ctx)
{
	return (!ctx->has_whole_body || r->out) && r->header_sent && !r->header_only &&
	       r->headers_out.status != NGX_HTTP_SWITCHING_PROTOCOLS;
}

static void cut_record(struct ctx *ctx)
{
	if (ctx->has_whole_body || !ctx->client_was_connected) {
		ctx->reason = "client left during the response";
		return;
	}
	if (ctx->upload_was_refused) {
		ctx->reason = "request's body refused during the response";
		return;
	}
	ctx->is_broken_off = true;
	ctx->reason = ctx->backend_has_timed_out ? "backend timed out during the response"
						 : "backend failed during the response";
	ctx->verdict.detail = ctx->failure.detail;
}

/* Records that the worker's exit has ended the call, unless the client has the whole response. */
static void stop_record(struct ctx *ctx)
{
	const ngx_http_request_t *r = ctx->request;

	if (r->header_sent && !response_is_cut(r, ctx) &&
		r->headers_out.status != NGX_HTTP_SWITCHING_PROTOCOLS)
		return;
	ctx->is_terminated = true;
	ctx->reason = r->header_sent ? "gateway stopped during the response"
				     : "gateway stopped before the response";
}

/* Returns whether a gRPC call has failed only after its caller's deadline. The caller cancels the
 * call at that time too, and it is chance whether that or the backend's error arrives first. */
static bool call_has_missed_deadline(const struct ctx *ctx, ngx_uint_t status)
{
	return ctx->is_grpc && status >= NGX_HTTP_INTERNAL_SERVER_ERROR &&
	       compat_upstream_has_sent_request(ctx->request) &&
	       grpc_deadline_has_passed(ctx->request);
}

/* Returns the status that decides the refund, the usage record and the bill. It differs from the
 * log's if the server has cut off a response. An event stream has no end of its own, so a timeout
 * or a shutdown is its usual one. */
static ngx_uint_t outcome_of(const ngx_http_request_t *r, const struct ctx *ctx, ngx_uint_t status)
{
	const bool is_stopped = ctx->is_terminated && response_is_cut(r, ctx);

	if ((!ctx->is_broken_off && !is_stopped) || status >= NGX_HTTP_CLIENT_CLOSED_REQUEST)
		return status;
	if ((is_stopped || ctx->backend_has_timed_out) &&
		span_starts_nocase(span_of_ngx(&r->headers_out.content_type), "text/event-stream"))
		return status;
	if (is_stopped)
		return NGX_HTTP_SERVICE_UNAVAILABLE;
	return ctx->backend_has_timed_out ? NGX_HTTP_GATEWAY_TIME_OUT : NGX_HTTP_BAD_GATEWAY;
}

ngx_int_t log_request(ngx_http_request_t *r)
{
	static char line[PIPE_BUF]; /* on the stack it would be cleared each time */
	struct ctx *ctx = ctx_get(r);
	ngx_uint_t status, outcome;

	drain_prepare(r);
	if (ctx && ctx->is_quiet)
		return NGX_OK;
	if (ctx && compat_request_is_cut_by_shutdown(r))
		stop_record(ctx);
	if (ctx && response_is_cut(r, ctx) && !ctx->reason)
		cut_record(ctx);
	status = status_of(r, ctx);
	if (ctx && call_has_missed_deadline(ctx, status)) {
		status = NGX_HTTP_CLIENT_CLOSED_REQUEST;
		ctx->reason = "the caller's deadline has passed";
		ctx->fault = 0; /* or the bill would count the call as refused */
	}
	outcome = ctx ? outcome_of(r, ctx, status) : status;
	if (ctx && ctx->verdict.api && ctx->verdict.api->cost != COST_NOWHERE)
		meter_end(r, ctx);
	if (ctx) {
		counters_refund(r, ctx, outcome);
		counters_charge(r, apim_of(r), ctx);
	}
	metrics_request(apim_of(r), ctx, status, duration_ms(r));
	if (ctx) {
		usage_tell(r, apim_of(r), ctx, outcome, duration_ms(r));
		trace_end(r, apim_of(r), ctx, status);
	}
	cache_changed(apim_of(r), ctx, status);
	write_line(line, format(r, ctx, status, line, sizeof(line)));
	return NGX_OK;
}

void log_open_requests(struct apim *root)
{
	for (struct apim *m = root->next; m; m = m->next)
		for (ngx_queue_t *q = ngx_queue_head(&m->requests);
			q != ngx_queue_sentinel(&m->requests); q = ngx_queue_next(q)) {
			struct ctx *ctx = ngx_queue_data(q, struct ctx, of_revision);

			stop_record(ctx);
			(void)log_request(ctx->request);
		}
}
