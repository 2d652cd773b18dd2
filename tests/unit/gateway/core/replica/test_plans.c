/* Plans in a simulated namespace of three gateways with two replicas each. */
#include <sys/param.h>

#include "tests/support/gateway/fleet.h"
#include "tests/support/unit.h"

enum {
	DAY_S = 86400,
	PODS = FLEET_GATEWAYS * FLEET_REPLICAS,
	QUOTA_FAULT = 900804,
	BURST_FAULT = 900807,
	SEEDS = 200,
	STEPS = 60,
};

static struct limit plans[2];

static const struct caller acme = { .is_known = true, .consumer = { "customers", "acme", "free" } };

/* Both plans allow so many calls in a month. */
static void plans_start(int64_t count)
{
	plans[0] = plans[1] = (struct limit){ .name = "free",
		.count = count,
		.unit_s = INT64_C(30) * DAY_S,
		.units = 1,
		.counts_together = true };
	plans[1].name = "pro";
	fleet_start(plans, ARRAY_LEN(plans));
}

static struct verdict call(size_t pod, const struct caller *who, enum ending ending)
{
	return fleet_call(pod % FLEET_GATEWAYS, pod % PODS / FLEET_GATEWAYS, who, ending, 0);
}

/* Sends calls to all pods in turn, and returns how many are admitted. */
static int64_t calls_admit(const struct caller *who, size_t n, enum ending ending, int64_t pause_ms)
{
	int64_t admitted = 0;

	for (size_t i = 0; i < n; i++) {
		admitted += call(i, who, ending).fault_code == 0;
		fleet_pass_time(pause_ms);
	}
	return admitted;
}

static void calls_ten_seconds_apart_get_exactly_the_quota(void **state UNUSED)
{
	plans_start(5);
	assert_int_equal(calls_admit(&acme, 12, ENDS_WELL, FLEET_LEARN_MS), 5);
	fleet_restart();
	assert_int_equal(calls_admit(&acme, 12, ENDS_WELL, 0), 0);
}

static void without_the_bus_each_gateway_admits_what_remained(void **state UNUSED)
{
	plans_start(5);
	assert_int_equal(calls_admit(&acme, 2, ENDS_WELL, FLEET_LEARN_MS), 2);
	fleet_set_bus(false);
	assert_int_equal(calls_admit(&acme, 30, ENDS_WELL, FLEET_LEARN_MS), 3 * FLEET_GATEWAYS);
	fleet_set_bus(true);
	fleet_pass_time(FLEET_LEARN_MS);
	plans[0].count = 12;
	assert_int_equal(calls_admit(&acme, 6, ENDS_WELL, FLEET_LEARN_MS), 1);
}

static void a_pod_with_a_lease_shows_the_calls_of_other_gateways(void **state UNUSED)
{
	plans_start(100000);
	for (size_t i = 0; i < 100; i++)
		(void)fleet_call(0, i % 2, &acme, ENDS_WELL, 0);
	for (size_t i = 0; i < 1000; i++)
		(void)fleet_call(1, i % 2, &acme, ENDS_WELL, 0);
	fleet_pass_time(FLEET_LEARN_MS);
	for (size_t replica = 0; replica < FLEET_REPLICAS; replica++) {
		const struct verdict v = fleet_call(0, replica, &acme, ENDS_WELL, 0);

		assert_true(v.plan_limit.is_shared);
		assert_in_range(v.limit.remaining, 100000 - 1200, 100000 - 1101);
	}
}

static void plans_securities_issuers_and_callers_have_their_own_counters(void **state UNUSED)
{
#define TOKEN .is_known = true, .subscription_tier = "free"
	static const struct caller callers[] = {
		{ .is_known = true, .consumer = { "customers", "acme", "free" } },
		{ .is_known = true, .consumer = { "customers", "acme", "pro" } },
		{ .is_known = true, .consumer = { "customers", "bolt", "free" } },
		{ .is_known = true, .consumer = { "partners", "acme", "free" } },
		{ TOKEN, .security = "customers", .user = "acme" },
		{ TOKEN, .security = "customers", .application = "acme", .has_application = true },
		{ TOKEN, .issuer = "customers", .application = "acme", .has_application = true },
		{ TOKEN, .issuer = "portal", .application = "acme", .has_application = true },
		{ TOKEN, .issuer = "portal", .application = "bolt", .has_application = true },
		{ TOKEN, .issuer = "portal", .application = "acme", .user = "alice" },
		{ TOKEN, .issuer = "portal", .application = "acme", .user = "bob" },
		{ .is_known = true,
			.subscription_tier = "pro",
			.issuer = "portal",
			.application = "acme",
			.has_application = true },
	};
	const struct caller colleague = { TOKEN, .issuer = "portal", .application = "acme",
		.has_application = true, .user = "bob" };

	plans_start(2);
	for (size_t i = 0; i < ARRAY_LEN(callers); i++)
		assert_int_equal(calls_admit(&callers[i], 3, ENDS_WELL, FLEET_LEARN_MS), 2);
	assert_int_equal(call(0, &colleague, ENDS_WELL).fault_code, QUOTA_FAULT);
}

static void a_used_up_cost_stops_only_the_apis_that_measure_it(void **state UNUSED)
{
	plans_start(3);
	plans[0].bytes = 100;
	plans[0].counts_cost = true;
	assert_int_equal(fleet_call(0, 0, &acme, FAILS_IN_BACKEND, 100).fault_code, 0);
	fleet_pass_time(FLEET_LEARN_MS);
	assert_int_equal(fleet_call(0, 1, &acme, ENDS_WELL, 0).fault_code, QUOTA_FAULT);
	plans[0].bytes = 200;
	assert_int_equal(fleet_call(0, 1, &acme, ENDS_WELL, 100).fault_code, 0);
	fleet_pass_time(FLEET_LEARN_MS);
	assert_int_equal(calls_admit(&acme, PODS, ENDS_WELL, FLEET_LEARN_MS), 2);
}

static void only_failures_that_reach_the_backend_have_a_cap(void **state UNUSED)
{
	plans_start(5);
	assert_int_equal(calls_admit(&acme, 20, FAILS_IN_GATEWAY, FLEET_LEARN_MS), 20);
	assert_int_equal(calls_admit(&acme, 7, FAILS_IN_BACKEND, FLEET_LEARN_MS), 7);
	fleet_restart();
	const struct verdict v = call(0, &acme, FAILS_IN_BACKEND);

	assert_int_equal(v.limit.count, 5);
	assert_int_equal(v.limit.remaining, 2);
	fleet_pass_time(FLEET_LEARN_MS);
	assert_int_equal(calls_admit(&acme, 6, ENDS_WELL, FLEET_LEARN_MS), 2);
}

static void refunds_end_with_their_window_and_need_a_quota(void **state UNUSED)
{
	plans_start(2);
	plans[0].unit_s = 3600;
	assert_int_equal(calls_admit(&acme, 4, FAILS_IN_GATEWAY, FLEET_LEARN_MS), 4);
	net.now_ms += INT64_C(3600) * 1000;
	fleet_pass_time(FLEET_LEARN_MS);
	assert_int_equal(calls_admit(&acme, 4, ENDS_WELL, FLEET_LEARN_MS), 2);
	plans[0] = (struct limit){ .name = "free", .count = 2, .unit_s = 60, .units = 59 };
	for (int i = 0; i < 3; i++)
		assert_int_equal(
			call(0, &acme, FAILS_IN_GATEWAY).fault_code, i < 2 ? 0 : QUOTA_FAULT);
}

static void a_burst_counts_in_each_api_and_shows_only_in_its_refusal(void **state UNUSED)
{
	plans_start(100);
	plans[0].burst = &(struct limit){ .name = "free", .count = 2, .unit_s = 60, .units = 5 };
	for (size_t gateway = 0; gateway < FLEET_GATEWAYS; gateway++) {
		assert_int_equal(fleet_call(gateway, 0, &acme, ENDS_WELL, 0).limit.count, 100);
		assert_int_equal(
			fleet_call(gateway, 1, &acme, FAILS_IN_GATEWAY, 0).limit.count, 100);
		const struct verdict v = fleet_call(gateway, 0, &acme, ENDS_WELL, 0);

		assert_int_equal(v.fault_code, BURST_FAULT);
		assert_int_equal(v.limit.count, 2);
		assert_int_equal(v.plan_limit.count, 0);
	}
	fleet_pass_time(FLEET_LEARN_MS);
	plans[0].count = FLEET_GATEWAYS;
	assert_int_equal(call(0, &acme, ENDS_WELL).fault_code, QUOTA_FAULT);
}

/* ---- generated histories ---- */

struct history {
	uint64_t random;
	bool has_failures;
	int64_t count;
	int64_t admitted[FLEET_GATEWAYS];
	int64_t in_fallback[FLEET_GATEWAYS]; /* admitted because the owner did not answer */
	int64_t ended[FAILS_IN_BACKEND + 1];
};

static size_t below(struct history *h, size_t n)
{
	h->random = h->random * UINT64_C(6364136223846793005) + 1;
	return (size_t)(h->random >> 33) % n;
}

/* Returns the quota with the calls that are given back, by the rule in the manual. */
static int64_t history_limit(const struct history *h)
{
	return h->count + h->ended[FAILS_IN_GATEWAY] + MIN(h->ended[FAILS_IN_BACKEND], h->count);
}

static int64_t history_rest(const struct history *h)
{
	int64_t rest = history_limit(h);

	for (size_t i = 0; i < FLEET_GATEWAYS; i++)
		rest -= h->admitted[i];
	return MAX(rest, 0);
}

static int64_t fallback_total(void)
{
	uint64_t n = 0;

	for (size_t i = 0; i < net.n; i++)
		if (net.at[i].is_up)
			n += share_alone(&net.at[i].share);
	return (int64_t)n;
}

static void history_step(struct history *h)
{
	const size_t what = below(h, 20), pod = below(h, PODS);
	const enum ending ending =
		h->has_failures && below(h, 2) == 0 ? (enum ending)below(h, 3) : ENDS_WELL;
	const int64_t in_fallback = fallback_total();

	if (what == 0) {
		fleet_roll(pod % FLEET_GATEWAYS);
	} else if (what == 1) {
		fleet_set_bus(below(h, 2) == 0);
	} else if (what < 6) {
		fleet_pass_time((int64_t)below(h, 5000));
	} else if (call(pod, &acme, ending).fault_code == 0) {
		h->ended[ending]++;
		h->admitted[pod % FLEET_GATEWAYS]++;
		h->in_fallback[pod % FLEET_GATEWAYS] += fallback_total() - in_fallback;
	}
}

static void after_any_history_exactly_the_rest_of_the_quota_is_admitted(void **state UNUSED)
{
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct history h = { .random = seed * 7919, .has_failures = seed % 5 != 0 };

		net_begin_again();
		h.count = 1 + (int64_t)below(&h, 40);
		plans_start(h.count);
		net.chance = seed % 2 == 0 ? seed : 0; /* datagrams are lost, repeated and late */
		for (int i = 0; i < STEPS; i++)
			history_step(&h);
		net.chance = 0;
		for (size_t i = 0; i < FLEET_GATEWAYS; i++)
			if (h.admitted[i] - h.in_fallback[i] > history_limit(&h))
				fail_msg("seed %d: gateway %zu admitted more than the quota",
					(int)seed, i);
		fleet_set_bus(true);
		fleet_pass_time(FLEET_LEARN_MS);
		if (seed % 3 == 0)
			fleet_restart();
		const int64_t rest = history_rest(&h);
		const int64_t first = calls_admit(&acme, (size_t)rest, ENDS_WELL, 0);

		fleet_pass_time(FLEET_LEARN_MS);
		if (first != rest || calls_admit(&acme, PODS, ENDS_WELL, 0) != 0)
			fail_msg(
				"seed %d: %d of the last %d calls were admitted, or more after them",
				(int)seed, (int)first, (int)rest);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		ON_A_NETWORK(calls_ten_seconds_apart_get_exactly_the_quota),
		ON_A_NETWORK(without_the_bus_each_gateway_admits_what_remained),
		ON_A_NETWORK(a_pod_with_a_lease_shows_the_calls_of_other_gateways),
		ON_A_NETWORK(plans_securities_issuers_and_callers_have_their_own_counters),
		ON_A_NETWORK(a_used_up_cost_stops_only_the_apis_that_measure_it),
		ON_A_NETWORK(only_failures_that_reach_the_backend_have_a_cap),
		ON_A_NETWORK(refunds_end_with_their_window_and_need_a_quota),
		ON_A_NETWORK(a_burst_counts_in_each_api_and_shows_only_in_its_refusal),
		ON_A_NETWORK(after_any_history_exactly_the_rest_of_the_quota_is_admitted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
