#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define ANNOTATION "apim.wso2.com/backend-secrets"

static const char *password_set(struct served *s, const char *base64)
{
	served_put(s, "Secret", "login",
		arena_printf(s->arena,
			"'data':{'api':'c3RvcmU=','backends':'aHR0cDovL2I=','username':'eA==','password':'%s'}",
			base64));
	served_spec(s, "{'backendSecrets':['login']}");
	served_settle(s);
	return meta_annotation(served_template(s), ANNOTATION);
}

static void only_new_data_replaces_the_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *first = password_set(s, "eA==");
	const struct json *template = served_template(s);

	memory_put(&s->memory,
		"{'kind':'Secret','metadata':{'namespace':'shop','name':'login','annotations':{'synced':'now'}}}");
	served_settle(s);
	assert_true(json_equal(template, served_template(s)));
	assert_string_not_equal(first, password_set(s, "eQ=="));
}

static void the_hash_does_not_follow_from_the_password_alone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *first = password_set(s, "eA==");

	memory_delete(&s->memory, KIND_SECRET, "shop", "login");
	assert_string_not_equal(first, password_set(s, "eA=="));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_new_data_replaces_the_pods),
		cmocka_unit_test(the_hash_does_not_follow_from_the_password_alone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
