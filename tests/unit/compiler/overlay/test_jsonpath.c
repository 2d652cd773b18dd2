#include <string.h>

#include "compiler/overlay/jsonpath.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static void queries_select_values_in_order(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "$.n[-1, 0, 7, -7]", "[3,1]" },
		{ "$.n[::-2]", "[3,1]" },
		{ "$.n[1:]", "[2,3]" },
		{ "$['\\u002fa'].*.id", "['list','add']" },
		{ "$..[?@.old].id", "['add']" },
		{ "$..[?@.id && !@.old].id", "['list']" },
		{ "$.n[?@ < 2 || (@ >= 3 && @ != 'x')]", "[1,3]" },
		{ "$..[?@.n == $.n].id", "['list']" },
		{ "$..[?match(@, 'l.s')]", "[]" },
		{ "$..[?search(@, 'l.s')]", "['list']" },
		{ "$.*[?length(@.id) == count($.n.*)].id", "['add']" },
		{ "$.*[?value(@..old) == false].id", "['add']" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *root = json_format(a,
		"{'n':[1,2,3],'/a':{'get':{'id':'list','n':[1,2,3]},'put':{'id':'add','old':false}}}");
	int64_t steps = 1000000;
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct vec nodes =
			jsonpath_select(a, jsonpath_parse(a, cases[i][0], &err), root, &steps);
		struct json *found = json_array(a);

		vec_foreach (const struct jsonpath_node *, node, &nodes)
			json_add(found, json_dup(a, node->value));
		assert_string_equal(json_text(a, found), json_text(a, json_format(a, cases[i][1])));
	}
}

static void an_invalid_query_names_what_is_expected(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "paths", "column 1," },
		{ "$.paths./a", "in brackets" },
		{ "$.x-internal", "in brackets" },
		{ "$['a\\", "closing quote" },
		{ "$[01]", "leading zero" },
		{ "$[?@.* == 1]", "single value" },
		{ "$[?length(@)]", "a comparison" },
		{ "$[?((((((((((((((((@))))))))))))))))]", "16 nested" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_null(jsonpath_parse(a, cases[i][0], &err));
		if (!strstr(err.msg, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], err.msg);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(queries_select_values_in_order),
		cmocka_unit_test(an_invalid_query_names_what_is_expected),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
