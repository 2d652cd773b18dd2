#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/contract/login.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

/* Golden contracts are valid ones. */
static const char valid[] = "tests/golden/toolkit/endpoints-resilient/contract.json";

static struct contract *a_contract_with(struct arena *a)
{
	return a_contract(a, test_file(a, valid, NULL));
}

static void everything_is_read_and_written(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract *c = a_contract_with(a);
	const struct contract_endpoint *e = &c->endpoints[0];
	const char *text = json_canonical(a, contract_json(a, c));

	(void)state;
	assert_string_equal(e->name, "Store_v1_0_0_prod");
	assert_int_equal(e->n_urls, 2);
	assert_string_equal(c->targets[e->targets[1]].url, "https://b:8443/x");
	assert_true(c->targets[e->targets[1]].tls);
	assert_true(e->failover);
	assert_int_equal(e->timeout_ms, 6000);
	assert_int_equal(e->retries, 3);
	assert_true(contract_codes_have(&e->retry_codes, 502));
	assert_false(contract_codes_have(&e->retry_codes, 501));
	assert_int_equal(e->breaker->percent, 25);
	assert_int_equal(e->breaker->volume, 5);
	assert_string_equal(e->username, "me");
	assert_null(e->password);
	assert_string_equal(json_canonical(a, contract_json(a, a_contract(a, text))), text);
}

static void broken_endpoints_are_named(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char *text = json_text(a, contract_json(a, a_contract_with(a)));
	static const struct {
		const char *from, *to, *words;
	} cases[] = {
		{ "\"further\":[", "\"further\":[7,", "endpoints[0].further: expected a string" },
		{ "\"further\":[", "\"further\":[\"ftp://x\",", "endpoints[0]" },
		{ "\"failover\":true", "\"failover\":1", "endpoints[0].failover" },
		{ "\"timeoutMs\":6000", "\"timeoutMs\":0", "timeoutMs" },
		{ "\"retries\":3", "\"retries\":11", "retries" },
		{ "\"retryCodes\":[500", "\"retryCodes\":[99", "retryCodes" },
		{ "\"bucketMs\":2000", "\"bucketMs\":20", "breaker: bucketMs" },
		{ "\"bucketMs\":2000", "\"bucketMs\":20000", "breaker: bucketMs" },
		{ "\"percent\":25", "\"percent\":101", "breaker: percent" },
		{ "\"percent\":25", "\"more\":1,\"percent\":25", "more: unknown field" },
		{ "\"username\":\"me\"", "\"username\":\"a:b\"", "username" },
		{ "\"username\":\"me\"", "\"password\":\"x\"", "username" },
		{ "\"username\":\"me\"", "\"username\":\"a\\r\\nb\"", "username" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *at = strstr(text, cases[i].from);
		struct err err = { .msg = "" };
		const char *broken;

		if (!at)
			fail_msg("\"%s\" does not occur in %s", cases[i].from, text);
		broken = arena_printf(a, "%.*s%s%s", (int)(at - text), text, cases[i].to,
			at + strlen(cases[i].from));
		if (contract_load(a, broken, strlen(broken), &err))
			fail_msg("accepted: %s", cases[i].to);
		if (!strstr(err.msg, cases[i].words))
			fail_msg("%s: \"%s\" lacks \"%s\"", cases[i].to, err.msg, cases[i].words);
	}
}

static const char *moved(const void *self UNUSED, const char *name)
{
	if (str_eq(name, "Store_v1_0_0_prod_endpoint_1"))
		return "http://moved:81";
	if (str_eq(name, "Store_v1_0_0_prod_basic_username"))
		return "other";
	if (str_eq(name, "Store_v1_0_0_prod_basic_password"))
		return "it";
	return NULL;
}

static const char *broken_url(const void *self UNUSED, const char *name)
{
	return str_ends(name, "_endpoint_0") ? "nowhere" : NULL;
}

static const char *broken_name(const void *self UNUSED, const char *name)
{
	return str_ends(name, "_basic_username") ? "a:b" : NULL;
}

static void the_environment_changes_what_it_names(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract *c = a_contract_with(a);
	const struct contract_endpoint *e = &c->endpoints[0];
	struct err err;

	(void)state;
	assert_true(contract_override(a, c, &(struct environment){ moved, NULL }, &err));
	assert_string_equal(c->targets[e->targets[0]].host, "a");
	assert_string_equal(c->targets[e->targets[1]].host, "moved");
	assert_string_equal(e->username, "other");
	assert_string_equal(e->password, "it");
}

static const char *object(const void *self UNUSED, const char *name)
{
	if (str_eq(name, "API_NAMESPACE"))
		return "online";
	return str_eq(name, "API_NAME") ? "store" : NULL;
}

static const char *half_an_object(const void *self UNUSED, const char *name)
{
	return str_eq(name, "API_NAME") ? "store" : NULL;
}

static void the_environment_names_the_api_object(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract *c = a_contract_with(a);
	struct err err;

	assert_true(contract_override(a, c, &(struct environment){ object, NULL }, &err));
	assert_string_equal(c->object, "online/store");
	assert_true(contract_override(a, c, &(struct environment){ half_an_object, NULL }, &err));
	assert_null(c->object);
}

static void a_broken_variable_is_named(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err = { .msg = "" };

	(void)state;
	assert_false(contract_override(
		a, a_contract_with(a), &(struct environment){ broken_url, NULL }, &err));
	assert_non_null(strstr(err.msg, "Store_v1_0_0_prod_endpoint_0: \"nowhere\""));
	assert_false(contract_override(
		a, a_contract_with(a), &(struct environment){ broken_name, NULL }, &err));
	assert_non_null(strstr(err.msg, "Store_v1_0_0_prod_basic_username"));
}

/* self: names and values in turn, then NULL. */
static const char *listed(const void *self, const char *name)
{
	for (const char *const *at = self; *at; at += 2)
		if (str_eq(*at, name))
			return at[1];
	return NULL;
}

static const char *password_sent(struct arena *a, const char *backends, const char *second_url)
{
	const char *const variables[] = { "GATEWAY_LOGIN_0_backends", "http://elsewhere",
		"GATEWAY_LOGIN_0_username", "other", "GATEWAY_LOGIN_0_password", "other",
		"GATEWAY_LOGIN_1_backends", backends, "GATEWAY_LOGIN_1_username", "shop",
		"GATEWAY_LOGIN_1_password", "sesame\n", "Store_v1_0_0_prod_endpoint_0",
		"http://a/x", "Store_v1_0_0_prod_endpoint_1", second_url, NULL };
	struct contract *c = a_contract_with(a);
	struct err err;

	assert_true(contract_override(a, c, &(struct environment){ listed, variables }, &err));
	const struct contract_endpoint *e = &c->endpoints[0];
	const struct span name = span_of("Authorization");
	const struct login *second = endpoint_find_login(e, &c->targets[e->targets[1]], name);

	assert_non_null(endpoint_find_login(e, &c->targets[e->targets[0]], name));
	return second ? second->password : NULL;
}

static void a_login_goes_only_to_its_backends(void **state UNUSED)
{
	static const char *const others[] = { "https://b", "http://b:8443", "https://b.mine:8443" };
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(
		password_sent(a, "http://A:80/, https://b:8443\n", "https://b:8443/y"), "sesame");
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		assert_null(password_sent(a, "http://a, https://b:8443", others[i]));
}

static void a_wrong_login_is_named_without_its_values(void **state UNUSED)
{
	static const struct {
		const char *start;
		const char *entries[LOGIN_ENTRIES];
	} cases[] = {
		{ "backends", { NULL, "u", "p" } },
		{ "backends", { " ", "u", "p" } },
		{ "backends", { "sesame", "u", "p" } },
		{ "backends", { "http://a/sesame", "u", "p" } },
		{ "username, header or tls.crt", { "http://a" } },
		{ "username", { "http://a", NULL, "p" } },
		{ "username", { "http://a", "sesame:", "p" } },
		{ "password", { "http://a", "u", "\n" } },
		{ "password", { "http://a", "u", "sesame\r\nx" } },
		{ "header", { "http://a", [LOGIN_VALUE] = "sesame" } },
		{ "header", { "http://a", [LOGIN_HEADER] = "X-Key: sesame", "v" } },
		{ "header", { "http://a", [LOGIN_HEADER] = "Content-Length", "1" } },
		{ "header", { "http://a", "u", "p", "authorization", "sesame" } },
		{ "value", { "http://a", [LOGIN_HEADER] = "X-Key" } },
		{ "value", { "http://a", [LOGIN_HEADER] = "X-Key", "sesame\r\nHost: b" } },
		{ "tls.key", { "https://a", [LOGIN_CERTIFICATE] = "sesame" } },
		{ "tls.crt", { "https://a", [LOGIN_CERTIFICATE] = "sesame", "sesame" } },
		{ "backends", { "https://a, http://b", [LOGIN_CERTIFICATE] = "sesame", "sesame" } },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct login l;
		struct err err;

		assert_false(login_read(a, cases[i].entries, &l, &err));
		assert_true(str_starts(err.msg, cases[i].start));
		assert_null(strstr(err.msg, "sesame"));
	}
}

static void the_limit_of_api_keys_is_a_number(void **state UNUSED)
{
	const char *variables[] = { "GATEWAY_API_KEY_MAX_SECONDS", "60", NULL };
	const struct environment env = { listed, variables };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract *c = a_contract_with(a);
	struct err err;

	assert_true(contract_override(a, c, &env, &err));
	assert_int_equal(c->api_key_max_s, 60);
	variables[1] = "90d";
	assert_false(contract_override(a, c, &env, &err));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_login_goes_only_to_its_backends),
		cmocka_unit_test(a_wrong_login_is_named_without_its_values),
		cmocka_unit_test(the_limit_of_api_keys_is_a_number),
		cmocka_unit_test(everything_is_read_and_written),
		cmocka_unit_test(broken_endpoints_are_named),
		cmocka_unit_test(the_environment_changes_what_it_names),
		cmocka_unit_test(a_broken_variable_is_named),
		cmocka_unit_test(the_environment_names_the_api_object),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
