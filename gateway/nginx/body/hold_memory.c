#include "gateway/nginx/body/hold_memory.h"

#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/overload/headroom.h"
#include "gateway/nginx/pod_memory.h"

enum {
	/* These divide the budget. */
	SPARE_DIVISOR = 4,	   /* what holds leave to other uses, and to the pool */
	POOL_DIVISOR = 10,	   /* the pool for small bodies */
	RESPONSES_DIVISOR = 8,	   /* what the pool leaves to responses, which cannot wait */
	OTHER_CALLERS_DIVISOR = 7, /* the most that a caller leaves to others: 8 of 56 MiB */

	POOL_SPARE_FACTOR = 8, /* a borrower leaves this many times its own size in the pool */
};

void hold_memory_init(struct hold_memory *m, const struct ctx *ctx)
{
	*m = (struct hold_memory){
		.of_client = &budget_of(ctx->client)->unsized,
		.member = member_account_of(ctx->apim, MEMBER_UNSIZED_BYTES),
	};
}

static void owned_set(struct hold_memory *m, size_t bytes)
{
	*m->of_client = *m->of_client - m->owned + bytes;
	member_account_add(m->member, (int64_t)bytes - (int64_t)m->owned);
	m->owned = bytes;
}

static void borrowed_set(struct hold_memory *m, size_t bytes)
{
	own_load->borrowed_bytes += (int64_t)bytes - (int64_t)m->borrowed;
	m->borrowed = bytes;
}

/* Returns what the holds of all workers have borrowed. */
static size_t pool_used_bytes(void)
{
	int64_t bytes = 0;

	for (size_t i = 0; i < workers->n; i++)
		bytes += workers_get_load(i)->borrowed_bytes;
	return (size_t)bytes;
}

/* An address or a member leaves as much free as its other holds have, up to a limit. Its slow
 * uploads then cannot keep the large bodies of other callers waiting. */
static size_t other_callers_bytes(const struct hold_memory *m)
{
	const size_t of_caller = (size_t)fairness_weigh(m->member, (int64_t)*m->of_client);

	return ngx_min(of_caller - m->owned, pod_memory_budget() / OTHER_CALLERS_DIVISOR);
}

/* Takes the memory if the body's rest would fit too. What the hold has borrowed becomes its own. */
static bool turn_take(struct hold_memory *m, size_t bytes, size_t max_bytes)
{
	const size_t budget = pod_memory_budget();
	const size_t n = bytes - hold_memory_bytes(m);
	/* Under a small limit, a body must still be able to begin. */
	const size_t rest = ngx_max(ngx_min(max_bytes, budget / 2), bytes) - bytes;
	const size_t borrowed_by_others = pool_used_bytes() - m->borrowed;
	const size_t spare =
		budget / SPARE_DIVISOR - ngx_min(borrowed_by_others, budget / POOL_DIVISOR);

	if (!headroom_has(n + rest, HEADROOM_REFUSE_BUSY) ||
		!pod_memory_take(n, rest + spare + other_callers_bytes(m)))
		return false;
	borrowed_set(m, 0);
	owned_set(m, bytes);
	return true;
}

/* Takes the memory from the pool. Its threshold is dynamic: the fuller the pool is, the smaller a
 * body must be, so the beginnings of large bodies leave room for smaller ones. */
static bool pool_borrow(struct hold_memory *m, size_t bytes)
{
	const size_t budget = pod_memory_budget();
	const size_t n = bytes - hold_memory_bytes(m);

	if (pool_used_bytes() + n + POOL_SPARE_FACTOR * bytes > budget / POOL_DIVISOR ||
		!headroom_has(n, HEADROOM_REFUSE_BUSY) ||
		!pod_memory_take(n, budget / RESPONSES_DIVISOR))
		return false;
	borrowed_set(m, m->borrowed + n);
	return true;
}

bool hold_memory_grow(struct hold_memory *m, size_t bytes, size_t max_bytes)
{
	return turn_take(m, bytes, max_bytes) || pool_borrow(m, bytes);
}

void hold_memory_return(struct hold_memory *m)
{
	const size_t bytes = hold_memory_bytes(m);

	borrowed_set(m, 0);
	owned_set(m, 0);
	if (bytes > 0)
		pod_memory_return(bytes);
}
