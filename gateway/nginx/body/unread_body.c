/* After an early response, nginx discards the rest of the request's body in a loop that a fast
 * client can keep busy. This file wraps the connection's recv function, so that the loop runs in
 * short time slices and other requests get their turn. */
#include "gateway/nginx/body/unread_body.h"

#include "gateway/nginx/body/body.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/client/timeslice.h"
#include "gateway/nginx/compat.h"

/* This state is attached to the request's pool as the data of the cleanup handler recv_restore, by
 * which pool_find looks it up. */
struct unread_body {
	struct timeslice slice;
	ngx_event_t begin;
	ngx_recv_pt recv; /* the connection's original recv function */
};

static void recv_restore(void *unread);

/* Replaces the connection's recv, and reads only during the request's time slice. Outside it, the
 * socket appears to have no data. */
static ssize_t recv_in_slices(ngx_connection_t *c, u_char *buffer, size_t size)
{
	const ngx_http_request_t *r = c->data;
	struct unread_body *u = pool_find(r->pool, recv_restore);
	uint64_t before_ns;
	ssize_t n;

	if (!timeslice_take(&u->slice)) {
		c->read->ready = 0;
		return NGX_AGAIN;
	}
	before_ns = budget_cpu_ns();
	n = u->recv(c, buffer, size);
	timeslice_spend(budget_cpu_ns() - before_ns);
	return n;
}

/* Restores nginx's recv. The socket is marked as readable, because pausing may have hidden data
 * such as the next request. */
static void recv_restore(void *unread)
{
	struct unread_body *u = unread;
	ngx_connection_t *c = u->slice.ctx->request->connection;

	if (u->begin.posted) {
		ngx_delete_posted_event((&u->begin));
	}
	if (c->recv == recv_in_slices)
		c->recv = u->recv;
	c->read->ready = 1;
}

static void reading_resume(void *arg)
{
	const struct ctx *ctx = arg;
	struct unread_body *u = pool_find(ctx->request->pool, recv_restore);
	ngx_connection_t *c = ctx->request->connection;

	if (c->recv != recv_in_slices) {
		u->recv = c->recv;
		c->recv = recv_in_slices;
	}
	c->read->ready = 1;
	ngx_post_event(c->read, &ngx_posted_events);
}

/* Starts slicing. It runs as a posted event, because nginx resets c->recv when it shuts down TLS
 * after the response. */
static void slicing_begin(ngx_event_t *ev)
{
	reading_resume(ev->data);
}

/* This is needed only for HTTP/1. With HTTP/2, nginx resets the stream. */
ngx_int_t unread_body_slice(ngx_http_request_t *r, struct ctx *ctx)
{
	ngx_pool_cleanup_t *cleanup;
	struct unread_body *u;

	if (r->stream)
		return NGX_OK;
	/* The headers remain in memory while the client sends the rest of its body. If the memory
	 * budget has no room for them, close the connection right after the response instead. */
	if (!body_hold_head(ctx))
		compat_request_lingering_skip(r);
	compat_request_body_abandon(r);
	/* Do nothing if no body is left to read, or if slicing is already set up. */
	if (!(r->reading_body || r->discard_body) || pool_find(r->pool, recv_restore))
		return NGX_OK;
	cleanup = ngx_pool_cleanup_add(r->pool, 0);
	if (!cleanup)
		return NGX_ERROR;
	cleanup->handler = recv_restore;
	cleanup->data = u = arena_alloc(ctx->arena, sizeof(*u));
	u->slice = (struct timeslice){ .ctx = ctx, .resume = reading_resume };
	r->connection->read->ready = 0;
	u->begin = (ngx_event_t){ .handler = slicing_begin, .data = ctx, .log = ngx_cycle->log };
	ngx_post_event((&u->begin), &ngx_posted_events);
	return NGX_OK;
}
