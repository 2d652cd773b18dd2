/* Personal tokens: made on a page, accepted as passwords, revoked. */
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/route.h"
#include "portal/keys/rest.h"
#include "portal/people/people.h"
#include "portal/people/personal.h"
#include "portal/people/session.h"
#include "tests/unit/portal/people/scene.h"

#define ISSUER "https://id.example"

static const struct route_table *const tables[] = { &people_routes };
static const struct router router = { tables, 1, people_identify };

static int begin(void **state)
{
	struct scene *s;

	(void)scene_begin(state);
	s = *state;
	s->router = &router;
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-people'},"
		"'data':{'issuer':'" ISSUER "','publishers':'makers','defaultRole':'subscriber'}}");
	return 0;
}

/* ---- people ---- */

static const char *group;

static struct json *ann(struct arena *a)
{
	return json_format(a, "{'user':'ann','issuer':'" ISSUER "','groups':[%s]}", group);
}

static void sign_in_ann(struct txn *t)
{
	if (personal_renew(t, "ann", ann(t->arena)) && session_begin(t, ann(t->arena)))
		t->response.status = 200;
}

static void sign_in_local(struct txn *t)
{
	if (session_begin_local(t))
		t->response.status = 200;
}

/* The next requests are this person's. */
static void sign_in(struct scene *s, txn_fn *how, const char *groups)
{
	struct web_response r;

	group = groups;
	r = scene_run(s, how).response;
	assert_int_equal(r.status, 200);
	s->request.headers = (struct vec){ .n = 0 };
	web_add(s->a, &s->request.headers, "Host", "portal");
	web_add(s->a, &s->request.headers, "Origin", "https://portal");
	web_add(s->a, &s->request.headers, "Cookie", web_get(&r.headers, "Set-Cookie"));
}

/* ---- the page ---- */

static struct web_response ask(struct scene *s, const char *method, const char *path)
{
	s->request.method = method;
	s->request.path = path;
	return scene_run(s, router_handle).response;
}

static struct web_response send(
	struct scene *s, const char *path, const char *name, const char *value, const char *days)
{
	s->request.form = (struct vec){ .n = 0 };
	web_add(s->a, &s->request.form, name, value);
	web_add(s->a, &s->request.form, "days", days);
	return ask(s, "POST", path);
}

static const char *new_token(struct scene *s, const char *name)
{
	const struct web_response r = send(s, "/auth/token", "name", name, "30");
	const char *at = strstr(r.body, PERSONAL_PREFIX);

	assert_int_equal(r.status, 201);
	assert_non_null(at);
	return arena_dupn(s->a, at, strcspn(at, "<"));
}

static const char *first_id(struct scene *s)
{
	const char *page = ask(s, "GET", "/auth/token").body;
	const char *at = strstr(page, "name=\"id\" value=\"");

	return at ? arena_dupn(s->a, at + 17, strcspn(at + 17, "\"")) : NULL;
}

/* ---- programs ---- */

static const char *user;
static const char *password;
static enum people_result answer;
static struct caller caller;

static void try(struct txn *t)
{
	int64_t wait_s;

	caller = (struct caller){ .user = NULL };
	answer = people_password(t, user, password, &caller, &wait_s);
	t->response.status = 200;
}

static void try_page(struct txn *t)
{
	int64_t wait_s;

	answer = people_local_password(t, user, password, &wait_s);
	t->response.status = 200;
}

static enum people_result check(
	struct scene *s, txn_fn *how, const char *peer, const char *as, const char *with)
{
	s->request.peer = peer;
	user = as;
	password = with;
	assert_int_equal(scene_run(s, how).response.status, 200);
	return answer;
}

/* ---- tests ---- */

static void token_is_a_password_until_it_is_revoked(void **state)
{
	struct scene *s = *state;
	const char *token;

	sign_in(s, sign_in_ann, "makers");
	token = new_token(s, "<laptop>");
	assert_int_equal(check(s, try, "10.4.0.1", "ann", token), PEOPLE_OK);
	assert_string_equal(caller.user, "ann");
	assert_int_equal(caller.role, ROLE_PUBLISHER);
	assert_int_equal(check(s, try, "10.4.0.1", "bob", token), PEOPLE_WRONG);
	assert_int_equal(check(s, try, "10.4.0.1", "admin", token), PEOPLE_WRONG);
	assert_int_equal(check(s, try_page, "10.4.0.1", "ann", token), PEOPLE_WRONG);
	assert_non_null(strstr(ask(s, "GET", "/auth/token").body, "&lt;laptop>"));
	assert_null(strstr(ask(s, "GET", "/auth/token").body, token));
	assert_int_equal(send(s, "/auth/token/revoke", "id", first_id(s), "").status, 303);
	assert_null(first_id(s));
	assert_int_equal(check(s, try, "10.4.0.1", "ann", token), PEOPLE_WRONG);
}

static void nothing_that_is_stored_opens_anything(void **state)
{
	struct scene *s = *state;
	const char *stored;
	const char *token;
	struct txn t = { .arena = s->a };

	sign_in(s, sign_in_ann, "makers");
	token = new_token(s, "laptop");
	stored = json_text(
		s->a, memory_get(&s->memory, KIND_CONFIG_MAP, "wso2", personal_object(&t, "ann")));
	assert_null(strstr(stored, token + strlen(PERSONAL_PREFIX)));
	assert_int_equal(check(s, try, "10.4.0.2", "ann", first_id(s)), PEOPLE_WRONG);
	assert_int_equal(check(s, try, "10.4.0.2", "ann",
				 arena_printf(s->a, PERSONAL_PREFIX "%s", first_id(s))),
		PEOPLE_WRONG);
}

static void token_expires(void **state)
{
	struct scene *s = *state;
	const char *token;

	sign_in(s, sign_in_ann, "makers");
	token = new_token(s, "laptop");
	s->memory.now_ms += 30 * 86400 * 1000LL - 1000;
	assert_int_equal(check(s, try, "10.4.0.3", "ann", token), PEOPLE_OK);
	s->memory.now_ms += 1000;
	assert_int_equal(check(s, try, "10.4.0.3", "ann", token), PEOPLE_WRONG);
}

static void token_has_the_groups_of_the_last_sign_in(void **state)
{
	struct scene *s = *state;
	const char *token;

	sign_in(s, sign_in_ann, "makers");
	token = new_token(s, "laptop");
	sign_in(s, sign_in_ann, "sales");
	assert_int_equal(check(s, try, "10.4.0.4", "ann", token), PEOPLE_OK);
	assert_int_equal(caller.role, ROLE_SUBSCRIBER);
}

static void tokens_of_the_local_user_end_with_its_password(void **state)
{
	struct scene *s = *state;
	const char *token;

	sign_in(s, sign_in_local, "");
	token = new_token(s, "pipeline");
	assert_int_equal(check(s, try, "10.4.0.5", "admin", token), PEOPLE_OK);
	assert_int_equal(caller.role, ROLE_ADMIN);
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'username':'YWRtaW4=','password':'bmV3'}}");
	portal_cache_object(&s->portal, (struct ref){ KIND_SECRET, "wso2", "wso2apim-admin" },
		memory_get(&s->memory, KIND_SECRET, "wso2", "wso2apim-admin"));
	assert_int_equal(check(s, try, "10.4.0.5", "admin", token), PEOPLE_WRONG);
	sign_in(s, sign_in_local, "");
	(void)new_token(s, "another");
	assert_int_equal(check(s, try, "10.4.0.5", "admin", token), PEOPLE_WRONG);
}

static struct rest_tokens rest_tokens;

static void rest_token_grant(struct txn *t)
{
	try(t);
	if (!t->incomplete)
		assert_true(
			rest_grant(t, "client", &caller, NULL, REST_GRANT_LIFE_S, &rest_tokens));
}

static void rest_token_try(struct txn *t)
{
	t->response.status = people_token(t, rest_tokens.access, &caller) ? 200 : 401;
}

static void rest_token_ends_when_its_personal_token_expires(void **state)
{
	struct scene *s = *state;

	sign_in(s, sign_in_ann, "makers");
	const char *token = new_token(s, "laptop");

	s->memory.now_ms += 30 * 86400 * 1000LL - 1000;
	assert_int_equal(check(s, rest_token_grant, "10.4.0.6", "ann", token), PEOPLE_OK);
	/* Another replica may not have the personal token in its cache yet. */
	portal_cache_object(&s->portal,
		(struct ref){ KIND_CONFIG_MAP, "wso2",
			personal_object(&(struct txn){ .arena = s->a }, "ann") },
		NULL);
	assert_int_equal(scene_run(s, rest_token_try).response.status, 200);
	s->memory.now_ms += 1000;
	assert_int_equal(scene_run(s, rest_token_try).response.status, 401);
}

static void rest_token_of_a_local_personal_token_ends_with_the_password(void **state)
{
	struct scene *s = *state;

	sign_in(s, sign_in_local, "");
	assert_int_equal(
		check(s, rest_token_grant, "10.4.0.7", "admin", new_token(s, "job")), PEOPLE_OK);
	assert_int_equal(scene_run(s, rest_token_try).response.status, 200);
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'username':'YWRtaW4=','password':''}}");
	portal_cache_object(
		&s->portal, (struct ref){ KIND_SECRET, "wso2", "wso2apim-admin" }, NULL);
	assert_int_equal(scene_run(s, rest_token_try).response.status, 401);
}

static void form_is_checked(void **state)
{
	struct scene *s = *state;
	const char *const bad_days[] = { "0", "-1", "367", "x", "" };
	char *long_name;

	sign_in(s, sign_in_ann, "makers");
	for (size_t i = 0; i < ARRAY_LEN(bad_days); i++)
		assert_int_equal(send(s, "/auth/token", "name", "a", bad_days[i]).status, 400);
	long_name = arena_alloc(s->a, PERSONAL_MAX_NAME + 2);
	memset(long_name, 'x', PERSONAL_MAX_NAME + 1);
	assert_int_equal(send(s, "/auth/token", "name", long_name, "1").status, 400);
	assert_int_equal(send(s, "/auth/token", "name", "", "1").status, 400);
	for (int i = 0; i < PERSONAL_MAX; i++)
		(void)new_token(s, "a");
	assert_int_equal(send(s, "/auth/token", "name", "a", "1").status, 400);
}

static void page_is_for_people_who_have_signed_in(void **state)
{
	struct scene *s = *state;
	struct web_response r = ask(s, "GET", "/auth/token");

	assert_int_equal(r.status, 303);
	assert_string_equal(web_get(&r.headers, "Location"), "/auth/login?to=/auth/token");
	assert_int_equal(send(s, "/auth/token", "name", "a", "1").status, 303);
	sign_in(s, sign_in_ann, "makers");
	((struct web_pair *)s->request.headers.at[1])->value = "https://elsewhere.example";
	assert_int_equal(send(s, "/auth/token", "name", "a", "1").status, 403);
}

static void name_is_measured_in_characters(void **state)
{
	char name[2 * (PERSONAL_MAX_NAME + 1) + 1] = "";
	struct scene *s = *state;

	sign_in(s, sign_in_ann, "makers");
	for (size_t i = 0; i < PERSONAL_MAX_NAME; i++)
		memcpy(name + 2 * i, "ü", sizeof("ü"));
	assert_int_equal(send(s, "/auth/token", "name", name, "30").status, 201);
	memcpy(name + strlen(name), "ü", sizeof("ü"));
	assert_int_equal(send(s, "/auth/token", "name", name, "30").status, 400);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(token_is_a_password_until_it_is_revoked),
		TEST(nothing_that_is_stored_opens_anything),
		TEST(token_expires),
		TEST(token_has_the_groups_of_the_last_sign_in),
		TEST(tokens_of_the_local_user_end_with_its_password),
		TEST(rest_token_ends_when_its_personal_token_expires),
		TEST(rest_token_of_a_local_personal_token_ends_with_the_password),
		TEST(form_is_checked),
		TEST(name_is_measured_in_characters),
		TEST(page_is_for_people_who_have_signed_in),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
