/* ConfigMap portal-brand, as visitors get it. */
#include "lib/base/str.h"
#include "tests/unit/portal/site/site.h"

#define BRAND "/api/portal/v1/brand"

static void put_brand(struct scene *s, const char *entries)
{
	caller = (struct caller){ .user = NULL };
	memory_put(&s->memory,
		arena_printf(s->a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2',"
			"'name':'portal-brand'},%s}",
			entries));
}

static const char *member(struct scene *s, const char *key)
{
	struct txn t = site_get(s, BRAND);

	return json_text(s->a, json_get(reply_of(s, &t), key));
}

static void without_the_config_map_there_are_defaults(void **state)
{
	assert_string_equal(text_at(*state, BRAND), "{\"links\":[],\"guides\":[],\"warnings\":[]}");
	assert_string_equal(text_at(*state, BRAND "/style.css"), "");
	assert_int_equal(site_get(*state, BRAND "/files/logo.svg").response.status, 404);
}

static void entries_give_name_colours_links_and_guides(void **state)
{
	struct scene *s = *state;

	put_brand(s, "'data':{'name':'Rail\\n','color':'#0a5f6b','headerColor':'#ffee00',"
		     "'links':'Support: https://help.example\\n','welcome.md':'Hello',"
		     "'2-errors.md':'Text','1-start.md':'# First call\\nText'}");
	assert_string_equal(member(s, "name"), "\"Rail\"");
	assert_string_equal(
		member(s, "links"), "[{\"text\":\"Support\",\"url\":\"https://help.example\"}]");
	assert_string_equal(member(s, "guides"),
		"[{\"name\":\"start\",\"title\":\"First call\",\"file\":\"1-start.md\"},"
		"{\"name\":\"errors\",\"title\":\"errors\",\"file\":\"2-errors.md\"}]");
	assert_string_equal(member(s, "warnings"), "[]");
	assert_string_equal(text_at(s, BRAND "/style.css"),
		":root { --brand: #0a5f6b; }\n:root { --header: #ffee00; --on-header: #000000; }\n");
}

static void invalid_entries_are_ignored_with_a_warning(void **state)
{
	struct scene *s = *state;
	const char *warnings;

	put_brand(s, "'data':{'color':'red; } body { display: none','links':'Go: javascript:go()',"
		     "'page.html':'<script>'}");
	warnings = member(s, "warnings");
	assert_non_null(strstr(warnings, "color \\\"red; }"));
	assert_non_null(strstr(warnings, "link \\\"Go: javascript:go()"));
	assert_non_null(strstr(warnings, "entry \\\"page.html"));
	assert_string_equal(member(s, "links"), "[]");
	assert_string_equal(text_at(s, BRAND "/style.css"), "");
	assert_int_equal(site_get(s, BRAND "/files/page.html").response.status, 404);
}

static void an_image_is_served_whole_and_in_a_sandbox(void **state)
{
	struct scene *s = *state;
	struct txn t;

	put_brand(s, "'binaryData':{'logo.png':'YQD/'}");
	assert_string_equal(member(s, "logo"), "\"" BRAND "/files/logo.png\"");
	t = site_get(s, BRAND "/files/logo.png");
	assert_string_equal(t.response.type, "image/png");
	assert_int_equal(t.response.body_n, 3);
	assert_memory_equal(t.response.body, "a\0\xff", 3);
	assert_true(str_ends(web_get(&t.response.headers, "Content-Security-Policy"), "sandbox"));
}

#define a_test(name) cmocka_unit_test_setup_teardown(name, site_setup, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		a_test(without_the_config_map_there_are_defaults),
		a_test(entries_give_name_colours_links_and_guides),
		a_test(invalid_entries_are_ignored_with_a_warning),
		a_test(an_image_is_served_whole_and_in_a_sandbox),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
