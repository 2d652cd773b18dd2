/* Long-lived API keys: what gateways can check of them, and how they end. */
#include "gateway/core/auth/apikey.h"
#include "portal/keys/marks.h"
#include "portal/keys/signing.h"
#include "portal/token/longkey.h"
#include "tests/support/live.h"
#include "tests/unit/portal/token/scene.h"

static const char *key;
static const struct json *claims;
static int64_t validity_s;
static const char *to_revoke;
static enum key_type revoked_type;

static void issue(struct txn *t)
{
	const struct json *object;
	struct application app;

	if (!txn_get(t, (struct ref){ KIND_PORTAL_APPLICATION, "wso2", APPLICATION }, &object))
		return;
	application_decode(t->arena, object, &app);
	if (!long_key_issue(t, &app, KEY_PRODUCTION, NULL, validity_s, &key))
		return;
	claims = signing_verify(t->arena, &keyring_get(t)->keys[KEYRING_API_KEYS], key);
	txn_update(t, object, application_json(t->arena, &app, "wso2"));
	t->response.status = 200;
}

/* By its text, or all that name the application's subscription. */
static void revoke(struct txn *t)
{
	const struct json *object;
	struct application app;

	if (!txn_get(t, (struct ref){ KIND_PORTAL_APPLICATION, "wso2", APPLICATION }, &object))
		return;
	application_decode(t->arena, object, &app);
	if (to_revoke ? !long_key_revoke(t, &app, revoked_type, to_revoke)
		      : !long_keys_revoke_for(t, &app, app.subscriptions.at[0]))
		return;
	txn_update(t, object, application_json(t->arena, &app, "wso2"));
	t->response.status = 200;
}

static void revoke_all(struct txn *t)
{
	const struct json *object;
	struct application app;

	if (!txn_get(t, (struct ref){ KIND_PORTAL_APPLICATION, "wso2", APPLICATION }, &object))
		return;
	application_decode(t->arena, object, &app);
	if (long_keys_revoke_all(t, &app))
		t->response.status = 200;
}

static void key_is_for_the_apis_of_its_application(void **state)
{
	struct scene *s = *state;
	const struct long_key *kept;
	struct application app;
	struct token_parts p;

	validity_s = -1;
	assert_int_equal(scene_run(s, issue).response.status, 200);
	assert_null(refusals[token_read(s->a, (struct span){ key, strlen(key) }, &p)].reason);
	assert_true(token_is_subscribed(&p.token, "Online-Store", "v1.0.0", "shop/online-store"));
	assert_false(p.token.has_exp);
	/* Not an access token: an API whose document accepts no keys refuses it. */
	assert_true(texts_have(p.token.audience, API_KEY_AUDIENCE));
	assert_false(texts_have(p.token.audience, "http://org.wso2.apimgt/gateway"));
	assert_string_equal(scene_post(s, "/oauth2/introspect", "admin:secret",
				    arena_printf(s->a, "token=%s", key))
				    .text,
		"{\"active\":false}");
	app = scene_application(s);
	kept = app.long_keys.at[0];
	assert_string_equal(kept->id, p.token.id);
}

/* What the gateway says of the key: NULL, or why not. */
static const char *judged(struct scene *s, const char *text, const char *version)
{
	struct api_key_portal portal = { .issuer = "https://wso2apim:32001/oauth2/token" };
	const char *keys = scene_get(s, "/oauth2/jwks").text;
	struct token t = { .signer = NULL };
	struct err err;

	assert_true(jwks_read(s->a, keys, strlen(keys), &portal.keys, &err));
	if (!portal_key_read(s->a, &portal, (struct span){ text, strlen(text) }, &t))
		return "unknown";
	if (!token_is_subscribed(&t, "Online-Store", version, "shop/online-store"))
		return "subscription";
	return refusals[portal_key_judge(&portal, &t, 0, s->memory.now_ms / 1000)].reason;
}

static void gateway_accepts_it_for_subscribed_apis(void **state)
{
	struct scene *s = *state;
	const char *client = scene_client(s, APPLICATION);

	validity_s = 60;
	assert_int_equal(scene_run(s, issue).response.status, 200);
	assert_null(judged(s, key, "v1.0.0"));
	assert_string_equal(judged(s, key, "v2.0.0"), "subscription");
	assert_string_equal(judged(s, arena_printf(s->a, "%sA", key), "v1.0.0"), "unknown");
	assert_string_equal(judged(s,
				    text_of(scene_post(s, "/oauth2/token", client,
						    "grant_type=client_credentials"),
					    "access_token"),
				    "v1.0.0"),
		"audience");
	s->memory.now_ms += 60 * 1000;
	assert_string_equal(judged(s, key, "v1.0.0"), "token expired");
}

static void sign_with_the_key_for_tokens(struct txn *t)
{
	const struct keyring *k = keyring_get(t);

	if (k)
		key = signing_token(t->arena, &k->keys[KEYRING_CURRENT], claims);
	t->response.status = 200;
}

static bool is_signed_like_a_token(struct scene *s, const char *text)
{
	struct jwks *sets = jwks_new(&(struct contract){ .n_issuers = 1 });
	const char *keys = scene_get(s, "/oauth2/jwks").text;
	struct token_parts parts;
	struct err err;
	bool is_signed;

	assert_true(jwks_take(sets, 0, keys, strlen(keys), &err));
	assert_int_equal(token_read(s->a, span_of(text), &parts), REFUSAL_NONE);
	is_signed = jwks_signer(sets, 0, &parts) != NULL;
	jwks_free(sets);
	return is_signed;
}

static void signing_keys_verify_only_their_own_kind(void **state)
{
	struct scene *s = *state;

	validity_s = 60;
	assert_int_equal(scene_run(s, issue).response.status, 200);
	assert_null(judged(s, key, "v1.0.0"));
	assert_false(is_signed_like_a_token(s, key));
	(void)scene_run(s, sign_with_the_key_for_tokens);
	assert_string_equal(judged(s, key, "v1.0.0"), refusals[REFUSAL_SIGNATURE].reason);
	assert_true(is_signed_like_a_token(s, key));
}

static bool gateways_refuse(struct scene *s, const char *jti)
{
	return live_text_refuses(s->a, scene_get(s, LIVE_PATH).text, jti);
}

static void revoked_key_is_in_the_live_text_until_it_would_have_ended(void **state)
{
	struct scene *s = *state;

	validity_s = 60;
	(void)scene_run(s, issue);
	to_revoke = key;
	revoked_type = KEY_SANDBOX;
	assert_int_equal(scene_run(s, revoke).response.status, 400);
	revoked_type = KEY_PRODUCTION;
	assert_int_equal(scene_run(s, revoke).response.status, 200);
	assert_int_equal(scene_application(s).long_keys.n, 0);
	assert_true(gateways_refuse(s, json_get_str(claims, "jti")));
	s->memory.now_ms += (60 + MARKS_SKEW_S) * 1000;
	assert_null(strstr(scene_get(s, LIVE_PATH).text, "client:"));
}

static void keys_end_with_the_subscription_that_they_name(void **state)
{
	struct scene *s = *state;
	const char *before;
	struct application app;

	validity_s = -1;
	(void)scene_run(s, issue);
	before = json_get_str(claims, "jti");
	app = scene_application(s);
	/* Keys of earlier releases do not record their subscriptions. */
	((struct long_key *)app.long_keys.at[0])->subscriptions = NULL;
	((struct subscription *)app.subscriptions.at[0])->since_s = s->memory.now_ms / 1000 + 5;
	scene_write(s, &app);
	s->memory.now_ms += 5 * 1000;
	(void)scene_run(s, issue);
	to_revoke = NULL;
	assert_int_equal(scene_run(s, revoke).response.status, 200);
	assert_true(gateways_refuse(s, json_get_str(claims, "jti")));
	assert_false(gateways_refuse(s, before));
	app = scene_application(s);
	assert_int_equal(app.long_keys.n, 1);
	assert_string_equal(((struct long_key *)app.long_keys.at[0])->id, before);
}

static void all_keys_of_an_application_are_listed_until_the_last_expires(void **state)
{
	struct scene *s = *state;
	const char *first;

	validity_s = 60;
	(void)scene_run(s, issue);
	first = json_get_str(claims, "jti");
	validity_s = 90;
	(void)scene_run(s, issue);
	assert_int_equal(scene_run(s, revoke_all).response.status, 200);
	s->memory.now_ms += (89 + MARKS_SKEW_S) * 1000;
	assert_true(gateways_refuse(s, first));
	assert_true(gateways_refuse(s, json_get_str(claims, "jti")));
	s->memory.now_ms += 60 * 1000;
	assert_null(strstr(scene_get(s, LIVE_PATH).text, "client:"));
}

static void too_many_keys_are_refused_until_one_ends(void **state)
{
	struct scene *s = *state;

	validity_s = 60;
	for (int i = 0; i < APPLICATION_MAX_API_KEYS; i++)
		assert_int_equal(scene_run(s, issue).response.status, 200);
	to_revoke = key;
	assert_int_equal(scene_run(s, issue).response.status, 409);
	(void)scene_run(s, revoke);
	assert_int_equal(scene_run(s, issue).response.status, 200);
	s->memory.now_ms += 60 * 1000;
	assert_int_equal(scene_run(s, issue).response.status, 200);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, scene_begin_shop, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(key_is_for_the_apis_of_its_application),
		TEST(gateway_accepts_it_for_subscribed_apis),
		TEST(signing_keys_verify_only_their_own_kind),
		TEST(revoked_key_is_in_the_live_text_until_it_would_have_ended),
		TEST(keys_end_with_the_subscription_that_they_name),
		TEST(all_keys_of_an_application_are_listed_until_the_last_expires),
		TEST(too_many_keys_are_refused_until_one_ends),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
