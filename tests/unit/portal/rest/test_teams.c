/* Applications that belong to a group. */
#include "portal/core/application.h"
#include "portal/people/binding.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/scene.h"

#define ADMIN "/api/am/admin/v0.16"
#define SITE "/api/portal/v1"
#define STORE "/api/am/store/v1"

/* groups: between spaces. */
static void as_member(struct scene *s, const char *user, const char *groups)
{
	char *rest = arena_dup(s->a, groups);

	as(user, ROLE_SUBSCRIBER);
	while (rest && *rest)
		vec_add(s->a, &scene_caller.groups, strsep(&rest, " "));
}

static const char *create(struct scene *s, const char *body)
{
	return text_of(ask(s, "POST", STORE "/applications", body).json, "applicationId");
}

static struct answer below(
	struct scene *s, const char *method, const char *id, const char *path, const char *body)
{
	return ask(s, method, arena_printf(s->a, STORE "/applications/%s%s", id, path), body);
}

static struct answer transfer(struct scene *s, const char *id, const char *owner)
{
	return ask(s, "POST",
		arena_printf(s->a, ADMIN "/applications/%s/change-owner?owner=%s", id, owner),
		NULL);
}

static void subscribe(struct scene *s, const char *id, const char *api)
{
	assert_int_equal(ask(s, "POST", STORE "/subscriptions",
				 arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", id, api))
				 .status,
		201);
}

static int64_t count(struct scene *s, const char *target)
{
	return json_get_int(ask(s, "GET", target, NULL).json, "count", -1);
}

static void a_transfer_refuses_an_unclear_choice_about_credentials(void **state)
{
	static const char *const queries[] = { "group:shop&keepCredentials=no",
		"group:shop&keep_credentials=false", "group:shop&owner=ann",
		"group:shop&keepCredentials=true&keepCredentials=false", "ann&keepCredentials=no" };
	struct scene *s = *state;

	as_member(s, "ann", "shop");
	const char *id = create(s, "{'name':'till'}");
	const char *path =
		arena_printf(s->a, ADMIN "/applications/%s/change-owner?owner=group:shop", id);

	for (size_t i = 0; i < ARRAY_LEN(queries); i++)
		assert_int_equal(transfer(s, id, queries[i]).status, 400);
	assert_int_equal(ask(s, "POST", path, "{'keepCredentials':false}").status, 400);
	assert_string_equal(text_of(below(s, "GET", id, "", NULL).json, "owner"), "ann");
	assert_int_equal(ask(s, "POST", path, "{}").status, 200);
}

static void a_transfer_must_choose_if_the_former_owner_loses_access(void **state)
{
	static const struct {
		const char *from, *to;
		const char *sender; /* an administrator who is a member of shop */
		int status;
	} cases[] = {
		{ "ann", "bob", "ada", 409 },
		{ "ann", "ada", "ada", 409 },
		{ "ann", "group:shop", "ada", 409 },
		{ "ann", "bob", "ann", 409 },
		{ "ann", "group:lab", "ann", 409 },
		{ "group:shop", "ann", "ann", 409 },
		{ "group:shop", "group:lab", "ann", 409 },
		{ "ann", "group:shop", "ann", 200 },
		{ "ann", "ann", "ada", 200 },
	};
	struct scene *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		as_member(s, "ann", "shop");
		const char *id = create(
			s, arena_printf(s->a, "{'name':'till%zu','owner':'%s'}", i, cases[i].from));

		as_member(s, cases[i].sender, "shop");
		scene_caller.role = ROLE_ADMIN;
		const struct answer answer = transfer(s, id, cases[i].to);

		assert_int_equal(answer.status, cases[i].status);
		assert_int_equal(str_starts(answer.description, "keepCredentials is missing"),
			answer.status == 409);
		assert_string_equal(text_of(below(s, "GET", id, "", NULL).json, "owner"),
			answer.status == 409 ? cases[i].from : cases[i].to);
	}
}

static void a_transfer_to_the_same_owner_revokes_on_request(void **state)
{
	struct scene *s = *state;

	as_member(s, "ann", "shop");
	const char *id = create(s, "{'name':'till'}");

	subscribe(s, id, put_running(s, "Shop", "v1", ""));
	assert_int_equal(below(s, "POST", id, "/api-keys/PRODUCTION/generate", "{}").status, 200);
	const char *before = ask(s, "GET", LIVE_PATH, NULL).text;

	assert_false(json_get_bool(transfer(s, id, "ann").json, "credentialsRevoked", true));
	assert_string_equal(ask(s, "GET", LIVE_PATH, NULL).text, before);
	assert_true(json_get_bool(
		transfer(s, id, "ann&keepCredentials=false").json, "credentialsRevoked", false));
	assert_string_not_equal(ask(s, "GET", LIVE_PATH, NULL).text, before);
}

static void members_share_an_application_and_its_creator_can_leave(void **state)
{
	struct scene *s = *state;
	const char *id;
	const char *secret;

	as_member(s, "ann", "shop");
	id = create(s, "{'name':'till','owner':'group:shop'}");
	subscribe(s, id, put_running(s, "Shop", "v1", ""));
	secret = text_of(below(s, "POST", id, "/generate-keys", "{}").json, "consumerSecret");

	as_member(s, "ann", "");
	assert_int_equal(below(s, "GET", id, "", NULL).status, 404);
	assert_int_equal(count(s, STORE "/applications"), 0);
	assert_int_equal(ask(s, "GET", STORE "/applications?user=group:shop", NULL).status, 403);

	as_member(s, "bob", "shop other shop");
	create(s, "{'name':'till'}");
	assert_int_equal(count(s, STORE "/applications"), 2);
	assert_int_equal(count(s, STORE "/applications?user=group:shop&query=till"), 1);
	assert_int_equal(count(s, STORE "/subscriptions"), 1);
	assert_string_equal(
		text_of(below(s, "GET", id, "/keys/PRODUCTION", NULL).json, "consumerSecret"),
		secret);
	assert_int_equal(
		ask(s, "GET", arena_printf(s->a, SITE "/applications/%s/usage", id), NULL).status,
		200);
	assert_string_equal(text_of(below(s, "GET", id, "", NULL).json, "groupId"), "shop");
}

/* apictl deletes the first result. */
static void a_name_alone_finds_only_the_callers_own(void **state)
{
	struct scene *s = *state;

	as_member(s, "ann", "shop");
	create(s, "{'name':'till','owner':'group:shop'}");
	assert_int_equal(count(s, STORE "/applications?query=till"), 0);
}

static void no_user_name_stands_for_a_group(void **state)
{
	static const char *const users[] = { "group:shop", "shop" };
	struct scene *s = *state;
	const char *id;

	as_member(s, "ann", "shop");
	id = create(s, "{'name':'till','owner':'group:shop'}");
	for (size_t i = 0; i < ARRAY_LEN(users); i++) {
		as_member(s, users[i], "");
		assert_int_equal(below(s, "GET", id, "", NULL).status, 404);
		assert_int_equal(count(s, STORE "/applications"), 0);
		assert_null(first_of(ask(s, "GET", STORE "/applications?query=till", NULL)));
		assert_int_equal(
			ask(s, "POST", STORE "/applications", "{'name':'x','owner':'group:shop'}")
				.status,
			403);
	}
	as_member(s, "group:shop", "");
	assert_int_equal(ask(s, "POST", STORE "/applications", "{'name':'x'}").status, 403);
}

static void a_transfer_keeps_the_keys_and_only_administrators_undo_it(void **state)
{
	struct scene *s = *state;
	const char *id;
	const char *secret;

	as_member(s, "ann", "shop lab");
	create(s, "{'name':'till','owner':'group:lab'}");
	id = create(s, "{'name':'till'}");
	secret = text_of(below(s, "POST", id, "/generate-keys", "{}").json, "consumerSecret");
	assert_int_equal(transfer(s, id, "group:other").status, 403);
	assert_int_equal(transfer(s, id, "bob").status, 403);
	assert_int_equal(transfer(s, id, "group:").status, 400);
	assert_int_equal(transfer(s, id, "").status, 400);
	assert_int_equal(transfer(s, id, "group:lab").status, 409);
	assert_int_equal(transfer(s, id, "group:shop").status, 200);
	assert_true(has_event(s, "application.transferred"));
	assert_int_equal(transfer(s, id, "ann").status, 403);
	as("admin", ROLE_ADMIN);
	assert_int_equal(transfer(s, id, "bob&keepCredentials=true").status, 200);
	as_member(s, "bob", "");
	assert_string_equal(
		text_of(below(s, "GET", id, "/keys/PRODUCTION", NULL).json, "consumerSecret"),
		secret);
}

static const char *granted_scopes(struct scene *s, const char *id)
{
	return json_text(s->a, json_get(below(s, "POST", id, "/keys/PRODUCTION/generate-token",
						"{'scopes':['sell','audit']}")
						.json,
				       "tokenScopes"));
}

static void a_shared_key_has_only_the_scopes_of_its_group(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1",
		",'scopes':[{'name':'sell','roles':['shop']},{'name':'audit','roles':['auditors']}]");
	const char *id;

	as_member(s, "ann", "shop auditors");
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s'},'data':{'user':'ann'}}",
		       binding_object(&(struct txn){ .arena = s->a }, "ann")));
	id = create(s, "{'name':'till'}");
	subscribe(s, id, api);
	below(s, "POST", id, "/generate-keys", "{}");
	assert_non_null(strstr(granted_scopes(s, id), "audit"));
	transfer(s, id, "group:shop");
	assert_string_equal(granted_scopes(s, id), "[\"am_application_scope\",\"sell\"]");
	below(s, "POST", id, "/keys/PRODUCTION/regenerate-secret", "{}");
	assert_string_equal(granted_scopes(s, id), "[\"am_application_scope\",\"sell\"]");
}

static void publishers_see_the_contact_address(void **state)
{
	static const char *const invalid[] = { "7", "'shop'", "'@example.com'", "'shop@'",
		"'a@example.com,b@example.com'", "'Shop <shop@example.com>'" };
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	const char *subscribers =
		arena_printf(s->a, "/api/am/publisher/v1/subscriptions?apiId=%s", api);
	const char *id = create(s, "{'name':'till','contact':'shop@example.com'}");

	subscribe(s, id, api);
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++)
		assert_int_equal(
			below(s, "PUT", id, "", arena_printf(s->a, "{'contact':%s}", invalid[i]))
				.status,
			400);
	below(s, "PUT", id, "", "{'description':'The till'}");
	assert_non_null(
		strstr(ask(s, "GET", subscribers, NULL).text, "\"contact\":\"shop@example.com\""));
	below(s, "PUT", id, "", "{'contact':''}");
	assert_null(strstr(ask(s, "GET", subscribers, NULL).text, "contact"));
}

/* Stores the binding of a user who has signed in, and is in one group. */
static void user_put(struct scene *s, const char *user, const char *group)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s'},"
		       "'data':{'user':'%s','email':'%s@example.com','groups':'[\\\"%s\\\"]'}}",
		       binding_object(&(struct txn){ .arena = s->a }, user), user, user, group));
}

static void a_transfer_replaces_the_former_owners_address(void **state)
{
	static const struct {
		const char *contact;
		const char *owner;
		const char *new_contact;
		const char *recipient; /* of mail, whenever a group owns the application */
	} cases[] = {
		{ "ann@example.com", "bob", "bob@example.com", "bob" },
		{ "Ann@Example.com", "newcomer", NULL, "newcomer" },
		{ "ann@example.com", "group:lab", NULL, NULL },
		{ "ann@example.com", "group:shop", "ann@example.com", "ann" },
		{ "till@example.com", "bob", "till@example.com", "bob" },
		{ "", "bob", NULL, "bob" },
	};
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");

	user_put(s, "ann", "shop");
	user_put(s, "bob", "lab");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct subscription *subscription;
		struct application app;
		const char *id;

		as_member(s, "ann", "shop");
		id = create(s, arena_printf(s->a, "{'name':'till%zu','contact':'%s'}", i,
				       cases[i].contact));
		subscribe(s, id, api);
		as("admin", ROLE_ADMIN);
		assert_int_equal(
			transfer(s, id,
				arena_printf(s->a, "%s&keepCredentials=true", cases[i].owner))
				.status,
			200);
		application_decode(
			s->a, indexer_get(s->portal.applications, s->a, "wso2", id), &app);
		subscription = app.subscriptions.at[0];
		assert_true(str_eq(app.contact, cases[i].new_contact));
		assert_true(str_eq(subscription->user, cases[i].recipient));
	}
}

static void a_member_cannot_give_an_application_to_a_suspended_team(void **state)
{
	struct scene *s = *state;

	as_member(s, "ann", "shop");
	create(s, "{'name':'till','owner':'group:shop'}");
	const char *id = create(s, "{'name':'own'}");

	as("pat", ROLE_PUBLISHER);
	ask(s, "POST", "/api/portal/v1/customers/suspend", "{'owner':'group:shop','reason':'-'}");
	as_member(s, "ann", "shop");
	assert_string_equal(transfer(s, id, "group:shop").description,
		"the account of team shop is suspended: ask a publisher to resume it first");
}

static void a_transfer_with_a_taken_name_names_a_remedy_that_works(void **state)
{
	struct scene *s = *state;
	struct answer refusal;
	const char *id;

	as_member(s, "ann", "shop");
	create(s, "{'name':'till','owner':'group:shop'}");
	id = create(s, "{'name':'till'}");
	refusal = transfer(s, id, "group:shop");
	assert_int_equal(refusal.status, 409);
	assert_non_null(
		strstr(refusal.text, arena_printf(s->a, "PUT " STORE "/applications/%s", id)));
	assert_int_equal(below(s, "PUT", id, "", "{'name':'second till'}").status, 200);
	assert_int_equal(transfer(s, id, "group:shop").status, 200);
}

/* The page asks for one result to learn whether a new owner exists. */
static void a_search_of_owners_begins_with_the_exact_name(void **state)
{
	struct scene *s = *state;
	const struct json *found;

	as_member(s, "hanna", "");
	create(s, "{'name':'till'}");
	as_member(s, "na", "");
	create(s, "{'name':'till'}");
	as("admin", ROLE_ADMIN);
	found = ask(s, "GET", SITE "/customers?q=na&limit=1", NULL).json;
	assert_string_equal(text_of(json_first(json_get(found, "customers")), "owner"), "na");
	assert_int_equal(json_get_int(found, "total", 0), 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(a_transfer_refuses_an_unclear_choice_about_credentials),
		SCENE_TEST(a_transfer_must_choose_if_the_former_owner_loses_access),
		SCENE_TEST(a_transfer_to_the_same_owner_revokes_on_request),
		SCENE_TEST(members_share_an_application_and_its_creator_can_leave),
		SCENE_TEST(a_name_alone_finds_only_the_callers_own),
		SCENE_TEST(no_user_name_stands_for_a_group),
		SCENE_TEST(a_transfer_keeps_the_keys_and_only_administrators_undo_it),
		SCENE_TEST(a_shared_key_has_only_the_scopes_of_its_group),
		SCENE_TEST(publishers_see_the_contact_address),
		SCENE_TEST(a_transfer_replaces_the_former_owners_address),
		SCENE_TEST(a_member_cannot_give_an_application_to_a_suspended_team),
		SCENE_TEST(a_transfer_with_a_taken_name_names_a_remedy_that_works),
		SCENE_TEST(a_search_of_owners_begins_with_the_exact_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
