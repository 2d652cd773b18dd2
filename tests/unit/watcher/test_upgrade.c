/* The pace of an upgrade. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"
#include "watcher/upgrade.h"

enum progress {
	OUTDATED,
	BUILDING,
	ROLLING,
	UPGRADED,
};

static const char *const images[] = { "gateway:2" };

static void root_put_with(struct scene *s, enum kind kind, const char *name, enum progress at,
	const struct json *condition)
{
	s->version++;
	index_upsert(s->index, kind,
		json_format(s->arena,
			"{'metadata':{'namespace':'shop','name':%s,'uid':%s,'generation':1,'resourceVersion':%s},"
			"'status':{'observedGeneration':1,'conditions':[{'type':'Ready','status':%s},{'type':'Built','status':%s},%j],"
			"'dependencies':[{'kind':'EnvironmentVariable','name':'RUNTIME_IMAGE','resourceVersion':%s}]}}",
			name, name, text(s, s->version),
			at == OUTDATED || at == UPGRADED ? "True" : "Unknown",
			at == BUILDING ? "Unknown" : "True", condition,
			at == OUTDATED ? "gateway:1" : "gateway:2"),
		text(s, s->version));
}

static void root_put(struct scene *s, enum kind kind, const char *name, enum progress at)
{
	root_put_with(s, kind, name, at, json_object(s->arena));
}

static void api_put(struct scene *s, const char *name, enum progress at)
{
	root_put(s, KIND_API, name, at);
}

static void upgrade_begin(struct scene *s, int apis)
{
	index_expect_images(s->index, images, ARRAY_LEN(images));
	for (int i = 0; i < apis; i++)
		api_put(s, arena_printf(s->arena, "api-%d", i), OUTDATED);
	api_put(s, "edited", UPGRADED);
	lists_end(s);
}

/* api-svc takes each request of one tick that far. Returns their number. */
static int tick(struct scene *s, enum progress to)
{
	struct index_message *m;
	int n = 0;

	passes(s, UPGRADE_TICK_MS);
	for (; (m = told(s)); n++) {
		assert_string_equal(m->msg.cause, "the operator's images changed");
		api_put(s, m->msg.ref.name, to);
	}
	return n;
}

static int ticks(struct scene *s, enum progress to)
{
	int all = 0;

	for (int n; (n = tick(s, to)) > 0;)
		all += n;
	return all;
}

static void an_upgrade_is_as_fast_as_the_cluster(void **state)
{
	SCENE;

	upgrade_begin(s, 300);
	assert_int_equal(ticks(s, UPGRADED), 300);
	assert_int_equal(index_figures(s->index).outdated, 0);
	index_compare_all(s->index);
	assert_int_equal(tick(s, UPGRADED), 0);
}

static void builds_and_rollouts_are_bounded(void **state)
{
	SCENE;

	upgrade_begin(s, 30);
	assert_int_equal(ticks(s, BUILDING), UPGRADE_BUILDS);
	api_put(s, "api-0", ROLLING);
	assert_int_equal(ticks(s, ROLLING), UPGRADE_SLOTS - UPGRADE_BUILDS);
	api_put(s, "api-0", UPGRADED);
	assert_int_equal(ticks(s, ROLLING), 1);
}

static void an_edit_takes_a_slot_for_a_while(void **state)
{
	SCENE;

	upgrade_begin(s, 30);
	api_put(s, "edited", BUILDING);
	assert_int_equal(ticks(s, BUILDING), UPGRADE_BUILDS - 1);
	passes(s, UPGRADE_EDIT_MS);
	assert_int_equal(ticks(s, BUILDING), 1);
}

static void a_gateway_that_stays_unready_stops_the_upgrade(void **state)
{
	SCENE;

	upgrade_begin(s, 30);
	assert_int_equal(ticks(s, ROLLING), UPGRADE_SLOTS);
	assert_null(index_figures(s->index).upgrade_stopped_by);
	passes(s, UPGRADE_TIMEOUT_MS);
	for (int i = 1; i < UPGRADE_SLOTS; i++)
		api_put(s, arena_printf(s->arena, "api-%d", i), UPGRADED);
	assert_int_equal(ticks(s, UPGRADED), 0);
	assert_string_equal(index_figures(s->index).upgrade_stopped_by, "shop/api-0");
	api_put(s, "api-0", UPGRADED);
	assert_int_equal(ticks(s, UPGRADED), 30 - UPGRADE_SLOTS);
	assert_null(index_figures(s->index).upgrade_stopped_by);
}

static void an_api_that_was_not_ready_stops_nothing(void **state)
{
	SCENE;

	upgrade_begin(s, 0);
	api_put(s, "edited", ROLLING);
	passes(s, UPGRADE_TIMEOUT_MS);
	api_put(s, "late", OUTDATED);
	assert_int_equal(ticks(s, UPGRADED), 1);
}

static void an_api_that_is_itself_at_fault_stops_nothing(void **state)
{
	static const char *const faults[] = { "{'type':'Accepted','status':'False'}",
		"{'type':'ResolvedRefs','status':'False'}",
		"{'type':'Programmed','status':'False','reason':'ImageWithoutDocuments'}" };
	SCENE;

	upgrade_begin(s, ARRAY_LEN(faults));
	assert_int_equal(ticks(s, ROLLING), ARRAY_LEN(faults));
	for (size_t i = 0; i < ARRAY_LEN(faults); i++)
		root_put_with(s, KIND_API, arena_printf(s->arena, "api-%zu", i), ROLLING,
			json_format(s->arena, faults[i]));
	passes(s, UPGRADE_TIMEOUT_MS);
	api_put(s, "late", OUTDATED);
	assert_int_equal(ticks(s, UPGRADED), 1);
	assert_null(index_figures(s->index).upgrade_stopped_by);
	assert_int_equal(index_figures(s->index).without_documents, 1);
}

static void a_request_that_the_old_version_took_is_repeated(void **state)
{
	SCENE;
	const char *const subject = "cr.api.shop.api-0";
	const char *const cause = "the operator's images changed";
	const char *first_id;

	upgrade_begin(s, 1);
	passes(s, UPGRADE_TICK_MS);
	first_id = says(s, subject, cause)->id;
	/* The old api-svc finds nothing to change, so the API keeps its resource version. */
	passes(s, UPGRADE_TICK_MS);
	is_quiet(s);
	passes(s, UPGRADE_REPEAT_MS);
	assert_string_not_equal(says(s, subject, cause)->id, first_id);
}

static void a_new_api_begins_no_upgrade(void **state)
{
	SCENE;

	upgrade_begin(s, 0);
	puts_api(s, &(struct api){ .generation = 1, .not_ready = true });
	assert_false(upgrade_tick(s->index));
	assert_int_equal(index_figures(s->index).outdated, 0);
}

static void a_shared_gateway_awaits_no_build_and_can_stop_the_upgrade(void **state)
{
	SCENE;

	upgrade_begin(s, 30);
	assert_int_equal(ticks(s, BUILDING), UPGRADE_BUILDS);
	root_put(s, KIND_SHARED_GATEWAY, "common", OUTDATED);
	passes(s, UPGRADE_TICK_MS);
	says(s, "cr.sharedgateway.shop.common", "the operator's images changed");
	root_put(s, KIND_SHARED_GATEWAY, "common", ROLLING);
	for (int i = 0; i < UPGRADE_BUILDS; i++)
		api_put(s, arena_printf(s->arena, "api-%d", i), UPGRADED);
	passes(s, UPGRADE_TIMEOUT_MS);
	is_quiet(s);
	assert_string_equal(index_figures(s->index).upgrade_stopped_by, "shop/common");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, index_begin, index_end)
	const struct CMUnitTest tests[] = {
		TEST(an_upgrade_is_as_fast_as_the_cluster),
		TEST(builds_and_rollouts_are_bounded),
		TEST(an_edit_takes_a_slot_for_a_while),
		TEST(a_gateway_that_stays_unready_stops_the_upgrade),
		TEST(an_api_that_was_not_ready_stops_nothing),
		TEST(an_api_that_is_itself_at_fault_stops_nothing),
		TEST(a_request_that_the_old_version_took_is_repeated),
		TEST(a_new_api_begins_no_upgrade),
		TEST(a_shared_gateway_awaits_no_build_and_can_stop_the_upgrade),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
