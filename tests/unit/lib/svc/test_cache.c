#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "lib/svc/cache.h"
#include "tests/support/unit.h"

static const struct ref config = { KIND_CONFIG_MAP, "wso2-system", "controller-config" };

static void keeps(
	struct object_cache *m, struct arena *a, const char *version, uint64_t mark, int64_t ms)
{
	struct object o = { .ref = config };

	if (version)
		o.json = json_format(a, "{'metadata':{'resourceVersion':%s}}", version);
	object_cache_put(m, a, &o, mark, ms);
}

static bool knows(struct object_cache *m, struct arena *a, struct object_cache_hint hint)
{
	struct object o = { .ref = config };

	return object_cache_get(m, a, &o, hint);
}

static void the_version_that_status_has_decides_before_all_else(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct object_cache *m = object_cache_new();

	keeps(m, a, "7", 100, 0);
	assert_true(knows(m, a,
		(struct object_cache_hint){ .recorded = "7", .mark = 200, .now_ms = 1000000 }));
	assert_false(knows(m, a, (struct object_cache_hint){ .recorded = "6", .mark = 100 }));
	keeps(m, a, NULL, 100, 0);
	assert_true(knows(m, a, (struct object_cache_hint){ .recorded = "" }));
	object_cache_free(m);
}

static void what_was_read_after_the_last_change_is_current(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct object_cache *m = object_cache_new();

	keeps(m, a, "7", 100, 0);
	assert_true(knows(m, a,
		(struct object_cache_hint){ .mark = 100, .now_ms = 5 * OBJECT_CACHE_NEW_MS }));
	assert_true(knows(
		m, a, (struct object_cache_hint){ .mark = 99, .now_ms = 5 * OBJECT_CACHE_NEW_MS }));
	object_cache_free(m);
}

static void a_change_since_it_was_read_counts_at_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct object_cache *m = object_cache_new();

	keeps(m, a, "7", 100, 0);
	assert_false(knows(m, a, (struct object_cache_hint){ .mark = 101, .now_ms = 1 }));
	keeps(m, a, NULL, 100, 0);
	assert_false(knows(m, a, (struct object_cache_hint){ .mark = 101, .now_ms = 1 }));
	/* Read for a wake that knew of no mark. */
	keeps(m, a, "7", 0, 0);
	assert_false(knows(m, a, (struct object_cache_hint){ .mark = 101, .now_ms = 1 }));
	object_cache_free(m);
}

static void no_mark_is_good_for_ever(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct object_cache *m = object_cache_new();

	keeps(m, a, "7", 100, 0);
	assert_true(knows(
		m, a, (struct object_cache_hint){ .mark = 100, .now_ms = OBJECT_CACHE_MARKED_MS }));
	assert_false(knows(m, a,
		(struct object_cache_hint){ .mark = 100, .now_ms = OBJECT_CACHE_MARKED_MS + 1 }));
	object_cache_free(m);
}

static void without_a_mark_it_is_believed_for_a_moment(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct object_cache *m = object_cache_new();

	keeps(m, a, "7", 100, 0);
	assert_true(knows(m, a, (struct object_cache_hint){ .now_ms = OBJECT_CACHE_NEW_MS }));
	assert_false(knows(m, a, (struct object_cache_hint){ .now_ms = OBJECT_CACHE_NEW_MS + 1 }));
	object_cache_free(m);
}

static void a_root_may_be_newer_than_its_message_for_a_moment(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct object_cache *m = object_cache_new();
	struct object_cache_hint hint = { .recorded = "11", .may_be_newer = true };

	keeps(m, a, "10", 0, 0);
	assert_false(knows(m, a, hint));
	hint.recorded = "9";
	assert_true(knows(m, a, hint));
	hint.now_ms = OBJECT_CACHE_NEW_MS + 1; /* the cluster may have been restored */
	assert_false(knows(m, a, hint));
	object_cache_free(m);
}

static void an_entry_that_is_used_outlasts_newer_ones(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct object_cache *m = object_cache_new();

	keeps(m, a, "7", 0, 0);
	for (int i = 0; i < 2 * OBJECT_CACHE_ENTRIES; i++) {
		const struct object other = { .ref = { KIND_SECRET, "shop",
						      arena_printf(a, "s%d", i) } };

		object_cache_put(m, a, &other, 0, 0);
		assert_true(knows(m, a, (struct object_cache_hint){ .recorded = "7" }));
	}
	object_cache_free(m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_version_that_status_has_decides_before_all_else),
		cmocka_unit_test(what_was_read_after_the_last_change_is_current),
		cmocka_unit_test(a_change_since_it_was_read_counts_at_once),
		cmocka_unit_test(no_mark_is_good_for_ever),
		cmocka_unit_test(without_a_mark_it_is_believed_for_a_moment),
		cmocka_unit_test(a_root_may_be_newer_than_its_message_for_a_moment),
		cmocka_unit_test(an_entry_that_is_used_outlasts_newer_ones),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
