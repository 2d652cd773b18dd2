#include "gateway/core/limit/throttle.h"

#include <openssl/rand.h>
#include <stdlib.h>

#include "gateway/core/contract/method.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/settled.h"
#include "gateway/core/limit/former.h"
#include "gateway/core/limit/per.h"
#include "gateway/core/limit/refund.h"
#include "gateway/core/limit/remaining.h"
#include "gateway/core/replica/share.h"
#include "lib/base/arena.h"

enum {
	OWN_COUNTERS = 4096, /* where there are no shared ones: tests, tools */
};

struct throttle {
	const struct contract *contract;
	struct core_counters counters;
	void *own; /* memory of counters that nobody shares */
	struct arena *arena;
	struct level_texts texts;
};

struct throttle *throttle_new(const struct contract *c, const struct core_counters *counters)
{
	struct throttle *t = calloc(1, sizeof(*t));
	unsigned char secret[WINDOW_SECRET_BYTES];

	if (!t)
		abort();
	t->contract = c;
	t->arena = arena_new();
	t->texts = level_texts_make(t->arena, c);
	if (counters) {
		t->counters = *counters;
	} else {
		t->own = calloc(1, window_table_bytes(OWN_COUNTERS));
		if (!t->own || RAND_bytes(secret, sizeof(secret)) != 1)
			abort();
		t->counters.table = window_table_init(t->own, OWN_COUNTERS, secret);
	}
	if (!t->counters.secret)
		t->counters.secret = window_table_secret(t->counters.table);
	if (!t->counters.plans_secret)
		t->counters.plans_secret = window_table_secret(t->counters.table);
	return t;
}

void throttle_free(struct throttle *t)
{
	if (!t)
		return;
	arena_free(t->arena);
	free(t->own);
	free(t);
}

/* Only the first attempt may wait for other replicas. */
static size_t take(struct throttle *t, struct levels *l, int64_t now_s, bool is_first)
{
	const struct core_counters *c = &t->counters;
	size_t at;

	if (l->n == 0)
		return 0;
	core_counters_lock(c);
	if (is_first)
		refunds_apply(l, now_s);
	if (c->share)
		c->share->may_wait = is_first;
	at = window_take(c->table, c->share, l->uses, l->n, now_s);
	core_counters_unlock(c);
	return at;
}

/* A header that the caller sent may be its key, so only one that the gateway set is named. */
static void refusal_name_limit(const struct levels *l, size_t refused, struct verdict *ret)
{
	const struct limit *limit = l->uses[refused].limit;
	struct span value = { 0 };
	char buffer[ADDRESS_BYTES];

	if (limit->per == LIMIT_PER_CLAIM && l->who->token)
		value = per_value(limit, l->facts.request, l->who->token, buffer);
	else if (limit->per == LIMIT_PER_HEADER)
		(void)header_is_supplied(ret, span_of(limit->per_name), &value);
	ret->limit_name = limit->name;
	ret->limit_key = value.n > 0 ? arena_dupn(l->a, value.at, value.n) : NULL;
}

/* Refuses a WebSocket to which a limit on cost applies, because its messages are not metered. */
static bool websocket_admit(const struct levels *l, struct verdict *ret)
{
	for (size_t i = 0; ret->api->cost != COST_NOWHERE && i < l->n; i++)
		if (l->uses[i].limit->counts_cost) {
			fault_set(l->a, REFUSAL_UNMETERED_WEBSOCKET, ret);
			ret->limit_name = l->uses[i].limit->name;
			return false;
		}
	return true;
}

bool throttle_admit(struct throttle *t, struct arena *a, const struct core_request *r,
	const struct caller *who, struct verdict *ret)
{
	if (!t->contract->limits.given || (!who->is_known && anonymous_call_is_unlimited(ret)))
		return true;
	struct levels l = { .contract = t->contract,
		.texts = &t->texts,
		.counters = &t->counters,
		.a = a,
		.who = who,
		.facts = { r, r->client, who->has_claims ? who->token : NULL },
		.verdict = ret };
	size_t refused, shown;

	if (!levels_collect(&l)) {
		fault_set(a, l.lacks_plan ? REFUSAL_NO_PLAN : REFUSAL_NO_POLICY, ret);
		ret->limit_name = arena_dup(a, l.missing);
		return false;
	}
	if (r->is_websocket && !websocket_admit(&l, ret))
		return false;
	if (l.has_former)
		former_continue(&l, r->now_s);
	refused = take(t, &l, r->now_s, true);
	if (refused < l.n && l.uses[refused].is_lacking) {
		if (!verdict_await(r, &(struct wait){ .kind = WAIT_QUOTA }, ret))
			return false;
		refused = take(t, &l, r->now_s, false);
	}
	ret->has_planned_consumer = who->consumer.plan != NULL;
	shown = remaining_set(
		a, &(struct counted){ l.uses, l.refusals, l.carried, l.n, refused }, ret);
	if (refused == l.n) {
		refunds_prepare(&l, shown, ret);
		return true;
	}
	fault_set(a, l.refusals[shown], ret);
	refusal_name_limit(&l, shown, ret);
	return false;
}

void throttle_charge(
	struct throttle *t, const struct verdict *v, int64_t bytes, int64_t cost, int64_t now_s)
{
	const struct core_counters *c = &t->counters;

	if (v->n_charged == 0)
		return;
	core_counters_lock(c);
	for (size_t i = 0; i < v->n_charged; i++) {
		const int64_t amount = v->charged[i].limit->counts_cost ? cost : bytes;

		if (amount > 0)
			window_charge(c->table, c->share, &v->charged[i], 1, amount, now_s);
	}
	if (v->cost)
		remaining_update_cost(c->table, v->cost, now_s);
	core_counters_unlock(c);
}

void throttle_refund(struct throttle *t, struct verdict *v, bool backend_got_call, int64_t now_s)
{
	const struct core_counters *c = &t->counters;

	core_counters_lock(c);
	for (const struct refundable *quota = v->refundable; quota; quota = quota->next) {
		if (!refund_count(c->table, quota, backend_got_call, now_s))
			continue;
		v->limit.remaining += quota->is_limit;
		v->plan_limit.remaining += quota->is_plan_limit;
	}
	core_counters_unlock(c);
	v->refundable = NULL;
}
