/* Tokens that end before their time, what others are told about tokens, and what gateways are told
 * every two seconds. */
#include "gateway/core/auth/introspection.h"
#include "gateway/core/auth/live/format.h"
#include "gateway/core/auth/revoked.h"
#include "portal/keys/marks.h"
#include "portal/token/revocation/revoke.h"
#include "tests/support/live.h"
#include "tests/unit/portal/token/scene.h"

static const char *get_token(struct scene *s)
{
	return text_of(scene_post(s, "/oauth2/token", scene_client(s, APPLICATION),
			       "grant_type=client_credentials"),
		"access_token");
}

static void use_opaque_tokens(struct scene *s)
{
	struct application app = scene_application(s);

	app.token_type = "OAUTH";
	scene_write(s, &app);
}

static struct answer introspect(struct scene *s, const char *token)
{
	return scene_post(s, "/oauth2/introspect", "admin:secret",
		arena_printf(s->a, "token=%s&token_type_hint=access_token", token));
}

static bool is_active(struct scene *s, const char *token)
{
	struct answer a = introspect(s, token);

	assert_int_equal(a.status, 200);
	assert_true(json_is_bool(json_get(a.json, "active")));
	return json_get_bool(a.json, "active", false);
}

static struct answer revoke(struct scene *s, const char *client, const char *token)
{
	return scene_post(s, "/revoke", client,
		arena_printf(s->a, "token=%s&token_type_hint=refresh_token", token));
}

/* ---- RFC 7662 ---- */

static void introspection_tells_gateways_about_both_kinds(void **state) /* 2.2 */
{
	struct scene *s = *state;
	const int64_t now_s = s->memory.now_ms / 1000;
	struct introspection i;
	struct answer a;

	for (int opaque = 0; opaque < 2; opaque++) {
		a = introspect(s, get_token(s));
		introspection_read(
			s->a, a.status, (struct span){ a.text, strlen(a.text) }, now_s, 900, &i);
		assert_null(i.failure);
		assert_true(i.is_active);
		assert_string_equal(i.token.subject, "ann@carbon.super");
		assert_string_equal(
			text_of(a, "client_id"), client_id(s->a, APPLICATION, KEY_PRODUCTION));
		assert_int_equal(json_get_int(a.json, "exp", 0), now_s + 3600);
		assert_int_equal(json_len(json_get(a.json, "subscribedAPIs")), 1);
		use_opaque_tokens(s);
	}
}

static void introspection_needs_credentials(void **state) /* 2.1 */
{
	struct scene *s = *state;
	const char *token = get_token(s);
	const char *form = arena_printf(s->a, "token=%s", token);

	assert_int_equal(scene_post(s, "/oauth2/introspect", NULL, form).status, 401);
	assert_int_equal(scene_post(s, "/oauth2/introspect", "admin:wrong", form).status, 401);
	assert_int_equal(
		scene_post(s, "/oauth2/introspect", scene_client(s, OTHER_APPLICATION), form)
			.status,
		200);
	assert_int_equal(
		scene_post(s, "/oauth2/introspect", "admin:secret", "colour=red").status, 400);
}

static void inactive_token_is_described_by_nothing_else(void **state) /* 2.2 */
{
	struct scene *s = *state;
	const char *token = get_token(s);

	assert_string_equal(introspect(s, "nonsense").text, "{\"active\":false}");
	assert_string_equal(introspect(s, "a.b.c").text, "{\"active\":false}");
	s->memory.now_ms += 3600 * 1000;
	assert_string_equal(introspect(s, token).text, "{\"active\":false}");
}

/* ---- RFC 7009 ---- */

static bool gateways_refuse(struct scene *s, const char *jti)
{
	return live_text_refuses(s->a, scene_get(s, LIVE_PATH).text, jti);
}

static void revoked_token_ends_and_gateways_hear_of_it(void **state)
{
	struct scene *s = *state;

	for (int opaque = 0; opaque < 2; opaque++) {
		const char *token = get_token(s);
		const char *other = get_token(s);
		const char *id = text_of(introspect(s, token), "jti");

		assert_false(gateways_refuse(s, id));
		assert_int_equal(revoke(s, scene_client(s, APPLICATION), token).status, 200);
		assert_false(is_active(s, token));
		assert_true(is_active(s, other));
		assert_true(gateways_refuse(s, id));
		use_opaque_tokens(s);
	}
}

static void client_revokes_its_own_tokens_only(void **state) /* 2.1 */
{
	struct scene *s = *state;
	const char *token = get_token(s);

	assert_int_equal(revoke(s, scene_client(s, OTHER_APPLICATION), token).status, 400);
	assert_int_equal(revoke(s, "nobody:x", token).status, 401);
	assert_true(is_active(s, token));
	assert_int_equal(
		scene_post(s, "/revoke", scene_client(s, APPLICATION), "token=").status, 400);
}

static void unknown_token_is_revoked_already(void **state) /* 2.2 */
{
	struct scene *s = *state;

	assert_int_equal(revoke(s, scene_client(s, APPLICATION), "nonsense").status, 200);
}

static struct application kept;

static void revoke_all(struct txn *t)
{
	struct application app = kept;

	if (!client_tokens_revoke(t, &app, KEY_PRODUCTION))
		return;
	txn_update(t, kept.object, application_json(t->arena, &app, "wso2"));
	t->response.status = 200;
}

static void key_can_end_all_its_tokens(void **state)
{
	struct scene *s = *state;
	const char *id = client_id(s->a, APPLICATION, KEY_PRODUCTION);
	const char *first = get_token(s);
	const char *second;

	kept = scene_application(s);
	assert_int_equal(scene_run(s, revoke_all).response.status, 200);
	assert_false(is_active(s, first));
	assert_true(gateways_refuse(s, arena_printf(s->a, "%s.1.random", id)));

	/* In the same second: the next token is good, until it is revoked in turn. */
	second = get_token(s);
	assert_true(is_active(s, second));
	kept = scene_application(s);
	assert_int_equal(scene_run(s, revoke_all).response.status, 200);
	assert_false(is_active(s, first));
	assert_false(is_active(s, second));
	assert_true(is_active(s, get_token(s)));
}

/* ---- the live list ---- */

static void live_text_is_sent_when_it_has_changed(void **state)
{
	struct scene *s = *state;
	struct answer first = scene_get(s, LIVE_PATH);
	struct answer second;

	assert_int_equal(first.status, 200);
	scene_request(s, "GET", LIVE_PATH, NULL);
	web_add(s->a, &s->request.headers, "If-None-Match", web_get(&first.headers, "ETag"));
	assert_int_equal(scene_ask_on(s, &s->portal).status, 304);
	(void)revoke(s, scene_client(s, APPLICATION), get_token(s));
	scene_request(s, "GET", LIVE_PATH, NULL);
	web_add(s->a, &s->request.headers, "If-None-Match", web_get(&first.headers, "ETag"));
	second = scene_ask_on(s, &s->portal);
	assert_int_equal(second.status, 200);
	assert_string_not_equal(web_get(&second.headers, "ETag"), web_get(&first.headers, "ETag"));
}

static void blocked_api_is_in_the_live_text(void **state)
{
	struct scene *s = *state;

	scene_put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':"
		     "{'namespace':'shop','name':'online-store'},'spec':{'state':'BLOCKED'}}");
	assert_non_null(strstr(scene_get(s, LIVE_PATH).text,
		arena_printf(
			s->a, "api:%s blocked\n", revoked_alias("shop/online-store", "").text)));
	/* Its second document is not blocked, so the API as a whole is not. */
	scene_put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':"
		     "{'namespace':'shop','name':'online-store.2'},'spec':{'title':'Orders',"
		     "'version':'v1','api':'online-store','state':'PUBLISHED'}}");
	assert_null(strstr(scene_get(s, LIVE_PATH).text, "api:"));
}

static void token_can_be_revoked_within_the_clock_skew(void **state)
{
	struct scene *s = *state;
	const char *token = get_token(s);

	s->memory.now_ms += 3601 * 1000;
	assert_false(is_active(s, token));
	assert_int_equal(revoke(s, scene_client(s, APPLICATION), token).status, 200);
	assert_non_null(strstr(scene_get(s, LIVE_PATH).text, "client:"));
}

static void expired_revocations_are_forgotten(void **state)
{
	struct scene *s = *state;
	const struct json *map;

	(void)revoke(s, scene_client(s, APPLICATION), get_token(s));
	s->memory.now_ms += (3600 + MARKS_SKEW_S - 1) * 1000;
	assert_non_null(strstr(scene_get(s, LIVE_PATH).text, "client:"));
	s->memory.now_ms += 60 * 1000;
	assert_null(strstr(scene_get(s, LIVE_PATH).text, "client:"));
	(void)revoke(s, scene_client(s, APPLICATION), get_token(s));
	map = memory_get(&s->memory, KIND_CONFIG_MAP, "wso2", PORTAL_REVOKED_PREFIX APPLICATION);
	assert_int_equal(strcspn(json_get_str(json_get(map, "data"), "revoked"), "\n") + 1,
		strlen(json_get_str(json_get(map, "data"), "revoked")));
}

static void polling_costs_no_request_to_the_api_server(void **state)
{
	struct scene *s = *state;
	unsigned int calls;

	(void)scene_get(s, LIVE_PATH);
	calls = s->memory.calls;
	(void)scene_get(s, LIVE_PATH);
	assert_int_equal(s->memory.calls, calls);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, scene_begin_shop, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(introspection_tells_gateways_about_both_kinds),
		TEST(introspection_needs_credentials),
		TEST(inactive_token_is_described_by_nothing_else),
		TEST(revoked_token_ends_and_gateways_hear_of_it),
		TEST(client_revokes_its_own_tokens_only),
		TEST(unknown_token_is_revoked_already),
		TEST(key_can_end_all_its_tokens),
		TEST(live_text_is_sent_when_it_has_changed),
		TEST(blocked_api_is_in_the_live_text),
		TEST(token_can_be_revoked_within_the_clock_skew),
		TEST(expired_revocations_are_forgotten),
		TEST(polling_costs_no_request_to_the_api_server),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
