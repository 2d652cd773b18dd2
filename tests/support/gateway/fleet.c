#include "tests/support/gateway/fleet.h"

#include "gateway/usage/quota/ledger.h"
#include "lib/base/arena.h"
#include "lib/bus/topology.h"
#include "tests/support/unit.h"

enum {
	PLACES = FLEET_REPLICAS + 1, /* of a gateway in the network; a rollout needs the last */
	STEP_MS = 100,
	TICK_MS = 1000,
	EXCHANGE_INTERVAL_MS = 3000,
};

struct pod {
	struct throttle *throttle;
	struct ledger *ledger;
	size_t n_read;
	bool is_changed;
	int64_t tick_ms;
	int64_t exchange_ms;
};

static struct {
	struct contract contracts[FLEET_GATEWAYS];
	struct contract_api apis[FLEET_GATEWAYS];
	unsigned char secrets[FLEET_GATEWAYS][WINDOW_SECRET_BYTES];
	size_t oldest[FLEET_GATEWAYS]; /* the place of each gateway's first replica */
	struct pod pods[NET_MOST];
	struct span log[BUS_QUOTA_BATCHES];
	size_t n_written;
	bool is_bus_down;
} fleet;

static size_t pod_index(size_t gateway, size_t replica)
{
	return gateway * PLACES + (fleet.oldest[gateway] + replica) % PLACES;
}

/* ---- the log ---- */

static void pod_exchange(struct pod *p)
{
	if (fleet.is_bus_down)
		return;
	p->is_changed = false;
	p->exchange_ms = net.now_ms + EXCHANGE_INTERVAL_MS;
	ledger_rewind(p->ledger);
	for (;;) {
		for (; p->n_read < fleet.n_written; p->n_read++)
			if (p->n_read + BUS_QUOTA_BATCHES >= fleet.n_written)
				ledger_append(p->ledger, fleet.log[p->n_read % BUS_QUOTA_BATCHES]);
		ledger_merge(p->ledger, net.now_ms / 1000);
		struct span batch = ledger_take(p->ledger, net.now_ms / 1000);

		if (batch.n == 0)
			return;
		batch.at = memcpy(arena_alloc(net.a, batch.n), batch.at, batch.n);
		fleet.log[fleet.n_written++ % BUS_QUOTA_BATCHES] = batch;
	}
}

static void pod_tick(struct pod *p)
{
	if (net.now_ms < p->tick_ms)
		return;
	p->tick_ms = net.now_ms + TICK_MS;
	if (net.now_ms >= p->exchange_ms && (p->is_changed || p->n_read < fleet.n_written))
		pod_exchange(p);
}

void fleet_set_bus(bool is_up)
{
	fleet.is_bus_down = !is_up;
}

void fleet_pass_time(int64_t ms)
{
	for (; ms > 0; ms -= STEP_MS) {
		net_pass_time(STEP_MS);
		for (size_t i = 0; i < net.n; i++)
			if (net.at[i].is_up)
				pod_tick(&fleet.pods[i]);
	}
}

/* ---- pods ---- */

static void no_lock(void *arg UNUSED)
{
}

static void pod_free(void *copy)
{
	struct pod *p = copy;

	throttle_free(p->throttle);
	ledger_free(p->ledger);
}

static void pod_start(size_t gateway, size_t replica)
{
	const size_t i = pod_index(gateway, replica);
	struct pod *p = &fleet.pods[i];

	net.at[i].gateway = gateway;
	net_come(i);
	struct core_counters counters = { .table = net.at[i].share.table,
		.lock = no_lock,
		.unlock = no_lock,
		.share = &net.at[i].share,
		.secret = fleet.secrets[gateway] };

	*p = (struct pod){ .throttle = throttle_new(&fleet.contracts[gateway], &counters),
		.tick_ms = net.now_ms + (int64_t)i * STEP_MS };
	counters.log_id = WINDOW_PLANS_LOG_ID;
	p->ledger = ledger_new(&counters);
	arena_defer(net.a, pod_free, memcpy(arena_alloc(net.a, sizeof(*p)), p, sizeof(*p)));
	pod_exchange(p);
}

void fleet_restart(void)
{
	for (size_t i = 0; i < net.n; i++)
		net.at[i].is_up = false;
	for (size_t gateway = 0; gateway < FLEET_GATEWAYS; gateway++)
		for (size_t replica = 0; replica < FLEET_REPLICAS; replica++)
			pod_start(gateway, replica);
	fleet_pass_time(SHARE_AWAY_MS);
}

void fleet_start(struct limit *plans, size_t n)
{
	memset(&fleet, 0, sizeof(fleet));
	for (size_t i = 0; i < FLEET_GATEWAYS; i++) {
		struct contract *c = &fleet.contracts[i];

		fleet.secrets[i][0] = (unsigned char)(i + 1);
		fleet.apis[i].cost = i == 0 ? COST_IN_HEADER : COST_NOWHERE;
		c->apis = &fleet.apis[i];
		c->n_apis = 1;
		c->limits.given = true;
		c->limits.lists[LIMIT_SUBSCRIPTION] = plans;
		c->limits.n[LIMIT_SUBSCRIPTION] = n;
	}
	fleet_restart();
}

void fleet_roll(size_t gateway)
{
	const size_t old = pod_index(gateway, 0);

	pod_start(gateway, FLEET_REPLICAS);
	fleet_pass_time(SHARE_AWAY_MS);
	net_leave(old, 1000);
	pod_exchange(&fleet.pods[old]);
	fleet.oldest[gateway]++;
	for (size_t replica = 0; replica < FLEET_REPLICAS; replica++)
		fleet.pods[pod_index(gateway, replica)].is_changed =
			true; /* it may have inherited */
}

/* ---- calls ---- */

static bool patience_has_ended(void *deadline_ms, struct wait *w UNUSED)
{
	return net.now_ms >= *(const int64_t *)deadline_ms;
}

struct verdict fleet_call(
	size_t gateway, size_t replica, const struct caller *who, enum ending ending, int64_t cost)
{
	static const struct contract_operation operation;
	const size_t i = pod_index(gateway, replica);
	struct throttle *t = fleet.pods[i].throttle;
	int64_t deadline_ms = net.now_ms + SHARE_PATIENCE_MS;
	struct core_request r = { .poll = patience_has_ended, .arg = &deadline_ms };
	struct verdict v;

	do {
		v = (struct verdict){ .api = &fleet.apis[gateway], .operation = &operation };
		net.at[i].share.now_ms = net.now_ms;
		r.now_s = net.now_ms / 1000;
		if (throttle_admit(t, net.a, &r, who, &v)) {
			if (ending != ENDS_WELL)
				throttle_refund(t, &v, ending == FAILS_IN_BACKEND, r.now_s);
			throttle_charge(t, &v, 0, cost, r.now_s);
		}
		net_pass_time(1);
	} while (v.kind == VERDICT_WAIT);
	fleet.pods[i].is_changed = true;
	return v;
}
