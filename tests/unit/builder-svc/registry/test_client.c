/* The registry client against registries that hide what does not exist. */
#include "builder-svc/registry/client.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/http.h"
#include "tests/support/unit.h"

#define REPOSITORY "me/shop.online-store"
#define SCOPE "scope=repository%3Ame%2Fshop.online-store%3Apull"

static const struct login user = { .username = "user", "s3cret" };
static const struct login anonymous = { .username = NULL, NULL };

/* Asks a registry that wants a token of `tokens` and answers the question with `status` then. */
static bool look(struct arena *a, struct http_step tokens, int status, struct login login,
	struct registry_answer *ret, struct err *err)
{
	const struct http_script service = http_play(&tokens, 1);
	const struct http_step steps[] = {
		{ .expect = "HEAD /v2/" REPOSITORY "/manifests/v1",
			.status = 401,
			.header = arena_printf(a,
				"WWW-Authenticate: Bearer realm=\"http://127.0.0.1:%d/auth\",service=\"quay\","
				"scope=\"repository:" REPOSITORY ":pull\"",
				service.port),
			.body = "" },
		{ .expect = "Authorization: Bearer t0ken", .status = status, .body = "" },
	};
	const struct http_script registry = http_play(steps, ARRAY_LEN(steps));
	struct image image;
	bool known;

	assert_true(image_parse(
		a, arena_printf(a, "127.0.0.1:%d/" REPOSITORY ":v1", registry.port), &image, err));
	known = registry_look(a, &image, true, login, ret, err);
	http_stop(&registry);
	http_stop(&service);
	return known;
}

/* Quay and Docker Hub: the repository of an API is created by its first push. */
static void a_repository_that_the_registry_hides_has_no_image(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct registry_answer answer = { .present = true };
	struct err err = { .code = ERR_NONE };
	const struct http_step token = {
		.expect = SCOPE, .status = 200, .body = "{\"token\":\"t0ken\"}"
	};

	for (int status = 401; status <= 404; status++) {
		if (status == 402)
			continue;
		if (!look(a, token, status, user, &answer, &err))
			fail_msg("%d: %s", status, err.msg);
		assert_false(answer.present);
	}
}

static void a_login_that_gets_no_token_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct registry_answer answer;
	struct err err = { .code = ERR_NONE };
	const struct http_step refusal = { .expect = SCOPE, .status = 401, .body = "" };

	assert_false(look(a, refusal, 500, user, &answer, &err));
	assert_int_equal(err.code, ERR_DENIED);
	assert_non_null(strstr(err.msg, "refuses user \"user\" for " REPOSITORY));
}

/* Everybody gets a token to pull public images; nobody pushes with it. */
static void a_token_for_everybody_is_no_login(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct registry_answer answer;
	struct err err = { .code = ERR_NONE };
	const struct http_step token = {
		.expect = SCOPE, .status = 200, .body = "{\"token\":\"t0ken\"}"
	};

	assert_false(look(a, token, 401, anonymous, &answer, &err));
	assert_int_equal(err.code, ERR_DENIED);
	assert_non_null(strstr(err.msg, "none is configured"));
}

static void an_identity_token_is_exchanged_by_oauth2(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct http_step token = { .expect = "grant_type=refresh_token&refresh_token=a%2Bb",
		.status = 200,
		.body = "{\"access_token\":\"t0ken\"}" };
	const struct login login = image_login(a, &(struct image){ .registry = "r.example" },
		json_format(a, "{'auths':{'r.example':{'identitytoken':'a+b'}}}"));
	struct registry_answer answer = { .present = true };
	struct err err;

	assert_true(look(a, token, 404, login, &answer, &err));
	assert_false(answer.present || answer.is_hidden);
}

static void a_rate_limit_says_when_to_ask_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct http_step limit = {
		.expect = SCOPE, .status = 429, .header = "Retry-After: 120", .body = ""
	};
	struct registry_answer answer = { 0 };
	struct err err;

	assert_false(look(a, limit, 500, user, &answer, &err));
	assert_int_equal(answer.retry_after_s, 120);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_repository_that_the_registry_hides_has_no_image),
		cmocka_unit_test(a_login_that_gets_no_token_is_refused),
		cmocka_unit_test(a_token_for_everybody_is_no_login),
		cmocka_unit_test(an_identity_token_is_exchanged_by_oauth2),
		cmocka_unit_test(a_rate_limit_says_when_to_ask_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
