#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/memo.h"
#include "tests/support/unit.h"

static int n_calls;

static const char *field_get(struct arena *a, const struct json *object, const char *field)
{
	n_calls++;
	return arena_dup(a, json_get_str(object, field));
}

static const char *uid_get(struct arena *a UNUSED, const struct json *object, const char *x UNUSED)
{
	return meta_uid(object);
}

static const struct json *object_make(
	struct arena *a, const char *uid, const char *version, const char *text)
{
	return json_format(a, "{'metadata':{'uid':%s,'resourceVersion':%s},'text':%s,'other':'o'}",
		uid, version, text);
}

static void a_function_runs_once_for_each_version_and_argument(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct memo *m = memo_new(a);
	const struct json *first = object_make(a, "u", "1", "first");

	n_calls = 0;
	for (int i = 0; i < 2; i++) {
		assert_string_equal(memo_call(m, a, field_get, first, "text"), "first");
		assert_string_equal(memo_call(m, a, field_get, first, "other"), "o");
		assert_null(memo_call(m, a, field_get, first, "missing"));
		assert_string_equal(memo_call(m, a, uid_get, first, "text"), "u");
		assert_string_equal(
			memo_call(m, a, field_get, object_make(a, "u", "2", "edited"), "text"),
			"edited");
		assert_string_equal(
			memo_call(m, a, field_get, object_make(a, "v", "1", "namesake"), "text"),
			"namesake");
		assert_int_equal(n_calls, 5);
	}
}

static void an_object_without_a_version_is_not_remembered(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct memo *m = memo_new(a);

	assert_string_equal(
		memo_call(m, a, field_get, object_make(a, "u", NULL, "a"), "text"), "a");
	assert_string_equal(
		memo_call(m, a, field_get, object_make(a, "u", NULL, "b"), "text"), "b");
	assert_null(memo_call(m, a, field_get, NULL, "text"));
}

static void a_full_memo_forgets_its_results_but_not_their_copies(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct memo *m = memo_new(a);
	const struct json *small = object_make(a, "u", "1", "small");
	const char *copy = memo_call(m, a, field_get, small, "text");
	const char *large = arena_printf(a, "%*s", MEMO_MAX_BYTES, "");

	n_calls = 0;
	memo_call(m, a, field_get, object_make(a, "v", "1", large), "text");
	memo_call(m, a, field_get, object_make(a, "v", "2", large), "text");
	assert_string_equal(memo_call(m, a, field_get, small, "text"), "small");
	assert_int_equal(n_calls, 3);
	assert_string_equal(copy, "small");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_function_runs_once_for_each_version_and_argument),
		cmocka_unit_test(an_object_without_a_version_is_not_remembered),
		cmocka_unit_test(a_full_memo_forgets_its_results_but_not_their_copies),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
