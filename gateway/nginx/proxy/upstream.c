/* The gateway's load balancer for nginx's upstream module. upstream_select picks a request's first
 * backend. nginx then calls peer_init once, and peer_get and peer_free around each attempt.
 *
 * Failures have three effects. The balancer briefly avoids a failed address or URL, outlier
 * ejection removes a URL that keeps failing, and the circuit breaker stops all requests to the
 * endpoint. outcome.c counts for the last two. A `when` rule, which routes by a header, bypasses
 * all three. */
#include "gateway/nginx/proxy/upstream.h"

#include "gateway/core/contract/endpoint.h"
#include "gateway/core/forward.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/delivery.h"
#include "gateway/nginx/body/hold.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/fetch/trust.h"
#include "gateway/nginx/overload/sockets.h"
#include "gateway/nginx/proxy/backend_login.h"
#include "gateway/nginx/proxy/backends.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/proxy/grpc.h"
#include "gateway/nginx/proxy/outcome.h"
#include "gateway/nginx/proxy/session.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/failure.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "gateway/nginx/telemetry/trace.h"
#include "lib/base/str.h"

enum {
	MIN_TRIES = 2, /* attempts at the addresses of a single target */
	MAX_TRIES = 3,
	MAX_HEAD_BYTES = 64 * 1024, /* the maximum size of a response's headers */
	MAX_REPEATED_BODY_BYTES = 64 * 1024,
	CONNECT_MS = 5000,
	/* The time to find an address that accepts a connection. */
	SEARCH_MS = MAX_TRIES * CONNECT_MS,
};

/* The state of one request across its attempts to reach a backend. A target is one of the
 * endpoint's URLs, and may resolve to several addresses. */
struct peer {
	struct ctx *ctx;
	struct apim *apim;
	const struct contract_endpoint *contract;
	struct health *health;
	struct outcome outcome;
	struct session *session; /* NULL without session affinity */
	struct vec login_names;	 /* the secret headers, which depend on the target */
	struct backend *backend;
	size_t target;		 /* an index into the endpoint's targets */
	uint32_t retries;	 /* the operation's, or else the endpoint's */
	uint32_t tried;		 /* a bit for each target */
	bool is_retry;		 /* the first target has failed */
	bool needs_next_target;	 /* the next attempt takes another target */
	bool has_bad_status;	 /* the response's status calls for a retry */
	bool awaits_miss;	 /* the call is admitted only if the cache has no response */
	bool restores_keepalive; /* nginx has turned it off for a refusal after a cache miss */
	struct remote remote;	 /* the address of this attempt */
	ngx_str_t name;		 /* that address as text, for nginx's log */
};

static struct peer *peer_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_UPSTREAM];
}

/* ---- what can be retried ---- */

static uint32_t retries_of(const struct verdict *v)
{
	const uint32_t attempts = v->operation ? v->operation->attempts : 0;

	return attempts > 0 ? attempts - 1 : v->endpoint->retries;
}

/* nginx applies the same rule after a failed connection. */
static bool method_may_be_repeated(const ngx_http_request_t *r)
{
	return !(r->method & (NGX_HTTP_POST | NGX_HTTP_PATCH | NGX_HTTP_LOCK));
}

ngx_int_t upstream_await_body(ngx_http_request_t *r, struct apim *m UNUSED, struct ctx *ctx)
{
	const struct verdict *v = &ctx->verdict;
	const off_t declared = r->headers_in.content_length_n;

	if (declared < 0 || declared > MAX_REPEATED_BODY_BYTES || r->request_body ||
		!method_may_be_repeated(r) || (retries_of(v) == 0 && !v->endpoint->failover))
		return NGX_OK;
	return body_wait_if_room(ctx);
}

/* ---- a request's target ---- */

static void target_set(struct peer *p, size_t i)
{
	const struct contract_target *t = &p->apim->contract->targets[p->contract->targets[i]];
	struct ctx *ctx = p->ctx;

	p->target = i;
	p->backend = &upstreams_of(p->apim)->backends[p->contract->targets[i]];
	ctx->target = t;
	ctx->verdict.host = verdict_preserves_host(&ctx->verdict, t, p->backend->is_service)
				    ? request_host(ctx->request)
				    : (struct span){ 0 };
	compat_request_target_set(
		ctx->request, verdict_backend_target(ctx->arena, &ctx->verdict, t));
}

static size_t target_balance(const struct peer *p, uint32_t excluded)
{
	const size_t i = p->session ? session_pick_target(p->session, excluded) : SIZE_MAX;
	struct balance *balance = &p->health->balance;

	if (i != SIZE_MAX)
		return i;
	return p->is_retry ? balance_pick_retry(balance, excluded, (int64_t)ngx_current_msec)
			   : balance_pick(balance, excluded, (int64_t)ngx_current_msec);
}

/* Picks a target that has an address and has not been tried. A matching `when` rule allows only its
 * own target. Ejected targets are the last resort. Returns false if none is left. */
static bool target_pick(struct peer *p)
{
	const struct contract_when *when = p->ctx->verdict.when;
	const int64_t now_ms = (int64_t)ngx_current_msec;
	const struct ejection *ejection = p->outcome.ejection;
	const uint32_t ejected = ejection ? ejection_skipped(ejection, now_ms) : 0;
	uint32_t excluded = p->tried;
	size_t i;

	for (i = 0; i < p->contract->n_urls; i++)
		if (upstreams_of(p->apim)->backends[p->contract->targets[i]].addresses.n == 0)
			excluded |= UINT32_C(1) << i;
	if (when)
		i = (excluded & (UINT32_C(1) << when->url)) ? SIZE_MAX : when->url;
	else
		i = target_balance(p, excluded | ejected);
	if (i == SIZE_MAX && ejected)
		i = target_balance(p, excluded);
	if (i == SIZE_MAX)
		return false;
	p->tried |= UINT32_C(1) << i;
	target_set(p, i);
	return true;
}

static enum protocol protocol_of(const struct ctx *ctx)
{
	if (ctx->is_grpc)
		return PROTOCOL_GRPC;
	return ctx->is_websocket ? PROTOCOL_WEBSOCKET : PROTOCOL_HTTP;
}

/* Returns the first target that may get the call. */
static size_t target_first(const struct peer *p)
{
	size_t i = 0;

	if (p->ctx->verdict.when)
		return p->ctx->verdict.when->url;
	while (i + 1 < p->contract->n_urls && !endpoint_url_has_share(p->contract, i))
		i++;
	return i;
}

/* Asks the circuit breaker, and picks the first target. Returns the refusal if there is none. */
static enum refusal_id peer_admit(struct peer *p)
{
	if (!outcome_begin_call(&p->outcome))
		return REFUSAL_CIRCUIT_OPEN;
	if (target_pick(p))
		return REFUSAL_NONE;
	const struct backend *b =
		&upstreams_of(p->apim)->backends[p->contract->targets[target_first(p)]];

	metrics_upstream_error(p->apim, UPSTREAM_NAME);
	failure_record_lookup(p->ctx, b->lookup.host, b->lookup_state);
	p->ctx->verdict.detail = p->ctx->failure.detail;
	return REFUSAL_BACKEND_NOT_RESOLVED;
}

/* A cached response needs no backend, so it must neither be refused by the breaker nor take a turn
 * of the balancer. nginx needs a target before it asks the cache, and gets a provisional one. */
static void peer_await_miss(struct peer *p)
{
	p->awaits_miss = true;
	target_set(p, target_first(p));
}

ngx_int_t upstream_select(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	const struct contract_endpoint *c = ctx->verdict.endpoint;
	struct backend *unresolved = backends_refresh(m, &ctx->verdict);
	struct peer *p = arena_alloc(ctx->arena, sizeof(*p));
	enum refusal_id refusal = REFUSAL_NONE;

	p->session = session_new(ctx, protocol_of(ctx));
	if (p->session && !unresolved)
		unresolved = session_refresh(p->session);
	if (unresolved) {
		request_wait(ctx, &unresolved->waiting);
		return NGX_AGAIN;
	}
	p->ctx = ctx;
	p->apim = m;
	p->contract = c;
	p->health =
		&upstreams_of(m)->endpoints[c - m->contract->endpoints].health[protocol_of(ctx)];
	outcome_init(&p->outcome, ctx, p->health);
	ctx->features[FEATURE_UPSTREAM] = p;
	ctx->sent_target = r->unparsed_uri;
	p->login_names = backend_login_names(ctx);
	if (ctx->verdict.kind == VERDICT_FORWARD && cache_has(ctx))
		peer_await_miss(p);
	else
		refusal = peer_admit(p);
	if (refusal)
		return request_fail(ctx, refusal);
	return backend_login_set(ctx, &p->login_names) ? NGX_OK : NGX_HTTP_INTERNAL_SERVER_ERROR;
}

ngx_int_t upstream_complete_refusal(ngx_http_request_t *r, struct ctx *ctx)
{
	struct peer *p = peer_of(ctx);

	if (!p || !ctx->refusal)
		return NGX_OK;
	outcome_end_call(&p->outcome);
	if (p->restores_keepalive)
		r->keepalive = 1;
	if (ctx->refusal != REFUSAL_CIRCUIT_OPEN)
		return NGX_OK;
	const char *wait_s = arena_printf(ctx->arena, "%u",
		breaker_retry_after_s(p->outcome.breaker, (int64_t)ngx_current_msec));

	return response_header_set(r, "Retry-After", span_of(wait_s)) ? NGX_OK : NGX_ERROR;
}

ngx_int_t upstream_add_cookie(ngx_http_request_t *r UNUSED, struct ctx *ctx)
{
	const struct peer *p = peer_of(ctx);

	return !p || !p->session || session_add_cookie(p->session) ? NGX_OK : NGX_ERROR;
}

void upstream_count_error(const struct ctx *ctx, enum upstream_error error)
{
	if (!peer_of(ctx)->outcome.is_inconclusive)
		metrics_upstream_error(peer_of(ctx)->apim, error);
}

/* ---- the interface of nginx' upstream ---- */

static struct idle_pool *peer_pool(const struct peer *p)
{
	return p->ctx->is_grpc ? &p->backend->idle_grpc : &p->backend->idle;
}

/* Writes the request anew if its backend has changed, because the host, path and credentials may
 * differ. */
static bool request_follow_target(struct peer *p, const struct backend *before)
{
	return p->backend == before || (backend_login_set(p->ctx, &p->login_names) &&
					       compat_upstream_request_rebuild(p->ctx->request));
}

static bool peer_take_next(struct peer *p)
{
	const struct backend *before = p->backend;

	p->is_retry = true;
	if (!target_pick(p)) {
		p->tried = 0; /* all targets were tried, so start over */
		(void)target_pick(p);
	}
	return request_follow_target(p, before);
}

/* Admits a call for which the cache has no response. Returns false if it must fail. */
static bool peer_admit_miss(struct peer *p)
{
	const struct backend *provisional = p->backend;
	struct ctx *ctx = p->ctx;

	ctx->error = peer_admit(p);
	if (!ctx->error)
		return request_follow_target(p, provisional);
	ctx->target = NULL;
	p->restores_keepalive = ctx->request->keepalive;
	return false;
}

/* Chooses the target and address when nginx begins an attempt. Returns NGX_DONE if an idle
 * connection is reused, and NGX_OK if nginx must connect. */
static ngx_int_t peer_get(ngx_peer_connection_t *pc, void *data)
{
	struct peer *p = data;
	struct remote *to = &p->remote;

	pc->connection = NULL;
	if (!compat_upstream_begin_attempt(p->ctx->request))
		return NGX_ERROR;
	if (p->needs_next_target && !peer_take_next(p))
		return NGX_BUSY;
	/* The backend's Service may have vanished since the target was chosen. */
	if (p->backend->addresses.n == 0) {
		failure_record_lookup(p->ctx, p->backend->lookup.host, p->backend->lookup_state);
		return NGX_BUSY;
	}
	p->ctx->failure = (struct backend_failure){ 0 };
	/* A retry takes another target, unless peer_free finds that this one is not to blame. */
	p->needs_next_target = true;
	p->has_bad_status = false;
	outcome_begin_attempt(&p->outcome, p->target);
	compat_upstream_tls_set(p->ctx->request, p->ctx->target->tls);
	trace_backend_begins(p->ctx);
	if (p->session)
		to->address =
			*session_pick_address(p->session, &p->backend->addresses, &to->address);
	else
		to->address =
			*addresses_pick(&p->backend->addresses, protocol_of(p->ctx), &to->address);
	pc->connection = idle_take(peer_pool(p), pc->log, to);
	pc->cached = pc->connection != NULL;
	if (!pc->cached)
		to->text_len = ngx_sock_ntop(&to->address.socket.sockaddr, to->address.len,
			to->text, sizeof(to->text), 1);
	p->name = (ngx_str_t){ to->text_len, to->text };
	pc->sockaddr = &to->address.socket.sockaddr;
	pc->socklen = to->address.len;
	pc->name = &p->name;
	return pc->cached ? NGX_DONE : NGX_OK;
}

/* Marks the attempt's address as failed. The target itself fails only when it has no other address.
 * A connection that was not accepted is retried at another address, unless the operation sets its
 * own number of attempts. */
static void address_fail(struct peer *p, ngx_peer_connection_t *pc)
{
	const struct verdict *v = &p->ctx->verdict;
	const ngx_connection_t *c = pc->connection;
	const bool was_connected = c && p->ctx->request->upstream->request_sent;
	const int64_t now_ms = (int64_t)ngx_current_msec;
	bool has_other_address;

	if (p->session)
		session_fail(p->session, was_connected && p->ctx->backend_has_timed_out);
	backend_expire(p->backend);
	has_other_address = addresses_failed(
		&p->backend->addresses, protocol_of(p->ctx), &p->remote.address, was_connected);
	if (!has_other_address) {
		if (was_connected)
			balance_call_failed(&p->health->balance, p->target, now_ms);
		else
			balance_failed(&p->health->balance, p->target, now_ms);
		return;
	}
	if (p->ctx->request->upstream->request_sent)
		return;
	outcome_excuse_attempt(&p->outcome);
	if ((v->operation && v->operation->attempts > 0) ||
		ngx_current_msec - pc->start_time >= SEARCH_MS)
		return;
	p->needs_next_target = false;
	/* Give this attempt back, so that a dead address does not use up another target's try. */
	if (pc->tries < p->contract->n_urls)
		pc->tries++;
}

/* Moves a reusable connection to the pool. Clearing the pointer keeps nginx from closing it. */
static void connection_release(struct peer *p, ngx_peer_connection_t *pc, ngx_uint_t state)
{
	const ngx_http_upstream_t *u = p->ctx->request->upstream;
	ngx_uint_t status = u->headers_in.status_n;

	if (state & NGX_PEER_FAILED) {
		if (p->has_bad_status) /* nginx closes the connection before it retries */
			connection_prepare_close(pc->connection);
		return;
	}
	if (!u->keepalive || !u->request_body_sent)
		return;
	if (p->ctx->is_grpc)
		status = grpc_http_status(p->ctx, status);
	if (!pc->cached)
		p->remote.handshake_ms = pc->connection->ssl ? u->state->connect_time : 0;
	if (idle_put(peer_pool(p), pc->connection, &p->remote, status))
		pc->connection = NULL;
}

static bool connection_has_ended(const ngx_connection_t *c)
{
	return c->read->timedout || c->write->timedout || c->read->eof || c->read->error;
}

/* nginx does not report an attempt as failed once its response has begun. */
static bool response_may_be_cut(const struct ctx *ctx, const ngx_connection_t *c)
{
	return c && (connection_has_ended(c) || ctx->failure.message.n > 0);
}

/* Runs when nginx ends an attempt. It records the outcome, adjusts the remaining tries, and keeps a
 * reusable connection. */
static void peer_free(ngx_peer_connection_t *pc, void *data, ngx_uint_t state)
{
	struct peer *p = data;
	const ngx_http_upstream_t *u = p->ctx->request->upstream;
	ngx_connection_t *c = pc->connection;
	const ngx_connection_t *client = p->ctx->request->connection;
	const bool has_timed_out = c && (c->read->timedout || c->write->timedout);
	const bool has_failed = (state & NGX_PEER_FAILED) && !p->has_bad_status;
	const bool is_inconclusive = outcome_is_inconclusive(&p->outcome);

	trace_backend_ends(p->ctx);
	p->ctx->backend_has_timed_out = has_timed_out;
	p->ctx->client_was_connected = !client->error && !client->timedout;
	p->ctx->upload_was_refused =
		c && is_inconclusive && !p->ctx->is_grpc && !connection_has_ended(c);
	if (p->has_bad_status && (state & NGX_PEER_FAILED))
		failure_record_status(p->ctx);
	else if (!p->ctx->failure.detail && (has_failed || response_may_be_cut(p->ctx, c)))
		failure_record(p->ctx);
	delivery_end_attempt(p->ctx);
	if (pc->tries > 0)
		pc->tries--;
	/* The backend may still be processing the request, so retry only if that is configured. */
	if (has_timed_out && u->request_sent && p->retries == 0 && !p->contract->failover)
		pc->tries = 0;
	/* A bad status concerns only its own call, except with failover. */
	if (p->has_bad_status && p->contract->failover) {
		if (!is_inconclusive)
			balance_failed(&p->health->balance, p->target, (int64_t)ngx_current_msec);
	} else if (!has_failed) {
		if (u->headers_in.status_n != 0) /* else the client went away */
			balance_worked(&p->health->balance, p->target);
	} else if (pc->cached && !has_timed_out) {
		/* A closed idle connection does not mean that the target has failed. */
		p->needs_next_target = false;
	} else if (!is_inconclusive) {
		address_fail(p, pc);
	}
	outcome_end_attempt(&p->outcome, has_failed);
	if (c)
		connection_release(p, pc, state);
}

/* Sets the client certificate and the verification of the backend. It is installed as set_session,
 * which nginx calls just before the TLS handshake. */
static ngx_int_t peer_before_handshake(ngx_peer_connection_t *pc, void *data)
{
	const struct peer *p = data;

	if (p->backend->certificate &&
		!client_certificate_use(p->backend->certificate, pc->connection->ssl->connection))
		return NGX_ERROR;
	return trust_expect_target(p->apim, pc->connection->ssl->connection, p->ctx->target,
		       p->backend->lookup.host)
		       ? NGX_OK
		       : NGX_ERROR;
}

/* Sessions are not resumed: some backends fail the handshake if one is offered. */
static void peer_save_session(ngx_peer_connection_t *pc, void *data)
{
	(void)pc;
	(void)data;
}

static bool status_can_be_retried(const struct peer *p)
{
	const ngx_http_request_t *r = p->ctx->request;

	/* A body that was streamed is no longer available. */
	if (!method_may_be_repeated(r) || r->request_body_no_buffering)
		return false;
	/* The last attempt's response is passed on despite its status, except with failover. */
	return r->upstream->peer.tries > 1 || p->contract->failover;
}

/* Returns whether the response goes to the client. If not, nginx tries the next target, or responds
 * with 502 if there is none. */
static bool response_is_accepted(ngx_http_request_t *r)
{
	struct peer *p = peer_of(ctx_get(r));
	const ngx_uint_t status = r->upstream->headers_in.status_n;
	const struct contract_endpoint *c = p->contract;

	if (!r->upstream->peer.cached)
		socket_limit_receive_buffer(r->upstream->peer.connection->fd);
	addresses_worked(&p->backend->addresses, protocol_of(p->ctx), &p->remote.address);
	p->has_bad_status =
		(c->failover && status >= 501 && status <= 504) ||
		(p->retries > 0 &&
			contract_codes_have(
				retry_codes_of(verdict_traffic(&p->ctx->verdict), c), status));
	const bool is_accepted = !p->has_bad_status || !status_can_be_retried(p);

	if (p->has_bad_status && p->session)
		session_fail(p->session, !c->failover);
	/* From now on the read timeout ends a quiet stream, and the client may just listen. */
	if (is_accepted && p->ctx->is_grpc && r->reading_body)
		compat_http2_body_timeout_set(r, p->ctx->arena, NGX_MAX_INT32_VALUE);
	outcome_begin_response(&p->outcome, is_accepted);
	return is_accepted;
}

/* Returns a larger size for the buffer of response headers, or 0 if it cannot grow. It reserves
 * three times that size, because nginx keeps the headers as received, as parsed and as sent. */
static size_t head_grow(ngx_http_request_t *r, size_t bytes)
{
	const size_t larger = ngx_min(4 * bytes, MAX_HEAD_BYTES);

	return larger > bytes && body_hold(ctx_get(r), 3 * larger) ? larger : 0;
}

/* Sets the request's attempts and timeouts. The operation's settings override the endpoint's. */
static void peer_configure(struct peer *p, ngx_http_upstream_t *u)
{
	const struct contract_operation *op = p->ctx->verdict.operation;
	const struct contract_endpoint *c = p->contract;
	const uint32_t attempts = op ? op->attempts : 0;
	const uint32_t timeout_ms = op && op->timeout_ms > 0 ? op->timeout_ms : c->timeout_ms;
	const size_t n_targets = p->ctx->verdict.when ? 1 : c->n_urls;
	ngx_http_upstream_conf_t *conf;

	p->retries = retries_of(&p->ctx->verdict);
	u->peer.tries = attempts > 0 ? attempts : n_targets + c->retries;
	/* A single target without retries gets one try for each address, within fixed bounds. */
	if (u->peer.tries == 1 && attempts == 0)
		u->peer.tries = ngx_min(ngx_max(p->backend->addresses.n, MIN_TRIES), MAX_TRIES);
	/* Without overrides, the request can share the settings of nginx.conf. */
	if (timeout_ms == 0 && p->retries == 0 && !c->failover)
		return;
	conf = compat_upstream_conf_copy(p->ctx->request, p->ctx->arena);
	if (timeout_ms > 0) {
		conf->connect_timeout = ngx_min(timeout_ms, CONNECT_MS);
		conf->send_timeout = conf->read_timeout = timeout_ms;
		/* While a stream is open and has no response, nginx times only the client. */
		if (p->ctx->is_grpc)
			compat_http2_body_timeout_set(p->ctx->request, p->ctx->arena, timeout_ms);
	}
	/* nginx sees a response that response_is_accepted rejects as an invalid header. */
	if (p->retries > 0 || c->failover)
		conf->next_upstream |= NGX_HTTP_UPSTREAM_FT_INVALID_HEADER;
}

static ngx_int_t peer_init(ngx_http_request_t *r, ngx_http_upstream_srv_conf_t *us)
{
	const struct ctx *ctx = ctx_get(r);
	struct peer *p = ctx ? peer_of(ctx) : NULL;
	ngx_http_upstream_t *u = r->upstream;

	(void)us;
	if (!p || (p->awaits_miss && !peer_admit_miss(p)) ||
		(r->cache && !cache_forward_conditions(r)) ||
		(hold_has_become_stream(ctx) && !compat_upstream_stream_body(r)))
		return NGX_ERROR;
	compat_upstream_intercept(r, response_is_accepted, head_grow);
	u->peer.data = p;
	u->peer.get = peer_get;
	u->peer.free = peer_free;
	u->peer.set_session = peer_before_handshake;
	u->peer.save_session = peer_save_session;
	peer_configure(p, u);
	return NGX_OK;
}

static ngx_int_t init_upstream(ngx_conf_t *cf, ngx_http_upstream_srv_conf_t *us)
{
	(void)cf;
	us->peer.init = peer_init;
	return NGX_OK;
}

char *upstream_directive(ngx_conf_t *cf, ngx_command_t *cmd, void *conf)
{
	ngx_http_upstream_srv_conf_t *us =
		ngx_http_conf_get_module_srv_conf(cf, ngx_http_upstream_module);

	(void)cmd;
	(void)conf;
	us->peer.init_upstream = init_upstream;
	us->flags = NGX_HTTP_UPSTREAM_CREATE;
	return NGX_CONF_OK;
}
