#include <fnmatch.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"
#include "tests/support/unit.h"

#define TRACE_A "00-aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa-0000000000000001-01"
#define TRACE_B "00-bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb-0000000000000001-01"

struct stream {
	struct arena *arena;
	struct bus_message at[8];
	size_t n;
	bool is_unreadable;
};

static bool stream_add(void *self, const struct bus_message *m, struct err *err UNUSED)
{
	struct stream *s = self;

	s->at[s->n++] = *m;
	return true;
}

static bool stream_last(
	void *self, struct arena *a, const char *filter, const struct json **ret, struct err *err)
{
	const struct stream *s = self;

	if (s->is_unreadable)
		return err_set(err, ERR_DENIED, "no permission");
	*ret = NULL;
	for (const struct bus_message *m = s->at; m < s->at + s->n; m++)
		if (fnmatch(filter, m->subject, 0) == 0)
			*ret = json_format(a,
				"{'sequence':%s,'id':%s,'type':%s,'traceparent':%s,'data':%j}",
				arena_printf(a, "%d", (int)(m - s->at) + 1), m->id, m->ce_type,
				m->traceparent, json_parse(a, m->data, m->n, err));
	return true;
}

/* version NULL: the API is deleted. A question mark before `what`: only if it is missing. */
static void reconcile(struct stream *s, const char *what, const char *version, const char *trace)
{
	struct arena *a = s->arena;
	struct runtime rt = { .service = &(struct service){ .name = "api-svc" },
		.clock = clock_real(),
		.bus = { .self = s, .publish = stream_add, .last_event = stream_last } };
	struct world w = {
		.arena = a, .root_ref = { KIND_API, "shop", "store" }, .traceparent = trace
	};
	struct plan *p;
	struct err err;

	if (version)
		w.root = json_format(a, "{'metadata':{'uid':'u','resourceVersion':%s}}", version);
	p = plan_new(a, &w);
	if (*what == '?')
		plan_cloud_event_if_missing(p, what + 1, json_object(a));
	else
		plan_cloud_event(p, what, json_object(a));
	assert_true(runtime_publish(&rt, p, &err));
}

static void a_repeated_reconcile_publishes_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stream s = { .arena = a };

	reconcile(&s, "api.accepted", "1", TRACE_A);
	reconcile(&s, "build.started", "1", TRACE_A);
	reconcile(&s, "api.accepted", "2", TRACE_B);
	assert_int_equal(s.n, 2);
}

static void a_problem_and_a_rejection_do_not_repeat_each_other(void **state UNUSED)
{
	static const char *const events[] = { "api.problem", "api.rejected", "api.resolved",
		"api.accepted" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stream s = { .arena = a };

	for (size_t change = 0; change < 3; change++)
		for (size_t i = 0; i < 4; i++)
			reconcile(&s, events[change % 2 * 2 + i % 2], "1", TRACE_A);
	assert_int_equal(s.n, 6);
}

static void a_state_that_returns_has_a_new_id(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stream s = { .arena = a };

	reconcile(&s, "build.started", "1", TRACE_A);
	reconcile(&s, "build.failed", "1", TRACE_A);
	reconcile(&s, "build.started", "1", TRACE_A);
	assert_int_equal(s.n, 3);
	assert_string_not_equal(s.at[0].id, s.at[2].id);
}

static void the_id_does_not_depend_on_the_wake(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stream s = { .arena = a };

	s.is_unreadable = true;
	reconcile(&s, "deploy.ready", "1", TRACE_A);
	reconcile(&s, "deploy.ready", "1", TRACE_B);
	assert_int_equal(s.n, 2);
	assert_string_equal(s.at[0].id, s.at[1].id);
}

static void an_event_links_to_the_previous_of_its_change(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stream s = { .arena = a };

	reconcile(&s, "api.accepted", "1", TRACE_A);
	reconcile(&s, "deploy.ready", "2", TRACE_A);
	reconcile(&s, "build.started", "3", TRACE_B);
	assert_null(s.at[0].tracestate);
	assert_string_equal(s.at[1].tracestate, arena_printf(a, "previous=%s", s.at[0].id));
	assert_null(s.at[2].tracestate);
}

static void a_lost_event_is_published_later_and_an_expired_one_is_not(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stream s = { .arena = a };

	reconcile(&s, "?build.image-ready", "1", TRACE_A);
	assert_int_equal(s.n, 0);
	reconcile(&s, "build.started", "1", TRACE_A);
	reconcile(&s, "?build.image-ready", "2", TRACE_A);
	reconcile(&s, "?build.image-ready", "3", TRACE_A);
	assert_int_equal(s.n, 2);
}

static void each_api_of_one_name_is_removed_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stream s = { .arena = a };

	reconcile(&s, "deploy.removed", NULL, TRACE_A);
	reconcile(&s, "deploy.removed", NULL, TRACE_B);
	assert_int_equal(s.n, 1);
	reconcile(&s, "api.rejected", "1", TRACE_B);
	reconcile(&s, "deploy.removed", NULL, TRACE_B);
	assert_int_equal(s.n, 3);
}

static void an_undone_edit_is_ready_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stream s = { .arena = a };

	reconcile(&s, "deploy.ready", "1", TRACE_A);
	reconcile(&s, "api.rejected", "2", TRACE_B);
	reconcile(&s, "deploy.ready", "3", TRACE_B);
	reconcile(&s, "deploy.ready", "4", TRACE_B);
	assert_int_equal(s.n, 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_repeated_reconcile_publishes_once),
		cmocka_unit_test(a_problem_and_a_rejection_do_not_repeat_each_other),
		cmocka_unit_test(a_state_that_returns_has_a_new_id),
		cmocka_unit_test(the_id_does_not_depend_on_the_wake),
		cmocka_unit_test(an_event_links_to_the_previous_of_its_change),
		cmocka_unit_test(a_lost_event_is_published_later_and_an_expired_one_is_not),
		cmocka_unit_test(each_api_of_one_name_is_removed_once),
		cmocka_unit_test(an_undone_edit_is_ready_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
