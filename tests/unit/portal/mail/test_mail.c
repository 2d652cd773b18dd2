/* Which mails notices and deprecations become, and their text. */
#include "lib/base/hash.h"
#include "portal/mail/compose.h"
#include "portal/mail/ledger.h"
#include "portal/mail/message.h"
#include "tests/unit/portal/rest/customers.h"
#include "tests/unit/portal/rest/scene.h"

#define SERVER "'server':'smtp://mail','from':'apis@example.com'"

static struct mailing mailing;
static struct json *notices;

static void config_put(struct scene *s, const char *name, const char *data)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s',"
		       "'labels':{'app.kubernetes.io/part-of':'apim.wso2.com'}},'data':{%s}}",
		       name, data));
}

static void user_put(struct scene *s, const char *user, const char *issuer, const char *group)
{
	config_put(s, arena_printf(s->a, "portal-user-%.32s", sha256_hex(s->a, user, strlen(user))),
		arena_printf(s->a,
			"'user':'%s','issuer':'%s','email':'%s@example.com','publisherGroup':'%s'",
			user, issuer, user, group));
}

static const char *portal_prepare(struct scene *s)
{
	config_put(s, "portal-people", "'issuer':'https://id','publishers':'makers'");
	config_put(s, MAIL_SETTINGS, SERVER);
	user_put(s, "pat", "https://id", "makers");
	user_put(s, "former", "https://id", "former-makers");
	user_put(s, "stranger", "https://other", "makers");
	notices = json_array(s->a);
	return put_running(s, "Shop", "v1", "");
}

static void handle(struct txn *t)
{
	mail_compose(t, notices, &mailing);
}

static size_t compose(struct scene *s)
{
	struct txn t = { .arena = s->a,
		.portal = &s->portal,
		.clock = &s->clock,
		.now_s = s->memory.now_ms / 1000 };

	txn_run(&t, handle, &s->kube);
	assert_int_equal(t.response.status, 204);
	notices = json_array(s->a);
	return mailing.mails.n;
}

static void requests_add(struct scene *s, const char *api, const char *user, int n)
{
	for (int i = 0; i < n; i++)
		json_add(notices,
			json_format(s->a,
				"{'kind':'request','user':%s,'api':%s,'name':'a','owner':%s,'plan':'Gold'}",
				user, api, user));
}

static void request_goes_to_present_publishers_only(void **state)
{
	struct scene *s = *state;
	const char *api = portal_prepare(s);

	requests_add(s, api, "cus", 1);
	assert_int_equal(compose(s), 1);
	assert_string_equal(((struct mail *)mailing.mails.at[0])->to, "pat@example.com");
	assert_false(mailing.lacks_publishers);

	config_put(s, "portal-people", "'issuer':'https://id','publishers':'new-makers'");
	requests_add(s, api, "cus", 1);
	assert_int_equal(compose(s), 0);
	assert_true(mailing.lacks_publishers);
}

static void accounts_cause_few_mails_a_day(void **state)
{
	struct scene *s = *state;
	const char *api = portal_prepare(s);

	requests_add(s, api, "cus", 3);
	assert_int_equal(compose(s), 3);
	requests_add(s, api, "cus", 50);
	assert_int_equal(compose(s), LEDGER_MAX_ACCOUNT_REQUESTS - 3);
	for (int i = 0; i < LEDGER_MAX_REQUESTS; i++)
		requests_add(s, api, arena_printf(s->a, "cus%d", i), 1);
	assert_int_equal(compose(s), LEDGER_MAX_REQUESTS - LEDGER_MAX_ACCOUNT_REQUESTS);
	s->memory.now_ms += 86400000L;
	requests_add(s, api, "cus", 1);
	assert_int_equal(compose(s), 1);
}

static size_t compose_in_state(struct scene *s, const char *state)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop','name':'a0'},'spec':{'state':'%s'}}",
		       state));
	return compose(s);
}

static void deprecation_is_mailed_once_to_each_owner_and_few_times_a_day(void **state)
{
	struct scene *s = *state;
	const char *api = portal_prepare(s);

	as("pat", ROLE_SUBSCRIBER);
	for (int i = 0; i < 2; i++) {
		const struct answer app = ask(s, "POST", "/api/am/store/v1/applications",
			arena_printf(s->a, "{'name':'a%d'}", i));

		ask(s, "POST", "/api/am/store/v1/subscriptions",
			arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}",
				text_of(app.json, "applicationId"), api));
	}
	assert_int_equal(compose(s), 0);
	assert_int_equal(compose_in_state(s, "DEPRECATED"), 1);
	assert_int_equal(compose(s), 0);
	assert_int_equal(compose_in_state(s, "PUBLISHED"), 1);
	assert_int_equal(compose_in_state(s, "DEPRECATED"), 1);
	assert_int_equal(compose_in_state(s, "PUBLISHED"), 0);
	s->memory.now_ms += 86400000L;
	assert_int_equal(compose(s), 1);
}

static void invalid_settings_are_named_and_send_nothing(void **state)
{
	static const char *const cases[][2] = {
		{ "'server':'mail:25'", "server is \"mail:25\": use smtp://" },
		{ "'server':'smtp://a:b@mail'", "server contains credentials" },
		{ "'server':'smtp://mail','from':'APIs <a@b>'", "from is \"APIs <a@b>\"" },
		{ SERVER ",'tls':'off'", "tls is \"off\"" },
		{ SERVER ",'tls':'required','requestsTo':'team'", "requestsTo has \"team\"" },
		{ SERVER ",'requestsTo':'','secretName':'login'",
			"secretName is \"login\": create" },
		{ SERVER ",'tls':'none','secretName':'login'", "tls is \"none\", so the password" },
	};
	struct scene *s = *state;
	const char *api = portal_prepare(s);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		config_put(s, MAIL_SETTINGS, cases[i][0]);
		requests_add(s, api, "cus", 1);
		assert_int_equal(compose(s), 0);
		assert_non_null(mailing.settings.error);
		assert_memory_equal(mailing.settings.error, cases[i][1], strlen(cases[i][1]));
	}
}

static void subject_adds_no_header_and_no_encoded_word(void **state)
{
	struct scene *s = *state;
	struct txn t = { .arena = s->a, .clock = &s->clock };
	struct mail m = { "a@example.com", "b@example.com", "x\r\nBcc: y", "" };

	assert_non_null(strstr(message_text(&t, &m), "\r\nSubject: x  Bcc: y\r\nAuto"));
	m.subject = "=?a";
	assert_non_null(strstr(message_text(&t, &m), "\r\nSubject: =?UTF-8?B?PT9h?=\r\nAuto"));
	m.subject = arena_printf(s->a, "%038dé", 0);
	assert_non_null(strstr(message_text(&t, &m), "?=\r\n =?UTF-8?B?w6k=?=\r\nAuto"));
	assert_string_equal(message_quote(s->a, "a\nb\u2028c"), "> a\n> b c\n");
}

static size_t compose_quota(struct scene *s, const char *app, const char *api, int percent)
{
	json_add(notices,
		json_format(s->a,
			"{'kind':'quota','application':%s,'api':%s,'percent':%d,'quota':{'limit':9,'resets':%l}}",
			app, api, percent, (s->memory.now_ms / 86400000 + 1) * 86400 + 1));
	return compose(s);
}

static void long_quota_is_mailed_once_at_each_level_of_a_period(void **state)
{
	struct scene *s = *state;
	const char *api, *app;

	portal_prepare(s);
	api = put_running(s, "Paid", "v1",
		",'plans':[{'name':'day','limit':{'count':9,'seconds':86400}},{'name':'less','limit':{'count':9,'seconds':82800}}]");
	as("pat", ROLE_SUBSCRIBER);
	app = application_add(s);
	subscribe(s, app, api, "less");
	assert_int_equal(compose_quota(s, app, api, 100), 0);
	app = application_add(s);
	subscribe(s, app, api, "day");
	assert_int_equal(compose_quota(s, app, api, 80), 1);
	assert_int_equal(compose_quota(s, app, api, 80), 0);
	assert_int_equal(compose_quota(s, app, api, 100), 1);
	assert_int_equal(compose_quota(s, app, api, 100), 0);
	s->memory.now_ms += 86400000L;
	assert_int_equal(compose_quota(s, app, api, 100), 1);
	assert_int_equal(compose_quota(s, app, api, 80), 0);
}

static void a_shared_quota_is_mailed_once_for_all_apis(void **state)
{
	static const char plans[] =
		",'plans':[{'name':'own','limit':{'count':9,'seconds':86400}},{'name':'pro','limit':{'count':9,'seconds':86400,'shared':true}}]";
	struct scene *s = *state;
	const char *old_api, *new_api;

	portal_prepare(s);
	old_api = put_running(s, "Paid", "v1", plans);
	new_api = put_running(s, "Paid", "v2", plans);
	as("pat", ROLE_SUBSCRIBER);
	for (size_t is_shared = 0; is_shared < 2; is_shared++) {
		const char *application = application_add(s);

		subscribe(s, application, old_api, is_shared ? "pro" : "own");
		subscribe(s, application, new_api, is_shared ? "pro" : "own");
		assert_int_equal(compose_quota(s, application, old_api, 80), 1);
		assert_int_equal(compose_quota(s, application, new_api, 80), !is_shared);
		assert_int_equal(compose_quota(s, application, new_api, 100), 1);
		vec_foreach (const struct mail *, m, &mailing.mails)
			assert_int_equal(strstr(m->body, "across all its APIs") != NULL, is_shared);
		assert_int_equal(compose_quota(s, application, old_api, 100), !is_shared);
	}
}

static void a_quota_of_cost_is_mailed_with_its_unit(void **state)
{
	struct scene *s = *state;
	const char *api, *app;

	portal_prepare(s);
	api = put_running(s, "Paid", "v1",
		",'plans':[{'name':'day','limit':{'count':9,'cost':500,'seconds':86400}}]");
	as("pat", ROLE_SUBSCRIBER);
	app = application_add(s);
	subscribe(s, app, api, "day");
	json_add(notices,
		json_format(s->a,
			"{'kind':'quota','isCost':true,'application':%s,'api':%s,'percent':80,'quota':{'limit':500,'resets':%l}}",
			app, api, (s->memory.now_ms / 86400000 + 1) * 86400));
	assert_int_equal(compose(s), 1);
	vec_foreach (const struct mail *, m, &mailing.mails)
		assert_non_null(strstr(m->body, "allows 500 cost units"));
}

static void expiry_is_mailed_once_a_week_before(void **state)
{
	struct scene *s = *state;
	const char *api = portal_prepare(s);
	const char *app, *generate;

	as("pat", ROLE_SUBSCRIBER);
	app = application_add(s);
	generate = arena_printf(s->a, STORE "/applications/%s/api-keys/PRODUCTION/generate", app);
	subscribe(s, app, api, "Gold");
	assert_int_equal(ask(s, "POST", generate, "{'name':7}").status, 400);
	ask(s, "POST", generate, "{}");
	ask(s, "POST", generate, "{'validityPeriod':600}");
	ask(s, "POST", generate, "{'validityPeriod':864000,'name':'till'}");
	ask(s, "POST", arena_printf(s->a, "/api/portal/v1/applications/%s/keys", app),
		"{'validityDays':12,'name':'job'}");
	for (int day = 0; day < 15; day++, s->memory.now_ms += 86400000L) {
		json_add(notices, json_format(s->a, "{'kind':'expiry'}"));
		assert_int_equal(compose(s), day == 3 || day == 5);
		vec_foreach (const struct mail *, m, &mailing.mails)
			assert_non_null(strstr(m->body, day == 3 ? "- till," : "- job,"));
	}
}

static void suspension_of_a_team_is_mailed_to_those_who_subscribed(void **state)
{
	struct scene *s = *state;
	const char *api = portal_prepare(s);
	const char *app;

	as("pat", ROLE_SUBSCRIBER);
	vec_add(s->a, &scene_caller.groups, arena_dup(s->a, "sales"));
	app = text_of(
		ask(s, "POST", STORE "/applications", "{'name':'till','owner':'group:sales'}").json,
		"applicationId");
	subscribe(s, app, api, "Gold");
	json_add(notices,
		json_format(s->a, "{'kind':'suspension','owner':'group:sales','reason':'late'}"));
	assert_int_equal(compose(s), 1);
}

static void groups_record(struct scene *s, const char *user, const char *group)
{
	user_put(s, user, "https://id", arena_printf(s->a, "','groups':'[\\'%s\\']", group));
}

static void member_sign_in(struct scene *s, const char *user)
{
	groups_record(s, user, "sales");
	as(user, ROLE_SUBSCRIBER);
	vec_add(s->a, &scene_caller.groups, arena_dup(s->a, "sales"));
}

/* Returns the addresses that are told of the owner's suspension. */
static const char *suspension_recipients(struct scene *s, const char *owner)
{
	const char *all = "";

	json_add(
		notices, json_format(s->a, "{'kind':'suspension','owner':%s,'reason':'-'}", owner));
	compose(s);
	vec_foreach (const struct mail *, m, &mailing.mails)
		all = arena_printf(s->a, "%s%s;", all, m->to);
	return all;
}

static void mail_and_contact_of_a_team_skip_people_without_access(void **state)
{
	struct scene *s = *state;
	const char *api = portal_prepare(s);
	const char *list = arena_printf(s->a, PUBLISHER "/subscriptions?apiId=%s", api);

	member_sign_in(s, "ann");
	const char *app =
		text_of(ask(s, "POST", STORE "/applications",
				"{'name':'till','owner':'group:sales','contact':'Ann@example.com'}")
				.json,
			"applicationId");

	subscribe(s, app, api, "Gold");
	member_sign_in(s, "bob");
	subscribe(s, app, put_running(s, "Stock", "v1", ""), "Gold");
	as("admin", ROLE_ADMIN);
	assert_string_equal(
		suspension_recipients(s, "group:sales"), "ann@example.com;bob@example.com;");
	assert_non_null(strstr(ask(s, "GET", list, NULL).text, "Ann@"));

	groups_record(s, "ann", "lab");
	assert_string_equal(suspension_recipients(s, "group:sales"), "bob@example.com;");
	assert_int_equal(compose_in_state(s, "DEPRECATED"), 1);
	assert_string_equal(((struct mail *)mailing.mails.at[0])->to, "bob@example.com");
	assert_null(strstr(ask(s, "GET", list, NULL).text, "Ann@"));
	assert_non_null(strstr(ask(s, "GET", list, NULL).text, "\"lacksRecipient\":false"));

	ask(s, "POST", "/api/portal/v1/customers/suspend", "{'owner':'bob','reason':'has left'}");
	assert_string_equal(suspension_recipients(s, "group:sales"), "");
	assert_string_equal(suspension_recipients(s, "bob"), "bob@example.com;");
	assert_non_null(strstr(ask(s, "GET", list, NULL).text, "\"lacksRecipient\":true"));

	ask(s, "POST",
		arena_printf(s->a,
			"/api/am/admin/v0.16/applications/%s/change-owner?owner=pat&keepCredentials=true",
			app),
		NULL);
	assert_non_null(strstr(ask(s, "GET", list, NULL).text, "\"contact\":\"pat@example.com\""));
}

static void request_goes_to_the_publishers_of_its_namespace(void **state)
{
	struct scene *s = *state;
	const char *api = portal_prepare(s);

	user_put(s, "sam", "https://id", "team','groups':'[\\'team\\']");
	config_put(s, MAIL_SETTINGS, SERVER ",'requestsTo':'desk@example.com'");
	config_put(s, "portal-people", "'namespacePublishers':'team=hr'");
	requests_add(s, api, "cus", 1);
	assert_int_equal(compose(s), 1);
	config_put(s, "portal-people", "'namespacePublishers':'team=shop'");
	requests_add(s, api, "cus", 1);
	assert_int_equal(compose(s), 2);
	assert_string_equal(((struct mail *)mailing.mails.at[1])->to, "sam@example.com");
	as("admin", ROLE_ADMIN);
	assert_int_equal(ask(s, "POST", "/api/portal/v1/customers/suspend",
				 "{'owner':'sam','reason':'has left'}")
				 .status,
		204);
	requests_add(s, api, "cus", 1);
	assert_int_equal(compose(s), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(long_quota_is_mailed_once_at_each_level_of_a_period),
		SCENE_TEST(a_shared_quota_is_mailed_once_for_all_apis),
		SCENE_TEST(a_quota_of_cost_is_mailed_with_its_unit),
		SCENE_TEST(expiry_is_mailed_once_a_week_before),
		SCENE_TEST(suspension_of_a_team_is_mailed_to_those_who_subscribed),
		SCENE_TEST(mail_and_contact_of_a_team_skip_people_without_access),
		SCENE_TEST(request_goes_to_present_publishers_only),
		SCENE_TEST(accounts_cause_few_mails_a_day),
		SCENE_TEST(deprecation_is_mailed_once_to_each_owner_and_few_times_a_day),
		SCENE_TEST(invalid_settings_are_named_and_send_nothing),
		SCENE_TEST(subject_adds_no_header_and_no_encoded_word),
		SCENE_TEST(request_goes_to_the_publishers_of_its_namespace),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
