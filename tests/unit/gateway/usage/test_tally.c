#include "gateway/usage/tally.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

enum {
	NOON_MS = 1000,
	MAX_BYTES = 63 * 1024,
};

static struct arena *a;
static struct tally *t;

static int set_up(void **state UNUSED)
{
	a = arena_new();
	t = tally_new();
	return 0;
}

static int tear_down(void **state UNUSED)
{
	tally_free(t);
	arena_free(a);
	return 0;
}

static struct span span(const char *text)
{
	return (struct span){ text, strlen(text) };
}

static void call(const char *operation, const char *application, uint16_t status, uint32_t ms)
{
	struct usage u = { .api = span("Store"),
		.version = span("v1"),
		.operation = span(operation),
		.application = span(application),
		.status = status,
		.ms = ms,
		.backend_ms = ms / 2 };

	tally_add(t, &u, NOON_MS);
}

static struct vec told(size_t max_bytes)
{
	struct vec events = { 0 };

	tally_tell(t, a, "pod", NOON_MS + 5000, max_bytes, &events);
	return events;
}

static uint64_t reported_requests(void)
{
	const struct vec events = told(MAX_BYTES);
	uint64_t sum = 0;

	vec_foreach (const struct tally_event *, e, &events)
		sum += e->requests;
	return sum;
}

static const struct json *data_of(const struct vec *events, size_t i)
{
	const struct tally_event *e = events->at[i];
	struct err err;
	const struct json *v = json_parse(a, e->data, strlen(e->data), &err);

	if (!v)
		fail_msg("%s: %s", err.msg, e->data);
	return v;
}

static void requests_of_a_kind_are_one_line(void **state UNUSED)
{
	const struct json *data, *line;
	struct vec events;

	call("list", "app", 200, 10);
	call("list", "app", 200, 30);
	call("list", "app", 401, 1);
	call("list", "other", 200, 1);
	call("get", "app", 200, 1);
	assert_int_equal(tally_lines(t), 4);
	assert_int_equal(reported_requests(), 5);
	events = told(MAX_BYTES);
	assert_int_equal(events.n, 1);
	data = data_of(&events, 0);
	assert_string_equal(json_get_str(data, "gateway"), "pod");
	assert_string_equal(json_get_str(data, "from"), "1970-01-01T00:00:01Z");
	assert_string_equal(json_get_str(data, "to"), "1970-01-01T00:00:06Z");
	line = json_first(json_get(data, "usage"));
	assert_string_equal(json_get_str(line, "api"), "Store");
	assert_string_equal(json_get_str(line, "operation"), "list");
	assert_string_equal(json_get_str(line, "application"), "app");
	assert_string_equal(json_get_str(line, "keyType"), "PRODUCTION");
	assert_int_equal(json_get_int(line, "status", 0), 200);
	assert_int_equal(json_get_int(line, "count", 0), 2);
	assert_int_equal(json_get_int(json_get(line, "latencyMs"), "sum", 0), 40);
	assert_int_equal(json_get_int(json_get(line, "latencyMs"), "max", 0), 30);
	assert_int_equal(json_get_int(json_get(line, "backendLatencyMs"), "sum", 0), 20);
}

static void texts_side_by_side_are_not_mixed_up(void **state UNUSED)
{
	call("ab", "c", 200, 1);
	call("a", "bc", 200, 1);
	assert_int_equal(tally_lines(t), 2);
}

static void nothing_is_told_when_nothing_happened(void **state UNUSED)
{
	assert_int_equal(told(MAX_BYTES).n, 0);
	call("list", "app", 200, 1);
	tally_clear(t);
	assert_int_equal(told(MAX_BYTES).n, 0);
	assert_int_equal(reported_requests(), 0);
}

static void what_needs_more_lines_than_there_are_is_counted_as_lost(void **state UNUSED)
{
	struct vec events;
	int64_t lost = 0, requests = 0;

	for (int i = 0; i < TALLY_MAX_LINES + 7; i++)
		call(arena_printf(a, "list%d", i), "app", 200, 1);
	call("list0", "app", 200, 1);
	assert_int_equal(tally_lines(t), TALLY_MAX_LINES);
	assert_int_equal(tally_lost(t), 7);
	assert_int_equal(reported_requests(), TALLY_MAX_LINES + 1);
	events = told(MAX_BYTES);
	assert_true(events.n > 1);
	for (size_t i = 0; i < events.n; i++) {
		const struct tally_event *e = events.at[i];
		const struct json *data = data_of(&events, i);
		int64_t sum = 0;

		json_foreach (line, json_get(data, "usage"))
			sum += json_get_int(line, "count", 0);
		assert_int_equal(sum, e->requests);
		assert_true(strlen(e->data) <= MAX_BYTES);
		requests += sum;
		lost += json_get_int(data, "lost", 0);
	}
	assert_int_equal(requests, TALLY_MAX_LINES + 1);
	assert_int_equal(lost, 7); /* said once */
}

static void many_clients_leave_room_for_the_portals_callers(void **state UNUSED)
{
	for (int i = 0; i < 2 * TALLY_MAX_LINES; i++)
		call("list", arena_printf(a, "client%d", i), 200, 1);
	tally_add(t, &(struct usage){ .application = span("app"), .key_id = span("key") }, NOON_MS);
	assert_int_equal(tally_lines(t), TALLY_MAX_NAMED_LINES + 2);
	assert_int_equal(reported_requests(), 2 * TALLY_MAX_LINES + 1);
	assert_int_equal(tally_lost(t), 0);
}

static void a_consumer_is_named_or_reported_as_lost(void **state UNUSED)
{
	const size_t calls = TALLY_MAX_LINES + 100;
	struct vec events;
	uint64_t named = 0;

	for (size_t i = 0; i < calls; i++) {
		const struct span name = span(arena_printf(a, "c%zu", i));

		tally_add(t,
			&(struct usage){
				.application = name, .consumer = { span("s"), name, span("pro") } },
			NOON_MS);
	}
	events = told(MAX_BYTES);
	for (size_t i = 0; i < events.n; i++)
		json_foreach (line, json_get(data_of(&events, i), "usage")) {
			assert_string_equal(
				json_get_str(json_get(line, "consumer"), "plan"), "pro");
			named += (uint64_t)json_get_int(line, "count", 0);
		}
	assert_int_equal(named, TALLY_MAX_LINES);
	assert_int_equal(tally_lost(t), calls - named);
}

static void losses_alone_are_told(void **state UNUSED)
{
	struct vec events;

	tally_lose(t, span(""), 3, NOON_MS);
	events = told(MAX_BYTES);
	assert_int_equal(events.n, 1);
	assert_int_equal(json_get_int(data_of(&events, 0), "lost", 0), 3);
	assert_int_equal(json_len(json_get(data_of(&events, 0), "usage")), 0);
}

static void each_member_gets_its_own_lines_and_losses(void **state UNUSED)
{
	static const char *const members[] = { "orders", "twin", "twin" };
	struct vec events;

	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		tally_add(t, &(struct usage){ .member = span(members[i]) }, NOON_MS);
	tally_lose(t, span("twin"), 5, NOON_MS);
	events = told(MAX_BYTES);
	assert_int_equal(events.n, 2);
	for (size_t i = 0; i < 2; i++) {
		const struct tally_event *e = events.at[i];

		assert_string_equal(e->member, members[i]);
		assert_int_equal(e->requests, i + 1);
		assert_int_equal(json_get_int(data_of(&events, i), "lost", -1), 5 * i);
	}
}

static void hostile_names_are_text(void **state UNUSED)
{
	char longest[USAGE_MAX_TEXT + 1] = "";
	struct vec events;

	memset(longest, '\x01', USAGE_MAX_TEXT);
	call("\"},{\"count\":9", "a\xff\xc0\n\\", 200, 1);
	call(longest, longest, 200, 1);
	events = told(MAX_BYTES);
	assert_int_equal(json_len(json_get(data_of(&events, 0), "usage")), 2);
	assert_string_equal(
		json_get_str(json_first(json_get(data_of(&events, 0), "usage")), "operation"),
		"\"},{\"count\":9");
}

static void calls_are_reported_for_the_day_on_which_they_began(void **state UNUSED)
{
	static const int offsets_s[] = { -2, 0, -1, 3, -3600 };
	static const char *const periods[][2] = { { "2026-11-30T23:59:58Z",
							  "2026-11-30T23:59:59Z" },
		{ "2026-12-01T00:00:00Z", "2026-12-01T02:00:00Z" } };
	const int64_t december_s = 1796083200;
	struct vec events = { 0 };

	tally_lose(t, span(""), 7, (december_s - 2) * 1000);
	for (size_t i = 0; i < ARRAY_LEN(offsets_s); i++)
		tally_add(t, &(struct usage){ .began_s = (uint32_t)(december_s + offsets_s[i]) },
			(december_s + 4) * 1000);
	tally_tell(t, a, "pod", (december_s + 7200) * 1000, MAX_BYTES, &events);
	assert_int_equal(events.n, 2);
	for (size_t i = 0; i < ARRAY_LEN(periods); i++) {
		const struct json *data = data_of(&events, i);

		assert_string_equal(json_get_str(data, "from"), periods[i][0]);
		assert_string_equal(json_get_str(data, "to"), periods[i][1]);
		assert_int_equal(json_get_int(data, "lost", -1), i == 0 ? 7 : 0);
		assert_int_equal(json_get_int(json_first(json_get(data, "usage")), "count", 0),
			i == 0 ? 3 : 2);
	}
}

int main(void)
{
#define WITH_A_TALLY(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		WITH_A_TALLY(requests_of_a_kind_are_one_line),
		WITH_A_TALLY(texts_side_by_side_are_not_mixed_up),
		WITH_A_TALLY(nothing_is_told_when_nothing_happened),
		WITH_A_TALLY(what_needs_more_lines_than_there_are_is_counted_as_lost),
		WITH_A_TALLY(many_clients_leave_room_for_the_portals_callers),
		WITH_A_TALLY(a_consumer_is_named_or_reported_as_lost),
		WITH_A_TALLY(losses_alone_are_told),
		WITH_A_TALLY(each_member_gets_its_own_lines_and_losses),
		WITH_A_TALLY(hostile_names_are_text),
		cmocka_unit_test_setup_teardown(
			calls_are_reported_for_the_day_on_which_they_began, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
