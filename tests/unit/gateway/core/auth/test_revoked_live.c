/* What the portal revokes and blocks, and which API object a subscription is for. */
#include "gateway/core/auth/introspection.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/contract/endpoint.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/shop.h"
#include "tests/support/unit.h"

static const char *served(const void *self UNUSED, const char *name)
{
	if (str_eq(name, "API_NAMESPACE"))
		return "online";
	return str_eq(name, "API_NAME") ? "store" : NULL;
}

static const char *unknown(const void *self UNUSED, const char *name)
{
	return str_eq(name, "API_NAME") ? "store" : NULL;
}

static struct core *a_gateway(
	struct arena *a, const char *(*get)(const void *self, const char *name))
{
	const char *key = test_key_json(a, test_key(0), 0, 0);
	struct err err;
	struct json *root = json_format(a,
		"{'version':1,'apis':[{'title':'Store','version':'v1','basePath':'/store',"
		"'authHeader':'authorization','paths':["
		"{'template':'/either','operations':[{'method':'GET','id':'either','secured':true,"
		"'issuers':[0],'schemes':[0],'scopes':[],'endpoint':0}]},"
		"{'template':'/subscribers','operations':[{'method':'GET','id':'subs','secured':true,"
		"'issuers':[1],'schemes':[],'scopes':[],'endpoint':0}]},"
		"{'template':'/open','operations':[{'method':'GET','id':'open','secured':false,"
		"'issuers':[],'scopes':[],'endpoint':0}]}]}],"
		"'issuers':[{'security':'s','issuer':'iss','validateSubscription':false,'keys':[%j]},"
		"{'security':'u','issuer':'sub','validateSubscription':true,'keys':[%j]}],"
		"'schemes':[{'type':'oauth','security':'km','url':'https://km:9443/introspect'}],"
		"'endpoints':[{'url':'http://products'}],'settings':%j}",
		json_parse(a, key, strlen(key), &err), json_parse(a, key, strlen(key), &err),
		json_format(a, test_settings));
	struct contract *c = a_contract(a, json_text(a, root));
	struct core *core;

	assert_true(contract_override(a, c, &(struct environment){ get, NULL }, &err));
	core = core_new(c, NULL);
	shop_frees(a, core);
	return core;
}

static void the_portal_says(struct arena *a, struct core *core, const char *text)
{
	core_set_live(core, revoked_read_live(a, text, strlen(text), "online/store"));
}

static char *token_of(struct arena *a, const char *jti)
{
	return a_token(a, test_key(0), arena_printf(a, "{\"iss\":\"iss\",\"jti\":\"%s\"}", jti));
}

static void a_revoked_key_ends_its_tokens_and_no_others(void **state)
{
	struct core *core = a_gateway(*state, served);
	char *first = token_of(*state, "k1.first");
	char *other = token_of(*state, "k2.other");
	struct verdict v = shop_get(*state, core, "/store/either", first);

	forwards(&v, "/either");
	the_portal_says(*state, core, "k1.*\n");
	for (int again = 0; again < 2; again++) {
		v = shop_get(*state, core, "/store/either", first);
		is_fault(&v, 401, 900901);
		assert_string_equal(v.reason, "revoked");
	}
	v = shop_get(*state, core, "/store/either", other);
	forwards(&v, "/either");
	core_set_live(core, NULL);
	v = shop_get(*state, core, "/store/either", first);
	forwards(&v, "/either");
}

static void the_user_s_list_counts_beside_the_portal(void **state)
{
	struct core *core = a_gateway(*state, served);
	struct verdict v;

	core_set_revoked(core, revoked_read(*state, "mine", 4));
	the_portal_says(*state, core, "theirs\n");
	v = shop_get(*state, core, "/store/either", token_of(*state, "mine"));
	is_fault(&v, 401, 900901);
	v = shop_get(*state, core, "/store/either", token_of(*state, "theirs"));
	is_fault(&v, 401, 900901);
	v = shop_get(*state, core, "/store/either", token_of(*state, "nobody's"));
	forwards(&v, "/either");
}

/* ---- opaque tokens ---- */

/* As the module does it: asks, learns; the next request is answered from the cache. */
static void learn(struct arena *a, struct core *core, const char *token, const char *answer)
{
	struct verdict v = shop_get(a, core, "/store/either", token);
	struct introspection i;

	assert_true(waits_for(v, WAIT_INTROSPECTION));
	introspection_read(a, 200, (struct span){ answer, strlen(answer) }, NOW, 900, &i);
	core_learn(core, &v.wait.introspection.question, &i);
}

static void a_remembered_opaque_token_can_be_revoked(void **state)
{
	struct core *core = a_gateway(*state, served);
	static const char *const ends[] = { "k1.one", "k1.*" };
	struct verdict v;

	learn(*state, core, "by-id", "{\"active\":true,\"jti\":\"k1.one\",\"client_id\":\"shop\"}");
	learn(*state, core, "by-client", "{\"active\":true,\"client_id\":\"k2\"}");
	v = shop_get(*state, core, "/store/either", "by-id");
	forwards(&v, "/either");
	assert_true(v.token_cached);
	for (size_t i = 0; i < ARRAY_LEN(ends); i++) {
		the_portal_says(*state, core, ends[i]);
		v = shop_get(*state, core, "/store/either", "by-id");
		is_fault(&v, 401, 900901);
		v = shop_get(*state, core, "/store/either", "by-client");
		forwards(&v, "/either");
	}
	the_portal_says(*state, core, "k2.*");
	v = shop_get(*state, core, "/store/either", "by-client");
	is_fault(&v, 401, 900901);
	assert_string_equal(v.reason, "revoked");
	v = shop_get(*state, core, "/store/either", "by-id");
	forwards(&v, "/either");
	/* The portal gives tokens that are issued after a revocation another id. */
	learn(*state, core, "later", "{\"active\":true,\"jti\":\"k2-7.one\",\"client_id\":\"k2\"}");
	v = shop_get(*state, core, "/store/either", "later");
	forwards(&v, "/either");
}

static void an_opaque_token_is_asked_about_again_after_a_suspension(void **state)
{
	struct core *core = a_gateway(*state, served);

	the_portal_says(*state, core, "k1.*");
	learn(*state, core, "opaque", "{\"active\":false}");
	the_portal_says(*state, core, "");
	assert_true(
		waits_for(shop_get(*state, core, "/store/either", "opaque"), WAIT_INTROSPECTION));
}

static void a_key_manager_that_names_subscriptions_decides_by_them(void **state)
{
	static const struct {
		const char *apis;
		bool good;
	} cases[] = {
		{ "[{\"name\":\"Store\",\"version\":\"v1\",\"gateway\":\"online/store\"}]", true },
		{ "[{\"name\":\"Store\",\"version\":\"v1\",\"gateway\":\"other/store\"}]", false },
		{ "[{\"name\":\"Other\",\"version\":\"v1\"}]", false },
		{ "[]", false },
		{ "null", false },
	};
	struct core *core = a_gateway(*state, served);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *token = arena_printf(*state, "token-%zu", i);

		learn(*state, core, token,
			arena_printf(
				*state, "{\"active\":true,\"subscribedAPIs\":%s}", cases[i].apis));
		for (int again = 0; again < 2; again++) {
			struct verdict v = shop_get(*state, core, "/store/either", token);

			if (cases[i].good)
				forwards(&v, "/either");
			else
				is_fault(&v, 403, 900908);
		}
	}
}

/* The key manager may not know yet. */
static void a_revoked_token_is_nothing_to_ask_about(void **state)
{
	struct core *core = a_gateway(*state, served);
	struct verdict v;

	the_portal_says(*state, core, "one");
	v = shop_get(*state, core, "/store/either", token_of(*state, "one"));
	is_fault(&v, 401, 900901);
	assert_string_equal(v.reason, "revoked");
}

/* ---- blocked APIs ---- */

static void a_blocked_api_answers_only_calls_that_need_no_token(void **state)
{
	struct core *core = a_gateway(*state, served);
	char *token = token_of(*state, "k1.one");
	struct verdict v;

	the_portal_says(*state, core, "api:online/store blocked\n");
	v = shop_get(*state, core, "/store/either", token);
	body_is(&v, 401,
		"{\"fault\":{\"code\":900907, \"message\":\"The requested API is unavailable\", "
		"\"description\":\"The API is blocked or retired. Use another version, or ask its "
		"publisher\"}}");
	v = shop_get(*state, core, "/store/open", NULL);
	forwards(&v, "/open");
	v = shop_get(*state, core, "/store/either", NULL);
	is_fault(&v, 401, 900902);
	the_portal_says(*state, core, "");
	v = shop_get(*state, core, "/store/either", token);
	forwards(&v, "/either");
}

/* ---- subscriptions ---- */

#define ENTRY(more) "{\"name\":\"Store\",\"version\":\"v1\"" more "}"

static void a_subscription_to_another_gateway_is_none(void **state)
{
	static const struct {
		const char *apis;
		bool is_known;	 /* to a gateway that knows its API object */
		bool is_unknown; /* to one that does not */
	} cases[] = {
		{ ENTRY(""), true, true },
		{ ENTRY(",\"gateway\":\"online/store\""), true, true },
		{ ENTRY(",\"gateway\":\"other/store\""), false, true },
		{ ENTRY(",\"gateway\":\"other/store\"") "," ENTRY(",\"gateway\":\"online/store\""),
			true, true },
		{ ENTRY(",\"gateway\":null"), true, true },
		{ ENTRY(",\"gateway\":\"online/store\"") ",{\"name\":\"x\",\"version\":\"y\"}",
			true, true },
		{ "{\"name\":\"x\",\"version\":\"y\",\"gateway\":\"online/store\"}", false, false },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *token = a_token(*state, test_key(0),
			arena_printf(*state, "{\"iss\":\"sub\",\"subscribedAPIs\":[%s]}",
				cases[i].apis));
		struct verdict known =
			shop_get(*state, a_gateway(*state, served), "/store/subscribers", token);
		struct verdict other =
			shop_get(*state, a_gateway(*state, unknown), "/store/subscribers", token);

		if ((known.kind == VERDICT_FORWARD) != cases[i].is_known ||
			(other.kind == VERDICT_FORWARD) != cases[i].is_unknown)
			fail_msg("%s: %d %d", cases[i].apis, known.kind, other.kind);
		if (!cases[i].is_known)
			is_fault(&known, 403, 900908);
	}
}

#define IN_A_SHOP(test) cmocka_unit_test_setup_teardown(test, shop_begin, shop_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		IN_A_SHOP(a_revoked_key_ends_its_tokens_and_no_others),
		IN_A_SHOP(the_user_s_list_counts_beside_the_portal),
		IN_A_SHOP(a_remembered_opaque_token_can_be_revoked),
		IN_A_SHOP(an_opaque_token_is_asked_about_again_after_a_suspension),
		IN_A_SHOP(a_key_manager_that_names_subscriptions_decides_by_them),
		IN_A_SHOP(a_revoked_token_is_nothing_to_ask_about),
		IN_A_SHOP(a_blocked_api_answers_only_calls_that_need_no_token),
		IN_A_SHOP(a_subscription_to_another_gateway_is_none),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
