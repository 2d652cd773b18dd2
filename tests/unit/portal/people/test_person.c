/* Which person has a name in the portal, and which people may sign in. */
#include "portal/keys/rest.h"
#include "portal/people/personal.h"
#include "tests/unit/portal/people/provider.h"

#define SUBSCRIBERS "'defaultRole':'subscriber',"

static const char *session_of(struct scene *s, const char *claims)
{
	const struct web_response r = sign_in_with(s, claims);

	assert_int_equal(r.status, 303);
	return cookie_of(s, &r);
}

static bool is_signed_in(struct scene *s, const char *cookie)
{
	return get(s, "/auth/me", cookie, "portal").status == 200;
}

static const char *object_of(struct scene *s, const char *kind, const char *user)
{
	return arena_printf(s->a, "portal-%s-%.32s", kind, sha256_hex(s->a, user, strlen(user)));
}

static const char *personal_token_new(struct scene *s, const char *cookie)
{
	const char *at;

	s->request = (struct web_request){ .method = "POST", .path = "/auth/token", .body = "" };
	header(s, "Cookie", cookie);
	header(s, "X-Requested-With", "test");
	web_add(s->a, &s->request.form, "name", "laptop");
	web_add(s->a, &s->request.form, "days", "30");
	at = strstr(scene_run(s, router_handle).response.body, PERSONAL_PREFIX);
	assert_non_null(at);
	return arena_dupn(s->a, at, strcspn(at, "<"));
}

static const char *password;

static void password_check(struct txn *t)
{
	int64_t wait_s;

	if (people_password(t, "ann", password, &t->caller, &wait_s) != PEOPLE_OK)
		t->caller.role = ROLE_NONE;
}

/* Of a program that has this password of ann. */
static enum role role_of(struct scene *s, const char *token)
{
	password = token;
	return scene_run(s, password_check).caller.role;
}

static void customer_is_given_by_a_group_or_as_the_default(void **state)
{
	static const struct {
		const char *entries;
		enum role role;
	} cases[] = {
		{ "'customers':'other'", ROLE_NONE },
		{ "'publishers':'other'", ROLE_NONE },
		{ "'defaultRole':'subscriber'", ROLE_SUBSCRIBER },
		{ "'customers':'shops'", ROLE_CUSTOMER },
		{ "'customers':'shops','subscribers':'other'", ROLE_CUSTOMER },
		{ "'customers':'shops','subscribers':'shops'", ROLE_SUBSCRIBER },
		{ "'defaultRole':'customer','subscribers':'other'", ROLE_CUSTOMER },
		{ "'defaultRole':'customer','publishers':'shops'", ROLE_PUBLISHER },
		{ "'defaultRole':'none'", ROLE_NONE },
		{ "'defaultRole':'costumer'", ROLE_NONE },
	};
	struct scene *s = *state;
	const char *token = personal_token_new(s, session_of(s, "{'groups':['shops']}"));

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		configure(s, cases[i].entries);
		assert_int_equal(role_of(s, token), cases[i].role);
	}
	assert_non_null(strstr(get(s, "/auth/login", NULL, "portal").body,
		"expected customer, subscriber or none"));
}

static void misspelt_entry_stops_the_sign_in(void **state)
{
	static const char *const cases[][2] = {
		{ "'defaultrole':'customer'", "rename it to defaultRole" },
		{ "'default-role':'customer'", "rename it to defaultRole" },
		{ "'required_claim':'hd=example.com'", "rename it to requiredClaims" },
		{ "'subscriber':'staff'", "rename it to subscribers" },
	};
	struct scene *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		configure(s, cases[i][0]);
		assert_non_null(strstr(get(s, "/auth/login", NULL, "portal").body, cases[i][1]));
	}
	configure(s, "'note':'ours','subscriber':'old','subscribers':'staff'");
	assert_int_equal(get(s, "/auth/login", NULL, "portal").status, 303);
}

static const char *location_of(struct scene *s, const char *path)
{
	const struct web_response r = get(s, path, NULL, "portal");

	assert_int_equal(r.status, 303);
	return web_get(&r.headers, "Location");
}

static void registration_is_offered_only_if_new_accounts_are_customers(void **state)
{
	struct scene *s = *state;

	configure(s, "'customers':'shops'");
	assert_string_equal(
		get(s, "/auth/options", NULL, "portal").body, "{\"registration\":false}");
	assert_int_equal(get(s, "/auth/register", NULL, "portal").status, 404);
	configure(s, "'defaultRole':'customer'");
	assert_string_equal(
		get(s, "/auth/options", NULL, "portal").body, "{\"registration\":true}");
	assert_non_null(strstr(location_of(s, "/auth/register"), "&prompt=create&"));
	assert_null(strstr(location_of(s, "/auth/login"), "prompt="));
}

static void only_a_verified_address_is_kept(void **state)
{
	struct scene *s = *state;

	assert_non_null(
		strstr(me(s, session_of(s, "{'email':'a@b.example','email_verified':true}")),
			"\"email\":\"a@b.example\""));
	assert_null(strstr(
		me(s, session_of(s, "{'email':'c@b.example','email_verified':false}")), "email"));
	assert_null(strstr(
		me(s, session_of(s, "{'email':'a@b.example,c@d.example','email_verified':true}")),
		"email"));
	assert_null(strstr(me(s, session_of(s, "{'email':'a@b.example'}")), "email"));
	configure(s, SUBSCRIBERS "'trustEmail':'true'");
	assert_non_null(strstr(me(s, session_of(s, "{'email':'a@b.example'}")), "email"));
	assert_null(strstr(
		me(s, session_of(s, "{'email':'a@b.example','email_verified':false}")), "email"));
}

static void name_that_changes_hands_is_refused(void **state)
{
	struct scene *s = *state;
	struct web_response r;

	(void)session_of(s, NULL);
	r = sign_in_with(s, "{'sub':'0815'}");
	assert_int_equal(r.status, 403);
	assert_non_null(strstr(r.body, "belongs to another account"));
	assert_non_null(strstr(r.body, object_of(s, "user", "ann")));
	assert_null(web_get(&r.headers, "Set-Cookie"));
}

static void person_keeps_the_first_name(void **state)
{
	struct scene *s = *state;

	(void)session_of(s, NULL);
	assert_non_null(strstr(
		me(s, session_of(s, "{'preferred_username':'ann.smith'}")), "\"user\":\"ann\""));
	assert_non_null(strstr(me(s, session_of(s, "{'sub':'2','preferred_username':'ann.smith'}")),
		"\"user\":\"ann.smith\""));
	assert_non_null(strstr(
		me(s, session_of(s, "{'preferred_username':'ann.smith'}")), "\"user\":\"ann\""));
}

static void replica_that_has_not_seen_the_binding_obeys_it(void **state)
{
	struct scene *s = *state;
	const char *cookie = session_of(s, NULL);
	const struct ref ref = { KIND_CONFIG_MAP, "wso2", object_of(s, "user", "ann") };

	portal_cache_object(&s->portal, ref, NULL);
	assert_int_equal(sign_in_with(s, "{'sub':'0815'}").status, 403);
	portal_cache_object(&s->portal, ref, NULL);
	assert_true(is_signed_in(s, cookie));
}

static void name_that_an_administrator_hands_over_ends_sessions_and_tokens(void **state)
{
	struct scene *s = *state;
	const char *cookie = session_of(s, NULL);
	const char *token = personal_token_new(s, cookie);
	const struct ref ref = { KIND_CONFIG_MAP, "wso2", object_of(s, "user", "ann") };

	memory_delete(&s->memory, ref.kind, ref.ns, ref.name);
	portal_cache_object(&s->portal, ref, NULL);
	assert_true(is_signed_in(s, session_of(s, "{'sub':'0815','groups':['/api-admins']}")));
	assert_false(is_signed_in(s, cookie));
	assert_int_equal(role_of(s, token), ROLE_NONE);
}

/* As the released portal signed people in. */
static void session_begin_without_subject(struct txn *t)
{
	if (session_begin(
		    t, json_format(t->arena, "{'user':'ann','issuer':'" ISSUER "','groups':[]}")))
		t->response.status = 200;
}

static void tokens_without_a_subject_are_bound_at_the_next_sign_in(void **state)
{
	struct scene *s = *state;
	const struct web_response r = scene_run(s, session_begin_without_subject).response;
	const char *cookie = cookie_of(s, &r);
	const char *token = personal_token_new(s, cookie);

	assert_int_equal(role_of(s, token), ROLE_SUBSCRIBER);
	(void)session_of(s, NULL);
	assert_int_equal(role_of(s, token), ROLE_PUBLISHER);
	assert_int_equal(sign_in_with(s, "{'sub':'0815','groups':['/api-admins']}").status, 403);
	assert_int_equal(role_of(s, token), ROLE_PUBLISHER);
	assert_false(is_signed_in(s, cookie));
}

static void former_name_of_the_local_user_stays_reserved(void **state)
{
	struct scene *s = *state;

	(void)scene_run(s, people_ensure_local_user);
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2',"
		"'name':'wso2apim-admin'},'data':{'username':'cm9vdA==','password':'bmV3'}}");
	portal_cache_object(
		&s->portal, (struct ref){ KIND_SECRET, "wso2", "wso2apim-admin" }, NULL);
	assert_int_equal(sign_in_with(s, "{'preferred_username':'admin'}").status, 403);
}

static void email_is_a_name_only_if_it_is_verified(void **state)
{
	struct scene *s = *state;

	configure(s, SUBSCRIBERS "'userClaim':'email'");
	provider.userinfo = "{'sub':'4711'}";
	assert_int_equal(sign_in_with(s, "{'email':'a@b','email_verified':false}").status, 403);
	assert_int_equal(sign_in_with(s, "{'email':'a@b'}").status, 403);
	provider.userinfo = "{'sub':'4711','email':'c@d','email_verified':true}";
	assert_int_equal(sign_in_with(s, "{'email':'a@b'}").status, 403);
	provider.userinfo = "{'sub':'4711','email':'a@b','email_verified':'true'}"; /* Cognito */
	assert_non_null(strstr(me(s, session_of(s, "{'email':'a@b'}")), "\"a@b\""));
}

static void groups_overage_is_reported_and_leaves_personal_tokens(void **state)
{
	struct scene *s = *state;
	const char *token = personal_token_new(s, session_of(s, NULL));
	struct web_response r;

	provider.userinfo = "{'sub':'4711'}";
	r = sign_in_with(s, "{'groups':null,'_claim_names':{'groups':'src1'}}");
	assert_int_equal(r.status, 200);
	assert_non_null(strstr(r.body, "groupsClaim"));
	assert_true(is_signed_in(s, cookie_of(s, &r)));
	assert_non_null(strstr(me(s, cookie_of(s, &r)), "\"groups\":[]"));
	assert_int_equal(role_of(s, token), ROLE_PUBLISHER);
}

static void group_with_an_application_is_kept_among_too_many(void **state)
{
	struct scene *s = *state;
	const struct json *application = json_format(s->a,
		"{'kind':'PortalApplication','metadata':{'namespace':'wso2','name':'a','resourceVersion':'1'},"
		"'spec':{'owner':'group:department-299'}}");
	struct json *groups = json_array(s->a);
	const char *person;

	for (int i = 0; i < 300; i++)
		json_add_str(s->a, groups, arena_printf(s->a, "department-%d", i));
	portal_cache_object(&s->portal, ref_of(application), application);
	person = me(s, session_of(s, json_text(s->a, json_format(s->a, "{'groups':%j}", groups))));
	assert_non_null(strstr(person, "department-299"));
	assert_null(strstr(person, "department-298"));
}

static void required_claim_limits_sign_in_sessions_and_tokens(void **state)
{
	struct scene *s = *state;
	const char *outsider = session_of(s, NULL);
	const char *token = personal_token_new(s, outsider);
	const char *member;

	provider.userinfo = "{'sub':'4711'}";
	configure(s, SUBSCRIBERS
		"'requiredClaims':'hd=a.example\\nhd = b.example\\nemail_verified=true\\n'");
	assert_false(is_signed_in(s, outsider));
	assert_int_equal(role_of(s, token), ROLE_NONE);
	assert_int_equal(sign_in_with(s, "{'email_verified':true}").status, 403);
	assert_int_equal(sign_in_with(s, "{'hd':'c.example','email_verified':true}").status, 403);
	assert_int_equal(sign_in_with(s, "{'hd':'b.example','email_verified':false}").status, 403);
	member = session_of(s, "{'hd':'b.example','email_verified':true}");
	assert_true(is_signed_in(s, member));
	assert_int_equal(role_of(s, token), ROLE_SUBSCRIBER);
	configure(s, SUBSCRIBERS "'requiredClaims':'hd=a.example'");
	assert_false(is_signed_in(s, member));
}

static void subscribers_limits_sign_in_to_the_listed_groups(void **state)
{
	struct scene *s = *state;
	const char *token;

	configure(s, "'subscribers':'/staff','publishers':'/api-makers'");
	assert_true(is_signed_in(s, session_of(s, NULL)));
	token = personal_token_new(s, session_of(s, "{'groups':['/staff']}"));
	assert_int_equal(role_of(s, token), ROLE_SUBSCRIBER);
	assert_int_equal(sign_in_with(s, "{'groups':['/guests']}").status, 403);
	assert_int_equal(role_of(s, token), ROLE_NONE);
}

/* Behind a node port, all clients have the address of the node. */
static void guesses_from_the_same_address_do_not_delay_a_personal_token(void **state)
{
	struct scene *s = *state;
	const char *token = personal_token_new(s, session_of(s, NULL));

	for (int i = 0; i < 60; i++)
		assert_int_equal(role_of(s, "guess"), ROLE_NONE);
	assert_int_equal(role_of(s, token), ROLE_PUBLISHER);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, scene_end)

static void namespace_publisher_may_sign_in_without_another_role(void **state)
{
	static const char *const invalid[] = { "team", "=shop", "team=", "team=shop-*",
		"team=a,b" };
	struct scene *s = *state;
	const char *cookie;

	configure(s, "'defaultRole':'none','namespacePublishers':' cn=a,ou=b = shop '");
	cookie = session_of(
		s, "{'groups':['cn=a,ou=b'],'email':'ann@example.com','email_verified':true}");
	assert_non_null(strstr(me(s, cookie), "\"namespaces\":[\"shop\"]"));
	assert_non_null(json_path(
		memory_get(&s->memory, KIND_CONFIG_MAP, "wso2", object_of(s, "user", "ann")),
		"data", "publisherGroup", NULL));
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++) {
		configure(s, arena_printf(s->a, "'defaultRole':'none','namespacePublishers':'%s'",
				     invalid[i]));
		assert_false(is_signed_in(s, cookie));
		assert_non_null(strstr(
			get(s, "/auth/login", NULL, "portal").body, "expected group=namespace"));
	}
}

static struct rest_tokens rest_tokens;

static void rest_token_grant(struct txn *t)
{
	password_check(t);
	if (!t->incomplete && rest_grant(t, "client", &t->caller, NULL, 0, &rest_tokens))
		t->response.status = 200;
}

static enum role role_with(struct scene *s, const char *name, const char *value)
{
	s->request = (struct web_request){ .method = "GET", .path = "/auth/me", .body = "" };
	header(s, name, value);
	return scene_run(s, router_handle).caller.role;
}

/* Checks the session, the personal token `password`, and the last REST token. */
static void assert_role(struct scene *s, const char *cookie, enum role role)
{
	assert_int_equal(role_with(s, "Cookie", cookie), role);
	assert_int_equal(role_of(s, password), role);
	assert_int_equal(
		role_with(s, "Authorization", arena_printf(s->a, "Bearer %s", rest_tokens.access)),
		role);
}

static void record_edit(struct scene *s, const char *data)
{
	const struct ref ref = { KIND_CONFIG_MAP, "wso2", object_of(s, "user", "ann") };

	memory_put(&s->memory,
		arena_printf(s->a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s'},'data':%s}",
			ref.name, data));
	portal_cache_object(&s->portal, ref, NULL);
}

static void every_credential_has_the_role_of_the_record(void **state)
{
	struct scene *s = *state;
	const char *cookie = session_of(s, NULL);

	password = personal_token_new(s, cookie);
	assert_int_equal(scene_run(s, rest_token_grant).response.status, 200);
	record_edit(s, "{'groups':null}"); /* as in earlier releases */
	assert_role(s, cookie, ROLE_PUBLISHER);
	record_edit(s, "{'groups':'[]'}");
	assert_role(s, cookie, ROLE_SUBSCRIBER);
	record_edit(s, "{'groups':'damaged'}");
	assert_role(s, cookie, ROLE_SUBSCRIBER);
	(void)session_of(s, "{'groups':['/api-admins']}");
	assert_role(s, cookie, ROLE_ADMIN);
	configure(s, SUBSCRIBERS "'admins':'others'");
	assert_role(s, cookie, ROLE_SUBSCRIBER);
	record_edit(s, "{'subject':'another'}");
	assert_role(s, cookie, ROLE_NONE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(customer_is_given_by_a_group_or_as_the_default),
		TEST(misspelt_entry_stops_the_sign_in),
		TEST(registration_is_offered_only_if_new_accounts_are_customers),
		TEST(only_a_verified_address_is_kept),
		TEST(name_that_changes_hands_is_refused),
		TEST(person_keeps_the_first_name),
		TEST(replica_that_has_not_seen_the_binding_obeys_it),
		TEST(name_that_an_administrator_hands_over_ends_sessions_and_tokens),
		TEST(tokens_without_a_subject_are_bound_at_the_next_sign_in),
		TEST(former_name_of_the_local_user_stays_reserved),
		TEST(email_is_a_name_only_if_it_is_verified),
		TEST(groups_overage_is_reported_and_leaves_personal_tokens),
		TEST(group_with_an_application_is_kept_among_too_many),
		TEST(required_claim_limits_sign_in_sessions_and_tokens),
		TEST(subscribers_limits_sign_in_to_the_listed_groups),
		TEST(guesses_from_the_same_address_do_not_delay_a_personal_token),
		TEST(namespace_publisher_may_sign_in_without_another_role),
		TEST(every_credential_has_the_role_of_the_record),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
