#include "cli/apictl/local/config.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static struct err err;

static void base_of_a_url_has_no_path(void **state)
{
	static const char *const rows[][2] = {
		{ "https://p:1/api/am/publisher/v0.15/apis", "https://p:1" },
		{ "https://p/shop/api/am/admin/v0.15", "https://p/shop" },
		{ "https://p/client-registration/v0.15/register", "https://p" },
		{ "https://p//", "https://p" },
		{ "https://p", "https://p" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_string_equal(url_base(a, rows[i][0]), rows[i][1]);
	assert_null(url_base(a, ""));
	assert_null(url_base(a, NULL));
}

static bool read_environment(struct arena *a, const char *json, struct environment *ret)
{
	const struct config c = { "main_config.yaml",
		json_format(a, "{'environments':{'k8s':%j}}", json_format(a, json)) };

	return config_environment(a, &c, "k8s", ret, &err);
}

static void either_format_gives_the_same_environment(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct environment e;

	(void)state;
	assert_true(read_environment(a,
		"{'api_manager_endpoint':'https://p:32003','token_endpoint':'https://p:32003/token',"
		"'registration_endpoint':'https://p:32001/client-registration/v0.15/register',"
		"'admin_endpoint':'https://p:32001/api/am/admin/v0.15'}",
		&e));
	assert_string_equal(e.token, "https://p:32003/token");
	assert_string_equal(e.registration, "https://p:32001");
	assert_string_equal(e.admin, "https://p:32001");
	assert_string_equal(e.publisher, "https://p:32003");
	assert_true(read_environment(a, "{'apim':'https://p:32001/','admin':''}", &e));
	assert_string_equal(e.token, "https://p:32001/oauth2/token");
	assert_string_equal(e.admin, "https://p:32001");
	assert_string_equal(e.devportal, "https://p:32001");
}

static void environment_without_a_url_is_refused(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct environment e;

	(void)state;
	assert_false(read_environment(a, "{'token':'https://p/token'}", &e));
	assert_string_equal(
		err.msg, "main_config.yaml: environment \"k8s\" has no apim: add the portal's URL");
}

static void environment_with_half_a_url_is_refused(void **state)
{
	static const char *const urls[] = { "wso2apim:32001", "https://", "ftp://x", "https://:80",
		"https://a host" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct environment e;

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(urls); i++)
		assert_false(url_is_http(a, urls[i]));
	assert_true(url_is_http(a, "https://[::1]:9443/portal"));
	assert_false(read_environment(a, "{'apim':'wso2apim:32001'}", &e));
	assert_non_null(strstr(err.msg, "\"k8s\" has the URL \"wso2apim:32001\""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(base_of_a_url_has_no_path),
		cmocka_unit_test(either_format_gives_the_same_environment),
		cmocka_unit_test(environment_without_a_url_is_refused),
		cmocka_unit_test(environment_with_half_a_url_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
