#include "gateway/nginx/client/drain.h"

enum {
	SPARED_MS = 5000
};

/* Lives in the connection's pool. */
struct sparing {
	ngx_connection_t *connection;
	const struct apim *apim;
	ngx_event_t event;
	ngx_event_handler_pt idle; /* nginx' read handler of idle connections */
	bool is_spared;
	bool is_http2;
	bool has_waited;
};

static void forget(void *data)
{
	struct sparing *l = data;

	if (l->event.posted) {
		ngx_delete_posted_event(&l->event); /* more than one statement */
	}
}

static void on_idle_read(ngx_event_t *ev)
{
	ngx_connection_t *c = ev->data;
	struct sparing *l = pool_find(c->pool, forget);

	if (c->close && ngx_exiting && !ev->timedout && !l->is_spared && !apim_is_ending(l->apim)) {
		l->is_spared = true;
		c->close = 0;
		if (l->is_http2)
			c->requests = NGX_MAX_INT32_VALUE;
		ngx_add_timer(ev, SPARED_MS);
		return;
	}
	ev->handler = l->idle;
	l->idle(ev);
}

static void after_request(ngx_event_t *ev)
{
	struct sparing *l = ev->data;
	ngx_connection_t *c = l->connection;
	ngx_event_t *read = c->read;

	/* Over HTTP/2 nginx calls every connection idle; one that waits may be reused for others.
	 * When a backend's answer ended the stream, that is an event too, which comes after this
	 * one. */
	if (l->is_http2 && !c->reusable && !l->has_waited) {
		l->has_waited = true;
		ngx_post_event(ev, &ngx_posted_events);
		return;
	}
	if (!(l->is_http2 ? c->reusable : c->idle) || read->handler == on_idle_read)
		return;
	l->idle = read->handler;
	read->handler = on_idle_read;
}

void drain_prepare(ngx_http_request_t *r)
{
	ngx_connection_t *c = r->stream ? r->stream->connection->connection : r->connection;
	struct sparing *l;

	if (ngx_exiting || (!r->stream && !r->keepalive))
		return;
	l = pool_find(c->pool, forget);
	if (!l) {
		ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(c->pool, sizeof(*l));

		if (!cleanup)
			return;
		l = cleanup->data;
		*l = (struct sparing){
			.connection = c, .apim = apim_of(r), .is_http2 = r->stream != NULL
		};
		l->event.handler = after_request;
		l->event.data = l;
		l->event.log = ngx_cycle->log;
		cleanup->handler = forget;
	}
	l->has_waited = false;
	if (!l->event.posted) {
		ngx_post_event(&l->event, &ngx_posted_events);
	}
}
