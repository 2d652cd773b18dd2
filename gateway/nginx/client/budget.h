/* What one client address may cost a worker (ADR 46): a token bucket for each expensive step. The
 * step is paid before it runs and refunded if it succeeds, so only failures use up a budget. A
 * client without budget waits its turn, and is denied after some seconds. */
#ifndef GATEWAY_NGINX_CLIENT_BUDGET_H
#define GATEWAY_NGINX_CLIENT_BUDGET_H

#include "gateway/nginx/client/budget_kind.h"
#include "gateway/nginx/context.h"

struct budget {
	struct bucket {
		int64_t full_at_us;
		unsigned int n_waiting;
	} buckets[BUDGET_KINDS];
	size_t uploaded;	  /* body.c: bytes of request bodies */
	size_t held;		  /* body.c: all other bytes */
	uint64_t validation_turn; /* validation.c: its last one */
	uint64_t last_slice;	  /* timeslice.c */
};

enum claim_state {
	CLAIM_NEW,
	CLAIM_WAITING,
	CLAIM_DENIED,
	CLAIM_PAID,
	CLAIM_SETTLED,
};

/* One payment; zeroed at first. */
struct budget_claim {
	enum claim_state state;
	struct bucket *bucket;
	int64_t price_us;
	int64_t deadline_us;
	ngx_queue_t queue;
	void (*resume)(void *arg); /* the caller's: the wait is over */
	void *arg;
};

/* An IPv6 network of 64 bits counts as one address. */
struct budget *budget_of(struct span address);

/* True: the step may run. Pays only once for a claim. */
bool budget_claim(
	const struct apim *m, struct span address, enum budget_kind kind, struct budget_claim *c);

/* A paid step took longer than usual: it costs so many times its price more. */
void budget_raise(struct budget_claim *c, int64_t units);
uint64_t budget_cpu_ns(void); /* of this thread */

/* The final cost of a paid claim, in units of its price: 0 refunds it. */
void budget_settle(struct budget_claim *c, int64_t units);
void budget_cancel(struct budget_claim *c);

/* The same for a request, which has one claim of each kind. After false, budget_wait pauses the
 * request, or refuses it if it has waited too long. */
bool budget_spend(struct ctx *ctx, enum budget_kind kind);
ngx_int_t budget_wait(struct ctx *ctx, const struct wait *w);
void budget_finish(struct ctx *ctx, enum budget_kind kind, int64_t units);

#endif
