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

int main(void)
{
	const struct CMUnitTest tests[] = {
		OF_AN_INDEX(a_requeue_is_repeated_until_the_status_changes),
		OF_AN_INDEX(ten_thousand_requeues_delay_no_edit),
		OF_AN_INDEX(a_new_failure_goes_before_old_ones),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
