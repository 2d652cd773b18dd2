#include "gateway/nginx/body/hold.h"

#include "gateway/core/validate/media.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/hold_memory.h"
#include "gateway/nginx/body/pause.h"
#include "gateway/nginx/body/request_validation.h"
#include "gateway/nginx/compat.h"

enum {
	MAX_HELD_BYTES = 8 * 1024 * 1024,
	HOLD_MS = 2000,
	FILE_PROGRESS_BYTES = 64 * 1024,
	GROWTH_BYTES = 16 * 1024,
	SENT_CHECK_MS = 50,
};

/* A hold lasts for one period, and for another one whenever the body has grown by min_bytes. */
struct pace {
	ngx_msec_t period_ms;
	size_t min_bytes;
};

struct hold {
	ngx_buf_t buf; /* the held bytes, which nginx consumes as it sends them */
	struct hold_memory memory;
	struct pause pause;
	size_t wanted_bytes;   /* the body's size with the buffers that are not taken yet */
	size_t progress_bytes; /* the body's size at the timer's last check */
	ngx_event_t timer;
	ngx_msec_t period_left_ms; /* while the timer is stopped for a pause */
	struct pace pace;
	bool is_stream;
};

static void hold_read(ngx_http_request_t *r);

static struct hold *hold_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_HOLD];
}

/* ---- media types ---- */

static struct span media_type(const ngx_http_request_t *r)
{
	const ngx_table_elt_t *h = r->headers_in.content_type;

	return media_essence(h ? span_of_ngx(&h->value) : span_of(""));
}

static bool type_is_rpc_stream(struct span type)
{
	return span_starts_nocase(type, "application/connect+");
}

/* Returns whether a backend can use a body of this type only as a whole. */
static bool type_is_document(struct span type)
{
	if (span_is_nocase(type, "application/stream+json"))
		return false;
	return media_format_of(type) != MEDIA_OTHER || media_fit(span_of("*/xml"), type) > 0 ||
	       media_fit(span_of("*+xml"), type) > 0;
}

static struct pace pace_of(const ngx_http_request_t *r)
{
	if (type_is_document(media_type(r)))
		return (struct pace){ BODY_PROGRESS_MS, BODY_PROGRESS_BYTES };
	/* curl -T sends a file in this way. */
	if (r->method == NGX_HTTP_PUT && !r->headers_in.content_type)
		return (struct pace){ HOLD_MS, FILE_PROGRESS_BYTES };
	return (struct pace){ HOLD_MS, SIZE_MAX };
}

/* ---- memory ---- */

static size_t held_bytes(const struct hold *h)
{
	return (size_t)(h->buf.last - h->buf.start);
}

static void memory_free(struct hold *h)
{
	free(h->buf.start);
	h->buf.start = h->buf.pos = h->buf.last = h->buf.end = NULL;
	hold_memory_return(&h->memory);
}

/* Makes room for wanted_bytes. The first GROWTH_BYTES are not charged, because nginx's own buffers
 * for a stream are as large. */
static bool memory_grow(struct ctx *ctx)
{
	struct hold *h = hold_of(ctx);
	const size_t room = ngx_align(h->wanted_bytes, (size_t)GROWTH_BYTES);
	const size_t max_bytes = ctx->request->reading_body ? MAX_HELD_BYTES : room;
	const size_t used = held_bytes(h);

	if (room > GROWTH_BYTES && !hold_memory_grow(&h->memory, room, max_bytes)) {
		/* The copies of paused bodies could keep the room that all of them wait for. */
		request_validation_yield(ctx);
		return false;
	}
	body_prepare_heap(room);
	h->buf.start = h->buf.pos = realloc(h->buf.start, room);
	if (!h->buf.start)
		abort();
	h->buf.last = h->buf.start + used;
	h->buf.end = h->buf.start + room;
	return true;
}

static size_t chain_bytes(const ngx_chain_t *in)
{
	size_t n = 0;

	for (; in; in = in->next)
		n += (size_t)ngx_buf_size(in->buf);
	return n;
}

static void chain_take(struct hold *h, const ngx_chain_t *in)
{
	for (; in; in = in->next) {
		if (in->buf->last > in->buf->pos)
			h->buf.last = ngx_cpymem(
				h->buf.last, in->buf->pos, (size_t)(in->buf->last - in->buf->pos));
		in->buf->pos = in->buf->last;
	}
}

/* ---- after the hold ---- */

/* Frees the held bytes once no attempt can need them, because a stream may never end and a response
 * may take minutes. nginx reports neither moment. */
static void sent_check(ngx_event_t *timer)
{
	const struct ctx *ctx = timer->data;
	struct hold *h = hold_of(ctx);

	if (h->is_stream ? h->buf.pos == h->buf.last
			 : compat_upstream_is_done_with_body(ctx->request))
		memory_free(h);
	else
		ngx_add_timer(timer, SENT_CHECK_MS);
}

/* Hands the held bytes and the buffers of `rest` to proxy_pass, and resumes the request. */
static void hold_end(struct ctx *ctx, ngx_chain_t *rest)
{
	ngx_http_request_t *r = ctx->request;
	struct hold *h = hold_of(ctx);
	ngx_chain_t *link = ngx_alloc_chain_link(r->pool);

	r->read_event_handler = ngx_http_block_reading;
	if (h->timer.timer_set)
		ngx_del_timer(&h->timer);
	if (!link) {
		ngx_http_finalize_request(r, NGX_HTTP_INTERNAL_SERVER_ERROR);
		return;
	}
	*link = (ngx_chain_t){ &h->buf, rest };
	compat_request_body_set(r, held_bytes(h) > 0 ? link : rest);
	h->is_stream = r->reading_body;
	if (!h->is_stream)
		r->headers_in.content_length_n = (off_t)chain_bytes(link);
	h->timer.handler = sent_check;
	h->timer.cancelable = 1;
	if (hold_memory_bytes(&h->memory) > 0)
		ngx_add_timer(&h->timer, SENT_CHECK_MS);
	r->write_event_handler = ngx_http_core_run_phases;
	ngx_http_core_run_phases(r);
}

/* ---- during the hold ---- */

static void hold_drop(struct ctx *ctx)
{
	struct hold *h = hold_of(ctx);

	if (h->timer.timer_set)
		ngx_del_timer(&h->timer);
	pause_cancel(&h->pause);
	memory_free(h);
}

/* Ends the request with an error. It lasts while the rest of its body is discarded. */
static void hold_fail(struct ctx *ctx, ngx_int_t status)
{
	hold_drop(ctx);
	ctx->request->read_event_handler = ngx_http_block_reading;
	ngx_http_finalize_request(ctx->request, status);
}

static void timer_stop(struct hold *h)
{
	const ngx_msec_int_t left_ms = (ngx_msec_int_t)(h->timer.timer.key - ngx_current_msec);

	h->period_left_ms = (ngx_msec_t)ngx_max(left_ms, 0);
	if (h->timer.timer_set)
		ngx_del_timer(&h->timer);
}

static void hold_resume(struct ctx *ctx)
{
	ngx_add_timer(&hold_of(ctx)->timer, hold_of(ctx)->period_left_ms);
	ctx->request->read_event_handler = hold_read;
	hold_read(ctx->request);
}

/* Makes room for wanted_bytes, or pauses the request and returns false. A pause stops the timer,
 * because the load would otherwise decide whether the body gets a length. */
static bool room_await(struct ctx *ctx)
{
	static const struct pause_handlers handlers = { memory_grow, hold_resume, hold_drop };
	struct hold *h = hold_of(ctx);

	if (h->wanted_bytes <= (size_t)(h->buf.end - h->buf.start))
		return true;
	if (h->wanted_bytes <= GROWTH_BYTES)
		return memory_grow(ctx);
	if (pause_reserve(&h->pause, ctx, &handlers, hold_memory_bytes(&h->memory) == 0))
		return true;
	timer_stop(h);
	return false;
}

/* Takes what has arrived, and ends the hold if the body is complete or too large. */
static void hold_read(ngx_http_request_t *r)
{
	struct ctx *ctx = ctx_get(r);
	struct hold *h = hold_of(ctx);

	for (ngx_chain_t *in = compat_request_body_take(r);;) {
		h->wanted_bytes = held_bytes(h) + chain_bytes(in);
		if (h->wanted_bytes > MAX_HELD_BYTES) {
			hold_end(ctx, in);
			return;
		}
		if (!room_await(ctx)) {
			pause_keep(r, in);
			return;
		}
		chain_take(h, in);
		if (!r->reading_body) {
			hold_end(ctx, NULL);
			return;
		}
		const ngx_int_t rc = ngx_http_read_unbuffered_request_body(r);

		if (rc >= NGX_HTTP_SPECIAL_RESPONSE) {
			hold_fail(ctx, rc);
			return;
		}
		in = compat_request_body_take(r);
		if (rc == NGX_AGAIN && !in)
			return;
	}
}

static void time_check(ngx_event_t *timer)
{
	struct ctx *ctx = timer->data;
	ngx_connection_t *c = ctx->request->connection;
	struct hold *h = hold_of(ctx);

	if (ctx->request->header_sent) /* the gateway has ended the call for another reason */
		return;
	if (held_bytes(h) - h->progress_bytes >= h->pace.min_bytes) {
		h->progress_bytes = held_bytes(h);
		ngx_add_timer(timer, h->pace.period_ms);
		return;
	}
	ngx_http_set_log_request(c->log, ctx->request);
	hold_end(ctx, NULL);
	ngx_http_run_posted_requests(c);
}

static void hold_begin(ngx_http_request_t *r)
{
	hold_resume(ctx_get(r));
}

static void hold_free(void *ctx)
{
	hold_drop(ctx);
}

static ngx_int_t hold_start(struct ctx *ctx)
{
	struct hold *h = ctx_state(ctx, FEATURE_HOLD, sizeof(*h), hold_free);

	h->buf.memory = 1;
	hold_memory_init(&h->memory, ctx);
	h->timer = (ngx_event_t){ .handler = time_check, .data = ctx, .log = ngx_cycle->log };
	h->pace = pace_of(ctx->request);
	h->period_left_ms = h->pace.period_ms;
	return body_read_unbuffered(ctx->request, hold_begin);
}

ngx_int_t hold_await_length(ngx_http_request_t *r, struct apim *m UNUSED, struct ctx *ctx)
{
	const struct contract_operation *op = ctx->verdict.operation;

	if (!r->headers_in.chunked || !op || ctx->is_read || ctx->is_grpc || ctx->is_websocket ||
		op->traffic->buffer_requests == TOGGLE_OFF || type_is_rpc_stream(media_type(r)))
		return NGX_OK;
	if (op->traffic->buffer_requests == TOGGLE_ON)
		return body_wait_for_length(ctx, MAX_HELD_BYTES);
	return hold_of(ctx) ? NGX_OK : hold_start(ctx);
}

bool hold_has_become_stream(const struct ctx *ctx)
{
	return hold_of(ctx) && hold_of(ctx)->is_stream;
}
