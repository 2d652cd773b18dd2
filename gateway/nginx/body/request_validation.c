/* Validates request bodies. Most of this file is an nginx filter for bodies that stream to the
 * backend. It reads them in small pieces, and holds back the last bytes until the result is known.
 * A multipart body is parsed as it passes, and any other body is copied and validated at its end.
 *
 * The pieces are read in time slices, so that other requests are not delayed. Refused bodies are
 * charged to the client's budget, which throttles clients that keep sending them. */
#include "gateway/nginx/body/request_validation.h"

#include "gateway/core/validate/multipart.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/validation.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/client/timeslice.h"

enum {
	MAX_PIECE_BYTES = 8 * 1024, /* the costliest piece takes about one time slice */
};

struct request_validation {
	struct validation validation;

	/* The rest is used only for a streamed body. */
	struct multipart *reader; /* NULL if the body is copied instead */
	struct body_buffer copy;
	uint64_t spent_ns;	/* the event loop's CPU time for the pieces so far */
	ngx_chain_t *held;	/* buffers that wait for a slice, or for the result */
	ngx_chain_t **held_end; /* where the next link is appended */
	ngx_chain_t *unread;	/* the first link of `held` that is not fully read */
	size_t offset;		/* the position in that link's buffer */
	struct timeslice slice;
	bool has_early_result; /* the fields before the first file have been checked */
	bool is_complete;      /* validation.body is ready to be validated */
	bool is_concluded;     /* the verdict has a result */
	bool is_abandoned;     /* further pieces are not read */
};

static ngx_http_request_body_filter_pt next_filter;

/* ---- streamed bodies ---- */

/* Posts a read event, which makes nginx call stream_filter again. */
static void stream_resume(void *arg)
{
	const struct ctx *ctx = arg;
	ngx_event_t *read = ctx->request->connection->read;

	ngx_post_event(read, &ngx_posted_events);
}

/* Refunds the budget when the request ends without a refusal. A client that disconnects or gets an
 * early response has not sent an invalid body. */
static void stream_end(void *ctx)
{
	budget_finish(ctx, BUDGET_VALIDATION, 0);
}

/* Charges the client for a refusal: one unit, plus one for each millisecond spent. */
static void stream_charge(const struct request_validation *s)
{
	budget_finish(s->validation.ctx, BUDGET_VALIDATION, 1 + (int64_t)(s->spent_ns / 1000000));
}

/* Records the result in the verdict. Returns NGX_OK, or the status of the refusal, which response.c
 * turns into the fault. */
static ngx_int_t stream_conclude(struct request_validation *s, struct body_result result)
{
	struct ctx *ctx = s->validation.ctx;
	struct verdict *v = &ctx->verdict;

	s->is_concluded = true;
	s->is_abandoned = result.violations.n > 0;
	violations_add_all(ctx->arena, &v->violations, &result.violations);
	body_drop(&s->copy);
	v->is_only_reported = v->violations.n > 0 && !result.refusal;
	if (!result.refusal)
		return NGX_OK;
	stream_charge(s);
	ctx->error = result.refusal;
	ctx->error_description = violations_text(ctx->arena, &v->violations);
	return refusals[result.refusal].status;
}

/* Gives up for lack of memory, with 503. In the mode `report`, which refuses nothing, the body
 * passes unchecked. */
static ngx_int_t stream_lacks_memory(struct request_validation *s)
{
	s->is_concluded = s->is_abandoned = true;
	body_drop(&s->copy);
	stream_charge(s);
	return s->validation.check.level == VALIDATION_REPORT ? NGX_OK
							      : NGX_HTTP_SERVICE_UNAVAILABLE;
}

static ngx_int_t piece_copy(struct request_validation *s, struct span piece, bool is_last)
{
	struct validation *v = &s->validation;

	if (piece.n > v->check.max_bytes - s->copy.n)
		return stream_conclude(
			s, body_result_too_large(v->ctx->arena, &v->check, s->copy.n + piece.n));
	if (!body_append(v->ctx, &s->copy, piece))
		return stream_lacks_memory(s);
	v->body = (struct span){ (const char *)s->copy.at, s->copy.n };
	v->block = s->copy.block;
	s->is_complete = is_last && s->copy.n > 0;
	return NGX_OK;
}

/* Validates the fields before the first file, which spares the client the upload if one is
 * invalid. */
static ngx_int_t fields_check_early(struct request_validation *s, struct span form)
{
	struct body_check check = s->validation.check;
	struct body_result result;

	s->has_early_result = true;
	check.is_partial = true;
	if (validation_try_in_place(s->validation.ctx->arena, check, form, &result) &&
		result.refusal)
		return stream_conclude(s, result);
	return NGX_OK;
}

static ngx_int_t piece_parse(struct request_validation *s, struct span piece, bool is_last)
{
	struct validation *v = &s->validation;
	struct arena *a = v->ctx->arena;
	const size_t used = arena_used(a);
	const struct multipart_status *status = multipart_read(s->reader, piece, is_last);

	if (status->failure.text)
		return stream_conclude(s, body_result_of_multipart(a, v->check.level, status));
	/* Charge the parser's new allocations to the pod's memory budget. */
	if (!body_hold(v->ctx, arena_used(a) - used))
		return stream_lacks_memory(s);
	v->body = status->form;
	s->is_complete = status->is_complete;
	if (status->has_file && !s->has_early_result && !s->is_complete)
		return fields_check_early(s, status->form);
	return NGX_OK;
}

/* Processes the next piece of the held buffers. That includes any bytes after a multipart body's
 * closing boundary. */
static ngx_int_t piece_read(struct request_validation *s)
{
	const uint64_t before_ns = budget_cpu_ns();
	ngx_chain_t *link = s->unread;
	const size_t left = (size_t)ngx_buf_size(link->buf) - s->offset;
	const struct span piece = { left > 0 ? (const char *)link->buf->pos + s->offset : "",
		ngx_min(left, MAX_PIECE_BYTES) };
	const bool is_last = link->buf->last_buf && piece.n == left;
	const ngx_int_t rc =
		s->reader ? piece_parse(s, piece, is_last) : piece_copy(s, piece, is_last);
	const uint64_t ns = budget_cpu_ns() - before_ns;

	/* Advance within this buffer or, if it is used up, to the start of the next one. */
	s->offset = piece.n < left ? s->offset + piece.n : 0;
	s->unread = piece.n < left ? link : link->next;
	s->spent_ns += ns;
	timeslice_spend(ns);
	return rc;
}

/* Appends buffers to the held chain. nginx reads no more from the client while its buffer is
 * held. */
static bool pieces_hold(struct request_validation *s, ngx_pool_t *pool, ngx_chain_t *in)
{
	if (!s->held)
		s->held_end = &s->held;
	if (ngx_chain_add_copy(pool, s->held_end, in) != NGX_OK)
		return false;
	if (!s->unread)
		s->unread = *s->held_end;
	while (*s->held_end)
		s->held_end = &(*s->held_end)->next;
	return true;
}

static ngx_int_t pieces_release(struct request_validation *s, ngx_http_request_t *r)
{
	const ngx_int_t rc = next_filter(r, s->held);

	while (s->held) {
		ngx_chain_t *link = s->held;

		s->held = link->next;
		ngx_free_chain(r->pool, link);
	}
	s->unread = NULL;
	return rc;
}

/* The filter for streamed request bodies. It holds buffers until they are checked, and returns
 * early while it waits for a time slice or for the validation's result. */
static ngx_int_t stream_filter(ngx_http_request_t *r, ngx_chain_t *in)
{
	const struct ctx *ctx = ctx_get(r);
	struct request_validation *s = ctx ? ctx->features[FEATURE_VALIDATION] : NULL;
	ngx_int_t rc = NGX_OK;

	if (!s || !s->validation.check.is_streamed)
		return next_filter(r, in);
	if (!pieces_hold(s, r->pool, in))
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	while (rc == NGX_OK && s->unread && !s->is_abandoned) {
		if (!timeslice_take(&s->slice))
			return NGX_OK;
		rc = piece_read(s);
	}
	if (rc == NGX_OK && s->is_complete && !s->is_concluded) {
		if (!validation_run(&s->validation))
			return NGX_OK;
		rc = stream_conclude(s, s->validation.result);
	}
	if (rc == NGX_OK)
		return pieces_release(s, r);
	/* The body is refused, so the held bytes never reach the backend. */
	s->held = s->unread = NULL;
	return rc;
}

void request_validation_yield(struct ctx *ctx)
{
	struct request_validation *s = ctx->features[FEATURE_VALIDATION];

	if (!s || s->copy.n == 0 || s->validation.check.level != VALIDATION_REPORT)
		return;
	if (!s->is_complete)
		(void)stream_lacks_memory(s);
	else if (validation_run(&s->validation))
		(void)stream_conclude(s, s->validation.result);
}

void request_validation_init(void)
{
	next_filter = ngx_http_top_request_body_filter;
	ngx_http_top_request_body_filter = stream_filter;
}

static void stream_begin(struct request_validation *s)
{
	struct validation *v = &s->validation;
	struct body_check *check = &v->check;

	v->resume = stream_resume;
	s->slice = (struct timeslice){ .ctx = v->ctx, .resume = stream_resume };
	arena_defer(v->ctx->arena, stream_end, v->ctx);
	body_expect(v->ctx, &s->copy, check->max_bytes);
	if (check->format != MEDIA_MULTIPART || check->coding != CODING_NONE)
		return;
	s->reader = multipart_new(
		v->ctx->arena, check->type, check->media, check->schema, BODY_MAX_BYTES);
	check->format = MEDIA_FORM; /* the reader converts the parts to a form */
}

/* ---- the wait ---- */

bool request_validation_poll(struct ctx *ctx, struct wait *w)
{
	struct request_validation *s = ctx_state(ctx, FEATURE_VALIDATION, sizeof(*s), NULL);
	const struct body_check *check = w->validation.check;
	struct validation *v = &s->validation;

	if (check->level != VALIDATION_REPORT && !budget_spend(ctx, BUDGET_VALIDATION))
		return false;
	/* Set up the validation at the first poll. */
	if (!v->ctx) {
		*v = (struct validation){ .ctx = ctx,
			.check = *check,
			.body = w->validation.body,
			.block = body_block_of(ctx, w->validation.body),
			.resume = request_resume };
		if (check->is_streamed)
			stream_begin(s);
	}
	if (check->is_streamed)
		return true;
	if (!validation_run(v)) {
		request_wait(ctx, NULL);
		return false;
	}
	*w->validation.result = v->result;
	return true;
}
