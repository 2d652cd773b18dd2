/* `apictl check -A` lists the callers that 0.9.0 admits by default, and this release refuses. */
#include "lib/base/arena.h"
#include "tests/support/review.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static void an_issuer_without_an_audience_is_listed(void **state UNUSED)
{
	static const char *const remedies[] = { "'audience':'shop'", "'audience':'*'",
		"'claims':{'iss':['https://id.example']}", "'validateSubscription':true" };

	for (size_t i = 0; i < ARRAY_LEN(remedies); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_put(s, "Security", "login",
			"'spec':{'type':'JWT','securityConfig':[{'issuer':'https://id.example'}]}");
		review_assert_has(s,
			"ChangedByUpgrade: Security shop/login: spec.securityConfig[0]: has no audience");
		served_put(s, "Security", "login",
			arena_printf(a,
				"'spec':{'securityConfig':[{'issuer':'https://id.example',%s}]}",
				remedies[i]));
		review_assert_lacks(s, "ChangedByUpgrade");
	}
}

static void several_scopes_are_listed_until_the_document_confirms_them(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	sharing_put_security(s, "login", SHARING_JWT("x"));
	served_document(s, "v1", "security: [login: [read, write]]");
	review_assert_has(s, "API shop/store: GET /x: callers will need all listed scopes");
	served_spec(s, "{'image':'registry.example/store:1'}");
	review_assert_has(s, "image registry.example/store:1: callers of GET /x will need all");
	served_document(s, "v1", "security: [login: [read, write]]\nx-wso2-scopes: any");
	review_assert_lacks(s, "listed scopes");
	served_document(s, "v1", "security: [login: [read], login: [write]]");
	review_assert_lacks(s, "listed scopes");
}

static void scopes_that_issued_keys_lack_are_listed(void **state UNUSED)
{
#define SCHEME "components: {securitySchemes: {keys: {type: apiKey, in: header, name: key}}}\n"
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	sharing_put_security(s, "keys", SHARING_KEYS("x"));
	served_document(s, "v1", SCHEME "security: [keys: [admin]]");
	review_assert_has(
		s, "ChangedByUpgrade: API shop/store: GET /x: issued API keys will get 403");
	served_document(s, "v1", SCHEME "security: [keys: []]");
	review_assert_lacks(s, "ChangedByUpgrade");
}

static void ranges_are_listed_until_the_number_of_proxies_is_set(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'sourceRanges':{'allow':['192.0.2.0/24']}}");
	served_settle(s);
	served_assert_has(s, served_template(s), "GATEWAY_CHECK_PEER");
	review_assert_has(s, "sourceRanges: the connection's address will have to pass");
	served_configure(s, "controller-config", "{'trustedProxies':'1'}");
	served_settle(s);
	served_assert_lacks(s, served_template(s), "GATEWAY_CHECK_PEER");
	review_assert_lacks(s, "ChangedByUpgrade");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_issuer_without_an_audience_is_listed),
		cmocka_unit_test(several_scopes_are_listed_until_the_document_confirms_them),
		cmocka_unit_test(scopes_that_issued_keys_lack_are_listed),
		cmocka_unit_test(ranges_are_listed_until_the_number_of_proxies_is_set),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
