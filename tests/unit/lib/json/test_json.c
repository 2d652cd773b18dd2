#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static struct json *parse(struct arena *a, const char *text)
{
	struct err err = { .code = ERR_NONE };

	return json_parse(a, text, strlen(text), &err);
}

static void refused(const char *text, const char *because)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err = { .code = ERR_NONE };

	assert_null(json_parse(a, text, strlen(text), &err));
	assert_non_null(strstr(err.msg, because));
}

static void keys_are_case_sensitive(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *v = parse(a, "{\"Name\":1}");

	assert_null(json_get(v, "name"));
	assert_non_null(json_get(v, "Name"));
}

static void trailing_text_is_refused(void **state UNUSED)
{
	refused("{} x", "line 1, column 4");
	refused("1 2", "not JSON");
	refused("", "not JSON");
}

static void an_error_names_line_and_column(void **state UNUSED)
{
	refused("{\n  \"a\": }", "line 2");
}

static void duplicate_keys_are_refused(void **state UNUSED)
{
	refused("{\"a\":{\"k\":1,\"k\":2}}", "duplicate key \"k\"");
	refused("{\"k\":1,\"k\xf1\":2}", "key \"k\" is not UTF-8");
}

static void a_duplicate_key_is_found_in_an_object_of_any_size(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *members = "\"\":0";
	struct err err;

	for (int n = 1; n <= 40; n++) {
		const char *valid;

		members = arena_printf(a, "%s,\"k%d\":0", members, n);
		valid = arena_printf(a, "{%s}", members);
		assert_non_null(json_parse(a, valid, strlen(valid), &err));
		refused(arena_printf(a, "{%s,\"\":1}", members), "duplicate key \"\"");
		refused(arena_printf(a, "{%s,\"\\u006b%d\":1}", members, n),
			arena_printf(a, "duplicate key \"k%d\"", n));
	}
}

static void numbers_that_others_read_otherwise_are_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const odd[] = { "01", "-01", "1.", "-", "1.e2", "1e", "1e+", "[1,00]",
		"{\"exp\":0123}" };

	for (size_t i = 0; i < ARRAY_LEN(odd); i++)
		refused(odd[i], "number");
	assert_non_null(parse(a, "[0,-0,0.5,10,1e3,1.5E-3,-1.25e+2,\"01\",\"1.\"]"));
}

static void control_characters_are_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err = { .code = ERR_NONE };

	refused("{\"iss\":\"good\\u0000evil\"}", "control");
	refused("{\f}", "control");
	refused("{\"iss\":\"good\\u00exevil\"}", "invalid escape");
	refused("\"a\tb\"", "control");
	assert_null(json_parse(a, "1\0", 2, &err));
	assert_non_null(parse(a, "\"\\\\u0000\""));
}

static void a_special_character_is_found_anywhere_in_a_long_text(void **state UNUSED)
{
	static const char specials[] = "\"\\\n\x1f";
	struct err err;

	for (size_t i = 0; i < 600; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		char *text = arena_printf(a, "%600s", "");

		text[i] = specials[i % 4];
		const struct json *v = json_string(a, text);

		assert_string_equal(json_canonical(a, v), json_text(a, v));
		text[i] = '\t';
		assert_null(json_parse(a, arena_printf(a, "\"%s\"", text), 602, &err));
		text[i] = '~';
		assert_string_equal(json_str(json_format(a, "%s", text)), text);
	}
}

static void deep_nesting_is_refused(void **state UNUSED)
{
	char text[2 * 150 + 1] = "";

	memset(text, '[', 150);
	memset(text + 150, ']', 150);
	refused(text, "nested");
}

static void integers_are_exact_or_none(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	int64_t n = 7;

	assert_true(json_int(parse(a, "9007199254740992"), &n));
	assert_true(n == 9007199254740992LL);
	assert_false(json_int(parse(a, "9007199254740994"), &n));
	assert_false(json_int(parse(a, "1.5"), &n));
	assert_false(json_int(parse(a, "\"1\""), &n));
	assert_true(n == 9007199254740992LL);
}

static void only_true_is_true(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_true(json_is_true(parse(a, "true")));
	assert_false(json_is_true(parse(a, "false")));
	assert_false(json_is_true(parse(a, "1")));
	assert_false(json_is_true(NULL));
}

static void canonical_numbers_keep_every_digit(void **state UNUSED)
{
	static const char *const same[] = { "9007199254740991", "-9007199254740991",
		"1234567890123456", "0.30000000000000004", "0.3", "19.99", "-0.5", "0", "1e+300" };
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(same); i++)
		assert_string_equal(json_canonical(a, parse(a, same[i])), same[i]);
	assert_string_equal(json_canonical(a, parse(a, "[1.0,1e2,1.50]")), "[1,100,1.5]");
}

static void a_path_through_nothing_is_nothing(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *v = parse(a, "{\"a\":{\"b\":\"x\"}}");

	assert_string_equal(json_str(json_path(v, "a", "b", NULL)), "x");
	assert_null(json_path(v, "a", "c", "d", NULL));
	assert_null(json_path(NULL, "a", NULL));
	assert_int_equal(json_len(NULL), 0);
}

static void canonical_text_ignores_the_order_of_members(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *x = parse(a, "{\"b\":[1,{\"z\":1,\"y\":\"\\\"\"}],\"a\":null}");
	const struct json *y = parse(a, " {\"a\":null, \"b\":[1, {\"y\":\"\\\"\",\"z\":1}]}");

	assert_string_equal(
		json_canonical(a, x), "{\"a\":null,\"b\":[1,{\"y\":\"\\\"\",\"z\":1}]}");
	assert_string_equal(json_sha256(a, x), json_sha256(a, y));
	assert_true(json_equal(x, y));
}

static void a_template_quotes_what_it_is_given(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *v = json_format(a, "{'s':%s,'n':%d,'l':%l,'b':%b,'j':%j,'none':%s}",
		"it's \"1\"\n", 3, (int64_t)4, true, parse(a, "[1]"), NULL);

	assert_string_equal(json_text(a, v),
		"{\"s\":\"it's \\\"1\\\"\\n\",\"n\":3,\"l\":4,\"b\":true,\"j\":[1],\"none\":null}");
}

static void pruning_removes_null_members_at_every_depth(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *v =
		parse(a, "{\"a\":null,\"b\":{\"c\":null,\"d\":1},\"e\":[null,{\"f\":null}]}");

	assert_string_equal(json_text(a, json_prune(v)), "{\"b\":{\"d\":1},\"e\":[null,{}]}");
}

static void setting_replaces_and_null_removes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *v = json_object(a);

	json_set_int(a, v, "a", 1);
	json_set_str(a, v, "a", "x");
	json_set_str(a, v, "b", "y");
	json_set_str(a, v, "b", NULL);
	json_set_bool(a, json_sub(a, v, "c"), "d", true);
	assert_string_equal(json_text(a, v), "{\"a\":\"x\",\"c\":{\"d\":true}}");
}

static void deeply_nested_objects_are_compared(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *nested = arena_new();
	const struct json *x = json_object(nested), *same = x, *other = json_array(nested);

	for (int level = 0; level < 90; level++) {
		x = json_format(nested, "{'a':%j,'b':1}", x);
		same = json_format(nested, "{'b':1,'a':%j}", same);
		other = json_format(nested, "{'a':%j,'b':1}", other);
	}
	assert_true(json_equal(x, same));
	assert_false(json_equal(x, other));
}

static void large_objects_are_equal_in_any_order(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *x = json_object(a), *y = json_object(a);

	for (int i = 0; i <= 100; i++) {
		json_set_int(a, x, arena_printf(a, "%d", i), i);
		json_set_int(a, y, arena_printf(a, "%d", 100 - i), 100 - i);
	}
	assert_true(json_equal(x, y));
	json_set_int(a, y, "99", 0);
	assert_false(json_equal(x, y));
	json_remove(y, "99");
	json_set_int(a, y, "other", 99);
	assert_false(json_equal(x, y));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(keys_are_case_sensitive),
		cmocka_unit_test(trailing_text_is_refused),
		cmocka_unit_test(an_error_names_line_and_column),
		cmocka_unit_test(duplicate_keys_are_refused),
		cmocka_unit_test(a_duplicate_key_is_found_in_an_object_of_any_size),
		cmocka_unit_test(control_characters_are_refused),
		cmocka_unit_test(numbers_that_others_read_otherwise_are_refused),
		cmocka_unit_test(a_special_character_is_found_anywhere_in_a_long_text),
		cmocka_unit_test(deep_nesting_is_refused),
		cmocka_unit_test(integers_are_exact_or_none),
		cmocka_unit_test(a_path_through_nothing_is_nothing),
		cmocka_unit_test(only_true_is_true),
		cmocka_unit_test(canonical_numbers_keep_every_digit),
		cmocka_unit_test(canonical_text_ignores_the_order_of_members),
		cmocka_unit_test(a_template_quotes_what_it_is_given),
		cmocka_unit_test(pruning_removes_null_members_at_every_depth),
		cmocka_unit_test(setting_replaces_and_null_removes),
		cmocka_unit_test(deeply_nested_objects_are_compared),
		cmocka_unit_test(large_objects_are_equal_in_any_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
