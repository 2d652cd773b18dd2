#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"
#include "watcher/requeue.h"

#define OF_AN_INDEX(test) cmocka_unit_test_setup_teardown(test, index_begin, index_end)

static void put_requeued(struct scene *s, const char *name, int after_s)
{
	const char *version = text(s, ++s->version);

	index_upsert(s->index, KIND_API,
		json_format(s->arena,
			"{'kind':'API','metadata':{'namespace':'shop','name':%s,'uid':%s,'generation':1,'resourceVersion':%s},"
			"'status':{'observedGeneration':1,'requeue':{'at':%s,'intervalSeconds':%d}}}",
			name, name, version,
			clock_rfc3339(s->arena, s->now_us / 1000 + after_s * 1000L), after_s),
		version);
}

static void a_requeue_is_repeated_until_the_status_changes(void **state)
{
	SCENE;
	const char *id;

	lists_end(s);
	put_requeued(s, "store", 5);
	passes(s, 4000);
	is_quiet(s);
	passes(s, 1000);
	id = wakes(s, "requeue")->id;
	passes(s, 4000);
	is_quiet(s);
	passes(s, 1000);
	assert_string_not_equal(id, wakes(s, "requeue")->id);
	puts_api(s, &(struct api){ .generation = 1, .observed = 1 });
	passes(s, 60000);
	is_quiet(s);
}

static void ten_thousand_requeues_delay_no_edit(void **state)
{
	SCENE;

	lists_end(s);
	for (int i = 0; i < 10000; i++)
		put_requeued(s, arena_printf(s->arena, "refused-%d", i), 5);
	passes(s, 6000);
	puts_api(s, &(struct api){ .generation = 2, .observed = 1 });
	for (int i = 0; i < REQUEUES_PER_S; i++)
		assert_non_null(told(s));
	wakes(s, "generation 2");
	is_quiet(s);
}

static void a_new_failure_goes_before_old_ones(void **state)
{
	SCENE;
	bool is_requested = false;

	lists_end(s);
	for (int i = 0; i < 1000; i++)
		put_requeued(s, arena_printf(s->arena, "refused-%d", i), 5);
	for (int second = 0; second < 610; second++) {
		if (second == 600)
			put_requeued(s, "store", 5);
		passes(s, 1000);
		for (const struct index_message *m; (m = told(s));)
			is_requested = is_requested || str_eq(m->msg.ref.name, "store");
	}
	assert_true(is_requested);
}

/* Puts an API that has polled every five seconds since at_ms, and has read ConfigMap "document". */
static void put_stalled(struct scene *s, int64_t at_ms, long document, const char *message)
{
	const char *version = text(s, ++s->version);

	index_upsert(s->index, KIND_API,
		json_format(s->arena,
			"{'kind':'API','metadata':{'namespace':'shop','name':'store','uid':'1','generation':1,'resourceVersion':%s},"
			"'status':{'observedGeneration':1,'requeue':{'at':%s,'intervalSeconds':5},"
			"'conditions':[{'type':'Stalled','status':'True','reason':'Forbidden','message':%s}],"
			"'dependencies':[{'kind':'ConfigMap','namespace':'shop','name':'document','resourceVersion':%s}]}}",
			version, clock_rfc3339(s->arena, at_ms), message, text(s, document)),
		version);
}

static int seconds_until_requeue(struct scene *s)
{
	int seconds = 0;

	for (; !told(s) && seconds < 1000; seconds++)
		passes(s, 1000);
	return seconds;
}

static void a_stalled_object_backs_off_until_an_input_changes(void **state)
{
	SCENE;
	static const int delays_s[] = { 1, 5, 10, 20, 40, 60, 60, 60 };
	const int64_t at_ms = s->now_us / 1000 + 1000;
	long document;

	lists_end(s);
	document = puts_object(s, KIND_CONFIG_MAP, "document", NULL);
	for (int round = 0; round < 2; round++) {
		for (size_t i = 0; i < ARRAY_LEN(delays_s); i++) {
			put_stalled(s, at_ms, document, arena_printf(s->arena, "attempt %zu", i));
			assert_int_equal(seconds_until_requeue(s), delays_s[i]);
		}
		document = puts_object(s, KIND_CONFIG_MAP, "document", NULL);
		assert_true(names(told(s), KIND_CONFIG_MAP, "document"));
	}
}

static void an_object_that_is_not_stalled_keeps_its_interval(void **state)
{
	SCENE;

	lists_end(s);
	put_requeued(s, "store", 5);
	for (int i = 0; i < 100; i++)
		assert_int_equal(seconds_until_requeue(s), 5);
}

/* Sleeps as long as the watcher's loop would, and returns the number of requests. */
static int requests_within(struct scene *s, int ms)
{
	int n = 0;

	while (ms > 0) {
		const int sleep_ms = index_tick(s->index, ms);

		passes(s, sleep_ms);
		ms -= sleep_ms;
		while (told(s))
			n++;
	}
	return n;
}

static void the_shortest_interval_begins_with_five_requests_a_second(void **state)
{
	SCENE;

	lists_end(s);
	passes(s, 130);
	put_requeued(s, "store", 1);
	for (int i = 0; i < 25; i++)
		assert_int_equal(requests_within(s, 200), 1);
	(void)requests_within(s, 1000);
	assert_int_equal(requests_within(s, 10000), 10);
}

static void many_edits_share_the_limit_of_requests(void **state)
{
	SCENE;

	lists_end(s);
	for (int i = 0; i < 7; i++)
		put_requeued(s, arena_printf(s->arena, "edited-%d", i), 1);
	assert_in_range(requests_within(s, 3000), 3 * REQUEUES_PER_S, 4 * REQUEUES_PER_S);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		OF_AN_INDEX(a_requeue_is_repeated_until_the_status_changes),
		OF_AN_INDEX(ten_thousand_requeues_delay_no_edit),
		OF_AN_INDEX(a_new_failure_goes_before_old_ones),
		OF_AN_INDEX(a_stalled_object_backs_off_until_an_input_changes),
		OF_AN_INDEX(an_object_that_is_not_stalled_keeps_its_interval),
		OF_AN_INDEX(the_shortest_interval_begins_with_five_requests_a_second),
		OF_AN_INDEX(many_edits_share_the_limit_of_requests),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
