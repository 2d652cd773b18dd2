#include "compiler/bundle.h"
#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/unit.h"

static const char *bundle_of(struct arena *a, const char *text)
{
	const struct toolkit_document d = { .name = "doc", .text = text, .n = strlen(text) };
	struct err err;

	return bundle_text(a, &(struct toolkit_inputs){ .documents = &d, .n_documents = 1 }, &err);
}

static void prose_and_key_order_do_not_change_a_bundle(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(
		bundle_of(a,
			"paths: {/a: {summary: s, get: {tags: [t], description: d, "
			"responses: {default: {description: d}}}}} # comment\n"
			"tags: [{name: t}]\ninfo: {version: 1.10, contact: {name: n}, title: T}\n"),
		"{}\n{\"info\":{\"title\":\"T\",\"version\":1.10},"
		"\"paths\":{\"/a\":{\"get\":{\"responses\":{\"default\":{}}}}}}\n");
}

static void data_that_looks_like_prose_is_kept_in_its_order(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(
		bundle_of(a, "{example: {z: 1, description: d}, properties: {description: {}, "
			     "tags: {}}, security: [{tags: [x], summary: []}]}"),
		"{}\n{\"example\":{\"z\":1,\"description\":\"d\"},\"properties\":{\"description\":{},"
		"\"tags\":{}},\"security\":[{\"summary\":[],\"tags\":[\"x\"]}]}\n");
}

static void every_character_survives(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text =
		"{a: \"\\\"\\\\ \\n\\t\\x7f \\u0085 \\u009f\\u2028 \\uffff é😀\", b: 1.10}";
	struct toolkit_inputs read = { 0 };
	struct toolkit_document d;
	struct err err;

	assert_true(bundle_read(a, bundle_of(a, text), &read, &err));
	assert_int_equal(read.n_documents, 1);
	d = read.documents[0];
	assert_true(toolkit_parse(a, &d, &err));
	assert_true(json_equal(d.root, yaml_parse(a, text, strlen(text), NULL, &err)));
	assert_string_equal(yaml_written(d.lines, json_get(d.root, "b")), "1.10");
}

static void damaged_input_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const bundles[] = { "", "{}", "{}\n", "[]\n{}\n",
		"{\"a.lua\":1}\n{}\n" };
	struct toolkit_inputs read = { 0 };
	struct err err;

	assert_null(bundle_of(a, "["));
	for (size_t i = 0; i < ARRAY_LEN(bundles); i++)
		assert_false(bundle_read(a, bundles[i], &read, &err));
	assert_false(stage_read(a, "H4sI!", 5, &read, &err));
	assert_false(stage_read(a, "H4sIAAAA", 8, &read, &err));
}

static void a_long_stage_is_packed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_endpoint_ref endpoints[500];
	struct toolkit_inputs in = { .endpoints = endpoints,
		.n_endpoints = ARRAY_LEN(endpoints),
		.settings = toolkit_settings_default() };
	struct toolkit_inputs read = { 0 };
	const char *text;
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(endpoints); i++)
		endpoints[i] = (struct toolkit_endpoint_ref){ arena_printf(a, "backend-%03zu", i),
			"http://backend.namespace:8080" };
	text = stage_text(a, &in);
	assert_true(strlen(text) < 4096);
	assert_true(stage_read(a, text, strlen(text), &read, &err));
	assert_string_equal(read.endpoints[499].name, "backend-499");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(prose_and_key_order_do_not_change_a_bundle),
		cmocka_unit_test(data_that_looks_like_prose_is_kept_in_its_order),
		cmocka_unit_test(every_character_survives),
		cmocka_unit_test(damaged_input_is_refused),
		cmocka_unit_test(a_long_stage_is_packed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
