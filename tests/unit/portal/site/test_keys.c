/* Two secrets at a time, each with its own end and its own tokens. */
#include "portal/core/application.h"
#include "portal/token/revocation/denylist.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/scene.h"

static const char *new_application(struct scene *s)
{
	return text_of(ask(s, "POST", "/api/am/store/v1/applications", "{'name':'till'}").json,
		"applicationId");
}

static struct answer add(struct scene *s, const char *app, const char *body)
{
	return ask(s, "POST", arena_printf(s->a, "/api/portal/v1/applications/%s/keys", app), body);
}

static int revoke_key(struct scene *s, const char *app, const struct json *key)
{
	return ask(s, "DELETE",
		arena_printf(
			s->a, "/api/portal/v1/applications/%s/keys/%s", app, text_of(key, "id")),
		NULL)
		.status;
}

static struct answer as_client(struct scene *s, const struct json *key, const char *path,
	const char *name, const char *value)
{
	struct web_request r = scene_request(s, "POST", path);

	web_add(s->a, &r.headers, "Content-Type", "application/x-www-form-urlencoded");
	web_add(s->a, &r.form, "client_id", text_of(key, "consumerKey"));
	web_add(s->a, &r.form, "client_secret", text_of(key, "consumerSecret"));
	web_add(s->a, &r.form, name, value);
	return scene_send(s, &s->portal, &r);
}

static const char *token_of(struct scene *s, const struct json *key)
{
	return json_get_str(as_client(s, key, "/token", "grant_type", "client_credentials").json,
		"access_token");
}

static bool is_active(struct scene *s, const struct json *key, const char *token)
{
	return json_get_bool(
		as_client(s, key, "/oauth2/introspect", "token", token).json, "active", false);
}

static void secret_is_replaced_without_an_outage(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const struct json *first = add(s, app, "{}").json;
	const struct json *second = add(s, app, "{}").json;
	const char *tokens[2];

	assert_int_equal(add(s, app, "{}").status, 409);
	s->memory.now_ms += 7 * 86400 * 1000LL;
	tokens[0] = token_of(s, first);
	tokens[1] = token_of(s, second);
	assert_true(is_active(s, second, tokens[0]));
	assert_int_equal(revoke_key(s, app, first), 204);
	assert_true(has_event(s, "key.revoked"));
	assert_null(token_of(s, first));
	assert_false(is_active(s, second, tokens[0]));
	assert_true(is_active(s, second, tokens[1]));
	assert_int_equal(revoke_key(s, app, first), 404);
}

static void revoked_secret_never_returns(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const struct json *first = add(s, app, "{}").json;

	assert_int_equal(revoke_key(s, app, first), 204);
	assert_null(token_of(s, first));
	assert_non_null(token_of(s, add(s, app, "{}").json));
	assert_null(token_of(s, first));
}

static void expired_secret_is_refused_and_makes_room(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const struct json *lasting = add(s, app, "{}").json;
	const struct json *brief = add(s, app, "{'validityDays':1}").json;

	assert_int_equal(add(s, app, "{'validityDays':-1}").status, 400);
	assert_int_equal(add(s, app, "{'validitydays':1}").status, 400);
	assert_non_null(token_of(s, brief));
	s->memory.now_ms += 86400 * 1000LL;
	assert_null(token_of(s, brief));
	assert_int_equal(add(s, app, "{}").status, 201);
	assert_non_null(token_of(s, lasting));
}

static void keys_are_listed_without_secrets_and_revoked_by_id(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const struct json *secret = add(s, app, "{}").json;
	const struct json *api_key;
	struct answer shown;

	ask(s, "POST",
		arena_printf(
			s->a, "/api/am/store/v1/applications/%s/api-keys/PRODUCTION/generate", app),
		"{}");
	shown = ask(s, "GET", arena_printf(s->a, "/api/portal/v1/applications/%s", app), NULL);
	assert_null(strstr(shown.text, text_of(secret, "consumerSecret")));
	api_key = json_at(json_get(shown.json, "keys"), 1);
	assert_int_equal(revoke_key(s, app, api_key), 204);
	assert_true(live_text_refuses(s->a, ask(s, "GET", LIVE_PATH, NULL).text,
		arena_printf(s->a, "%s-1k.random", client_id(s->a, app, KEY_PRODUCTION))));
}

static void last_secret_ends_the_tokens_of_earlier_ones(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const char *token = token_of(s, add(s, app, "{}").json);
	struct answer shown;

	for (int i = 0; i < 2; i++)
		ask(s, "POST",
			arena_printf(s->a,
				"/api/am/store/v1/applications/%s/keys/PRODUCTION/regenerate-secret",
				app),
			"{}");
	shown = ask(s, "GET", arena_printf(s->a, "/api/portal/v1/applications/%s", app), NULL);
	json_foreach (key, json_get(shown.json, "keys"))
		assert_int_equal(revoke_key(s, app, key), 204);
	assert_false(is_active(s, add(s, app, "{}").json, token));
}

static void last_secret_ends_the_tokens_that_a_person_got_without_one(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const struct json *secret = add(s, app, "{}").json;
	const char *path = arena_printf(
		s->a, "/api/am/store/v1/applications/%s/keys/PRODUCTION/generate-token", app);
	const char *token = text_of(ask(s, "POST", path, "{}").json, "accessToken");

	assert_true(is_active(s, secret, token));
	assert_int_equal(revoke_key(s, app, secret), 204);
	assert_false(is_active(s, add(s, app, "{}").json, token));
}

static const struct json *regenerate(struct scene *s, const char *app)
{
	return ask(s, "POST",
		arena_printf(s->a,
			"/api/am/store/v1/applications/%s/keys/PRODUCTION/regenerate-secret", app),
		"{}")
		.json;
}

static const struct json *oldest_key(struct scene *s, const char *app)
{
	const char *path = arena_printf(s->a, "/api/portal/v1/applications/%s", app);

	return json_first(json_get(ask(s, "GET", path, NULL).json, "keys"));
}

static void daily_rotation_never_ends_the_tokens_of_the_new_secret(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const struct json *former = add(s, app, "{}").json;

	for (int day = 0; day < DENYLIST_MAX_TOKENS + 10; day++) {
		const struct json *next = add(s, app, "{}").json;
		const char *token = day > DENYLIST_MAX_TOKENS ? token_of(s, next) : NULL;

		assert_int_equal(revoke_key(s, app, former), 204);
		assert_true(!token || is_active(s, next, token));
		former = next;
		s->memory.now_ms += 86400 * 1000LL;
	}
}

static void more_unlisted_secrets_than_marks_end_all_tokens(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const struct json *newest = add(s, app, "{}").json;
	const char *token = token_of(s, newest);

	for (int i = 0; i < DENYLIST_MAX_TOKENS + 10; i++)
		newest = regenerate(s, app);
	assert_true(is_active(s, newest, token));
	assert_int_equal(revoke_key(s, app, oldest_key(s, app)), 204);
	assert_false(is_active(s, newest, token));
	assert_true(is_active(s, newest, token_of(s, newest)));
}

static void secret_that_outlasted_a_revocation_is_not_forgotten(void **state)
{
	struct scene *s = *state;
	const char *app = new_application(s);
	const struct json *lasting = add(s, app, "{}").json;
	const char *token = token_of(s, lasting);

	assert_int_equal(revoke_key(s, app, add(s, app, "{}").json), 204);
	(void)regenerate(s, app);
	const struct json *newest = regenerate(s, app);

	assert_true(is_active(s, newest, token));
	assert_int_equal(revoke_key(s, app, oldest_key(s, app)), 204);
	assert_false(is_active(s, newest, token));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(secret_is_replaced_without_an_outage),
		SCENE_TEST(revoked_secret_never_returns),
		SCENE_TEST(expired_secret_is_refused_and_makes_room),
		SCENE_TEST(keys_are_listed_without_secrets_and_revoked_by_id),
		SCENE_TEST(last_secret_ends_the_tokens_of_earlier_ones),
		SCENE_TEST(last_secret_ends_the_tokens_that_a_person_got_without_one),
		SCENE_TEST(daily_rotation_never_ends_the_tokens_of_the_new_secret),
		SCENE_TEST(more_unlisted_secrets_than_marks_end_all_tokens),
		SCENE_TEST(secret_that_outlasted_a_revocation_is_not_forgotten),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
