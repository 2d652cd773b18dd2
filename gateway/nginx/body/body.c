#include "gateway/nginx/body/body.h"

#include <malloc.h>

#include "gateway/core/validate/content.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/compat.h"

enum {
	PROGRESS_MS = 10 * 1000, /* in which a body has to grow by */
	PROGRESS_BYTES = 4096,
	MAX_HELD = 32 * 1024 * 1024, /* in a worker, of all bodies at one time */
	FIRST_BYTES = 4096,
};

static size_t held; /* a worker has one thread */

struct body_block {
	u_char *bytes;
	size_t room;
	struct budget *budget;
	size_t n_users;
};

struct body_state {
	struct body_buffer request_body;
	size_t held; /* bytes outside of blocks */
	ngx_event_t *progress;
	size_t progress_bytes; /* at its last check */
};

static void body_release(void *arg);

static struct body_state *state_of(struct ctx *ctx)
{
	return ctx_state(ctx, FEATURE_BODY, sizeof(struct body_state), body_release);
}

/* An address holds no more than it leaves free for the others. */
static bool share_take(struct budget *own, size_t n)
{
	if (held + own->held + 2 * n > MAX_HELD)
		return false;
	held += n;
	own->held += n;
	return true;
}

static void share_return(struct budget *own, size_t n)
{
	held -= n;
	own->held -= n;
}

bool body_hold(struct ctx *ctx, size_t n)
{
	if (!share_take(budget_of(ctx->client), n))
		return false;
	state_of(ctx)->held += n;
	return true;
}

static void unhold(struct ctx *ctx, size_t n)
{
	share_return(budget_of(ctx->client), n);
	state_of(ctx)->held -= n;
}

static void body_release(void *arg)
{
	struct ctx *ctx = arg;

	if (state_of(ctx)->held > 0)
		unhold(ctx, state_of(ctx)->held);
	if (state_of(ctx)->progress && state_of(ctx)->progress->timer_set)
		ngx_del_timer(state_of(ctx)->progress);
}

static void block_empty(struct body_block *block)
{
	share_return(block->budget, block->room);
	free(block->bytes);
	block->bytes = NULL;
	block->room = 0;
}

static void block_release(void *arg)
{
	struct body_block *block = arg;

	if (--block->n_users > 0)
		return;
	block_empty(block);
	free(block);
}

void body_block_share(struct body_block *block, struct arena *a)
{
	block->n_users++;
	arena_defer(a, block_release, block);
}

struct body_block *body_block_of(const struct ctx *ctx, struct span bytes)
{
	const struct body_state *s = ctx->features[FEATURE_BODY];

	return s && bytes.at == (const char *)s->request_body.at ? s->request_body.block : NULL;
}

void body_expect(const struct ctx *ctx, struct body_buffer *b, size_t max_bytes)
{
	const off_t declared = ctx->request->headers_in.content_length_n;

	b->final_bytes = declared > 0 ? ngx_min((size_t)declared, max_bytes) : max_bytes;
}

/* glibc raises its thresholds to the largest block that was freed, and then keeps twice that. */
static void large_blocks_unmap_when_freed(void)
{
	(void)mallopt(M_MMAP_THRESHOLD, BODY_MAX_BYTES);
	(void)mallopt(M_TRIM_THRESHOLD, 2 * BODY_MAX_BYTES);
}

static bool buffer_grow(struct ctx *ctx, struct body_buffer *b, size_t room)
{
	if (!b->block) {
		b->block = calloc(1, sizeof(*b->block));
		if (!b->block)
			abort();
		b->block->budget = budget_of(ctx->client);
		body_block_share(b->block, ctx->arena);
	}
	if (!share_take(b->block->budget, room - b->room))
		return false;
	if (room > BODY_MAX_BYTES)
		large_blocks_unmap_when_freed();
	b->at = b->block->bytes = realloc(b->block->bytes, room);
	if (!b->at)
		abort();
	b->room = b->block->room = room;
	return true;
}

bool body_append(struct ctx *ctx, struct body_buffer *b, struct span more)
{
	size_t room = b->room > 0 ? b->room : FIRST_BYTES;

	if (more.n == 0)
		return true;
	while (room - b->n < more.n)
		room *= 2;
	if (room > BODY_MAX_BYTES && b->final_bytes >= b->n + more.n)
		room = b->final_bytes;
	if (room > b->room && !buffer_grow(ctx, b, room))
		return false;
	ngx_memcpy(b->at + b->n, more.at, more.n);
	b->n += more.n;
	return true;
}

bool body_replace(struct ctx *ctx, struct body_buffer *b, struct span by)
{
	if (!body_hold(ctx, by.n))
		return false;
	if (b->block)
		block_empty(b->block);
	else
		unhold(ctx, b->room);
	*b = (struct body_buffer){ (u_char *)(uintptr_t)by.at, by.n, by.n, NULL, 0 };
	return true;
}

bool body_take(struct ctx *ctx, struct body_buffer *b, ngx_chain_t *in, size_t most,
	ngx_uint_t *ret_status)
{
	for (ngx_chain_t *c = in; c; c = c->next) {
		size_t n = ngx_buf_in_memory(c->buf) ? (size_t)(c->buf->last - c->buf->pos) : 0;

		*ret_status = NGX_HTTP_REQUEST_ENTITY_TOO_LARGE;
		if (n > most - b->n)
			return false;
		*ret_status = NGX_HTTP_SERVICE_UNAVAILABLE;
		if (!body_append(ctx, b, (struct span){ (const char *)c->buf->pos, n }))
			return false;
		c->buf->pos = c->buf->last;
	}
	return true;
}

/* For proxy_pass, which takes what was read already, once more for each attempt. */
static bool give_back(ngx_http_request_t *r, const struct body_buffer *b)
{
	ngx_chain_t *link = ngx_alloc_chain_link(r->pool);
	ngx_buf_t *buf = ngx_calloc_buf(r->pool);

	if (!link || !buf)
		return false;
	buf->start = buf->pos = b->at;
	buf->last = buf->end = b->at + b->n;
	buf->memory = 1;
	*link = (ngx_chain_t){ .buf = buf };
	compat_request_body_set(r, b->n > 0 ? link : NULL);
	return true;
}

/* It was said how long it is: the backend is told by that, chunks or not. */
bool body_change(ngx_http_request_t *r, struct ctx *ctx, struct span by)
{
	if (!body_replace(ctx, &state_of(ctx)->request_body, by) ||
		!give_back(r, &state_of(ctx)->request_body))
		return false;
	ctx->body = by;
	r->headers_in.content_length_n = (off_t)by.n;
	return true;
}

static void finish(ngx_http_request_t *r, struct ctx *ctx)
{
	r->read_event_handler = ngx_http_block_reading;
	if (r->request_body && !give_back(r, &state_of(ctx)->request_body)) {
		ngx_http_finalize_request(r, NGX_HTTP_INTERNAL_SERVER_ERROR);
		return;
	}
	ctx->body = (struct span){ (const char *)state_of(ctx)->request_body.at,
		state_of(ctx)->request_body.n };
	ctx->is_read = true;
	r->write_event_handler = ngx_http_core_run_phases;
	ngx_http_core_run_phases(r);
}

/* What has come so far, and what is there of the rest. */
static void read_more(ngx_http_request_t *r)
{
	struct ctx *ctx = ctx_get(r);
	ngx_int_t rc;

	if (r->connection->read->timedout) {
		r->connection->timedout = 1;
		ngx_http_finalize_request(r, NGX_HTTP_REQUEST_TIME_OUT);
		return;
	}
	for (ngx_chain_t *in = compat_request_body_take(r);;) {
		ngx_uint_t status = 0;

		if (!body_take(ctx, &state_of(ctx)->request_body, in,
			    ctx->verdict.wait.body.max_bytes, &status)) {
			ngx_http_finalize_request(r, (ngx_int_t)status);
			return;
		}
		if (!r->reading_body) {
			finish(r, ctx);
			return;
		}
		rc = ngx_http_read_unbuffered_request_body(r);
		if (rc >= NGX_HTTP_SPECIAL_RESPONSE) {
			ngx_http_finalize_request(r, rc);
			return;
		}
		in = compat_request_body_take(r);
		if (rc == NGX_AGAIN && !in)
			return;
	}
}

/* The timer runs as long as the request: a worker that ends waits for it. */
static void progress_check(ngx_event_t *ev)
{
	struct ctx *ctx = ev->data;
	ngx_connection_t *c = ctx->request->connection;

	if (ctx->is_read ||
		state_of(ctx)->request_body.n - state_of(ctx)->progress_bytes >= PROGRESS_BYTES) {
		state_of(ctx)->progress_bytes = state_of(ctx)->request_body.n;
		ngx_add_timer(ev, PROGRESS_MS);
	} else if (!ctx->request->header_sent) {
		ctx->reason = "body too slow";
		c->timedout = 1;
		ngx_http_finalize_request(ctx->request, NGX_HTTP_REQUEST_TIME_OUT);
		ngx_http_run_posted_requests(c);
	}
}

static void begin(ngx_http_request_t *r)
{
	struct ctx *ctx = ctx_get(r);

	state_of(ctx)->progress = arena_alloc(ctx->arena, sizeof(*state_of(ctx)->progress));
	*state_of(ctx)->progress =
		(ngx_event_t){ .handler = progress_check, .data = ctx, .log = ngx_cycle->log };
	ngx_add_timer(state_of(ctx)->progress, PROGRESS_MS);
	r->read_event_handler = read_more;
	read_more(r);
}

ngx_int_t body_wait(struct ctx *ctx, const struct wait *w)
{
	ngx_http_request_t *r = ctx->request;
	ngx_int_t rc;

	if (r->headers_in.content_length_n > (off_t)w->body.max_bytes)
		return NGX_HTTP_REQUEST_ENTITY_TOO_LARGE;
	body_expect(ctx, &state_of(ctx)->request_body, w->body.max_bytes);
	r->request_body_no_buffering = 1;
	rc = ngx_http_read_client_request_body(r, begin);
	if (rc >= NGX_HTTP_SPECIAL_RESPONSE)
		return rc;
	ngx_http_finalize_request(r, NGX_DONE);
	return NGX_DONE;
}
