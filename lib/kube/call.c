#include "lib/kube/call.h"

#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/kube/client.h"
#include "lib/kube/status.h"

enum {
	GRACE_MS = 500, /* for libcurl to notice the timeout by itself, with its better message */
};

struct batch {
	struct kube *kube;
	struct call *calls;
	size_t n;
	size_t begun;
	size_t in_flight;
	int64_t start_us;
	bool timed_out;
};

static void begin(struct batch *b, struct call *c)
{
	if (c->request.timeout_ms == 0 && !str_eq(c->request.method, "GET"))
		c->request.timeout_ms = b->kube->write_timeout_ms;
	if (c->request.timeout_ms == 0)
		c->request.timeout_ms = b->kube->timeout_ms;
	c->exchange = wire_start(b->kube->calls, &c->request);
	b->in_flight++;
}

/* Only these two statuses say that the request has had no effect. A client that allows its writes
 * more time can wait as long for a read. */
static bool call_can_wait(const struct batch *b, const struct call *c, int delay_ms)
{
	const int64_t until_ms = (kube_now_us(b->kube) - b->start_us) / 1000 + delay_ms;

	return (c->status == 429 || c->status == 503) && delay_ms > 0 &&
	       (until_ms < c->request.timeout_ms || until_ms < b->kube->write_timeout_ms);
}

static void finish(struct batch *b, struct call *c)
{
	struct exchange *x = c->exchange;
	const int retry_after_ms = x->retry_after_s * 1000;

	/* A refusal is one even if the server closes the connection in the middle of its words. */
	if (x->err.code != ERR_NONE && x->status >= 400)
		x->err.code = ERR_NONE;
	c->err = x->err;
	c->status = x->err.code == ERR_NONE ? x->status : 0;
	buffer_free(&c->body);
	c->body = x->body;
	x->body = (struct buffer){ 0 };
	exchange_free(x);
	c->exchange = NULL;
	b->in_flight--;
	b->timed_out = b->timed_out || c->err.code == ERR_TIMEOUT;
	stats_count(&b->kube->stats, c->verb, c->status);
	if (c->status == 401 && !c->retried &&
		token_refused(&b->kube->token, kube_now_us(b->kube))) {
		c->retried = true;
		begin(b, c);
	} else if (call_can_wait(b, c, retry_after_ms)) {
		c->request.delay_ms = retry_after_ms;
		begin(b, c);
	}
}

/* The time in the wire's queue counts apart: a call that is dropped just after it was sent would
 * still keep the server busy. */
static void follow(struct batch *b, struct call *c)
{
	struct exchange *x = c->exchange;

	if (!x->done) {
		if (kube_now_us(b->kube) <=
			x->since_us + (c->request.timeout_ms + GRACE_MS) * 1000LL)
			return;
		err_set(&x->err, ERR_TIMEOUT, "%s: no answer in time", b->kube->config.server);
		c->retried = true;
	}
	finish(b, c);
}

void calls_run(struct kube *k, struct call *calls, size_t n)
{
	struct batch b = { .kube = k, .calls = calls, .n = n, .start_us = kube_now_us(k) };

	while (b.begun < n || b.in_flight > 0) {
		while (b.begun < n && b.in_flight < k->max_in_flight) {
			struct call *c = &calls[b.begun++];

			if (c->err.code == ERR_NONE)
				begin(&b, c);
		}
		if (b.in_flight == 0)
			break;
		/* In a fiber others have their turn, and somebody else turns the wire. */
		if (fiber_inside())
			fiber_wait();
		else
			wire_turn(k->calls, 100);
		for (size_t i = 0; i < b.begun; i++)
			if (calls[i].exchange)
				follow(&b, &calls[i]);
	}
	/* The connection may be dead without a sign of it, and libcurl would go on using it. */
	if (b.timed_out)
		wire_reset(k->calls);
}

void calls_free(struct call *calls, size_t n)
{
	for (size_t i = 0; i < n; i++)
		buffer_free(&calls[i].body);
}

bool call_ok(const struct call *c, struct err *err)
{
	if (c->status == 0) {
		*err = c->err;
		return false;
	}
	if (c->status >= 200 && c->status < 300)
		return true;
	return status_err(c->status, c->body.ptr, c->body.n, err);
}
