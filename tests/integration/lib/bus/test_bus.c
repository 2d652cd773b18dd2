/* What we rely on, pinned on the server that is deployed. */
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/bus/link.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "tests/support/bus.h"
#include "tests/support/unit.h"

/* ---- without a server ---- */

static void without_a_server_a_bus_opens_and_its_calls_fail_soon(void **state)
{
	MEMORY(a);
	AUTO(close_bus) struct bus *b = open_as("api-svc", "api-svc", "nats://127.0.0.1:9");
	struct bus_ops ops = bus_ops(b);
	struct bus_message m = { .subject = "cr.api.a.b", .data = "x", .n = 1 };
	struct vec got = { 0 };
	struct err err;
	int64_t began = now_ms();

	(void)state;
	assert_false(bus_connected(b));
	assert_int_equal(bus_session(b), 0);
	assert_false(ops.publish(ops.self, &m, &err));
	assert_int_equal(err.code, ERR_UNAVAILABLE);
	for (int i = 0; i < 5; i++)
		if (!ops.fetch(ops.self, a, 1, PATIENCE_MS, &got, &err))
			assert_int_equal(err.code, ERR_UNAVAILABLE);
	assert_int_equal(got.n, 0);
	assert_in_range(now_ms() - began, 500, PATIENCE_MS - 1); /* neither a hot loop nor stuck */
}

static void bad_options_are_refused(void **state)
{
	const struct bus_options bad[] = {
		{ .url = "", .name = "x" },
		{ .url = NULL, .name = "x" },
		{ .url = "nats://127.0.0.1", .name = NULL },
		{ .url = "nats://127.0.0.1", .name = "two words" },
		{ .url = "nats://127.0.0.1", .name = "a.b" },
		{ .url = "nats://127.0.0.1", .name = "x", .consumer = "*" },
		{ .url = "nats://127.0.0.1", .name = "x", .ca_file = "/nonexistent" },
	};
	struct err err;

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
		assert_null(bus_new(&bad[i], &err));
		assert_int_equal(err.code, ERR_INVALID);
	}
}

/* ---- fetch and ack ---- */

static void a_message_is_fetched_once_and_gone_when_acked(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	const struct delivery *d;

	publishes(*state, "cr.api.shop.store", "one", NULL);
	d = expect(b, a, "one");
	assert_string_equal(d->subject, "cr.api.shop.store");
	assert_int_equal(d->attempt, 1);
	acks(b, d);
	assert_null(one(b, a, 100));
}

static void one_consumer_reads_several_filters_and_nothing_else(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");

	publishes(*state, "cr.security.shop.jwt", "not ours", NULL);
	publishes(*state, "cr.api.shop.store", "one", NULL);
	publishes(*state, "build.request.shop.store", "not ours", NULL);
	publishes(*state, "build.result.image-ready.shop.store", "two", NULL);
	(void)expect(b, a, "one");
	(void)expect(b, a, "two");
	assert_null(one(b, a, 100));
}

static void fetch_takes_no_more_than_it_was_asked_for(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	size_t n;

	for (int i = 0; i < 5; i++)
		publishes(*state, arena_printf(a, "cr.api.shop.s%d", i), "x", NULL);
	n = fetched(b, a, 2, PATIENCE_MS).n;
	assert_in_range(n, 1, 2); /* a batch ends early if the server is slow */
	assert_int_equal(fetched(b, a, 0, 1000).n, 0);
	for (int64_t deadline = now_ms() + PATIENCE_MS; n < 5 && now_ms() < deadline;)
		n += fetched(b, a, 100, PATIENCE_MS).n;
	assert_int_equal(n, 5);
}

static void fetch_of_nothing_ends_in_time(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	int64_t began = now_ms();

	(void)state;
	assert_null(one(b, a, 300));
	assert_in_range(now_ms() - began, 290, PATIENCE_MS);
	began = now_ms();
	assert_null(one(b, a, 0));
	assert_in_range(now_ms() - began, 0, PATIENCE_MS);
}

static void a_waiting_message_ends_a_fetch_and_has_the_time_of_its_storing(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	const int64_t began = now_ms(), before_s = clock_real().now_ms(NULL) / 1000;
	const struct delivery *d;

	publishes(*state, "cr.api.shop.store", "x", NULL);
	d = one(b, a, PATIENCE_MS);
	assert_non_null(d);
	assert_in_range(now_ms() - began, 0, PATIENCE_MS - 1);
	assert_in_range(d->stored_s, before_s, clock_real().now_ms(NULL) / 1000);
}

/* ---- one message per subject ---- */

static void a_newer_message_replaces_an_older_one_that_waits(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");

	publishes(*state, "cr.api.shop.store", "old", NULL);
	publishes(*state, "cr.api.shop.store", "new", NULL);
	(void)expect(b, a, "new");
	assert_null(one(b, a, 100));
}

static void a_message_replaced_in_flight_is_delivered_to_another_and_the_late_ack_is_harmless(
	void **state)
{
	MEMORY(a);
	BUS(first, "api-svc");
	BUS(second, "api-svc");
	const struct delivery *old, *new;

	publishes(*state, "cr.api.shop.store", "old", NULL);
	old = expect(first, a, "old");
	publishes(*state, "cr.api.shop.store", "new", NULL);
	new = expect(second, a, "new");
	acks(first, old);
	naks(second, new, 0);
	new = expect(second, a, "new");
	assert_int_equal(new->attempt, 2);
	acks(second, new);
	assert_null(one(first, a, 100));
}

static void the_late_nak_of_a_replaced_message_is_harmless(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	const struct delivery *old;

	publishes(*state, "cr.api.shop.store", "old", NULL);
	old = expect(b, a, "old");
	publishes(*state, "cr.api.shop.store", "new", NULL);
	naks(b, old, 0);
	acks(b, expect(b, a, "new"));
	assert_null(one(b, a, 200));
}

/* ---- nak, working, term ---- */

static void a_message_handed_back_comes_again_after_the_delay(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	int64_t began;
	const struct delivery *d;

	publishes(*state, "cr.api.shop.store", "x", NULL);
	d = expect(b, a, "x");
	began = now_ms();
	naks(b, d, 400);
	d = expect(b, a, "x");
	assert_in_range(now_ms() - began, 350, PATIENCE_MS);
	assert_int_equal(d->attempt, 2);
}

static void a_newer_message_does_not_wait_for_the_delay_of_the_older(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");

	publishes(*state, "cr.api.shop.store", "old", NULL);
	naks(b, expect(b, a, "old"), 60000);
	assert_null(one(b, a, 50));
	publishes(*state, "cr.api.shop.store", "new", NULL);
	(void)expect(b, a, "new");
}

static void a_delayed_message_does_not_hold_up_others(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");

	publishes(*state, "cr.api.shop.slow", "slow", NULL);
	naks(b, expect(b, a, "slow"), 60000);
	publishes(*state, "cr.api.shop.fast", "fast", NULL);
	(void)expect(b, a, "fast");
}

/* As 687bd54 made the consumer: the 1,001st Security with a certificate was never looked at. */
static void any_number_of_postponed_messages_does_not_hold_up_new_ones(void **state)
{
	enum {
		POSTPONED = 1001
	};
	MEMORY(a);
	BUS(b, "api-svc");
	struct err err;
	size_t largest = 0;
	int n = 0;

	set_consumer(*state, "\"max_deliver\":-1");
	if (!bus_ensure_topology(*state, BUS_DEFAULT_SIZE, &err))
		fail_msg("%s", err.msg);
	for (int i = 0; i < POSTPONED; i++)
		publishes(*state, arena_printf(a, "cr.api.shop.s%d", i), "later", NULL);
	for (int64_t deadline = now_ms() + 120000; n < POSTPONED && now_ms() < deadline;) {
		struct vec batch = fetched(b, a, 64, 200);

		vec_foreach (const struct delivery *, d, &batch)
			naks(b, d, 3600 * 1000);
		n += (int)batch.n;
		largest = batch.n > largest ? batch.n : largest;
	}
	assert_int_equal(largest, 64);
	assert_int_equal(n, POSTPONED);
	publishes(*state, "cr.api.shop.new", "new", NULL);
	(void)expect(b, a, "new");
}

static void a_pull_that_is_refused_at_once_is_not_repeated_at_once(void **state)
{
	static const char waiting[] = "{\"batch\":64,\"expires\":5000000000}";
	static const struct bus_message pull = { .subject =
							 "$JS.API.CONSUMER.MSG.NEXT.WORK.api-svc",
		.data = waiting,
		.n = sizeof(waiting) - 1 };
	MEMORY(a);
	BUS(first, "api-svc");
	BUS(second, "api-svc");
	struct err err;
	int64_t end;
	int pulls = 0;

	set_consumer(*state, "\"max_deliver\":-1,\"max_ack_pending\":1");
	publishes(*state, "cr.api.shop.a", "a", NULL);
	(void)expect(first, a, "a");
	publishes(*state, "cr.api.shop.b", "b", NULL);
	assert_true(link_send(first, &pull, arena_printf(a, "%s0", first->pull_inbox), &err));
	for (end = now_ms() + 1000; now_ms() < end; pulls++)
		assert_int_equal(fetched(second, a, 1, 1000).n, 0);
	assert_in_range(pulls, 1, 10);
}

static void an_unacknowledged_message_comes_again_unless_work_goes_on(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	struct bus_ops ops = bus_ops(b);
	const struct delivery *d;
	struct err err;
	int64_t worked;

	set_consumer(*state, "\"ack_wait\":4000000000");
	publishes(*state, "cr.api.shop.store", "x", NULL);
	d = expect(b, a, "x");
	assert_null(one(b, a, 700));
	worked = now_ms();
	assert_true(ops.working(ops.self, d, &err));
	d = expect(b, a, "x");
	assert_int_equal(d->attempt, 2);
	assert_in_range(now_ms() - worked, 3900, PATIENCE_MS); /* 3300 without working */
}

static void a_terminated_message_is_noted_and_never_comes_again(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	struct bus_ops ops = bus_ops(b);
	struct err err;

	publishes(*state, "cr.api.shop.store", "garbage", NULL);
	assert_true(ops.term(ops.self, expect(b, a, "garbage"), &err));
	becomes(*state, "DLQ", 1);
	assert_null(one(b, a, 100));
}

static void after_max_deliver_only_a_newer_message_gets_through(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");

	set_consumer(*state, "\"max_deliver\":2");
	publishes(*state, "cr.api.shop.store", "old", NULL);
	naks(b, expect(b, a, "old"), 0);
	naks(b, expect(b, a, "old"), 0);
	assert_null(one(b, a, 300));
	becomes(*state, "DLQ", 1);
	publishes(*state, "cr.api.shop.store", "new", NULL);
	(void)expect(b, a, "new");
}

/* ---- publish ---- */

static void a_repeated_id_is_stored_once_and_another_id_again(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");

	publishes(*state, "cr.api.shop.store", "one", "uid/1");
	acks(b, expect(b, a, "one"));
	publishes(*state, "cr.api.shop.store", "one again", "uid/1");
	assert_null(one(b, a, 100));
	publishes(*state, "cr.api.shop.store", "two", "uid/1/cause");
	acks(b, expect(b, a, "two"));
	publishes(*state, "cr.api.shop.store", "one late", "uid/1"); /* also after replacement */
	assert_null(one(b, a, 100));
}

static void a_subject_of_no_stream_is_unavailable_at_once(void **state)
{
	struct bus_ops ops = bus_ops(*state);
	struct bus_message m = { .subject = "nobody.cares", .data = "x", .n = 1 };
	struct err err;

	assert_false(ops.publish(ops.self, &m, &err));
	assert_int_equal(err.code, ERR_UNAVAILABLE); /* not ERR_TIMEOUT */
	assert_non_null(strstr(err.msg, "no responders"));
}

static void too_large_a_message_is_a_limit(void **state)
{
	MEMORY(a);
	struct bus_ops ops = bus_ops(*state);
	struct bus_message m = { .subject = "cr.api.shop.store" };
	struct err err;

	m.n = BUS_MAX_MESSAGE + 1;
	m.data = arena_alloc(a, m.n);
	assert_false(ops.publish(ops.self, &m, &err));
	assert_int_equal(err.code, ERR_LIMIT);
	m.n = 2 * 1024 * 1024;
	m.data = arena_alloc(a, m.n);
	assert_false(ops.publish(ops.self, &m, &err));
	assert_int_equal(err.code, ERR_LIMIT);
}

static void text_that_would_break_the_protocol_is_our_bug(void **state)
{
	struct bus_ops ops = bus_ops(*state);
	struct bus_message m = { .subject = "cr.api.a b", .data = "x", .n = 1 };
	struct err err;

	assert_false(ops.publish(ops.self, &m, &err));
	assert_int_equal(err.code, ERR_BUG);
	m.subject = "";
	assert_false(ops.publish(ops.self, &m, &err));
	assert_int_equal(err.code, ERR_BUG);
	m.subject = "cr.api.a.b";
	m.id = "1\r\nevil: yes";
	assert_false(ops.publish(ops.self, &m, &err));
	assert_int_equal(err.code, ERR_BUG);
}

static void a_cloud_event_carries_its_attributes_in_headers(void **state)
{
	MEMORY(a);
	struct bus_ops ops = bus_ops(*state);
	struct bus_message m = { .subject = "evt.build.started.shop.store",
		.data = "{}",
		.n = 2,
		.id = "e1",
		.ce_type = "com.wso2.apim.build.started",
		.ce_source = "/apim.wso2.com/builder-svc",
		.ce_id = "e1",
		.ce_subject = "shop/store",
		.traceparent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01" };
	const struct json *got;
	const char *headers;
	struct err err;
	size_t n;

	assert_true(ops.publish(ops.self, &m, &err));
	got = asks_api(*state, a, "$JS.API.STREAM.MSG.GET.EVT",
		"{\"last_by_subj\":\"evt.build.started.shop.store\"}");
	headers = json_str(json_path(got, "message", "hdrs", NULL));
	headers = base64_decode(a, headers, strlen(headers), &n);
	assert_non_null(strstr(headers, "ce-type: com.wso2.apim.build.started\r\n"));
	assert_non_null(strstr(headers, "ce-source: /apim.wso2.com/builder-svc\r\n"));
	assert_non_null(strstr(headers, "ce-id: e1\r\n"));
	assert_non_null(strstr(headers, "ce-subject: shop/store\r\n"));
	assert_non_null(strstr(headers, "ce-specversion: 1.0\r\n"));
	assert_non_null(strstr(headers, "content-type: application/json\r\n"));
	assert_non_null(strstr(headers, "traceparent: 00-0af7"));
}

/* ---- several replicas ---- */

static void replicas_share_the_messages(void **state)
{
	enum {
		MESSAGES = 200
	};
	MEMORY(a);
	BUS(first, "api-svc");
	BUS(second, "api-svc");
	size_t got[2] = { 0, 0 };

	for (int i = 0; i < MESSAGES; i++)
		publishes(*state, arena_printf(a, "cr.api.shop.s%d", i), "x", NULL);
	for (int turn = 0; got[0] + got[1] < MESSAGES && turn < MESSAGES; turn++) {
		struct bus *b = turn % 2 ? second : first;
		struct vec batch = fetched(b, a, 8, 200);

		vec_foreach (const struct delivery *, d, &batch)
			acks(b, d);
		got[turn % 2] += batch.n;
	}
	assert_int_equal(got[0] + got[1], MESSAGES);
	assert_true(got[0] > 0 && got[1] > 0);
	assert_null(one(first, a, 100));
}

static void backlog_counts_what_waits_and_what_is_in_hand(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	uint64_t pending, in_flight;
	struct err err;

	publishes(*state, "cr.api.shop.a", "x", NULL);
	publishes(*state, "cr.api.shop.b", "x", NULL);
	publishes(*state, "cr.api.shop.c", "x", NULL);
	(void)expect(b, a, "x");
	assert_true(bus_backlog(b, &pending, &in_flight, &err));
	assert_int_equal(pending, 2);
	assert_int_equal(in_flight, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(without_a_server_a_bus_opens_and_its_calls_fail_soon),
		cmocka_unit_test(bad_options_are_refused),
#define ON_A_SERVER(test) cmocka_unit_test_setup_teardown(test, server_begin, server_end)
		ON_A_SERVER(a_message_is_fetched_once_and_gone_when_acked),
		ON_A_SERVER(one_consumer_reads_several_filters_and_nothing_else),
		ON_A_SERVER(fetch_takes_no_more_than_it_was_asked_for),
		ON_A_SERVER(fetch_of_nothing_ends_in_time),
		ON_A_SERVER(a_waiting_message_ends_a_fetch_and_has_the_time_of_its_storing),
		ON_A_SERVER(a_newer_message_replaces_an_older_one_that_waits),
		ON_A_SERVER(
			a_message_replaced_in_flight_is_delivered_to_another_and_the_late_ack_is_harmless),
		ON_A_SERVER(the_late_nak_of_a_replaced_message_is_harmless),
		ON_A_SERVER(a_message_handed_back_comes_again_after_the_delay),
		ON_A_SERVER(a_newer_message_does_not_wait_for_the_delay_of_the_older),
		ON_A_SERVER(a_delayed_message_does_not_hold_up_others),
		ON_A_SERVER(any_number_of_postponed_messages_does_not_hold_up_new_ones),
		ON_A_SERVER(a_pull_that_is_refused_at_once_is_not_repeated_at_once),
		ON_A_SERVER(an_unacknowledged_message_comes_again_unless_work_goes_on),
		ON_A_SERVER(a_terminated_message_is_noted_and_never_comes_again),
		ON_A_SERVER(after_max_deliver_only_a_newer_message_gets_through),
		ON_A_SERVER(a_repeated_id_is_stored_once_and_another_id_again),
		ON_A_SERVER(a_subject_of_no_stream_is_unavailable_at_once),
		ON_A_SERVER(too_large_a_message_is_a_limit),
		ON_A_SERVER(text_that_would_break_the_protocol_is_our_bug),
		ON_A_SERVER(a_cloud_event_carries_its_attributes_in_headers),
		ON_A_SERVER(replicas_share_the_messages),
		ON_A_SERVER(backlog_counts_what_waits_and_what_is_in_hand),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
