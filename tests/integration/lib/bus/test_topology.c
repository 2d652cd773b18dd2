/* Tests that a real server gets the streams and consumers of lib/bus/topology.c, whatever another
 * release has left there. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/bus/store.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "tests/support/bus.h"
#include "tests/support/unit.h"

#define ON_A_SERVER(test) cmocka_unit_test_setup_teardown(test, server_begin, server_end)

static void topology_can_be_ensured_again_and_puts_changes_right(void **state)
{
	MEMORY(a);
	struct bus *admin = *state;
	const struct json *info;
	struct err err;

	set_consumer(admin, "\"ack_wait\":1000000000");
	/* An earlier release stored usage in EVT. */
	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.DELETE.USAGE", NULL));
	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.UPDATE.EVT",
		"{\"name\":\"EVT\",\"subjects\":[\"evt.>\"],\"max_msgs\":5}"));
	assert_true(bus_ensure_topology(admin, BUS_DEFAULT_SIZE, &err));
	assert_true(bus_ensure_topology(admin, BUS_DEFAULT_SIZE, &err));
	info = asks_api(admin, a, "$JS.API.CONSUMER.INFO.WORK.api-svc", NULL);
	assert_int_equal(json_get_int(json_get(info, "config"), "ack_wait", 0),
		INT64_C(1000000000) * BUS_ACK_WAIT_S);
	info = asks_api(admin, a, "$JS.API.STREAM.INFO.EVT", NULL);
	assert_int_equal(json_get_int(json_get(info, "config"), "max_msgs", 0), -1);
	assert_int_equal(json_get_int(json_get(info, "config"), "max_age", 0),
		INT64_C(7) * 86400 * 1000000000);
	/* An event that a gateway repeats after an outage of ten minutes is not billed again. */
	info = asks_api(admin, a, "$JS.API.STREAM.INFO.USAGE", NULL);
	assert_true(json_get_int(json_get(info, "config"), "duplicate_window", 0) >
		    INT64_C(600) * 1000000000);
}

/* Another release may divide the subjects among the streams differently. */
static void a_stream_that_has_anothers_subjects_lets_go_of_them(void **state)
{
	MEMORY(a);
	struct bus *admin = *state;
	const struct json *info;
	struct err err;

	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.UPDATE.EVT",
		"{\"name\":\"EVT\",\"subjects\":[\"evt.other.>\"]}"));
	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.UPDATE.USAGE",
		"{\"name\":\"USAGE\",\"subjects\":[\"evt.usage.>\",\"evt.api.>\"]}"));
	assert_true(bus_ensure_topology(admin, BUS_DEFAULT_SIZE, &err));
	info = asks_api(admin, a, "$JS.API.STREAM.INFO.USAGE", NULL);
	assert_int_equal(json_len(json_path(info, "config", "subjects", NULL)), 1);
	info = asks_api(admin, a, "$JS.API.STREAM.INFO.EVT", NULL);
	assert_int_equal(json_len(json_path(info, "config", "subjects", NULL)), 5);
}

/* A newer release may have added such a stream. */
static void a_stream_of_another_name_that_has_our_subjects_is_named_and_wakes_go_on(void **state)
{
	MEMORY(a);
	struct bus *admin = *state;
	struct err err;

	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.DELETE.USAGE", NULL));
	assert_non_null(asks_api(admin, a, "$JS.API.CONSUMER.DELETE.WORK.api-svc", NULL));
	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.CREATE.CALLS",
		"{\"name\":\"CALLS\",\"subjects\":[\"evt.usage.shop.>\"]}"));
	assert_false(bus_ensure_topology(admin, BUS_DEFAULT_SIZE, &err));
	assert_int_equal(err.code, ERR_CONFLICT);
	assert_non_null(strstr(err.msg, "stream USAGE: stream \"CALLS\" overlaps"));
	assert_non_null(strstr(err.msg, "nats stream rm CALLS"));
	assert_non_null(asks_api(admin, a, "$JS.API.CONSUMER.INFO.WORK.api-svc", NULL));
	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.DELETE.CALLS", NULL));
	assert_true(bus_ensure_topology(admin, BUS_DEFAULT_SIZE, &err));
}

static void without_its_own_subjects_nobody_is_woken_and_that_is_said(void **state)
{
	MEMORY(a);
	struct bus *admin = *state;
	struct err err;

	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.DELETE.WORK", NULL));
	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.CREATE.JOBS",
		"{\"name\":\"JOBS\",\"subjects\":[\"job.>\"]}"));
	assert_false(bus_ensure_topology(admin, BUS_DEFAULT_SIZE, &err));
	assert_int_equal(err.code, ERR_INVALID);
	assert_non_null(strstr(err.msg, "stream WORK: stream \"JOBS\" overlaps"));
	assert_non_null(asks_api(admin, a, "$JS.API.STREAM.DELETE.JOBS", NULL));
	assert_true(bus_ensure_topology(admin, BUS_DEFAULT_SIZE, &err));
}

static void usage_pushes_no_other_event_out(void **state)
{
	struct bus_ops ops = bus_ops(*state);
	struct bus_message m = {
		.subject = "evt.build.started.shop.store", .data = "{}", .n = 2, .id = "kept"
	};
	int64_t events;
	struct err err;

	assert_true(ops.publish(ops.self, &m, &err));
	events = messages_in(*state, "EVT");
	m.subject = "evt.usage.shop.store";
	m.id = NULL;
	for (int i = 0; i < 20; i++)
		assert_true(ops.publish(ops.self, &m, &err));
	assert_int_equal(messages_in(*state, "USAGE"), 20);
	assert_int_equal(messages_in(*state, "EVT"), events);
}

static int64_t limit_after(struct bus *admin, int volume_gib, const char *stream)
{
	struct bus_stream_state s;
	struct err err;

	assert_true(bus_ensure_topology(admin, (struct bus_size){ 1, volume_gib }, &err));
	assert_true(bus_stream_state(admin, stream, &s, &err));
	return s.max_bytes;
}

/* An upgrade may omit BUS_VOLUME_GIB. */
static void a_smaller_volume_shrinks_only_the_streams_that_lose_nothing(void **state)
{
	MEMORY(a);
	enum {
		MESSAGE_BYTES = 60 * 1000
	};
	const char *text = arena_printf(a, "%*s", MESSAGE_BYTES, "");
	const int64_t n = limit_after(*state, 1, "WORK") / MESSAGE_BYTES + 1;
	const int64_t events_limit = limit_after(*state, 1, "EVT");

	assert_int_equal(limit_after(*state, 2, "EVT"), 2 * events_limit);
	for (int i = 0; i < n; i++)
		publishes(*state, arena_printf(a, "cr.api.shop.store-%d", i), text, NULL);
	assert_int_equal(limit_after(*state, 1, "EVT"), events_limit);
	assert_int_equal(messages_in(*state, "WORK"), n);
}

static void a_consumer_that_cannot_be_updated_is_made_anew(void **state)
{
	MEMORY(a);
	struct bus *admin = *state;
	const struct json *info;
	struct err err;

	assert_non_null(asks_api(admin, a, "$JS.API.CONSUMER.DELETE.WORK.security-svc", NULL));
	assert_non_null(asks_api(admin, a, "$JS.API.CONSUMER.CREATE.WORK.security-svc",
		"{\"stream_name\":\"WORK\",\"config\":{\"name\":\"security-svc\",\"durable_name\":"
		"\"security-svc\",\"deliver_policy\":\"new\",\"ack_policy\":\"all\"}}"));
	if (!bus_ensure_topology(admin, BUS_DEFAULT_SIZE, &err))
		fail_msg("%s", err.msg);
	info = asks_api(admin, a, "$JS.API.CONSUMER.INFO.WORK.security-svc", NULL);
	assert_string_equal(json_get_str(json_get(info, "config"), "deliver_policy"), "all");
	assert_string_equal(json_get_str(json_get(info, "config"), "ack_policy"), "explicit");
}

static void a_released_consumer_gets_shared_gateways_and_loses_no_message(void **state)
{
	MEMORY(a);
	BUS(b, "api-svc");
	struct err err;

	assert_non_null(asks_api(*state, a, "$JS.API.CONSUMER.DELETE.WORK.api-svc", NULL));
	assert_non_null(asks_api(*state, a, "$JS.API.CONSUMER.CREATE.WORK.api-svc",
		"{\"stream_name\":\"WORK\",\"config\":{\"name\":\"api-svc\",\"durable_name\":\"api-svc\","
		"\"ack_policy\":\"explicit\",\"filter_subjects\":[\"cr.api.>\",\"build.result.>\"]}}"));
	publishes(*state, "cr.api.shop.store", "before", NULL);
	if (!bus_ensure_topology(*state, BUS_DEFAULT_SIZE, &err))
		fail_msg("%s", err.msg);
	publishes(*state, "cr.sharedgateway.shop.common", "after", NULL);
	acks(b, expect(b, a, "before"));
	acks(b, expect(b, a, "after"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		ON_A_SERVER(topology_can_be_ensured_again_and_puts_changes_right),
		ON_A_SERVER(a_stream_that_has_anothers_subjects_lets_go_of_them),
		ON_A_SERVER(
			a_stream_of_another_name_that_has_our_subjects_is_named_and_wakes_go_on),
		ON_A_SERVER(without_its_own_subjects_nobody_is_woken_and_that_is_said),
		ON_A_SERVER(usage_pushes_no_other_event_out),
		ON_A_SERVER(a_smaller_volume_shrinks_only_the_streams_that_lose_nothing),
		ON_A_SERVER(a_consumer_that_cannot_be_updated_is_made_anew),
		ON_A_SERVER(a_released_consumer_gets_shared_gateways_and_loses_no_message),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
