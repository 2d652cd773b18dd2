#include <stdlib.h>

#include "cli/apictl/project/variables.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static struct err err;

static void names_in_braces_are_replaced(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text;

	(void)state;
	assert_int_equal(setenv("STAGE", "a$b${STAGE}", 1), 0);
	assert_true(variables_replace(a, "x: ${STAGE}, $STAGE, ${}, ${a-b}, ${STAGE", &text, &err));
	assert_string_equal(text, "x: a$b${STAGE}, $STAGE, ${}, ${a-b}, ${STAGE");
	assert_false(variables_replace(a, "${STAGE} ${MISSING_1}", &text, &err));
	assert_string_equal(
		err.msg, "${MISSING_1} is required, please set the environment variable");
}

static void strings_of_parameters_may_have_bare_names(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *found;

	(void)state;
	assert_int_equal(setenv("STAGE", "tests", 1), 0);
	assert_true(variables_replace_all(a,
		json_format(a,
			"{'url':'http://$STAGE.example','list':['${STAGE}',1,null,'$'],'x':%b}",
			true),
		&found, &err));
	assert_string_equal(json_text(a, found),
		"{\"url\":\"http://tests.example\",\"list\":[\"tests\",1,null,\"$\"],\"x\":true}");
	assert_false(
		variables_replace_all(a, json_format(a, "{'a':['$MISSING_1']}"), &found, &err));
	assert_string_equal(err.msg, "$MISSING_1 is required, please set the environment variable");
}

static void only_the_settings_of_a_document_get_values(void **state UNUSED)
{
	static const char *const unchanged[] = {
		"description: |\n  Send Bearer ${PORT}\n  or ${MISSING_1}\n",
		"{\"get\": {\"summary\": \"${PORT}\", \"example\": {\"${PORT}\": [\"${PORT}\"]}}}",
		"components: {examples: {one: {value: {url: '${PORT}'}}}}",
		"x-codeSamples: [{source: 'curl ${PORT}'}]",
		"x-text: &text ${PORT}\ndescription: *text",
		"url: a # or ${PORT}",
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text;

	assert_int_equal(setenv("PORT", "80", 1), 0);
	for (size_t i = 0; i < ARRAY_LEN(unchanged); i++) {
		assert_true(variables_replace_in_settings(a, unchanged[i], &text, &err));
		assert_string_equal(text, unchanged[i]);
	}
	assert_true(variables_replace_in_settings(a,
		"/examples: {port: ${PORT}, summary: '${PORT}', ${PORT}: [${PORT}${PORT}]}", &text,
		&err));
	assert_string_equal(text, "/examples: {port: 80, summary: '${PORT}', 80: [8080]}");
	assert_false(variables_replace_in_settings(a, "url: ${MISSING_1}", &text, &err));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(names_in_braces_are_replaced),
		cmocka_unit_test(strings_of_parameters_may_have_bare_names),
		cmocka_unit_test(only_the_settings_of_a_document_get_values),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
