#include "gateway/nginx/body/body.h"

#include <malloc.h>

#include "gateway/core/validate/content.h"
#include "gateway/nginx/body/pause.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/overload/fairness.h"
#include "gateway/nginx/overload/headroom.h"
#include "gateway/nginx/pod_memory.h"

enum {
	FIRST_BYTES = 4096,
	UNCOUNTED_BYTES = 16 * 1024, /* a small body never waits: nginx's own buffers are larger */
};

/* The counts to which buffered bytes are charged. */
struct share {
	size_t *of_client;
	struct member_account member;
};

struct body_block {
	u_char *bytes;
	size_t counted;
	size_t unwritten; /* of the counted bytes */
	struct share share;
	size_t n_users;
};

struct body_state {
	struct body_buffer request_body;
	size_t max_bytes; /* of the request's body */
	size_t held;	  /* bytes outside of blocks */
	ngx_event_t *progress;
	size_t progress_bytes; /* at its last check */
	bool is_for_length;    /* it is read only because the backend needs its length */
	struct pause pause;
	size_t wanted_bytes; /* the size that the buffer must reach before it can take more */
};

static void body_release(void *arg);
static void read_more(ngx_http_request_t *r);

static struct body_state *state_of(struct ctx *ctx)
{
	return ctx_state(ctx, FEATURE_BODY, sizeof(struct body_state), body_release);
}

static struct share share_of(const struct ctx *ctx, enum member_resource resource)
{
	struct budget *own = budget_of(ctx->client);

	return (struct share){
		.of_client = resource == MEMBER_UPLOADED_BYTES ? &own->uploaded : &own->held,
		.member = member_account_of(ctx->apim, resource),
	};
}

static size_t share_weigh(struct share share)
{
	return (size_t)fairness_weigh(share.member, (int64_t)*share.of_client);
}

static bool share_take(struct share share, size_t n, size_t spare)
{
	if (n > 0 && !(headroom_has(n, HEADROOM_END_CALLS) && pod_memory_take(n, spare)))
		return false;
	*share.of_client += n;
	member_account_add(share.member, (int64_t)n);
	return true;
}

static void share_return(struct share share, size_t n)
{
	if (n > 0)
		pod_memory_return(n);
	*share.of_client -= n;
	member_account_add(share.member, -(int64_t)n);
}

bool body_hold(struct ctx *ctx, size_t n)
{
	const struct share share = share_of(ctx, MEMBER_HELD_BYTES);

	if (!share_take(share, n, share_weigh(share)))
		return false;
	state_of(ctx)->held += n;
	return true;
}

/* Twice, because the backend's request is a copy. */
bool body_hold_head(struct ctx *ctx)
{
	if (ctx->head_bytes > UNCOUNTED_BYTES && !body_hold(ctx, 2 * ctx->head_bytes))
		return false;
	ctx->head_bytes = 0;
	return true;
}

static void unhold(struct ctx *ctx, size_t n)
{
	share_return(share_of(ctx, MEMBER_HELD_BYTES), n);
	state_of(ctx)->held -= n;
}

static void body_release(void *arg)
{
	struct ctx *ctx = arg;

	pause_cancel(&state_of(ctx)->pause);
	if (state_of(ctx)->held > 0)
		unhold(ctx, state_of(ctx)->held);
	if (state_of(ctx)->progress && state_of(ctx)->progress->timer_set)
		ngx_del_timer(state_of(ctx)->progress);
}

/* Tells the overload protection how much of the block will become resident later. */
static void block_promise(struct body_block *block, size_t written)
{
	const size_t unwritten = block->counted - ngx_min(written, block->counted);

	headroom_promise((int64_t)unwritten - (int64_t)block->unwritten);
	block->unwritten = unwritten;
}

static void block_empty(struct body_block *block)
{
	free(block->bytes);
	share_return(block->share, block->counted);
	block->bytes = NULL;
	block->counted = 0;
	block_promise(block, 0);
}

void body_drop(struct body_buffer *b)
{
	if (b->block)
		block_empty(b->block);
	*b = (struct body_buffer){ 0 };
}

void body_drop_sent(struct ctx *ctx)
{
	struct body_state *s = ctx->features[FEATURE_BODY];

	if (s && s->request_body.block) {
		body_drop(&s->request_body);
		ctx->body = span_of("");
	}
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
void body_prepare_heap(size_t block_bytes)
{
	if (block_bytes <= BODY_MAX_BYTES)
		return;
	(void)mallopt(M_MMAP_THRESHOLD, BODY_MAX_BYTES);
	(void)mallopt(M_TRIM_THRESHOLD, 2 * BODY_MAX_BYTES);
}

/* Under a small limit, a body of unknown length must still be able to begin. */
static size_t buffer_final_room(const struct body_buffer *b, size_t room)
{
	return ngx_max(room, ngx_min(b->final_bytes, pod_memory_budget() / 2));
}

/* What must stay free when the buffer grows. An address leaves as much as its other bodies hold.
 * A request's body also leaves room for its own rest, and for responses, which cannot wait. */
static size_t buffer_spare(const struct body_buffer *b, size_t room)
{
	const size_t others = share_weigh(b->block->share) - b->block->counted;
	const size_t for_responses = pod_memory_budget() / 8;

	return b->final_bytes == 0 ? others
				   : others + for_responses + buffer_final_room(b, room) - room;
}

/* Open calls may have taken memory that the budget still offers. A request's body therefore grows
 * only if its rest and its validation fit into the memory that is really free. A member also leaves
 * half as much of that memory as its other bodies hold. */
static bool buffer_has_headroom(const struct body_buffer *b, size_t room)
{
	const size_t expected = ngx_max(room, ngx_min(b->final_bytes, BODY_MAX_BYTES));
	const int64_t others =
		member_account_total(b->block->share.member) - (int64_t)b->block->counted;
	const size_t spare = (size_t)ngx_max(others, 0) / 2;

	return b->final_bytes == 0 || room <= UNCOUNTED_BYTES ||
	       headroom_has(expected - b->room + pod_memory_validation_bytes(expected, 0) + spare,
		       HEADROOM_REFUSE_BUSY);
}

static bool buffer_grow(struct ctx *ctx, struct body_buffer *b, size_t room)
{
	const size_t counted = room > UNCOUNTED_BYTES ? room : 0;

	if (!b->block) {
		b->block = calloc(1, sizeof(*b->block));
		if (!b->block)
			abort();
		b->block->share = share_of(
			ctx, b->final_bytes > 0 ? MEMBER_UPLOADED_BYTES : MEMBER_HELD_BYTES);
		body_block_share(b->block, ctx->arena);
	}
	if (!buffer_has_headroom(b, room) ||
		!share_take(b->block->share, counted - b->block->counted, buffer_spare(b, room)))
		return false;
	body_prepare_heap(room);
	b->at = b->block->bytes = realloc(b->block->bytes, room);
	if (!b->at)
		abort();
	b->room = room;
	b->block->counted = counted;
	block_promise(b->block, b->n);
	return true;
}

static bool buffer_reserve(struct ctx *ctx, struct body_buffer *b, size_t n)
{
	size_t room = ngx_max(b->room, FIRST_BYTES);

	if (n <= b->room)
		return true;
	while (room < n)
		room *= 2;
	if (room > BODY_MAX_BYTES) /* or parts of many bodies would leave room to finish only one */
		room = buffer_final_room(b, room);
	return buffer_grow(ctx, b, b->final_bytes >= n ? ngx_min(room, b->final_bytes) : room);
}

static void buffer_shrink(struct body_buffer *b)
{
	if (b->n <= UNCOUNTED_BYTES || b->n == b->room)
		return;
	b->at = b->block->bytes = realloc(b->at, b->n);
	if (!b->at)
		abort();
	share_return(b->block->share, b->room - b->n);
	b->room = b->block->counted = b->n;
	block_promise(b->block, b->n);
}

bool body_append(struct ctx *ctx, struct body_buffer *b, struct span more)
{
	if (more.n == 0)
		return true;
	if (!buffer_reserve(ctx, b, b->n + more.n))
		return false;
	ngx_memcpy(b->at + b->n, more.at, more.n);
	b->n += more.n;
	if (b->block)
		block_promise(b->block, b->n);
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

/* Hands the complete body to proxy_pass, which sends it again for each attempt. proxy_pass frames
 * such a body only by its length, which an HTTP/2 client need not have declared. */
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
	if (b->n > 0 || r->headers_in.chunked)
		r->headers_in.content_length_n = (off_t)b->n;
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
	buffer_shrink(&state_of(ctx)->request_body);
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

/* ---- waiting for memory ---- */

static bool request_body_reserve(struct ctx *ctx)
{
	return buffer_reserve(ctx, &state_of(ctx)->request_body, state_of(ctx)->wanted_bytes);
}

static void request_body_resume(struct ctx *ctx)
{
	ngx_add_timer(state_of(ctx)->progress, BODY_PROGRESS_MS);
	ctx->request->read_event_handler = read_more;
	read_more(ctx->request);
}

static void request_body_drop(struct ctx *ctx)
{
	body_drop(&state_of(ctx)->request_body);
}

/* Makes room for the chain, or pauses the request and returns false. */
static bool room_await(struct ctx *ctx, const ngx_chain_t *in)
{
	static const struct pause_handlers handlers = { request_body_reserve, request_body_resume,
		request_body_drop };
	struct body_state *s = state_of(ctx);
	const struct body_buffer *b = &s->request_body;

	for (s->wanted_bytes = b->n; in; in = in->next)
		s->wanted_bytes += (size_t)ngx_buf_size(in->buf);
	if (s->wanted_bytes <= UNCOUNTED_BYTES || s->wanted_bytes > b->final_bytes ||
		pause_reserve(&s->pause, ctx, &handlers, b->room <= UNCOUNTED_BYTES))
		return true;
	if (s->progress->timer_set)
		ngx_del_timer(s->progress);
	return false;
}

/* ---- reading ---- */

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

		if (!room_await(ctx, in)) {
			pause_keep(r, in);
			return;
		}
		if (!body_take(ctx, &state_of(ctx)->request_body, in, state_of(ctx)->max_bytes,
			    &status)) {
			body_drop(&state_of(ctx)->request_body);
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

	if (ctx->is_read || state_of(ctx)->request_body.n - state_of(ctx)->progress_bytes >=
				    BODY_PROGRESS_BYTES) {
		state_of(ctx)->progress_bytes = state_of(ctx)->request_body.n;
		ngx_add_timer(ev, BODY_PROGRESS_MS);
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
	ngx_add_timer(state_of(ctx)->progress, BODY_PROGRESS_MS);
	r->read_event_handler = read_more;
	read_more(r);
}

ngx_int_t body_read_unbuffered(ngx_http_request_t *r, void (*begun)(ngx_http_request_t *r))
{
	ngx_int_t rc;

	r->request_body_no_buffering = 1;
	rc = ngx_http_read_client_request_body(r, begun);
	if (rc >= NGX_HTTP_SPECIAL_RESPONSE)
		return rc;
	ngx_http_finalize_request(r, NGX_DONE);
	return NGX_DONE;
}

static ngx_int_t body_read(struct ctx *ctx, size_t max_bytes)
{
	state_of(ctx)->max_bytes = max_bytes;
	return body_read_unbuffered(ctx->request, begin);
}

ngx_int_t body_wait(struct ctx *ctx, const struct wait *w)
{
	if (ctx->request->headers_in.content_length_n > (off_t)w->body.max_bytes)
		return NGX_HTTP_REQUEST_ENTITY_TOO_LARGE;
	body_expect(ctx, &state_of(ctx)->request_body, w->body.max_bytes);
	return body_read(ctx, w->body.max_bytes);
}

ngx_int_t body_wait_if_room(struct ctx *ctx)
{
	const size_t n = (size_t)ctx->request->headers_in.content_length_n;
	struct body_buffer *b = &state_of(ctx)->request_body;

	body_expect(ctx, b, n);
	/* Bodies that cannot be streamed, and already wait for memory, go first. */
	if ((n > UNCOUNTED_BYTES && !pause_queue_is_empty()) || !buffer_reserve(ctx, b, n))
		return NGX_OK;
	return body_read(ctx, n);
}

ngx_int_t body_wait_for_length(struct ctx *ctx, size_t max_bytes)
{
	const struct contract_operation *op = ctx->verdict.operation;

	if (op->max_body_bytes > 0)
		max_bytes = ngx_min(max_bytes, (size_t)op->max_body_bytes);
	state_of(ctx)->is_for_length = true;
	body_expect(ctx, &state_of(ctx)->request_body, max_bytes);
	return body_read(ctx, max_bytes);
}

const char *body_size_advice(const struct ctx *ctx)
{
	const struct body_state *s = ctx->features[FEATURE_BODY];

	if (!s || !s->is_for_length)
		return NULL;
	return arena_printf(ctx->arena,
		"A body of unknown length is limited to %zu bytes. Send its length in Content-Length",
		s->max_bytes);
}
