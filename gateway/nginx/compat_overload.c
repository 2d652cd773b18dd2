/* The part of compat.h that overload/ needs. Like compat.c, this file depends on nginx's internals,
 * and needs a review for each new nginx version. */
#include "gateway/nginx/compat.h"

enum {
	HTTP2_PREREAD_BYTES = 64 * 1024, /* the default of http2_body_preread_size */
};

static ngx_int_t (*events_process)(ngx_cycle_t *cycle, ngx_msec_t timer, ngx_uint_t flags);
static void (*on_turned)(void);

static ngx_int_t event_loop_turn(ngx_cycle_t *cycle, ngx_msec_t timer, ngx_uint_t flags)
{
	const ngx_int_t rc = events_process(cycle, timer, flags);

	on_turned();
	return rc;
}

void compat_event_loop_intercept(void (*turned)(void))
{
	on_turned = turned;
	events_process = ngx_event_actions.process_events;
	ngx_event_actions.process_events = event_loop_turn;
}

static ngx_int_t (*connection_add)(ngx_connection_t *c);
static void (*socket_prepare)(int fd, bool is_outgoing);

/* With epoll, nginx calls add_conn only for the connections that it opens itself. */
static ngx_int_t outgoing_connection_add(ngx_connection_t *c)
{
	socket_prepare(c->fd, true);
	return connection_add(c);
}

void compat_sockets_intercept(ngx_cycle_t *cycle, void (*prepare)(int fd, bool is_outgoing))
{
	const ngx_listening_t *listeners = cycle->listening.elts;

	for (ngx_uint_t i = 0; i < cycle->listening.nelts; i++)
		prepare(listeners[i].fd, false);
	socket_prepare = prepare;
	connection_add = ngx_event_actions.add_conn;
	ngx_event_actions.add_conn = outgoing_connection_add;
}

void compat_connection_close(ngx_connection_t *c)
{
	/* The handlers that read a handshake or request headers ignore `close`, but obey a
	 * timeout. */
	if (!c->reusable) {
		c->close = c->error = c->read->timedout = 1;
		c->read->handler(c->read);
	}
	/* As in ngx_drain_connections, a second call may be needed: after the first one, HTTP/2
	 * only sends GOAWAY and lingers. */
	for (int i = 0; i < 2 && c->reusable; i++) {
		c->close = 1;
		c->read->handler(c->read);
	}
}

size_t compat_http2_count_streams(const ngx_http_request_t *r)
{
	return r->stream ? r->stream->connection->processing : 0;
}

off_t compat_request_traffic(const ngx_http_request_t *r)
{
	const ngx_connection_t *backend = r->upstream ? r->upstream->peer.connection : NULL;

	return r->connection->sent + (backend ? backend->sent : 0);
}

bool compat_request_is_blocked(const ngx_http_request_t *r)
{
	const ngx_http_upstream_t *u = r->upstream;

	if (u && u->upgrade)
		return u->buffer.pos != u->buffer.last || u->from_client.pos != u->from_client.last;
	return r->out || (r->connection->buffered & NGX_LOWLEVEL_BUFFERED) ||
	       (u && u->request_body_blocked);
}

/* Drops the whole pages behind a buffer's data. The kernel supplies new ones on the next write. */
static void buffer_tail_discard(const ngx_buf_t *b)
{
	const uintptr_t from = ngx_align((uintptr_t)b->last, ngx_pagesize);
	const uintptr_t to = (uintptr_t)b->end & ~(ngx_pagesize - 1);

	if (from < to)
		(void)madvise((void *)from, to - from, MADV_DONTNEED);
}

static void tls_buffer_release(ngx_connection_t *c)
{
	if (c && c->ssl && c->ssl->buf && c->ssl->buf->pos == c->ssl->buf->last)
		ngx_ssl_free_buffer(c);
}

/* nginx allocates the buffers for TLS and for a tunnel's client again when it needs them. It does
 * not do so for the response's buffer, which a buffered response also shares with its pipe. */
void compat_request_buffers_release(ngx_http_request_t *r)
{
	ngx_http_upstream_t *u = r->upstream;

	tls_buffer_release(compat_client_connection(r));
	if (!u)
		return;
	tls_buffer_release(u->peer.connection);
	/* Free the buffer of a tunnel's client if it is empty. */
	if (u->from_client.start && u->from_client.pos == u->from_client.last &&
		ngx_pfree(r->pool, u->from_client.start) == NGX_OK)
		u->from_client = (ngx_buf_t){ 0 };
	if (u->header_sent && (u->upgrade || !u->buffering))
		buffer_tail_discard(&u->buffer);
}

size_t compat_http2_body_buffer_bytes(const ngx_http_request_t *r)
{
	const ngx_http_v2_stream_t *stream = r->stream;

	if (!stream)
		return 0;
	/* Content-Length is no bound: nginx checks it only when the body is read. */
	if (stream->preread || !(stream->in_closed || stream->skip_data))
		return HTTP2_PREREAD_BYTES;
	return 0;
}

/* Once nginx has begun to read the body, it has freed the preread buffer itself. */
void compat_http2_body_discard(ngx_http_request_t *r)
{
	if (!r->stream || r->request_body)
		return;
	r->stream->skip_data = 1;
	if (r->stream->preread)
		(void)ngx_pfree(r->pool, r->stream->preread->start);
	r->stream->preread = NULL;
}

/* After an orderly close, the kernel would keep the unsent data. */
static void connection_reset_on_close(const ngx_connection_t *c)
{
	const struct linger reset = { .l_onoff = 1 };

	(void)setsockopt(c->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
}

void compat_request_abort(ngx_http_request_t *r)
{
	ngx_connection_t *c = compat_client_connection(r);

	if (r->upstream && r->upstream->peer.connection)
		connection_reset_on_close(r->upstream->peer.connection);
	/* nginx keeps a stream for as long as it has frames that the socket does not take. */
	if (r->stream && r->stream->queued == 0) {
		compat_request_terminate(r);
		return;
	}
	connection_reset_on_close(c);
	c->close = c->error = 1;
	c->read->handler(c->read);
}
