/* What access tokens are: read as gateways read them. */
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/auth/jwt/signature.h"
#include "gateway/core/auth/jwt/token.h"
#include "portal/core/indexer.h"
#include "portal/people/binding.h"
#include "portal/token/access.h"
#include "portal/token/revocation/lost_scopes.h"
#include "tests/unit/portal/token/scene.h"

static const char *get_token(struct scene *s, const char *more)
{
	struct answer a = scene_post(s, "/oauth2/token", scene_client(s, APPLICATION),
		arena_printf(s->a, "grant_type=client_credentials%s", more));

	assert_int_equal(a.status, 200);
	return text_of(a, "access_token");
}

/* By the keys that the portal publishes, as a gateway verifies it; NULL: not signed by any. */
static const struct jwk *signer(struct scene *s, const char *text, struct token_parts *ret)
{
	struct answer keys = scene_get(s, "/oauth2/jwks");
	struct jwk_set *set = arena_alloc(s->a, sizeof(*set));
	struct err err;

	assert_int_equal(keys.status, 200);
	assert_true(jwks_read(s->a, keys.text, strlen(keys.text), set, &err));
	assert_null(refusals[token_read(s->a, (struct span){ text, strlen(text) }, ret)].reason);
	for (size_t i = 0; i < set->n; i++)
		if (token_signed_by(ret, &set->at[i].key)) {
			assert_string_equal(set->at[i].kid, ret->kid);
			assert_true(set->at[i].algs & ALG_RS256);
			return &set->at[i];
		}
	return NULL;
}

static const struct json *claims(struct scene *s, const char *text)
{
	return token_payload(s->a, (struct span){ text, strlen(text) });
}

static void gateway_accepts_the_token(void **state)
{
	struct scene *s = *state;
	const struct contract_issuer issuer = { .issuer = "https://wso2apim:32001/oauth2/token",
		.audience = "http://org.wso2.apimgt/gateway" };
	const int64_t now_s = s->memory.now_ms / 1000;
	struct token_parts p;

	assert_non_null(signer(s, get_token(s, ""), &p));
	assert_null(refusals[token_claims(&p.token, &issuer, 0, now_s + 3599)].reason);
	assert_string_equal(
		refusals[token_claims(&p.token, &issuer, 0, now_s + 3600)].reason, "token expired");
	assert_true(token_is_subscribed(&p.token, "Online-Store", "v1.0.0", "shop/online-store"));
	assert_false(token_is_subscribed(&p.token, "Online-Store", "v1.0.0", "other/online-store"));
	assert_string_equal(
		token_subscription_find(&p.token, "Online-Store", "v1.0.0", "shop/online-store")
			.tier,
		"Gold");
	assert_string_equal(p.token.application_id, "7");
	assert_string_equal(p.token.application_tier, "Unlimited");
	assert_string_equal(p.token.subject, "ann@carbon.super");
	assert_false(p.token.sandbox);
}

/* RFC 9068, 2.2: iss, exp, aud, sub, client_id, iat, jti; the others are what clients of the
 * original read. */
static void token_has_the_claims_of_the_manual(void **state)
{
	struct scene *s = *state;
	const struct json *c = claims(s, get_token(s, ""));
	const struct json *api = json_at(json_get(c, "subscribedAPIs"), 0);
	const int64_t now_s = s->memory.now_ms / 1000;
	const char *id = client_id(s->a, APPLICATION, KEY_PRODUCTION);

	assert_string_equal(json_get_str(c, "client_id"), id);
	assert_string_equal(json_get_str(c, "consumerKey"), id);
	assert_string_equal(json_get_str(c, "keytype"), "PRODUCTION");
	assert_string_equal(json_get_str(c, "scope"), "am_application_scope default");
	assert_int_equal(json_get_int(c, "iat", 0), now_s);
	assert_int_equal(json_get_int(c, "exp", 0), now_s + 3600);
	assert_true(str_starts(json_get_str(c, "jti"), arena_printf(s->a, "%s.", id)));
	assert_true(json_is_str(json_get(c, "aud")));
	assert_true(json_equal(json_get(c, "application"),
		json_format(s->a,
			"{'owner':'ann','tier':'Unlimited','name':'shop window','id':7,'uuid':null}")));
	assert_true(json_equal(
		api, json_format(s->a,
			     "{'name':'Online-Store','version':'v1.0.0','context':'/store/v1.0.0',"
			     "'publisher':'admin','subscriberTenantDomain':'carbon.super',"
			     "'subscriptionTier':'Gold','gateway':'shop/online-store'}")));
	assert_true(json_equal(json_get(c, "tierInfo"),
		json_format(s->a, "{'Gold':{'stopOnQuotaReach':true,'spikeArrestLimit':0,"
				  "'spikeArrestUnit':null}}")));
}

static void token_id_is_used_once(void **state) /* RFC 7519, 4.1.7 */
{
	struct scene *s = *state;
	const char *first = json_get_str(claims(s, get_token(s, "")), "jti");

	assert_string_not_equal(first, json_get_str(claims(s, get_token(s, "")), "jti"));
}

static void scope_needs_its_group(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);

	assert_string_equal(
		json_get_str(claims(s, get_token(s, "&scope=read write other")), "scope"),
		"am_application_scope read");
	vec_add(s->a, &app.keys[KEY_PRODUCTION].groups, arena_dup(s->a, "staff"));
	scene_write(s, &app);
	/* The key's groups count only beside a record of an earlier release, which has none. */
	assert_string_equal(json_get_str(claims(s, get_token(s, "&scope=read write")), "scope"),
		"am_application_scope read");
	scene_put(s,
		arena_printf(s->a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s'},'data':{'user':'%s'}}",
			binding_object(&(struct txn){ .arena = s->a }, app.owner), app.owner));
	assert_string_equal(json_get_str(claims(s, get_token(s, "&scope=read write")), "scope"),
		"am_application_scope read write");
}

static void scope_of_one_api_does_not_lift_the_restriction_of_another(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);
	struct subscription menu = { .id = "2",
		.api = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "canteen", "menu" }),
		.policy = "Unlimited",
		.status = "UNBLOCKED" };
	const char *only_menu = arena_printf(s->a, "&scope=write&resource=urn:uuid:%s", menu.api);

	scene_put(s,
		"{'kind':'PortalAPI','metadata':{'namespace':'canteen','name':'menu'},"
		"'spec':{'context':'/menu','api':'menu','scopes':[{'name':'write','roles':['*']}]}}");
	vec_add(s->a, &app.subscriptions, &menu);
	scene_write(s, &app);
	assert_string_equal(json_get_str(claims(s, get_token(s, "&scope=read write")), "scope"),
		"am_application_scope read");
	assert_string_equal(json_get_str(claims(s, get_token(s, only_menu)), "scope"),
		"am_application_scope write");
}

static bool token_is_active(struct scene *s, const char *text)
{
	const struct answer a = scene_post(s, "/oauth2/introspect", scene_client(s, APPLICATION),
		arena_printf(s->a, "token=%s", text));

	assert_int_equal(a.status, 200);
	return json_get_bool(a.json, "active", false);
}

static void only_the_first_token_with_a_scope_writes_the_application(void **state)
{
	struct scene *s = *state;
	const struct json *before = scene_application(s).object;

	get_token(s, "");
	assert_true(json_equal(scene_application(s).object, before));
	get_token(s, "&scope=read");
	assert_false(json_equal(scene_application(s).object, before));
	before = scene_application(s).object;
	get_token(s, "&scope=read write");
	assert_true(json_equal(scene_application(s).object, before));
}

static void a_token_that_follows_a_lost_scope_outlives_the_earlier_ones(void **state)
{
	struct scene *s = *state;
	const char *earlier = get_token(s, "&scope=read");
	struct json *api =
		json_dup(s->a, indexer_get(s->portal.portal_apis, s->a, "shop", "online-store"));

	assert_int_equal(scene_run(s, lost_scopes_revoke).response.status, 204);
	assert_true(token_is_active(s, earlier));
	json_set(s->a, json_sub(s->a, api, "spec"), "scopes",
		json_format(s->a, "[{'name':'read','roles':['hr']}]"));
	scene_put(s, json_text(s->a, api));
	const char *later = get_token(s, "&scope=read");

	assert_int_equal(scene_run(s, lost_scopes_revoke).response.status, 204);
	assert_false(token_is_active(s, earlier));
	assert_true(token_is_active(s, later));
}

static void scopes_set(struct scene *s, const char *scopes)
{
	struct json *api =
		json_dup(s->a, memory_get(&s->memory, KIND_PORTAL_API, "shop", "online-store"));

	json_set(s->a, json_sub(s->a, api, "spec"), "scopes", json_format(s->a, scopes));
	portal_cache_object(&s->portal, ref_of(api), api);
}

static void scope_without_groups_is_withheld_unless_it_is_the_default(void **state)
{
	struct scene *s = *state;

	scopes_set(s, "[{'name':'admin'},{'name':'default'}]");
	assert_string_equal(json_get_str(claims(s, get_token(s, "&scope=admin default")), "scope"),
		"am_application_scope default");
	scene_put(s,
		arena_printf(s->a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-user-%.32s'},'data':{'user':'ann'}}",
			sha256_hex(s->a, "ann", strlen("ann"))));
	/* A binding without an issuer is that of the built-in administrator. */
	assert_string_equal(json_get_str(claims(s, get_token(s, "&scope=admin")), "scope"),
		"am_application_scope admin");
}

/* The ConfigMap lacks the label, so no watch delivers it to a portal that has just started. */
static void unlisted_scope_groups_is_read_before_anything_is_revoked(void **state)
{
	struct scene *s = *state;
	const char *token = get_token(s, "&scope=read");

	scopes_set(s, "[{'name':'read'}]");
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-people'},'data':{'unlistedScopeGroups':'*'}}");
	assert_int_equal(scene_run(s, lost_scopes_revoke).response.status, 204);
	assert_int_equal(scene_application(s).keys[KEY_PRODUCTION].revoked_before_s, 0);
	assert_non_null(claims(s, token));
	memory_delete(&s->memory, KIND_CONFIG_MAP, "wso2", "portal-people");
	assert_int_equal(scene_run(s, lost_scopes_revoke).response.status, 202);
	assert_true(scene_application(s).keys[KEY_PRODUCTION].revoked_before_s > 0);
}

static void default_scope_can_be_restricted_like_any_other(void **state)
{
	static const char *const requests[] = { "", "&scope=default", "&scope=unknown" };
	static const char *const token_types[] = { "JWT", "OAUTH" };
	struct scene *s = *state;

	scene_put(s, "{'kind':'PortalAPI','metadata':{'namespace':'shop','name':'online-store'},"
		     "'spec':{'context':'/store/v1.0.0','api':'online-store',"
		     "'scopes':[{'name':'default','roles':['staff']}]}}");
	for (size_t k = 0; k < ARRAY_LEN(token_types); k++) {
		struct application app = scene_application(s);

		app.token_type = token_types[k];
		scene_write(s, &app);
		for (size_t i = 0; i < ARRAY_LEN(requests); i++) {
			const struct answer a = scene_post(s, "/oauth2/token",
				scene_client(s, APPLICATION),
				arena_printf(s->a, "grant_type=client_credentials%s", requests[i]));

			assert_string_equal(text_of(a, "scope"), "am_application_scope");
		}
	}
	scene_put(s,
		arena_printf(s->a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s'},'data':{'user':'ann'}}",
			binding_object(&(struct txn){ .arena = s->a }, "ann")));
	struct application member = scene_application(s);

	member.token_type = "JWT";
	vec_add(s->a, &member.keys[KEY_PRODUCTION].groups, arena_dup(s->a, "staff"));
	scene_write(s, &member);
	assert_string_equal(
		json_get_str(claims(s, get_token(s, "")), "scope"), "am_application_scope default");
}

static void blocked_subscription_is_not_in_the_token(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);
	struct subscription *sub = app.subscriptions.at[0];

	sub->status = "PROD_ONLY_BLOCKED";
	scene_write(s, &app);
	assert_int_equal(json_len(json_get(claims(s, get_token(s, "")), "subscribedAPIs")), 0);
}

static void token_of_many_subscriptions_stays_small_and_has_the_newest(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);
	const struct json *apis;
	const char *text;

	for (int i = 0; i < 100; i++) {
		const char *name = arena_printf(s->a, "api-%d", i);
		struct subscription *sub = arena_alloc(s->a, sizeof(*sub));

		scene_put(s,
			arena_printf(s->a,
				"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI',"
				"'metadata':{'namespace':'shop','name':'%s'},'spec':{'title':'%s',"
				"'version':'v1','context':'/%s','api':'%s'}}",
				name, name, name, name));
		*sub = (struct subscription){ .id = name,
			.api = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", name }),
			.policy = "Unlimited",
			.status = "UNBLOCKED" };
		vec_add(s->a, &app.subscriptions, sub);
	}
	scene_write(s, &app);
	text = get_token(s, "");
	apis = json_get(claims(s, text), "subscribedAPIs");
	assert_in_range(strlen(text), ACCESS_MAX_BYTES - 1000, ACCESS_MAX_BYTES);
	assert_string_equal(json_get_str(json_at(apis, 0), "name"), "api-99");
	/* The oldest one is had by its name (RFC 8707). */
	apis = json_get(
		claims(s, get_token(s, "&resource=https://gw/store/v1.0.0")), "subscribedAPIs");
	assert_int_equal(json_len(apis), 1);
	assert_string_equal(json_get_str(json_at(apis, 0), "name"), "Online-Store");
}

static void lifetime_is_the_keys_or_what_the_client_asks(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);
	const int64_t now_s = s->memory.now_ms / 1000;

	assert_int_equal(
		json_get_int(claims(s, get_token(s, "&validity_period=60")), "exp", 0), now_s + 60);
	assert_int_equal(
		json_get_int(claims(s, get_token(s, "&validity_period=\xe0\xb8\x90")), "exp", 0),
		now_s + 3600);
	app.keys[KEY_PRODUCTION].validity_s = -1;
	scene_write(s, &app);
	assert_int_equal(
		json_get_int(claims(s, get_token(s, "")), "exp", 0), now_s + ACCESS_MAX_LIFE_S);
}

static void token_outlives_a_rotation_of_keys(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);
	struct token_parts p;
	const char *before;
	const char *after;

	app.keys[KEY_PRODUCTION].validity_s = ACCESS_MAX_LIFE_S;
	scene_write(s, &app);
	before = get_token(s, "");
	s->memory.now_ms += KEYRING_ROTATION_S * 1000LL;
	assert_int_equal(scene_run(s, keyring_maintain).response.status, 204);
	after = get_token(s, "");
	assert_non_null(signer(s, before, &p));
	assert_non_null(signer(s, after, &p));
}

static void opaque_token_is_a_text_without_a_dot(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);

	app.token_type = "OAUTH";
	scene_write(s, &app);
	/* Gateways take a token with a dot for a JWT. */
	assert_null(strchr(get_token(s, ""), '.'));
}

/* RFC 8414, 2 and 3.3; the path belongs to the issuer's URL by 3.1. */
static void metadata_name_the_issuer_and_the_endpoints(void **state)
{
	struct scene *s = *state;
	struct answer a = scene_get(s, "/.well-known/oauth-authorization-server/oauth2/token");

	assert_int_equal(a.status, 200);
	assert_string_equal(text_of(a, "issuer"), json_get_str(claims(s, get_token(s, "")), "iss"));
	assert_string_equal(text_of(a, "token_endpoint"), "https://wso2apim:32001/oauth2/token");
	assert_string_equal(text_of(a, "jwks_uri"), "https://wso2apim:32001/oauth2/jwks");
	assert_string_equal(
		text_of(a, "revocation_endpoint"), "https://wso2apim:32001/oauth2/revoke");
	assert_true(json_is_array(json_get(a.json, "response_types_supported")));
	assert_string_equal(a.text, scene_get(s, "/.well-known/oauth-authorization-server").text);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, scene_begin_shop, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(gateway_accepts_the_token),
		TEST(token_has_the_claims_of_the_manual),
		TEST(token_id_is_used_once),
		TEST(scope_needs_its_group),
		TEST(only_the_first_token_with_a_scope_writes_the_application),
		TEST(a_token_that_follows_a_lost_scope_outlives_the_earlier_ones),
		TEST(scope_without_groups_is_withheld_unless_it_is_the_default),
		TEST(unlisted_scope_groups_is_read_before_anything_is_revoked),
		TEST(default_scope_can_be_restricted_like_any_other),
		TEST(scope_of_one_api_does_not_lift_the_restriction_of_another),
		TEST(blocked_subscription_is_not_in_the_token),
		TEST(token_of_many_subscriptions_stays_small_and_has_the_newest),
		TEST(lifetime_is_the_keys_or_what_the_client_asks),
		TEST(token_outlives_a_rotation_of_keys),
		TEST(opaque_token_is_a_text_without_a_dot),
		TEST(metadata_name_the_issuer_and_the_endpoints),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
