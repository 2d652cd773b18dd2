/* The subscribers of a deleted API, when an API of that name and title runs again. */
#include "tests/unit/portal/rest/identity.h"

#define FOR_HR ",'visibility':'roles','roles':['hr']"
#define APPROVAL ",'approval':true"
#define PLAN ",'plans':[{'name':'Unlimited'}]"
#define APPROVAL_PLAN ",'plans':[{'name':'Unlimited','approval':true}]"
#define CUSTOMER_PLAN ",'plans':[{'name':'Unlimited','customers':true}]"

static void config_put(struct scene *s, const char *name, const char *data)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s',"
		       "'labels':{'app.kubernetes.io/part-of':'apim.wso2.com'}},'data':{%s}}",
		       name, data));
}

/* Records a sign-in with one group. */
static void user_put(struct scene *s, const char *user, const char *group)
{
	config_put(s, "portal-people",
		"'issuer':'https://id','clientId':'portal','publishers':'makers',"
		"'subscribers':'staff\\nhr','customers':'buyers','defaultRole':'none'");
	config_put(s, arena_printf(s->a, "portal-user-%.32s", sha256_hex(s->a, user, strlen(user))),
		arena_printf(s->a, "'user':'%s','issuer':'https://id','groups':'[\\\"%s\\\"]'",
			user, group));
}

static const char *status_of(struct scene *s, struct subscriber who)
{
	return text_of(subscription_ask(s, "GET", who).json, "status");
}

static struct subscriber active_subscriber(struct scene *s, const char *owner, const char *api)
{
	const struct subscriber who = subscriber_new(s, owner, api);

	if (str_eq(status_of(s, who), "ON_HOLD"))
		subscription_act(s, "unblock", who);
	return who;
}

static void a_subscription_returns_only_if_the_new_api_is_for_its_owner(void **state UNUSED)
{
	static const struct {
		const char *group; /* of the owner */
		const char *before, *after;
		bool returns;
	} cases[] = {
		{ "staff", "", "", true },
		{ "staff", "", FOR_HR, false },
		{ "hr", "", FOR_HR, true },
		{ "makers", "", FOR_HR, true },
		{ "gone", "", "", false },
		{ "staff", "", ",'state':'DEPRECATED'", true },
		{ "staff", "", ",'state':'CREATED'", false },
		{ "buyers", CUSTOMER_PLAN, CUSTOMER_PLAN, true },
		{ "buyers", CUSTOMER_PLAN, PLAN, false },
		{ "staff", "", APPROVAL, false },
		{ "staff", APPROVAL, APPROVAL, true },
		{ "staff", PLAN, APPROVAL_PLAN, false },
		{ "staff", APPROVAL_PLAN, APPROVAL_PLAN, true },
		{ "staff", APPROVAL_PLAN, APPROVAL, true },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		void *scene;

		scene_begin(&scene);
		struct scene *s = scene;

		user_put(s, "ann", cases[i].group);
		const struct subscriber ann =
			active_subscriber(s, "ann", deploy(s, "prod", "v1", cases[i].before));
		const struct json *key = key_new(s, ann);

		document_delete(s, "prod", "pay");
		deploy(s, "prod", "v1", cases[i].after);
		if (!str_eq(status_of(s, ann), cases[i].returns ? "UNBLOCKED" : "ON_HOLD") ||
			is_revoked(s, key) == cases[i].returns)
			fail_msg("case %zu: the subscription is %s", i, status_of(s, ann));
		scene_end(&scene);
	}
}

static void a_publisher_has_the_last_word_on_any_number_of_subscribers(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	struct subscriber all[40];

	for (size_t i = 0; i < ARRAY_LEN(all); i++)
		all[i] = subscriber_new(s, arena_printf(s->a, "user%zu", i), id);
	deploy(s, "prod", "v1", FOR_HR); /* the portal has missed the deletion */
	for (size_t i = 0; i < ARRAY_LEN(all); i++)
		assert_string_equal(status_of(s, all[i]), "ON_HOLD");
	subscription_act(s, "unblock", all[0]);
	api_keeps_uid = true;
	deploy(s, "prod", "v2", FOR_HR APPROVAL);
	api_keeps_uid = false;
	assert_string_equal(opens(s, all[0]), "prod/pay");
}

static void neither_an_edit_nor_a_restore_holds_a_subscription(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", deploy(s, "prod", "v1", ""));
	const struct json *key = key_new(s, ann);

	api_keeps_uid = true;
	deploy(s, "prod", "v1", FOR_HR APPROVAL_PLAN);
	api_keeps_uid = false;
	deploy(s, "prod", "v1", FOR_HR APPROVAL_PLAN);
	assert_string_equal(status_of(s, ann), "UNBLOCKED");
	assert_false(is_revoked(s, key));
}

static void a_document_is_also_reviewed_if_a_later_edit_brings_it_back(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", deploy(s, "prod", "v1", ""));

	document_delete(s, "prod", "pay");
	document_put(s, "prod", "pay", "'title':'Menu','version':'v1','context':'/menu'" APPROVAL);
	settle(s);
	api_keeps_uid = true;
	deploy(s, "prod", "v1", APPROVAL);
	api_keeps_uid = false;
	assert_string_equal(status_of(s, ann), "ON_HOLD");
}

static void a_key_keeps_working_at_its_other_apis(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", deploy(s, "prod", "v1", ""));

	subscription_make(s, ann.application, deploy(s, "staging", "v1", ""));
	const struct json *key = key_new(s, ann);

	document_delete(s, "prod", "pay");
	deploy(s, "prod", "v1", APPROVAL);
	assert_string_equal(status_of(s, ann), "ON_HOLD");
	assert_false(is_revoked(s, key));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_subscription_returns_only_if_the_new_api_is_for_its_owner),
		SCENE_TEST(a_publisher_has_the_last_word_on_any_number_of_subscribers),
		SCENE_TEST(neither_an_edit_nor_a_restore_holds_a_subscription),
		SCENE_TEST(a_document_is_also_reviewed_if_a_later_edit_brings_it_back),
		SCENE_TEST(a_key_keeps_working_at_its_other_apis),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
