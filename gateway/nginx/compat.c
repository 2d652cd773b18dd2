/* This file and its siblings compat_*.c contain all code that depends on nginx's internals, so that
 * only they need a review for a new nginx version. compat.h describes what each function does. The
 * comments here explain the behaviour of nginx that it relies on. */
#include "gateway/nginx/compat.h"

#include <linux/sockios.h>
#include <nginx.h>

#include "gateway/nginx/context.h"

#if nginx_version / 1000 != 1022 && nginx_version / 1000 != 1026
#error "the module supports nginx 1.22 and 1.26: compare each function of compat*.c with the new source, run the conformance tests, and add the version"
#endif

enum {
	MAX_INTERIM_BYTES = 256 * 1024,
};

/* ---- connections of clients ---- */

static void (*on_accepted)(ngx_connection_t *c, bool is_tls);

static void connection_init(ngx_connection_t *c)
{
	ngx_http_init_connection(c);
	if (!c->destroyed)
		on_accepted(c, ((const ngx_http_connection_t *)c->data)->ssl);
}

void compat_listeners_intercept(
	ngx_cycle_t *cycle, void (*accepted)(ngx_connection_t *c, bool is_tls))
{
	ngx_listening_t *listeners = cycle->listening.elts;

	on_accepted = accepted;
	for (ngx_uint_t i = 0; i < cycle->listening.nelts; i++)
		if (listeners[i].handler == ngx_http_init_connection)
			listeners[i].handler = connection_init;
}

void compat_tls_contexts_visit(
	ngx_cycle_t *cycle, void (*visit)(SSL_CTX *tls, void *arg), void *arg)
{
	const ngx_http_core_main_conf_t *http =
		ngx_http_cycle_get_module_main_conf(cycle, ngx_http_core_module);

	for (ngx_uint_t i = 0; http && i < http->servers.nelts; i++) {
		const ngx_http_core_srv_conf_t *server = ((void **)http->servers.elts)[i];
		const ngx_http_ssl_srv_conf_t *tls =
			ngx_http_get_module_srv_conf(server->ctx, ngx_http_ssl_module);

		if (tls->ssl.ctx)
			visit(tls->ssl.ctx, arg);
	}
}

/* With a shared session cache, nginx 1.23.2 and later encrypt tickets with keys of their own. */
void compat_ticket_rotation_stop(SSL_CTX *tls)
{
	(void)SSL_CTX_callback_ctrl(tls, SSL_CTRL_SET_TLSEXT_TICKET_KEY_CB, NULL);
}

ngx_event_handler_pt compat_read_handler_swap(ngx_connection_t *c, ngx_event_handler_pt handler)
{
	ngx_event_handler_pt before = c->read->handler;

	c->read->handler = handler;
	return before;
}

ngx_connection_t *compat_client_connection(const ngx_http_request_t *r)
{
	return r->stream ? r->stream->connection->connection : r->connection;
}

/* With HTTP/2, `idle` is always set. Only a connection without streams is reusable. */
bool compat_connection_is_idle(const ngx_connection_t *c, bool is_http2)
{
	return is_http2 ? c->reusable : c->idle;
}

/* ngx_http_v2_state_headers sends GOAWAY once this count reaches keepalive_requests. */
void compat_http2_end_after_next_request(ngx_connection_t *c)
{
	c->requests = NGX_MAX_INT32_VALUE;
}

/* An exiting worker does the same in ngx_close_idle_connections. */
void compat_http2_go_away(const ngx_http_request_t *r)
{
	ngx_connection_t *c = compat_client_connection(r);

	if (!r->stream || r->stream->connection->goaway || c->error)
		return;
	c->close = 1;
	c->read->handler(c->read);
}

/* ---- requests ---- */

/* nginx's internal status 494 (headers too large) has already become 400. Only lingering_close
 * reveals it, because ngx_http_special_response_handler clears that flag for every other cause of
 * 400. */
bool compat_headers_were_too_large(const ngx_http_request_t *r)
{
	return r->lingering_close;
}

bool compat_continue_suppress(ngx_http_request_t *r)
{
	if (!r->headers_in.expect || r->expect_tested)
		return false;
	r->expect_tested = 1;
	return true;
}

struct span compat_request_body_peek(const ngx_http_request_t *r)
{
	const off_t n = r->headers_in.content_length_n;

	/* Only an unread HTTP/1 body that has fully arrived with the headers is available. */
	if (n <= 0 || r->stream || r->request_body || r->header_in->last - r->header_in->pos < n)
		return (struct span){ 0 };
	return (struct span){ (const char *)r->header_in->pos, (size_t)n };
}

ngx_chain_t *compat_request_body_take(ngx_http_request_t *r)
{
	ngx_chain_t *in = r->request_body ? r->request_body->bufs : NULL;

	if (in)
		r->request_body->bufs = NULL;
	return in;
}

/* ngx_http_read_client_request_body does not set reading_body if a filter refuses the first bytes.
 * ngx_http_finalize_connection would close at once, or take the rest for the next request. */
void compat_request_body_abandon(ngx_http_request_t *r)
{
	if (r->reading_body || !r->request_body || r->request_body->rest <= 0)
		return;
	r->reading_body = 1;
	r->keepalive = 0;
}

/* Setting the deadline to now ends the lingering close, because nginx does not overwrite a deadline
 * that is already set. */
void compat_request_lingering_skip(ngx_http_request_t *r)
{
	r->lingering_time = ngx_time();
}

/* ---- what proxy_pass and grpc_pass send ---- */

void compat_request_body_set(ngx_http_request_t *r, ngx_chain_t *body)
{
	r->request_body->bufs = body;
}

/* proxy_pass and grpc_pass send unparsed_uri unchanged if their URL has no path. */
void compat_request_target_set(ngx_http_request_t *r, struct span target)
{
	r->unparsed_uri = span_to_ngx(target);
}

/* nginx repeats each method but POST, PATCH and LOCK, and forwards only r->method_name. */
void compat_request_mark_write(ngx_http_request_t *r)
{
	r->method = NGX_HTTP_PATCH;
}

void compat_request_line_set(ngx_http_request_t *r, enum method method, struct span target)
{
	static const ngx_uint_t methods[METHOD_OTHER] = { [METHOD_GET] = NGX_HTTP_GET,
		[METHOD_POST] = NGX_HTTP_POST,
		[METHOD_PUT] = NGX_HTTP_PUT,
		[METHOD_DELETE] = NGX_HTTP_DELETE,
		[METHOD_PATCH] = NGX_HTTP_PATCH,
		[METHOD_OPTIONS] = NGX_HTTP_OPTIONS };
	ngx_http_headers_in_t *in = &r->headers_in;

	r->method = methods[method] ? methods[method] : NGX_HTTP_UNKNOWN;
	r->method_name = span_to_ngx(span_of(method_name(method)));
	r->unparsed_uri = span_to_ngx(target);
	in->chunked = 0;
	in->if_match = in->if_none_match = in->if_modified_since = in->if_unmodified_since = NULL;
	in->range = in->if_range = NULL;
}

void compat_request_upgrade_drop(ngx_http_request_t *r)
{
	r->headers_in.upgrade = NULL;
}

/* Ends the request in the same way as ngx_shutdown_timer_handler. */
void compat_request_terminate(ngx_http_request_t *r)
{
	ngx_connection_t *c = r->connection;

	c->close = 1;
	c->error = 1;
	c->read->handler(c->read);
}

/* ngx_shutdown_timer_handler marks the connection as failed, although its socket is healthy. */
bool compat_request_is_cut_by_shutdown(const ngx_http_request_t *r)
{
	const ngx_connection_t *c = compat_client_connection(r);

	return ngx_exiting && c->error && !c->read->eof && !c->read->error && !c->write->error;
}

/* ---- the error log ---- */

/* ngx_log_error_core passes the unused rest of its buffer. */
struct span compat_log_message(const u_char *buf, size_t n)
{
	return (struct span){ (const char *)buf + n - NGX_MAX_ERROR_STR, NGX_MAX_ERROR_STR - n };
}

/* Returns the text behind the first occurrence of `mark`, or an empty span. */
static struct span text_behind(struct span text, const char *mark)
{
	const char *at = text.n > 0 ? memmem(text.at, text.n, mark, strlen(mark)) : NULL;

	return at ? span_from(text, (size_t)(at - text.at) + strlen(mark)) : span_of("");
}

/* The forms are "recv() failed (104: TEXT)" and "SSL_read() failed (SSL: error:0A00045C:SSL
 * routines::TEXT:more)". */
struct span compat_log_message_cause(struct span line)
{
	const struct span error = text_behind(line, "() failed (");
	const struct span of_openssl = text_behind(error, "::");
	const struct span text = of_openssl.n > 0 ? of_openssl : text_behind(error, ": ");

	return span_before(span_before(text, ')'), ':');
}

/* An example is: upstream sent invalid header: "BYTES". */
struct span compat_log_message_summary(struct span line)
{
	const struct span text = text_behind(line, " upstream ");
	const struct span quoted = text_behind(text, ": ");

	return quoted.n > 0 ? (struct span){ text.at, text.n - quoted.n - strlen(": ") } : text;
}

/* ---- upstream ---- */

/* The original handlers of nginx's proxy or gRPC module, and the gateway's callbacks that run after
 * them. */
struct upstream_handlers {
	ngx_int_t (*process_header)(ngx_http_request_t *r);
	ngx_int_t (*reinit_request)(ngx_http_request_t *r);
	void (*finalize_request)(ngx_http_request_t *r, ngx_int_t rc);
	ngx_output_chain_filter_pt output_filter;
	void *output_ctx;
	bool (*accepts)(ngx_http_request_t *r);
	size_t (*grows)(ngx_http_request_t *r, size_t bytes);
	void (*ended)(ngx_http_request_t *r, ngx_int_t rc);
	bool has_received; /* the present attempt has read bytes of a response */
};

/* The beginning of ngx_http_grpc_ctx_t, which is private to its module. */
struct grpc_context {
	int state;
	ngx_uint_t frame_state;
	ngx_uint_t fragment_state;
	ngx_chain_t *in;
	ngx_chain_t *out; /* control frames that wait to be sent */
};

extern ngx_module_t ngx_http_grpc_module;

static struct upstream_handlers *handlers_of(const ngx_http_request_t *r)
{
	return ctx_state(ctx_get(r), FEATURE_COMPAT, sizeof(struct upstream_handlers), NULL);
}

/* Forgets the parsed headers, and moves the unparsed bytes to the start of the buffer. */
static void head_forget(ngx_http_request_t *r)
{
	ngx_http_upstream_t *u = r->upstream;
	/* With a cache, the buffer begins with room for the cache file's header. */
	u_char *start = u->buffer.start + (r->cache ? r->cache->header_start : 0);

	/* The list keeps its memory. */
	u->headers_in = (ngx_http_upstream_headers_in_t){ .headers = u->headers_in.headers,
		.trailers = u->headers_in.trailers,
		.content_length_n = -1,
		.last_modified_time = -1 };
	u->headers_in.headers.part = (ngx_list_part_t){ .elts = u->headers_in.headers.part.elts };
	u->headers_in.headers.last = &u->headers_in.headers.part;
	u->keepalive = 0;
	u->upgrade = 0;
	u->state->status = 0;
	u->buffer.last = ngx_movemem(start, u->buffer.pos, u->buffer.last - u->buffer.pos);
	u->buffer.pos = start;
}

/* Drops an interim (1xx) response, and returns whether there was one. nginx before 1.29 would take
 * it for the final response. */
static bool interim_drop(ngx_http_request_t *r, const struct upstream_handlers *h)
{
	const ngx_uint_t status = r->upstream->headers_in.status_n;

	if (status < 100 || status > 199 || status == 101 || ctx_get(r)->is_grpc)
		return false;
	head_forget(r);
	return h->reinit_request(r) == NGX_OK;
}

/* Enlarges the buffer for the response's headers. Call it only after the status line, whose parser
 * keeps pointers of its own. Headers that are complete have been copied already. Caching and
 * buffering are turned off, because they rely on the configured size. */
static void head_buffer_grow(ngx_http_request_t *r, size_t bytes)
{
	ngx_buf_t *b = &r->upstream->buffer;
	u_char **pointers[] = { &r->header_name_start, &r->header_name_end, &r->header_start,
		&r->header_end, &b->pos, &b->last };
	u_char *larger = bytes > 0 ? ngx_palloc(r->pool, bytes) : NULL;

	if (!larger)
		return;
	ngx_memcpy(larger, b->start, (size_t)(b->end - b->start));
	/* Move each pointer into the old buffer to the same offset in the new one. */
	for (size_t i = 0; i < ARRAY_LEN(pointers); i++)
		if (*pointers[i] >= b->start && *pointers[i] <= b->end)
			*pointers[i] = larger + (*pointers[i] - b->start);
	b->start = larger;
	b->end = larger + bytes;
	r->upstream->cacheable = r->upstream->buffering = 0;
}

/* Wraps process_header. The wrapper reinstalls itself, because the proxy module replaces that
 * handler after the status line, and again for a new attempt. */
static ngx_int_t upstream_process_header(ngx_http_request_t *r)
{
	struct upstream_handlers *h = handlers_of(r);
	ngx_http_upstream_t *u = r->upstream;
	ngx_int_t rc;

	h->has_received = true;
	u->process_header = h->process_header;
	/* Skip interim responses until the final one, but only up to a limit. */
	while ((rc = u->process_header(r)) == NGX_OK && interim_drop(r, h))
		if (u->state->bytes_received > MAX_INTERIM_BYTES)
			return NGX_HTTP_UPSTREAM_INVALID_HEADER;
	/* Grow the buffer if it is full after the status line, but before the end of the headers.
	 */
	if (rc == NGX_AGAIN && u->buffer.last == u->buffer.end && u->headers_in.status_n != 0)
		head_buffer_grow(r, h->grows(r, (size_t)(u->buffer.end - u->buffer.start)));
	h->process_header = u->process_header;
	u->process_header = upstream_process_header;
	if (rc != NGX_OK)
		return rc;
	if (!h->accepts(r)) {
		if (r->cache) /* the next attempt's response would inherit this one's lifetime */
			r->cache->valid_sec = 0;
		return NGX_HTTP_UPSTREAM_INVALID_HEADER;
	}
	/* nginx would apply conditions and ranges even to a response without a lifetime. */
	if (r->cache && r->cache->valid_sec == 0)
		u->cacheable = 0;
	return NGX_OK;
}

/* Wraps reinit_request, which resets process_header, in order to wrap that handler again. */
static ngx_int_t upstream_reinit_request(ngx_http_request_t *r)
{
	struct upstream_handlers *h = handlers_of(r);
	ngx_http_upstream_t *u = r->upstream;
	struct grpc_context *grpc = ngx_http_get_module_ctx(r, ngx_http_grpc_module);
	ngx_int_t rc;

	/* nginx before 1.29.7 would acknowledge the previous backend's SETTINGS to the next one. */
	if (grpc)
		grpc->out = NULL;
	u->process_header = h->process_header;
	rc = h->reinit_request(r);
	h->process_header = u->process_header;
	u->process_header = upstream_process_header;
	return rc;
}

/* Before 1.29.5, ngx_http_upstream_connect resets the response only if request_sent is set. Setting
 * that flag here would make nginx refuse to retry a POST. */
bool compat_upstream_begin_attempt(ngx_http_request_t *r)
{
	struct upstream_handlers *h = handlers_of(r);
	ngx_http_upstream_t *u = r->upstream;
	const bool has_early_response = h->has_received && !u->request_sent;

	h->has_received = false;
	if (!has_early_response)
		return true;
	u->buffer.pos = u->buffer.last;
	head_forget(r);
	return u->reinit_request(r) == NGX_OK;
}

void compat_upstream_intercept(ngx_http_request_t *r, bool (*accepts)(ngx_http_request_t *r),
	size_t (*grows)(ngx_http_request_t *r, size_t bytes))
{
	struct upstream_handlers *h = handlers_of(r);
	ngx_http_upstream_t *u = r->upstream;

	h->process_header = u->process_header;
	h->reinit_request = u->reinit_request;
	h->accepts = accepts;
	h->grows = grows;
	u->process_header = upstream_process_header;
	u->reinit_request = upstream_reinit_request;
}

ngx_http_upstream_conf_t *compat_upstream_conf_copy(ngx_http_request_t *r, struct arena *a)
{
	ngx_http_upstream_t *u = r->upstream;

	u->conf = memcpy(arena_alloc(a, sizeof(*u->conf)), u->conf, sizeof(*u->conf));
	return u->conf;
}

void compat_upstream_tls_set(ngx_http_request_t *r, bool is_tls)
{
	r->upstream->ssl = is_tls;
}

bool compat_upstream_request_rebuild(ngx_http_request_t *r)
{
	ngx_http_upstream_t *u = r->upstream;
	const bool is_cacheable = u->cacheable;
	ngx_int_t rc;

	u->request_bufs = r->request_body ? r->request_body->bufs : NULL;
	u->cacheable = 0; /* otherwise the proxy module leaves out conditions and ranges */
	rc = u->create_request(r);
	u->cacheable = is_cacheable;
	return rc == NGX_OK;
}

/* ngx_http_read_client_request_body clears the flag for a body whose reading has begun. */
bool compat_upstream_stream_body(ngx_http_request_t *r)
{
	r->request_body_no_buffering = 1;
	return compat_upstream_request_rebuild(r);
}

/* ngx_http_upstream_next does not repeat these methods once the request is sent. */
bool compat_upstream_is_done_with_body(const ngx_http_request_t *r)
{
	const ngx_http_upstream_t *u = r->upstream;

	return u && u->request_body_sent &&
	       (u->header_sent || r->method & (NGX_HTTP_POST | NGX_HTTP_PATCH));
}

/* The packet with the response acknowledges all that the backend's kernel has received. */
bool compat_upstream_has_delivered_body(const ngx_http_request_t *r)
{
	const ngx_connection_t *c = r->upstream->peer.connection;
	int unacknowledged = 0;

	if (c)
		(void)ioctl(c->fd, SIOCOUTQ, &unacknowledged);
	return r->upstream->request_body_sent && unacknowledged == 0;
}

bool compat_upstream_has_sent_body(const ngx_http_request_t *r)
{
	return r->upstream->request_body_sent;
}

bool compat_upstream_has_sent_request(const ngx_http_request_t *r)
{
	const ngx_array_t *states = r->upstream_states;
	const ngx_connection_t *open = r->upstream ? r->upstream->peer.connection : NULL;

	/* An attempt's state gets its number of bytes only when the attempt ends. */
	for (ngx_uint_t i = 0; states && i < states->nelts; i++)
		if (((const ngx_http_upstream_state_t *)states->elts)[i].bytes_sent > 0)
			return true;
	return open && open->sent > 0;
}

/* Writes to a backend that has begun its response. Progress restarts the read timeout. A failure
 * only stops the upload, because the rest of the response may still be readable. */
static ngx_int_t upload_write(void *request, ngx_chain_t *in)
{
	const ngx_http_request_t *r = request;
	const struct upstream_handlers *h = handlers_of(r);
	ngx_connection_t *c = r->upstream->peer.connection;
	const off_t sent = c->sent;
	const ngx_int_t rc = c->write->error ? NGX_ERROR : h->output_filter(h->output_ctx, in);

	if (c->sent > sent && c->read->timer_set)
		ngx_add_timer(c->read, r->upstream->conf->read_timeout);
	return c->write->error ? NGX_AGAIN : rc;
}

void compat_upstream_upload_continue(ngx_http_request_t *r, struct arena *a)
{
	ngx_http_upstream_conf_t *conf = compat_upstream_conf_copy(r, a);
	ngx_output_chain_ctx_t *output = &r->upstream->output;
	struct upstream_handlers *h = handlers_of(r);

	conf->preserve_output = 1;
	conf->next_upstream = 0; /* a retry would begin a second response */
	h->output_filter = output->output_filter;
	h->output_ctx = output->filter_ctx;
	output->output_filter = upload_write;
	output->filter_ctx = r;
}

bool compat_upstream_is_at_last_bytes(const ngx_http_request_t *r)
{
	const ngx_http_upstream_t *u = r->upstream;

	/* `length` counts the bytes that are still expected, and busy_bufs holds unsent output. */
	return u && !r->cache && u->length == 0 && !u->busy_bufs;
}

/* nginx ends an unbuffered response when it expects no more bytes. */
void compat_upstream_abandon(ngx_http_request_t *r)
{
	if (!r->upstream->buffering)
		r->upstream->length = 0;
}

static void upstream_finalize_request(ngx_http_request_t *r, ngx_int_t rc)
{
	const struct upstream_handlers *h = handlers_of(r);

	h->finalize_request(r, rc);
	h->ended(r, rc);
}

void compat_upstream_on_end(
	ngx_http_request_t *r, void (*ended)(ngx_http_request_t *r, ngx_int_t rc))
{
	struct upstream_handlers *h = handlers_of(r);

	/* Save nginx's handler only once. A second call would save the wrapper. */
	if (!h->ended)
		h->finalize_request = r->upstream->finalize_request;
	h->ended = ended;
	r->upstream->finalize_request = upstream_finalize_request;
}

void compat_upstream_header_unsend(ngx_http_request_t *r)
{
	r->upstream->header_sent = 0;
}

/* This queue has the names that are answered. ngx_resolve_name_locked asks again once `valid` has
 * passed. */
void compat_resolver_forget(ngx_resolver_t *resolver, const char *name)
{
	if (!resolver)
		return;
	for (ngx_queue_t *q = resolver->name_expire_queue.next; q != &resolver->name_expire_queue;
		q = q->next) {
		ngx_resolver_node_t *node = ngx_queue_data(q, ngx_resolver_node_t, queue);

		if (span_is_nocase((struct span){ (const char *)node->name, node->nlen }, name))
			node->valid = 0;
	}
}

/* ---- responses ---- */

bool compat_http09_undo(ngx_http_request_t *r, ngx_uint_t version)
{
	if (r->http_version == version)
		return false;
	r->http_version = version;
	return true;
}

void compat_server_header_hide(ngx_http_request_t *r)
{
	static ngx_table_elt_t none; /* a header with hash 0 is not sent */

	if (!r->headers_out.server)
		r->headers_out.server = &none;
}

void compat_location_keep_relative(ngx_http_request_t *r)
{
	r->headers_out.location = NULL;
}

void compat_gzip_skip(ngx_http_request_t *r)
{
	r->gzip_tested = 1;
	r->gzip_ok = 0;
}
