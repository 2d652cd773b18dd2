/* Throttles clients that cause expensive failures, such as wrong passwords. Each client address has
 * a token bucket for each kind of work. A claim is one payment from a bucket: it is made before the
 * work, and refunded if the work succeeds. If the bucket is empty, the claim waits in a queue, and
 * is denied after MAX_WAIT_US. */
#include "gateway/nginx/client/budget.h"

#include "gateway/core/auth/jwt/token_cache.h"
#include "gateway/core/limit/condition.h"
#include "gateway/nginx/overload/pending.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/metrics.h"

enum {
	SLOTS = 16384,		     /* addresses that hash to the same slot share a budget */
	MAX_WAITING = 1024,	     /* per bucket, since waiting claims hold connections */
	BURST_US = 10 * 1000 * 1000, /* the burst size: an empty bucket fills in this time */
	MAX_WAIT_US = 5 * 1000 * 1000,
	TICK_MS = 10,
};

/* The rate at which each bucket refills, in claims per second. */
static const int64_t per_second[BUDGET_KINDS] = {
	[BUDGET_HANDSHAKE] = 50,
	[BUDGET_LOGIN] = 25,
	[BUDGET_VALIDATION] = 25,
	[BUDGET_HOOK] = 100,
	[BUDGET_REFUSAL] = 100,
};

static struct budget budgets[SLOTS];
static ngx_queue_t claims = { &claims, &claims }; /* waiting claims, oldest first */

static struct budget *budget_find(struct span address, const char *member)
{
	char buffer[ADDRESS_BYTES];
	const struct span texts[] = { address_network(address, buffer), span_of(member) };

	return &budgets[cache_key_of(texts, member ? 2 : 1).hash[0] % SLOTS];
}

struct budget *budget_of(struct span address)
{
	return budget_find(address, NULL);
}

static int64_t clock_us(void)
{
	return (int64_t)ngx_current_msec * 1000;
}

/* Takes the claim's price from its token bucket, or returns false if the bucket is empty. A bucket
 * is stored as the time at which it will be full again, so paying moves that time forward. */
static bool claim_pay(struct budget_claim *c)
{
	if (c->bucket->full_at_us - clock_us() >= BURST_US)
		return false;
	c->bucket->full_at_us = ngx_max(c->bucket->full_at_us, clock_us()) + c->price_us;
	c->state = CLAIM_PAID;
	return true;
}

void budget_raise(struct budget_claim *c, int64_t units)
{
	if (c->state != CLAIM_PAID)
		return;
	c->bucket->full_at_us += units * c->price_us;
	c->price_us *= 1 + units; /* so that a refund covers the whole payment */
}

void budget_settle(struct budget_claim *c, int64_t units)
{
	if (c->state != CLAIM_PAID)
		return;
	/* The price has been paid once already, so 0 units mean a refund. */
	c->bucket->full_at_us += (units - 1) * c->price_us;
	c->state = CLAIM_SETTLED;
}

void budget_cancel(struct budget_claim *c)
{
	if (!c->queue.next)
		return;
	ngx_queue_remove(&c->queue);
	c->queue.next = NULL;
	c->bucket->n_waiting--;
}

/* Retries each waiting claim. A resumed request may end others and remove their claims, so the loop
 * always takes the head of the queue, up to a sentinel. */
static void claims_on_tick(ngx_event_t *ev)
{
	static ngx_queue_t end;

	ngx_queue_insert_tail(&claims, &end);
	while (ngx_queue_head(&claims) != &end) {
		struct budget_claim *c =
			ngx_queue_data(ngx_queue_head(&claims), struct budget_claim, queue);

		if (!claim_pay(c) && clock_us() >= c->deadline_us)
			c->state = CLAIM_DENIED;
		if (c->state == CLAIM_WAITING) {
			ngx_queue_remove(&c->queue);
			ngx_queue_insert_tail(&claims, &c->queue);
			continue;
		}
		budget_cancel(c); /* only dequeues the claim, which is now paid or denied */
		c->resume(c->arg);
	}
	ngx_queue_remove(&end);
	if (!ngx_queue_empty(&claims))
		ngx_add_timer(ev, TICK_MS);
}

bool budget_claim(
	const struct apim *m, struct span address, enum budget_kind kind, struct budget_claim *c)
{
	static ngx_connection_t none = { .fd = (ngx_socket_t)-1 }; /* for nginx' debug messages */
	static ngx_event_t tick = { .handler = claims_on_tick, .data = &none };

	if (m->budget_percent == 0)
		return true; /* budgets are turned off */
	if (c->state != CLAIM_NEW)
		return c->state == CLAIM_PAID || c->state == CLAIM_SETTLED;
	/* Failures at one member must not delay the same client's calls to another. */
	c->bucket = &budget_find(address, m->member->name)->buckets[kind];
	/* The price is the time in which the bucket regains one unit. The constant is one second in
	 * microseconds, times 100 percent. */
	c->price_us = INT64_C(100000000) / (per_second[kind] * (int64_t)m->budget_percent);
	/* Pay at once only if that overtakes no waiting claim. */
	if (c->bucket->n_waiting == 0 && claim_pay(c))
		return true;
	metrics_over_budget(m, kind);
	c->state = c->bucket->n_waiting < MAX_WAITING ? CLAIM_WAITING : CLAIM_DENIED;
	if (c->state == CLAIM_DENIED)
		return false;
	c->deadline_us = clock_us() + MAX_WAIT_US;
	c->bucket->n_waiting++;
	ngx_queue_insert_tail(&claims, &c->queue);
	tick.log = ngx_cycle->log;
	if (!tick.timer_set)
		ngx_add_timer(&tick, TICK_MS);
	return false;
}

uint64_t budget_cpu_ns(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
	return (uint64_t)t.tv_sec * 1000000000 + (uint64_t)t.tv_nsec;
}

/* ---- the claims of a request ---- */

static void request_claims_cancel(void *arg)
{
	const struct ctx *ctx = arg;
	struct budget_claim *request_claims = ctx->features[FEATURE_BUDGET];

	for (size_t i = 0; i < BUDGET_KINDS; i++)
		budget_cancel(&request_claims[i]);
}

bool budget_spend(struct ctx *ctx, enum budget_kind kind)
{
	struct budget_claim *request_claims = ctx_state(
		ctx, FEATURE_BUDGET, BUDGET_KINDS * sizeof(*request_claims), request_claims_cancel);
	struct budget_claim *claim = &request_claims[kind];

	claim->resume = request_resume;
	claim->arg = ctx;
	if (budget_claim(apim_of(ctx->request), ctx->client, kind, claim))
		return true;
	if (claim->state == CLAIM_WAITING)
		request_wait(ctx, NULL);
	return false;
}

ngx_int_t budget_wait(struct ctx *ctx, const struct wait *w UNUSED)
{
	return ctx->is_waiting ? NGX_AGAIN : request_fail(ctx, REFUSAL_CLIENT_BUDGET);
}

void budget_finish(struct ctx *ctx, enum budget_kind kind, int64_t units)
{
	struct budget_claim *request_claims = ctx->features[FEATURE_BUDGET];

	if (request_claims)
		budget_settle(&request_claims[kind], units);
}

bool budget_charge_pending(struct ctx *ctx)
{
	/* The client's address is not known if nginx has refused the request itself. */
	const struct span address =
		ctx->client.n > 0 ? ctx->client : span_of_ngx(&ctx->request->connection->addr_text);

	if (pending_charge(ctx, &budget_of(address)->pending_bytes))
		return true;
	if (ctx->features[FEATURE_BUDGET]) {
		request_claims_cancel(ctx);
		ctx->is_waiting = false;
	}
	return false;
}
