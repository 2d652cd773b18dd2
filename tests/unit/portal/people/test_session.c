/* Who asks: sessions and REST tokens, and requests from other sites. */
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/route.h"
#include "portal/keys/rest.h"
#include "portal/people/binding.h"
#include "portal/people/people.h"
#include "portal/people/person.h"
#include "portal/people/session.h"
#include "tests/unit/portal/people/scene.h"

static const struct route_table *const tables[] = { &people_routes };
static const struct router router = { tables, 1, people_identify };

static struct web_response ask(struct scene *s, const char *method, const char *path)
{
	s->request.method = method;
	s->request.path = path;
	s->router = &router;
	return scene_run(s, router_handle).response;
}

static void header(struct scene *s, const char *name, const char *value)
{
	web_add(s->a, &s->request.headers, name, value);
}

static void forget_headers(struct scene *s)
{
	s->request.headers = (struct vec){ .n = 0 };
}

static const char *password(struct scene *s)
{
	return data_entry(s->a, memory_get(&s->memory, KIND_SECRET, "wso2", "wso2apim-admin"),
		"password", NULL);
}

/* The cookie as a browser sends it. */
static const char *cookie_of(struct scene *s, const struct web_response *r)
{
	const char *set = web_get(&r->headers, "Set-Cookie");

	assert_non_null(set);
	return arena_dupn(s->a, set, strcspn(set, ";"));
}

static struct web_response send_password(struct scene *s, const char *text)
{
	s->request.form = (struct vec){ .n = 0 };
	web_add(s->a, &s->request.form, "user", "admin");
	web_add(s->a, &s->request.form, "password", text);
	web_add(s->a, &s->request.form, "to", "/devportal/apis");
	return ask(s, "POST", "/auth/password");
}

static const char *sign_in(struct scene *s, const char *peer)
{
	struct web_response r;

	(void)scene_run(s, people_ensure_local_user);
	forget_headers(s);
	s->request.peer = peer;
	header(s, "Host", "portal");
	header(s, "Origin", "https://portal");
	r = send_password(s, password(s));
	assert_int_equal(r.status, 303);
	assert_string_equal(web_get(&r.headers, "Location"), "/devportal/apis");
	forget_headers(s);
	return cookie_of(s, &r);
}

static void local_user_gets_a_session(void **state)
{
	struct scene *s = *state;
	const char *cookie = sign_in(s, "10.3.0.1");
	struct web_response r = ask(s, "GET", "/auth/me");

	assert_int_equal(r.status, 401);
	header(s, "Cookie", cookie);
	r = ask(s, "GET", "/auth/me");
	assert_int_equal(r.status, 200);
	assert_string_equal(r.body, "{\"user\":\"admin\",\"role\":\"admin\",\"groups\":[]}");
	assert_true(str_starts(cookie, "__Host-"));
}

static void cookie_is_for_this_host_and_its_pages(void **state)
{
	struct scene *s = *state;
	struct txn t;

	(void)sign_in(s, "10.3.0.2");
	header(s, "X-Requested-With", "test");
	t = (struct txn){ .response = send_password(s, password(s)) };
	assert_non_null(strstr(web_get(&t.response.headers, "Set-Cookie"),
		"; Path=/; Max-Age=28800; Secure; HttpOnly; SameSite=Lax"));
}

static int status_with(struct scene *s, const char *path, const char *cookie)
{
	forget_headers(s);
	header(s, "Cookie", cookie);
	return ask(s, "GET", path).status;
}

static void sign_out_ends_one_session_however_its_cookie_is_spelt(void **state)
{
	struct scene *s = *state;
	const char *other = sign_in(s, "10.3.0.9");
	char *cookie = arena_dup(s->a, sign_in(s, "10.3.0.9"));
	char *last = cookie + strlen(cookie) - 1;

	assert_int_equal(status_with(s, "/auth/logout", cookie), 200);
	s->memory.now_ms += (SESSION_LIFE_S - 1) * 1000LL;
	assert_int_equal(status_with(s, "/auth/me", cookie), 401);
	assert_int_equal(status_with(s, "/auth/me", arena_printf(s->a, "%s=", cookie)), 401);
	/* The last digit of base64 may have bits that no byte uses. */
	for (*last = '-'; *last <= 'z'; ++*last)
		assert_int_equal(status_with(s, "/auth/me", cookie), 401);
	assert_int_equal(status_with(s, "/auth/me", other), 200);
}

static void session_ends_in_time_and_with_the_password(void **state)
{
	struct scene *s = *state;

	header(s, "Cookie", sign_in(s, "10.3.0.3"));
	s->memory.now_ms += (SESSION_LIFE_S - 1) * 1000LL;
	assert_int_equal(ask(s, "GET", "/auth/me").status, 200);
	s->memory.now_ms += 1000;
	assert_int_equal(ask(s, "GET", "/auth/me").status, 401);
	forget_headers(s);
	header(s, "Cookie", sign_in(s, "10.3.0.3"));
	assert_int_equal(ask(s, "GET", "/auth/me").status, 200);
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'password':'bmV3'}}");
	portal_cache_object(&s->portal, (struct ref){ KIND_SECRET, "wso2", "wso2apim-admin" },
		memory_get(&s->memory, KIND_SECRET, "wso2", "wso2apim-admin"));
	assert_int_equal(ask(s, "GET", "/auth/me").status, 401);
}

static void request_of_another_site_never_acts_for_a_person(void **state)
{
	static const struct {
		const char *origin;
		const char *with;
		int status;
	} cases[] = {
		{ "https://portal", NULL, 303 },
		{ NULL, "portal", 303 },
		{ NULL, NULL, 403 },
		{ "https://elsewhere.example", NULL, 403 },
		{ "https://elsewhere.example", "portal", 403 },
		{ "https://portal.elsewhere.example", NULL, 403 },
		{ "http://portal", NULL, 403 },
		{ "https://portal:8443", NULL, 403 },
		{ "https://portal/", NULL, 403 },
		{ "https://portal@elsewhere.example", NULL, 403 },
		{ "https://elsewhere.example@portal", NULL, 403 },
		{ "null", NULL, 403 },
	};
	struct scene *s = *state;
	const char *cookie = sign_in(s, "10.3.0.4");

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		forget_headers(s);
		header(s, "Host", "portal");
		header(s, "Cookie", cookie);
		if (cases[i].origin)
			header(s, "Origin", cases[i].origin);
		if (cases[i].with)
			header(s, "X-Requested-With", cases[i].with);
		assert_int_equal(send_password(s, password(s)).status, cases[i].status);
		assert_int_equal(ask(s, "GET", "/auth/me").status, 200);
		/* Nor does it sign somebody in. */
		forget_headers(s);
		header(s, "Host", "portal");
		if (cases[i].origin)
			header(s, "Origin", cases[i].origin);
		if (cases[i].with)
			header(s, "X-Requested-With", cases[i].with);
		assert_int_equal(send_password(s, password(s)).status, cases[i].status);
	}
}

static struct rest_tokens tokens;

/* Issues a token without an account, beside a binding without groups, as earlier releases did. */
static void grant(struct txn *t)
{
	struct caller ann = { .user = "ann", .role = ROLE_SUBSCRIBER };

	vec_add(t->arena, &ann.groups, arena_dup(t->arena, "sales"));
	txn_put_config_map(t, NULL, "portal-people",
		json_format(t->arena, "{'issuer':'i','subscribers':'sales'}"));
	binding_write(t, &(struct binding){ .user = "ann", .issuer = "i", .subject = "1" });
	if (rest_grant(t, "client", &ann, "apim:subscribe", 60, &tokens))
		t->response.status = 200;
}

static void revoke(struct txn *t)
{
	if (rest_revoke(t, "client", tokens.access) == REVOKE_DONE)
		t->response.status = 200;
}

static void revoked_rest_token_opens_nothing(void **state)
{
	struct scene *s = *state;

	(void)scene_run(s, grant);
	header(s, "Authorization", arena_printf(s->a, "Bearer %s", tokens.access));
	assert_int_equal(ask(s, "GET", "/auth/me").status, 200);
	assert_int_equal(scene_run(s, revoke).response.status, 200);
	assert_int_equal(ask(s, "GET", "/auth/me").status, 401);
}

static void rest_token_says_who_asks(void **state)
{
	struct scene *s = *state;
	struct web_response r;

	(void)scene_run(s, grant);
	header(s, "Authorization", arena_printf(s->a, "Bearer %s", tokens.access));
	r = ask(s, "GET", "/auth/me");
	assert_int_equal(r.status, 200);
	assert_string_equal(
		r.body, "{\"user\":\"ann\",\"role\":\"subscriber\",\"groups\":[\"sales\"]}");
	s->memory.now_ms += 60000;
	r = ask(s, "GET", "/auth/me");
	assert_int_equal(r.status, 401);
	assert_string_equal(
		web_get(&r.headers, "WWW-Authenticate"), "Bearer error=\"invalid_token\"");
	/* A token is no session, nor the reverse. */
	forget_headers(s);
	header(s, "Cookie", arena_printf(s->a, "%s=%s", SESSION_COOKIE, tokens.access));
	assert_int_equal(ask(s, "GET", "/auth/me").status, 401);
	forget_headers(s);
	header(s, "Authorization",
		arena_printf(s->a, "Bearer %s", strchr(sign_in(s, "10.3.0.5"), '=') + 1));
	assert_int_equal(ask(s, "GET", "/auth/me").status, 401);
}

static void guesses_on_the_page_are_refused_with_a_pause(void **state)
{
	struct scene *s = *state;
	struct web_response r;

	(void)sign_in(s, "10.3.0.6");
	header(s, "X-Requested-With", "test");
	for (int i = 0; i < 5; i++)
		assert_int_equal(send_password(s, "admin").status, 401);
	r = send_password(s, "admin");
	assert_int_equal(r.status, 429);
	assert_string_equal(web_get(&r.headers, "Retry-After"), "1");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(local_user_gets_a_session, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			cookie_is_for_this_host_and_its_pages, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			session_ends_in_time_and_with_the_password, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			sign_out_ends_one_session_however_its_cookie_is_spelt, scene_begin,
			scene_end),
		cmocka_unit_test_setup_teardown(
			request_of_another_site_never_acts_for_a_person, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(rest_token_says_who_asks, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			revoked_rest_token_opens_nothing, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			guesses_on_the_page_are_refused_with_a_pause, scene_begin, scene_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
