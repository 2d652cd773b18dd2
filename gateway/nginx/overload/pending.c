#include "gateway/nginx/overload/pending.h"

#include "gateway/nginx/compat.h"
#include "gateway/nginx/overload/fairness.h"
#include "gateway/nginx/overload/headroom.h"

enum {
	REQUEST_BYTES = 20 * 1024, /* without large headers or a body */
	/* Every address may use this much, so that logins still work in a busy pod. */
	GUARANTEED_BYTES = 1024 * 1024,
	REQUESTS_PER_SAMPLE = 32,
};

struct pending {
	ngx_queue_t queue; /* must be first: links are cast to this struct */
	struct ctx *ctx;
	int64_t *client_bytes; /* NULL unless the request is pending */
	struct member_account member;
	int64_t bytes;
	int64_t body_bytes; /* the part of `bytes` that the client can still fill */
	bool is_within_share;
};

static ngx_queue_t requests = { &requests, &requests }; /* oldest first */
static int64_t n_requests;

static int64_t pending_weigh(const struct pending *p)
{
	return fairness_weigh_in_worker(p->member, *p->client_bytes);
}

/* An address must leave as much memory to spare as it holds. It therefore stops well before the
 * gateway has to refuse anybody else. */
static bool share_has_room(int64_t client_bytes)
{
	if (client_bytes < GUARANTEED_BYTES)
		return true;
	/* With HTTP/2, one turn of the event loop can add thousands of requests. */
	if (n_requests % REQUESTS_PER_SAMPLE == 0)
		headroom_sample();
	return headroom_has((size_t)client_bytes, HEADROOM_CLOSE_YOUNG);
}

static void charge_set(struct pending *p, int64_t head_bytes, int64_t body_bytes)
{
	const int64_t change = head_bytes + body_bytes - p->bytes;

	*p->client_bytes += change;
	member_account_add(p->member, change);
	p->bytes += change;
	headroom_reserve(body_bytes - p->body_bytes);
	p->body_bytes = body_bytes;
}

void pending_release(struct ctx *ctx)
{
	struct pending *p = ctx->features[FEATURE_PENDING];

	if (!p || !p->client_bytes)
		return;
	charge_set(p, 0, 0);
	p->client_bytes = NULL;
	ngx_queue_remove(&p->queue);
	n_requests--;
}

static void pending_on_request_end(void *ctx)
{
	pending_release(ctx);
}

bool pending_charge(struct ctx *ctx, int64_t *client_bytes)
{
	struct pending *p = ctx_state(ctx, FEATURE_PENDING, sizeof(*p), pending_on_request_end);

	if (!p->client_bytes) {
		p->ctx = ctx;
		p->client_bytes = client_bytes;
		p->member = member_account_of(ctx->apim, MEMBER_PENDING_BYTES);
		p->is_within_share = share_has_room(pending_weigh(p));
		ngx_queue_insert_tail(&requests, &p->queue);
		n_requests++;
	}
	charge_set(p, REQUEST_BYTES + (int64_t)ctx->head_bytes,
		(int64_t)compat_http2_body_buffer_bytes(ctx->request));
	return p->is_within_share;
}

int64_t pending_count(void)
{
	return n_requests;
}

struct ctx *pending_find_victim(void)
{
	const struct pending *victim = NULL;

	for (ngx_queue_t *q = requests.prev; q != &requests; q = q->prev) {
		const struct pending *p = (struct pending *)q;

		if (!victim || pending_weigh(p) > pending_weigh(victim))
			victim = p;
	}
	return victim ? victim->ctx : NULL;
}
