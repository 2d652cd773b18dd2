#include "gateway/core/auth/jwt/discovery.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static void the_configuration_is_below_the_issuer(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err;

	assert_string_equal(discovery_url(a, "https://idp.example/realms/shop", &err),
		"https://idp.example/realms/shop/.well-known/openid-configuration");
	assert_string_equal(discovery_url(a, "https://idp.example/", &err),
		"https://idp.example/.well-known/openid-configuration");
	assert_null(discovery_url(a, "idp.example", &err));
	assert_null(discovery_url(a, "https://idp.example/?tenant=1", &err));
	assert_null(discovery_url(a, "https://user:password@idp.example", &err));
}

static const char *keys_url(
	struct arena *a, const char *issuer, const char *named, const char *url, struct err *err)
{
	return discovery_read(a, issuer,
		span_of(json_text(a, json_format(a, "{'issuer':%s,'jwks_uri':%s}", named, url))),
		err);
}

static void keys_may_be_on_another_host(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err;

	assert_string_equal(keys_url(a, "https://i", "https://i", "https://k/keys?p=1", &err),
		"https://k/keys?p=1");
	assert_string_equal(
		keys_url(a, "http://i", "http://i", "http://i/keys", &err), "http://i/keys");
}

static void an_invalid_configuration_is_refused_with_its_cause(void **state UNUSED)
{
	static const struct {
		const char *issuer, *url, *cause;
	} cases[] = {
		{ "https://i/", "https://i/keys",
			"has issuer \"https://i/\", expected \"https://i\"" },
		{ "https://i", "http://i/keys", "expected https" },
		{ "https://i", "/keys", "jwks_uri: \"/keys\": not a URL" },
		{ "https://i", "https://u:p@i/keys", "user name or password" },
		{ "https://i", NULL, "not an OpenID configuration" },
		{ NULL, "https://i/keys", "not an OpenID configuration" },
		{ "https://i\nline", "https://i/keys", "not an OpenID configuration" },
		{ "https://i", "https://i/keys\r\nX: y", "not an OpenID configuration" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_null(keys_url(a, "https://i", cases[i].issuer, cases[i].url, &err));
		if (!strstr(err.msg, cases[i].cause))
			fail_msg("%s", err.msg);
	}
	assert_null(discovery_read(a, "https://i", span_of("<html>"), &err));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_configuration_is_below_the_issuer),
		cmocka_unit_test(keys_may_be_on_another_host),
		cmocka_unit_test(an_invalid_configuration_is_refused_with_its_cause),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
