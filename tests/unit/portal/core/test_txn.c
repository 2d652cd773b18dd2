/* Transactions: what a handler decides is written once, from what is true, or refused. */
#include "lib/base/arena.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

struct scene {
	struct arena *a;
	struct memory memory;
	struct kube_ops kube;
	struct clock_ops clock;
	struct portal portal;
};

static int begin(void **state)
{
	struct arena *a = arena_new();
	struct scene *s = arena_alloc(a, sizeof(*s));

	s->a = a;
	memory_init(&s->memory, a);
	s->kube = memory_kube(&s->memory);
	s->clock = memory_clock(&s->memory);
	portal_init(&s->portal, "wso2", "wso2-system", "https://portal");
	*state = s;
	return 0;
}

static int end(void **state)
{
	struct scene *s = *state;

	portal_fini(&s->portal);
	arena_free(s->a);
	return 0;
}

static struct txn run(struct scene *s, txn_fn *handler)
{
	struct txn t = { .arena = s->a, .portal = &s->portal, .clock = &s->clock };

	txn_run(&t, handler, &s->kube);
	return t;
}

static const struct ref counter = { KIND_CONFIG_MAP, "wso2", "counter" };

static struct json *counter_json(struct arena *a, int64_t n)
{
	return json_format(a,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'counter'},"
		"'data':{'n':%s}}",
		arena_printf(a, "%lld", (long long)n));
}

/* Adds one to a counter, whatever it is; the first one makes it. */
static void count(struct txn *t)
{
	const struct json *now;
	int64_t n;

	if (!txn_get(t, counter, &now))
		return;
	if (!now) {
		txn_create(t, counter_json(t->arena, 1));
	} else {
		n = strtoll(json_get_str(json_get(now, "data"), "n"), NULL, 10);
		txn_update(t, now, counter_json(t->arena, n + 1));
	}
	t->response.status = 200;
}

static const char *value(struct scene *s)
{
	return json_get_str(
		json_get(memory_get(&s->memory, KIND_CONFIG_MAP, "wso2", "counter"), "data"), "n");
}

static void handler_runs_again_until_it_knows_what_it_needs(void **state)
{
	struct scene *s = *state;

	assert_int_equal(run(s, count).response.status, 200);
	assert_string_equal(value(s), "1");
	assert_int_equal(run(s, count).response.status, 200);
	assert_string_equal(value(s), "2");
}

static int fetched;

static void respond(void *self, struct arena *a, struct txn_fetch *f)
{
	(void)self;
	fetched++;
	f->status = 200;
	f->body = arena_printf(a, "%s %s", f->url, f->form ? f->form : "-");
	f->body_n = strlen(f->body);
}

/* Reads, asks twice, reads again, writes. */
static void ask_others(struct txn *t)
{
	const struct txn_fetch *first;
	const struct txn_fetch *second;

	if (!(first = txn_fetch(t, (struct txn_fetch){ .url = "https://a/" })) ||
		!(second = txn_fetch(t, (struct txn_fetch){ .url = "https://a/", .form = "x=1" })))
		return;
	assert_string_equal(first->body, "https://a/ -");
	assert_string_equal(second->body, "https://a/ x=1");
	count(t);
}

static void request_to_another_server_is_made_once(void **state)
{
	static const struct fetch_ops fetch = { .fetch = respond };
	struct scene *s = *state;
	struct txn t = { .arena = s->a, .portal = &s->portal, .clock = &s->clock, .fetch = &fetch };

	fetched = 0;
	txn_run(&t, ask_others, &s->kube);
	assert_int_equal(t.response.status, 200);
	assert_int_equal(fetched, 2);
	assert_string_equal(value(s), "1");
}

static struct scene *raced;

/* Another replica counts between our read and our write, once. */
static void count_late(struct txn *t)
{
	struct scene *s = raced;

	count(t);
	if (t->incomplete || !s)
		return;
	raced = NULL;
	assert_int_equal(run(s, count).response.status, 200);
}

static void lost_race_is_decided_anew(void **state)
{
	struct scene *s = *state;

	raced = s;
	assert_int_equal(run(s, count_late).response.status, 200);
	assert_string_equal(value(s), "2");
	raced = s;
	assert_int_equal(run(s, count_late).response.status, 200);
	assert_string_equal(value(s), "4");
}

static void written_object_is_known_before_the_watch_has_it(void **state)
{
	struct scene *s = *state;

	(void)run(s, count);
	assert_non_null(indexer_get(s->portal.settings, s->a, "wso2", "counter"));
}

static void silent_api_server_is_503_and_nothing_is_announced(void **state)
{
	struct scene *s = *state;
	struct txn t;

	s->memory.fail_call = s->memory.calls + 2; /* the write */
	t = run(s, count);
	assert_int_equal(t.response.status, 503);
	assert_string_equal(web_get(&t.response.headers, "Retry-After"), "5");
	assert_int_equal(t.events.n, 0);
}

static int runs_in_memory;

static void run_forget(void *arg UNUSED)
{
	runs_in_memory--;
}

static void conflict_forever(struct txn *t)
{
	assert_int_equal(++runs_in_memory, 1);
	arena_defer(t->arena, run_forget, NULL);
	txn_create(t, counter_json(t->arena, 1));
}

static void retry_frees_the_memory_of_the_previous_run(void **state)
{
	struct scene *s = *state;

	(void)run(s, count);
	(void)run(s, count);
	assert_int_equal(run(s, conflict_forever).response.status, 409);
}

/* Lets other requests run between the API server's response and its arrival. */
static bool get_slowly(
	void *self, struct arena *a, struct object *objects, size_t n, struct err *err)
{
	const bool ok = memory_kube(self).get(self, a, objects, n, err);

	if (fiber_inside())
		fiber_wait();
	return ok;
}

static void count_in_fiber(void *scene)
{
	assert_int_equal(run(scene, count).response.status, 200);
}

static void simultaneous_writers_of_one_object_take_turns(void **state)
{
	struct scene *s = *state;
	struct fiber *fibers[60];
	size_t left = ARRAY_LEN(fibers);

	s->kube.get = get_slowly;
	for (size_t i = 0; i < ARRAY_LEN(fibers); i++) {
		fibers[i] = fiber_new();
		assert_true(fiber_start(fibers[i], count_in_fiber, s));
	}
	for (size_t i = 0; left > 0; i = (i + 1) % ARRAY_LEN(fibers))
		if (fibers[i] && !fiber_resume(fibers[i])) {
			fiber_free(fibers[i]);
			fibers[i] = NULL;
			left--;
		}
	assert_string_equal(value(s), "60");
	assert_in_range(s->memory.calls, 0, 4 * ARRAY_LEN(fibers));
}

static void look(struct txn *t)
{
	const struct json *object;

	if (txn_get(t, counter, &object))
		assert_null(object);
}

static void look_in_fiber(void *scene)
{
	(void)run(scene, look);
}

static void late_not_found_leaves_a_new_object_in_the_cache(void **state)
{
	struct scene *s = *state;
	struct fiber *reader = fiber_new();

	s->kube.get = get_slowly;
	assert_true(fiber_start(reader, look_in_fiber, s));
	(void)run(s, count);
	assert_false(fiber_resume(reader));
	fiber_free(reader);
	assert_non_null(indexer_get(s->portal.settings, s->a, "wso2", "counter"));
}

static void uuid_is_of_version_4(void **state)
{
	struct scene *s = *state;
	struct txn t = { .arena = s->a, .clock = &s->clock };
	const char *uuid = txn_uuid(&t);

	assert_int_equal(strlen(uuid), 36);
	assert_int_equal(uuid[14], '4');
	assert_non_null(strchr("89ab", uuid[19]));
	assert_string_not_equal(uuid, txn_uuid(&t));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(request_to_another_server_is_made_once, begin, end),
		cmocka_unit_test_setup_teardown(
			handler_runs_again_until_it_knows_what_it_needs, begin, end),
		cmocka_unit_test_setup_teardown(lost_race_is_decided_anew, begin, end),
		cmocka_unit_test_setup_teardown(
			written_object_is_known_before_the_watch_has_it, begin, end),
		cmocka_unit_test_setup_teardown(
			silent_api_server_is_503_and_nothing_is_announced, begin, end),
		cmocka_unit_test_setup_teardown(
			retry_frees_the_memory_of_the_previous_run, begin, end),
		cmocka_unit_test_setup_teardown(
			simultaneous_writers_of_one_object_take_turns, begin, end),
		cmocka_unit_test_setup_teardown(
			late_not_found_leaves_a_new_object_in_the_cache, begin, end),
		cmocka_unit_test_setup_teardown(uuid_is_of_version_4, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
