/* Sign-in and sign-out at an OpenID provider. */
#include "tests/unit/portal/people/provider.h"

static void without_a_provider_there_is_the_page_for_a_password(void **state)
{
	struct scene *s = *state;
	struct web_response r;

	memory_delete(&s->memory, KIND_CONFIG_MAP, "wso2", "portal-people");
	set_query(s, "to", "/a?b=c");
	r = get(s, "/auth/login", NULL, "anything");
	assert_int_equal(r.status, 303);
	assert_string_equal(web_get(&r.headers, "Location"), "/auth/password?to=%2Fa%3Fb%3Dc");
}

static void person_comes_back_with_groups_and_gets_a_session(void **state)
{
	struct scene *s = *state;
	struct web_response r = come_back(s);

	assert_int_equal(r.status, 303);
	assert_string_equal(web_get(&r.headers, "Location"), "/devportal");
	assert_int_equal(provider.codes, 1);
	assert_string_equal(me(s, cookie_of(s, &r)),
		"{\"user\":\"ann\",\"role\":\"publisher\",\"groups\":[\"/api-makers\",\"/sales\"]}");
}

static void code_that_was_used_is_refused(void **state)
{
	struct scene *s = *state;
	const char *cookie = go(s, "/");

	assert_int_equal(get(s, "/auth/callback", cookie, "portal").status, 303);
	assert_int_equal(get(s, "/auth/callback", cookie, "portal").status, 400);
}

static void id_token_is_verified(void **state)
{
	static const char *const claims[] = {
		"{'iss':'https://id.example/realms/other'}",
		"{'aud':'another'}",
		"{'aud':['another','portal'],'azp':'another'}",
		"{'exp':1}",
		"{'exp':null}",
		"{'nonce':'of another sign-in'}",
		"{'nonce':null}",
		"{'sub':null}",
	};
	struct scene *s = *state;
	struct web_response r;

	s->memory.now_ms = 1797000000000;
	for (size_t i = 0; i < ARRAY_LEN(claims); i++) {
		provider.claims = claims[i];
		provider.codes = 0;
		r = come_back(s);
		assert_int_equal(r.status, 502);
		assert_null(web_get(&r.headers, "Set-Cookie"));
	}
	provider.claims = NULL;
	provider.codes = 0;
	provider.published = new_key(s->a);
	r = come_back(s);
	assert_int_equal(r.status, 502);
	assert_non_null(strstr(r.body, "not valid: signature"));
}

static void only_the_browser_that_began_may_come_back(void **state)
{
	struct scene *s = *state;
	const char *cookie = go(s, "/");

	assert_int_equal(get(s, "/auth/callback", NULL, "portal").status, 400);
	assert_int_equal(get(s, "/auth/callback",
				 SIGN_IN_COOKIE "=aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", "portal")
				 .status,
		400);
	s->memory.now_ms += SIGN_IN_LIFE_S * 1000LL;
	assert_int_equal(get(s, "/auth/callback", cookie, "portal").status, 400);
	s->request.query = (struct vec){ .n = 0 };
	assert_int_equal(get(s, "/auth/callback", cookie, "portal").status, 400);
	assert_int_equal(provider.codes, 0);
}

static void refusal_of_the_provider_is_shown_as_text(void **state)
{
	struct scene *s = *state;
	const char *cookie = go(s, "/");
	const char *sealed = web_get(&s->request.query, "state");
	struct web_response r;

	s->request.query = (struct vec){ .n = 0 };
	set_query(s, "state", sealed);
	set_query(s, "error", "access_denied");
	set_query(s, "error_description", "<script>");
	r = get(s, "/auth/callback", cookie, "portal");
	assert_int_equal(r.status, 403);
	assert_non_null(strstr(r.body, "access_denied. &lt;script>"));
}

static void host_has_to_be_on_the_list(void **state)
{
	struct scene *s = *state;
	struct web_response r = get(s, "/auth/login", NULL, "elsewhere.example");

	assert_int_equal(r.status, 400);
	r = get(s, "/auth/login", NULL, "other.example:32001");
	assert_int_equal(r.status, 303);
	assert_string_equal(field(s->a, web_get(&r.headers, "Location"), "redirect_uri"),
		"https%3A%2F%2Fother.example%3A32001%2Fauth%2Fcallback");
}

static void use_claims(struct scene *s, const char *user_claim, const char *groups_claim)
{
	memory_put(&s->memory,
		json_text(s->a,
			json_format(s->a,
				"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-people'},"
				"'data':{'issuer':'" ISSUER
				"','clientId':'portal','userClaim':%s,'groupsClaim':%s,'ca.crt':'PEM'}}",
				user_claim, groups_claim)));
}

static void claims_are_found_by_name_path_and_in_userinfo(void **state)
{
	static const struct {
		const char *user_claim;
		const char *groups_claim;
		const char *claims;
		const char *userinfo;
		const char *expected;
	} cases[] = {
		{ "email", "realm_access.roles",
			"{'sub':'1','email':'a@b.example','email_verified':true,'realm_access':{'roles':['x']}}",
			NULL,
			"{\"user\":\"a@b.example\",\"role\":\"subscriber\",\"groups\":[\"x\"],\"email\":\"a@b.example\"}" },
		{ "missing", "https://b.example/roles", "{'https://b.example/roles':'one'}",
			"{'sub':'4711'}",
			"{\"user\":\"4711\",\"role\":\"subscriber\",\"groups\":[\"one\"]}" },
		{ "preferred_username", "groups",
			"{'sub':'2','preferred_username':null,'groups':['x']}",
			"{'sub':'2','preferred_username':'eve'}",
			"{\"user\":\"eve\",\"role\":\"subscriber\",\"groups\":[\"x\"]}" },
		{ "preferred_username", "groups", "{'sub':'3','groups':null}",
			"{'sub':'3','groups':['late'],'preferred_username':'eve'}",
			"{\"user\":\"ann\",\"role\":\"subscriber\",\"groups\":[\"late\"]}" },
	};
	struct scene *s = *state;
	struct web_response r;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		use_claims(s, cases[i].user_claim, cases[i].groups_claim);
		provider.claims = cases[i].claims;
		provider.userinfo = cases[i].userinfo;
		provider.codes = 0;
		r = come_back(s);
		assert_int_equal(r.status, 303);
		assert_string_equal(me(s, cookie_of(s, &r)), cases[i].expected);
	}
	provider.userinfo = "{'sub':'0815','groups':['admins']}";
	provider.codes = 0;
	assert_int_equal(come_back(s).status, 502);
}

static void nobody_gets_the_name_of_the_local_user(void **state)
{
	struct scene *s = *state;

	provider.claims = "{'preferred_username':'admin'}";
	assert_int_equal(come_back(s).status, 403);
}

static void name_that_programs_could_not_send_is_refused(void **state)
{
	struct scene *s = *state;

	provider.claims = "{'preferred_username':'Ann Smith'}";
	assert_int_equal(come_back(s).status, 403);
	provider.codes = 0;
	provider.claims = "{'preferred_username':'ann\\u001b[2J'}";
	assert_int_equal(come_back(s).status, 403);
}

static void trouble_with_the_provider_is_explained(void **state)
{
	struct scene *s = *state;
	struct web_response r;

	provider.issuer = ISSUER "/";
	r = get(s, "/auth/login", NULL, "portal");
	assert_int_equal(r.status, 502);
	assert_non_null(strstr(r.body, "issuer is &quot;" ISSUER "/&quot;"));
	provider.away = true;
	r = get(s, "/auth/login", NULL, "portal");
	assert_int_equal(r.status, 502);
	assert_non_null(strstr(r.body, "is unreachable"));
}

/* All cookies of the response, as a browser sends them back. */
static const char *cookies_of(struct scene *s, const struct web_response *r)
{
	const char *all = "theme=dark";

	vec_foreach (const struct web_pair *, h, &r->headers)
		if (str_eq(h->name, "Set-Cookie"))
			all = arena_printf(
				s->a, "%s; %.*s", all, (int)strcspn(h->value, ";"), h->value);
	return all;
}

static void sign_out_ends_the_session_at_the_provider_too(void **state)
{
	struct scene *s = *state;
	struct web_response r = come_back(s);
	const char *cookie = cookie_of(s, &r);

	r = get(s, "/auth/logout", cookie, "portal");
	assert_int_equal(r.status, 303);
	assert_string_equal(web_get(&r.headers, "Location"),
		"https://id.example/end?client_id=portal&post_logout_redirect_uri="
		"https%3A%2F%2Fportal%2Fauth%2Flogout");
	assert_true(str_ends(cookies_of(s, &r), SESSION_COOKIE "="));
	provider.away = true;
	r = get(s, "/auth/logout", cookie, "portal");
	assert_int_equal(r.status, 200);
	assert_true(str_ends(cookies_of(s, &r), SESSION_COOKIE "="));
	assert_int_equal(get(s, "/auth/logout", NULL, "portal").status, 200);
}

static void sign_out_sends_the_id_token(void **state)
{
	struct scene *s = *state;
	struct web_response r = come_back(s);

	r = get(s, "/auth/logout", cookies_of(s, &r), "portal");
	assert_string_equal(
		field(s->a, web_get(&r.headers, "Location"), "id_token_hint"), id_token(s->a));
	assert_non_null(strstr(cookies_of(s, &r), "id-token="));
	assert_null(strstr(cookies_of(s, &r), "id-token=e"));
}

static void logout_url_replaces_or_disables_the_providers_endpoint(void **state)
{
	struct scene *s = *state;
	struct web_response r = come_back(s);
	const char *cookies = cookies_of(s, &r);

	configure(s, "'logoutUrl':'https://id.example/logout?logout_uri=x'");
	r = get(s, "/auth/logout", cookies, "portal");
	assert_string_equal(
		web_get(&r.headers, "Location"), "https://id.example/logout?logout_uri=x");
	configure(s, "'logoutUrl':'none'");
	assert_int_equal(get(s, "/auth/logout", cookies, "portal").status, 200);
}

static void invalid_entries_are_named_before_the_redirect(void **state)
{
	static const char *const cases[][2] = {
		{ "'logoutUrl':'off'", "logoutUrl is &quot;off&quot;" },
		{ "'requiredClaims':'hd: example.com'", "&quot;hd: example.com&quot;" },
	};
	struct scene *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct web_response r;

		configure(s, cases[i][0]);
		r = get(s, "/auth/login", NULL, "portal");
		assert_int_equal(r.status, 500);
		assert_non_null(strstr(r.body, cases[i][1]));
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(without_a_provider_there_is_the_page_for_a_password),
		TEST(person_comes_back_with_groups_and_gets_a_session),
		TEST(code_that_was_used_is_refused),
		TEST(id_token_is_verified),
		TEST(only_the_browser_that_began_may_come_back),
		TEST(refusal_of_the_provider_is_shown_as_text),
		TEST(host_has_to_be_on_the_list),
		TEST(claims_are_found_by_name_path_and_in_userinfo),
		TEST(nobody_gets_the_name_of_the_local_user),
		TEST(name_that_programs_could_not_send_is_refused),
		TEST(trouble_with_the_provider_is_explained),
		TEST(sign_out_ends_the_session_at_the_provider_too),
		TEST(sign_out_sends_the_id_token),
		TEST(logout_url_replaces_or_disables_the_providers_endpoint),
		TEST(invalid_entries_are_named_before_the_redirect),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
