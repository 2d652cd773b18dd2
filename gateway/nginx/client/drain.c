#include "gateway/nginx/client/drain.h"

#include "gateway/nginx/compat.h"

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
	bool is_leaving; /* it has called a member that moves to another gateway */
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
			compat_http2_end_after_next_request(c);
		ngx_add_timer(ev, SPARED_MS);
		return;
	}
	(void)compat_read_handler_swap(c, l->idle);
	l->idle(ev);
}

static void after_request(ngx_event_t *ev)
{
	struct sparing *l = ev->data;
	ngx_connection_t *c = l->connection;
	const bool is_idle = compat_connection_is_idle(c, l->is_http2);

	/* When a backend's response ends an HTTP/2 stream, that event comes after this one. */
	if (l->is_http2 && !is_idle && !l->has_waited) {
		l->has_waited = true;
		ngx_post_event(ev, &ngx_posted_events);
		return;
	}
	/* HTTP/2 gets its GOAWAY only with another request, when the member may be gone. */
	if (is_idle && l->is_leaving)
		ngx_add_timer(c->read, SPARED_MS);
	if (is_idle && c->read->handler != on_idle_read)
		l->idle = compat_read_handler_swap(c, on_idle_read);
}

void drain_prepare(ngx_http_request_t *r)
{
	ngx_connection_t *c = compat_client_connection(r);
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
			.connection = c, .apim = apim_root_of(r), .is_http2 = r->stream != NULL
		};
		l->event.handler = after_request;
		l->event.data = l;
		l->event.log = ngx_cycle->log;
		cleanup->handler = forget;
	}
	l->is_leaving |= apim_of(r)->member->is_leaving;
	l->has_waited = false;
	if (!l->event.posted) {
		ngx_post_event(&l->event, &ngx_posted_events);
	}
}
