/* Limits the work that one client address can cause in a worker (ADR 46), with a token bucket for
 * each expensive step. The step is paid before it runs and refunded if it succeeds, so only
 * failures use up a budget. A client without budget waits its turn, and is denied after some
 * seconds. */
#ifndef GATEWAY_NGINX_CLIENT_BUDGET_H
#define GATEWAY_NGINX_CLIENT_BUDGET_H

#include "gateway/nginx/client/budget_kind.h"
#include "gateway/nginx/context.h"

/* The resources that one client address uses. A token bucket is stored as the time at which it will
 * be full again, so prices are in microseconds too. */
struct budget {
	struct bucket {
		int64_t full_at_us;
		unsigned int n_waiting;
	} buckets[BUDGET_KINDS];
	size_t uploaded;	  /* body.c: bytes of request bodies */
	size_t held;		  /* body.c: other buffered bytes, such as responses */
	size_t unsized;		  /* hold_memory.c: bytes of bodies that wait for their length */
	int64_t pending_bytes;	  /* pending.c: the memory of pending requests */
	uint64_t validation_turn; /* validation.c: when this client was last served */
	uint64_t last_slice;	  /* timeslice.c: when it last got a slice */
};

enum claim_state {
	CLAIM_NEW,
	CLAIM_WAITING,
	CLAIM_DENIED,
	CLAIM_PAID,
	CLAIM_SETTLED,
};

/* One payment from a bucket. It must start out zeroed. */
struct budget_claim {
	enum claim_state state;
	struct bucket *bucket;
	int64_t price_us;
	int64_t deadline_us;
	ngx_queue_t queue;
	void (*resume)(void *arg); /* set by the caller; called when the wait is over */
	void *arg;
};

/* Returns the budget of an address. An IPv6 /64 counts as one address. */
struct budget *budget_of(struct span address);

/* Pays for a step, at most once per claim. Returns true if the step may run. Otherwise the claim is
 * waiting or denied. `m` is a revision, and each member has its own buckets. */
bool budget_claim(
	const struct apim *m, struct span address, enum budget_kind kind, struct budget_claim *c);

/* Charges a paid claim `units` times its price in addition, for a step that took longer than
 * usual. */
void budget_raise(struct budget_claim *c, int64_t units);
uint64_t budget_cpu_ns(void); /* the CPU time of the calling thread */

/* Sets the final cost of a paid claim, as a multiple of its price. 0 refunds it. */
void budget_settle(struct budget_claim *c, int64_t units);
void budget_cancel(struct budget_claim *c);

/* These manage the claims of a request, which has one of each kind. If budget_spend returns false,
 * call budget_wait, which keeps the request paused or refuses it if the claim was denied. */
bool budget_spend(struct ctx *ctx, enum budget_kind kind);
ngx_int_t budget_wait(struct ctx *ctx, const struct wait *w);
void budget_finish(struct ctx *ctx, enum budget_kind kind, int64_t units);

/* Charges a pending request (overload/pending.h) to its address. Returns false if the address has
 * no room for it. The request then no longer waits for any claim. */
bool budget_charge_pending(struct ctx *ctx);

#endif
