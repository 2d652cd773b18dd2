/* POST /oauth2/token. Names of clauses are those of RFC 6749, unless another one is named. */
#include "portal/keys/rest.h"
#include "portal/people/people.h"
#include "portal/token/access.h"
#include "tests/unit/portal/token/scene.h"

static const char *header(struct answer a, const char *name)
{
	const char *value = web_get(&a.headers, name);

	return value ? value : "";
}

static void assert_refused(struct answer a, int status, const char *error)
{
	assert_int_equal(a.status, status);
	assert_string_equal(text_of(a, "error"), error);
	/* 5.2: only these characters */
	for (const char *c = text_of(a, "error_description"); *c; c++)
		assert_true(*c >= ' ' && *c <= '~' && *c != '"' && *c != '\\');
	assert_int_not_equal(strlen(text_of(a, "error_description")), 0);
}

/* ---- clients of applications ---- */

static void client_credentials_give_a_token(void **state)
{
	struct scene *s = *state;
	struct answer a = scene_post(s, "/oauth2/token", scene_client(s, APPLICATION),
		"grant_type=client_credentials&scope=");
	int64_t expires_in;

	assert_int_equal(a.status, 200);
	assert_string_equal(text_of(a, "token_type"), "Bearer");
	assert_true(json_int(json_get(a.json, "expires_in"), &expires_in));
	assert_int_equal(expires_in, 3600);
	assert_string_equal(text_of(a, "scope"), "am_application_scope default");
	assert_null(json_get(a.json, "refresh_token")); /* 4.4.3 */
	/* 5.1: responses with tokens are not stored */
	assert_string_equal(header(a, "Cache-Control"), "no-store");
	assert_string_equal(header(a, "Pragma"), "no-cache");
}

/* oauthlib raises an exception if the response has other scopes than the request. */
static void response_has_only_the_requested_scopes(void **state)
{
	static const char *const scopes[] = { "read", "default", "am_application_scope read" };
	struct scene *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(scopes); i++) {
		const struct answer a = scene_post(s, "/oauth2/token", scene_client(s, APPLICATION),
			arena_printf(s->a, "grant_type=client_credentials&scope=%s", scopes[i]));

		assert_string_equal(text_of(a, "scope"), scopes[i]);
	}
}

static void both_paths_and_both_ways_to_send_the_secret_are_good(void **state)
{
	struct scene *s = *state;
	char *client = arena_dup(s->a, scene_client(s, APPLICATION));
	char *secret = strchr(client, ':');

	*secret++ = '\0';
	assert_int_equal(
		scene_post(s, "/token", NULL,
			arena_printf(s->a,
				"grant_type=client_credentials&client_id=%s&client_secret=%s",
				client, secret))
			.status,
		200);
}

static void wrong_secret_is_refused_with_a_challenge(void **state)
{
	struct scene *s = *state;
	const char *id = client_id(s->a, APPLICATION, KEY_PRODUCTION);
	const char *unknown =
		client_id(s->a, "9b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa", KEY_PRODUCTION);
	struct answer a = scene_post(s, "/oauth2/token", arena_printf(s->a, "%s:wrong", id),
		"grant_type=client_credentials");

	/* 5.2: 401 and the scheme that the client used */
	assert_refused(a, 401, "invalid_client");
	assert_true(str_starts(header(a, "WWW-Authenticate"), "Basic "));
	assert_refused(scene_post(s, "/oauth2/token", arena_printf(s->a, "%s:x", unknown),
			       "grant_type=client_credentials"),
		401, "invalid_client");
	assert_refused(scene_post(s, "/oauth2/token", "nobody:x", "grant_type=client_credentials"),
		401, "invalid_client");
	assert_refused(scene_post(s, "/oauth2/token", NULL, "grant_type=client_credentials"), 401,
		"invalid_client");
}

static void client_uses_one_method_of_authentication(void **state) /* 2.3 */
{
	struct scene *s = *state;

	assert_refused(scene_post(s, "/oauth2/token", scene_client(s, APPLICATION),
			       "grant_type=client_credentials&client_secret=x"),
		400, "invalid_request");
}

static void field_is_sent_once_and_unknown_ones_are_ignored(void **state) /* 3.2 */
{
	struct scene *s = *state;
	const char *client = scene_client(s, APPLICATION);

	assert_refused(scene_post(s, "/oauth2/token", client,
			       "grant_type=client_credentials&scope=a&scope=b"),
		400, "invalid_request");
	assert_refused(
		scene_post(s, "/oauth2/token", client, "grant_type="), 400, "invalid_request");
	assert_int_equal(
		scene_post(s, "/oauth2/token", client, "grant_type=client_credentials&colour=red")
			.status,
		200);
}

static void other_grants_are_refused_by_their_names(void **state) /* 5.2 */
{
	struct scene *s = *state;
	const char *client = scene_client(s, APPLICATION);

	assert_refused(scene_post(s, "/oauth2/token", client, "grant_type=authorization_code"), 400,
		"unsupported_grant_type");
	/* RFC 9700, 2.4: no application gets a person's password */
	assert_refused(scene_post(s, "/oauth2/token", client,
			       "grant_type=password&username=admin&password=secret"),
		400, "unauthorized_client");
}

static void secret_from_another_replica_is_good_at_once(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);

	key_replace_secret(&app.keys[KEY_PRODUCTION], s->memory.now_ms / 1000);
	scene_store(s, &app);
	assert_int_equal(scene_post(s, "/oauth2/token", scene_client(s, APPLICATION),
				 "grant_type=client_credentials")
				 .status,
		200);
}

static void token_is_for_the_named_resource_only(void **state) /* RFC 8707, 2 */
{
	static const char *const others[] = { "https://gw:9095/store", "/store/v1.0.0",
		"https://gw/store/v1.0.0#x", "https://gw/store/v1.0.0#", "https://gw/store/v1.0.01",
		"https://gw?/store/v1.0.0", "https://gw/x/store/v1.0.0", "://gw/store/v1.0.0",
		"https://gw/store/v1.0.0/../../admin" };
	struct scene *s = *state;
	const char *client = scene_client(s, APPLICATION);

	assert_int_equal(
		scene_post(s, "/oauth2/token", client,
			"grant_type=client_credentials&resource=https://gw:9095/store/v1.0.0"
			"&resource=https://gw:9095/store/v1.0.0/products")
			.status,
		200);
	assert_int_equal(
		scene_post(s, "/oauth2/token", client,
			"grant_type=client_credentials&resource=wss://[::1]:9095/store/v1.0.0?x=1")
			.status,
		200);
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		assert_refused(
			scene_post(s, "/oauth2/token", client,
				arena_printf(s->a, "grant_type=client_credentials&resource=%s",
					others[i])),
			400, "invalid_target");
}

/* ---- programs at the REST API ---- */

static struct answer register_client(struct scene *s, const char *basic, const char *body)
{
	scene_request(s, "POST", "/client-registration/v0.16/register", basic);
	s->request.body = body;
	s->request.body_n = strlen(body);
	return scene_ask_on(s, &s->portal);
}

static const char *rest_client(struct scene *s, const char *name)
{
	struct answer a = register_client(s, "admin:secret",
		arena_printf(s->a,
			"{\"clientName\":\"%s\",\"grantType\":\"password refresh_token\"}", name));

	assert_int_equal(a.status, 200);
	return arena_printf(s->a, "%s:%s", text_of(a, "clientId"), text_of(a, "clientSecret"));
}

static void same_name_gets_the_same_client_and_nothing_is_stored(void **state)
{
	struct scene *s = *state;
	const char *client = rest_client(s, "rest_api_store");
	unsigned int writes = s->memory.writes;

	assert_string_equal(client, rest_client(s, "rest_api_store"));
	assert_string_not_equal(client, rest_client(s, "rest_api_import_export"));
	assert_int_equal(strcspn(client, ":"), 28);
	assert_int_equal(s->memory.writes, writes);
}

static void registration_needs_a_password_and_a_name(void **state)
{
	struct scene *s = *state;
	struct answer a = register_client(s, "admin:wrong", "{\"clientName\":\"x\"}");

	assert_int_equal(a.status, 401);
	assert_true(str_starts(header(a, "WWW-Authenticate"), "Basic "));
	assert_int_equal(register_client(s, NULL, "{\"clientName\":\"x\"}").status, 401);
	assert_int_equal(register_client(s, "admin:secret", "{}").status, 400);
}

/* As apictl 3.1 asks: its validity_period is a letter of Thai. */
#define PASSWORD                                                                                   \
	"grant_type=password&username=admin&password=secret&validity_period=\xe0\xb8\x90"          \
	"&scope=apim:api_view apim:subscribe other"

static struct caller caller;
static const char *token;
static bool good;

static void read_token(struct txn *t)
{
	good = rest_token_read(t, token, &caller);
	if (!t->incomplete)
		t->response.status = 200;
}

static bool opens_rest(struct scene *s, const char *text)
{
	token = text;
	assert_int_equal(scene_run(s, read_token).response.status, 200);
	return good;
}

static void password_gives_a_token_for_the_rest_api(void **state)
{
	struct scene *s = *state;
	struct answer a = scene_post(s, "/oauth2/token", rest_client(s, "x"), PASSWORD);

	assert_int_equal(a.status, 200);
	/* 3.3: another scope than was asked for is named */
	assert_string_equal(text_of(a, "scope"), "apim:api_view apim:subscribe");
	assert_int_equal(json_get_int(a.json, "expires_in", 0), 3600);
	assert_true(opens_rest(s, text_of(a, "access_token")));
	assert_string_equal(caller.user, "admin");
	assert_int_equal(caller.role, ROLE_ADMIN);
	assert_string_equal(caller.scope, "apim:api_view apim:subscribe");
	assert_false(opens_rest(s, text_of(a, "refresh_token")));
}

static void wrong_password_is_an_invalid_grant(void **state) /* 5.2 */
{
	struct scene *s = *state;
	const char *client = rest_client(s, "x");

	assert_refused(scene_post(s, "/oauth2/token", client,
			       "grant_type=password&username=admin&password=wrong"),
		400, "invalid_grant");
	assert_refused(scene_post(s, "/oauth2/token", client, "grant_type=password&username=admin"),
		400, "invalid_request");
}

static void guessing_has_to_wait(void **state) /* 4.3.2 */
{
	struct scene *s = *state;
	const char *client = rest_client(s, "x");
	struct answer a = { .status = 0 };

	for (int i = 0; i < 10; i++)
		a = scene_post(s, "/oauth2/token", client,
			"grant_type=password&username=eve&password=wrong");
	assert_refused(a, 429, "invalid_grant");
	assert_true(strtol(header(a, "Retry-After"), NULL, 10) > 0);
}

static struct answer refresh(struct scene *s, const char *client, const char *with)
{
	return scene_post(s, "/oauth2/token", client,
		arena_printf(s->a, "grant_type=refresh_token&refresh_token=%s", with));
}

static const char *rest_user;

static void grant_open(struct txn *t)
{
	struct rest_tokens tokens;

	if (rest_grant(t, "client", &(struct caller){ .user = rest_user }, NULL, 0, &tokens))
		token = tokens.access;
}

static void grant_revoke(struct txn *t)
{
	if (rest_revoke(t, "client", token) == REVOKE_DONE)
		t->response.status = 200;
}

static const char *grant_new(struct scene *s, const char *user)
{
	rest_user = user;
	s->memory.now_ms += 1000;
	(void)scene_run(s, grant_open);
	return token;
}

static void user_cannot_fill_the_list_of_ended_grants(void **state)
{
	struct scene *s = *state;
	const char *anns = grant_new(s, "ann");
	const char *first = grant_new(s, "eve");
	const struct json *map;

	assert_int_equal(scene_run(s, grant_revoke).response.status, 200);
	for (int i = 0; i < 600; i++) {
		(void)grant_new(s, "eve");
		assert_int_equal(scene_run(s, grant_revoke).response.status, 200);
	}
	map = memory_get(&s->memory, KIND_CONFIG_MAP, "wso2",
		arena_printf(s->a, "portal-grants-%.32s", sha256_hex(s->a, "eve", 3)));
	assert_true(strlen(json_get_str(json_get(map, "data"), "grants")) < 30000);
	assert_false(opens_rest(s, first));
	assert_true(opens_rest(s, anns));
	assert_true(opens_rest(s, grant_new(s, "eve")));
}

static void refresh_token_is_good_once(void **state) /* RFC 9700, 4.14.2 */
{
	struct scene *s = *state;
	const char *client = rest_client(s, "x");
	struct answer first = scene_post(s, "/oauth2/token", client, PASSWORD);
	struct answer second = refresh(s, client, text_of(first, "refresh_token"));
	struct answer third = refresh(s, client, text_of(second, "refresh_token"));

	assert_int_equal(second.status, 200);
	assert_int_equal(third.status, 200);
	assert_string_equal(text_of(third, "scope"), "apim:api_view apim:subscribe");
	assert_true(opens_rest(s, text_of(third, "access_token")));

	/* Somebody has a copy: nobody gets on without the password, and all tokens end. */
	assert_refused(refresh(s, client, text_of(first, "refresh_token")), 400, "invalid_grant");
	assert_refused(refresh(s, client, text_of(third, "refresh_token")), 400, "invalid_grant");
	assert_false(opens_rest(s, text_of(third, "access_token")));
	/* Other sign-ins go on. */
	assert_true(opens_rest(
		s, text_of(scene_post(s, "/oauth2/token", client, PASSWORD), "access_token")));
}

static struct scene *raced;
static struct portal *other_replica;
static const char *stolen;
static const char *thief;

/* Another replica takes the same token between our look and our write. */
static void refresh_late(struct txn *t)
{
	struct scene *s = raced;
	const struct web_request request = *t->request;
	struct rest_tokens tokens;
	enum rest_refresh result = rest_refresh(t, thief, stolen, NULL, 0, &tokens);

	if (t->incomplete)
		return;
	t->response.status = result == REFRESH_OK ? 200 : 400;
	if (!s)
		return;
	raced = NULL;
	assert_int_equal(scene_run_on(s, other_replica, refresh_late).response.status, 200);
	s->request = request;
}

static void two_replicas_do_not_accept_the_same_refresh_token(void **state)
{
	struct scene *s = *state;
	const char *client = rest_client(s, "x");
	struct portal other;

	portal_init(&other, "wso2", "wso2-system", "https://wso2apim:32001");
	stolen = text_of(scene_post(s, "/oauth2/token", client, PASSWORD), "refresh_token");
	thief = arena_dupn(s->a, client, 28);
	other_replica = &other;
	raced = s;
	assert_int_equal(scene_run(s, refresh_late).response.status, 400);
	portal_fini(&other);
}

static void refresh_token_belongs_to_its_client_and_scope(void **state) /* 6, 10.4 */
{
	struct scene *s = *state;
	const char *client = rest_client(s, "x");
	const char *first =
		text_of(scene_post(s, "/oauth2/token", client, PASSWORD), "refresh_token");
	struct answer a;

	assert_refused(refresh(s, rest_client(s, "y"), first), 400, "invalid_grant");
	assert_refused(refresh(s, client, "nonsense"), 400, "invalid_grant");
	assert_refused(refresh(s, client, arena_printf(s->a, "%s&scope=apim:api_create", first)),
		400, "invalid_scope");
	a = refresh(s, client, arena_printf(s->a, "%s&scope=apim:api_view", first));
	assert_string_equal(text_of(a, "scope"), "apim:api_view");
	a = refresh(s, client, text_of(a, "refresh_token"));
	assert_string_equal(text_of(a, "scope"), "apim:api_view apim:subscribe");
}

static void refreshing_ends_a_day_after_the_password(void **state)
{
	struct scene *s = *state;
	const char *client = rest_client(s, "x");
	struct answer a = scene_post(s, "/oauth2/token", client, PASSWORD);

	s->memory.now_ms += (REST_GRANT_LIFE_S - 10) * 1000LL;
	a = refresh(s, client, text_of(a, "refresh_token"));
	assert_int_equal(json_get_int(a.json, "expires_in", 0), 10);
	s->memory.now_ms += 10 * 1000;
	assert_refused(refresh(s, client, text_of(a, "refresh_token")), 400, "invalid_grant");
	assert_false(opens_rest(s, text_of(a, "access_token")));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, scene_begin_shop, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(client_credentials_give_a_token),
		TEST(both_paths_and_both_ways_to_send_the_secret_are_good),
		TEST(wrong_secret_is_refused_with_a_challenge),
		TEST(client_uses_one_method_of_authentication),
		TEST(field_is_sent_once_and_unknown_ones_are_ignored),
		TEST(other_grants_are_refused_by_their_names),
		TEST(secret_from_another_replica_is_good_at_once),
		TEST(token_is_for_the_named_resource_only),
		TEST(same_name_gets_the_same_client_and_nothing_is_stored),
		TEST(registration_needs_a_password_and_a_name),
		TEST(password_gives_a_token_for_the_rest_api),
		TEST(wrong_password_is_an_invalid_grant),
		TEST(guessing_has_to_wait),
		TEST(refresh_token_is_good_once),
		TEST(two_replicas_do_not_accept_the_same_refresh_token),
		TEST(refresh_token_belongs_to_its_client_and_scope),
		TEST(refreshing_ends_a_day_after_the_password),
		TEST(response_has_only_the_requested_scopes),
		TEST(user_cannot_fill_the_list_of_ended_grants),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
