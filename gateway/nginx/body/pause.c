#include "gateway/nginx/body/pause.h"

#include "gateway/nginx/compat.h"

enum {
	MAX_WAIT_MS = 10 * 1000, /* all pauses of a body together */
	RETRY_MS = 10,		 /* another worker may have returned memory */
};

static ngx_queue_t paused = { &paused, &paused }; /* struct pause; begun bodies come first */

bool pause_queue_is_empty(void)
{
	return ngx_queue_empty(&paused);
}

void pause_cancel(struct pause *p)
{
	if (!p->ctx)
		return;
	ngx_queue_remove(&p->queue);
	p->ctx = NULL;
}

static ngx_msec_t total_wait_ms(const struct pause *p)
{
	return p->waited_ms + (ngx_current_msec - p->began_at_ms);
}

static void pause_end(struct pause *p, bool has_memory)
{
	struct ctx *ctx = p->ctx;
	ngx_http_request_t *r = ctx->request;
	ngx_connection_t *c = r->connection;

	pause_cancel(p);
	if (r->header_sent) /* the gateway has ended the call for another reason */
		return;
	p->waited_ms = total_wait_ms(p);
	ngx_http_set_log_request(c->log, r);
	if (has_memory) {
		p->handlers->resume(ctx);
	} else {
		p->handlers->drop(ctx); /* the request lasts while the rest is discarded */
		r->read_event_handler = ngx_http_block_reading;
		ngx_http_finalize_request(r, NGX_HTTP_SERVICE_UNAVAILABLE);
	}
	ngx_http_run_posted_requests(c);
}

/* A request that goes on may end others, so a marker keeps the place in the queue. */
static void paused_retry(ngx_event_t *ev)
{
	static ngx_queue_t marker;

	for (ngx_queue_t *q = paused.next; q != &paused;) {
		struct pause *p = ngx_queue_data(q, struct pause, queue);
		const bool has_memory = p->handlers->reserve(p->ctx);

		ngx_queue_insert_after(q, &marker);
		if (has_memory || total_wait_ms(p) >= MAX_WAIT_MS)
			pause_end(p, has_memory);
		q = marker.next;
		ngx_queue_remove(&marker);
	}
	if (!pause_queue_is_empty())
		ngx_add_timer(ev, RETRY_MS);
}

bool pause_reserve(
	struct pause *p, struct ctx *ctx, const struct pause_handlers *handlers, bool is_new)
{
	static ngx_connection_t none = { .fd = (ngx_socket_t)-1 }; /* for nginx's debug log */
	static ngx_event_t retry = { .handler = paused_retry, .data = &none };

	if ((!is_new || pause_queue_is_empty()) && handlers->reserve(ctx))
		return true;
	p->ctx = ctx;
	p->handlers = handlers;
	p->began_at_ms = ngx_current_msec;
	if (is_new) {
		ngx_queue_insert_tail(&paused, &p->queue);
	} else {
		ngx_queue_insert_head(&paused, &p->queue);
	}
	ctx->request->read_event_handler = ngx_http_test_reading;
	retry.log = ngx_cycle->log;
	ngx_post_event((&retry), &ngx_posted_events);
	return false;
}

void pause_keep(ngx_http_request_t *r, ngx_chain_t *in)
{
	compat_request_body_set(r, in);
	ngx_http_test_reading(r);
}
