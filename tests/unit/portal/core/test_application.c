/* Applications: their object and back, and client ids that name them. */
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "tests/support/unit.h"

static const char uuid[] = "0f5e1c1e-9b6d-4c0a-8d53-7a54f1f0a9ff";

static void client_id_names_application_and_type(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *production = client_id(a, uuid, KEY_PRODUCTION);
	const char *sandbox = client_id(a, uuid, KEY_SANDBOX);
	const char *application;
	enum key_type type;

	(void)state;
	assert_int_equal(strlen(production), KEY_ID_CHARACTERS);
	assert_int_equal(production[KEY_ID_CHARACTERS - 1], 'a');
	assert_string_not_equal(production, sandbox);
	assert_true(client_id_parse(a, production, &application, &type));
	assert_string_equal(application, uuid);
	assert_int_equal(type, KEY_PRODUCTION);
	assert_true(client_id_parse(a, sandbox, &application, &type));
	assert_int_equal(type, KEY_SANDBOX);
}

/* Otherwise one client had several ids, and a revoked one would have another that is not. */
static void client_id_has_one_spelling(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *id = client_id(a, uuid, KEY_PRODUCTION);
	const char *application;
	enum key_type type;

	(void)state;
	for (size_t i = 0; i < KEY_ID_CHARACTERS; i++) {
		char *other = arena_dup(a, id);

		for (char c = ' '; c < 127; c++) {
			other[i] = c;
			if (c != id[i] && client_id_parse(a, other, &application, &type))
				assert_true(!str_eq(application, uuid) || type != KEY_PRODUCTION);
		}
	}
	assert_false(client_id_parse(a, "", &application, &type));
	assert_false(client_id_parse(a, NULL, &application, &type));
	assert_null(client_id(a, "not-a-uuid", KEY_PRODUCTION));
	assert_null(client_id(a, "0f5e1c1e-9b6d-1c0a-8d53-7a54f1f0a9ff", KEY_PRODUCTION));
}

static void object_and_back_is_the_same(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *object = json_format(a,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication',"
		"'metadata':{'namespace':'wso2','name':%s},'spec':{'owner':'admin',"
		"'name':'default-apictl-app','number':2,'policy':'Unlimited','description':'',"
		"'tokenType':'JWT','keys':[{'type':'SANDBOX','generation':3,"
		"'secrets':[{'generation':3,'issued':1700000000,'expires':0}],"
		"'validitySeconds':60,'callbackUrl':'',"
		"'revokedBefore':5}],'apiKeys':[{'id':'k1','type':'PRODUCTION',"
		"'issued':1,'expires':0}],'subscriptions':[{'id':'s1','api':'a1',"
		"'policy':'Gold','status':'BLOCKED','since':7}]}}",
		uuid);
	struct application app;

	(void)state;
	application_decode(a, object, &app);
	assert_true(app.keys[KEY_SANDBOX].exists);
	assert_false(app.keys[KEY_PRODUCTION].exists);
	assert_string_equal(application_subscription(&app, "a1")->policy, "Gold");
	assert_null(application_subscription(&app, "a2"));
	assert_string_equal(
		json_canonical(a, application_json(a, &app, "wso2")), json_canonical(a, object));
}

static void blocked_subscription_lets_nothing_through(void **state)
{
	struct subscription s = { .status = "PROD_ONLY_BLOCKED" };

	(void)state;
	assert_true(subscription_is_active(&s, KEY_SANDBOX));
	assert_false(subscription_is_active(&s, KEY_PRODUCTION));
	s.status = "ON_HOLD";
	assert_false(subscription_is_active(&s, KEY_SANDBOX));
	s.status = "UNBLOCKED";
	assert_true(subscription_is_active(&s, KEY_PRODUCTION));
}

static void key_of_an_earlier_version_keeps_both_secrets(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct key_secret expected[] = { { 2, 0, 100 + SECRET_GRACE_S, { 0 } },
		{ 3, 100, 0, { 0 } } };
	struct application app;

	(void)state;
	application_decode(a,
		json_format(
			a, "{'spec':{'keys':[{'type':'SANDBOX','generation':3,'changed':100}]}}"),
		&app);
	assert_int_equal(app.keys[KEY_SANDBOX].n_secrets, 2);
	assert_memory_equal(app.keys[KEY_SANDBOX].secrets, expected, sizeof(expected));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(client_id_names_application_and_type),
		cmocka_unit_test(client_id_has_one_spelling),
		cmocka_unit_test(object_and_back_is_the_same),
		cmocka_unit_test(blocked_subscription_lets_nothing_through),
		cmocka_unit_test(key_of_an_earlier_version_keeps_both_secrets),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
