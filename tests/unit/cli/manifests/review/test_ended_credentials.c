/* `apictl check -A` lists the tokens that will end with their Security or its shared key. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/review.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define LOGIN(rules) "{'type':'jwt','entries':[{'issuer':'i','jwksURL':'https://keys'," rules "}]}"
#define SHOP "'audience':'shop','claims':{'azp':['web','kiosk']}"

static struct served *api_served(struct arena *a)
{
	struct served *s = sharing_new(a);

	served_spec(s, "{'security':['login']}");
	served_document(s, "v1", "x-wso2-disable-security: false");
	sharing_put_security(s, "login", LOGIN(SHOP));
	sharing_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

static void a_shared_key_without_its_secret_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	served_put(s, "Security", "app",
		"'spec':{'type':'JWT','sharedKey':{'secret':'env','entry':'KEY'}}");
	review_assert_lacks(s, "the tokens of its key");
	sharing_put_security(s, "app", "{'type':'jwt','entries':[{'sharedKey':'env/KEY'}]}");
	review_assert_has(s, "spec.sharedKey: Secret \"env\" is missing, so the tokens of its key");
	served_put(s, "Secret", "env", "'data':{}");
	review_assert_lacks(s, "the tokens of its key");
}

static void an_edit_that_has_not_reached_an_invalid_api_is_listed(void **state UNUSED)
{
	static const char *const edits[] = { LOGIN("'audience':'shop','claims':{'azp':['web']}"),
		LOGIN("'audience':'other','claims':{'azp':['web','kiosk']}") };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_served(a);

	sharing_put_security(s, "login", edits[0]);
	review_assert_lacks(s, "to satisfy both");
	sharing_put_security(s, "login", LOGIN(SHOP));
	served_spec(s, "{'security':['login'],'operations':[{'match':'typo','open':true}]}");
	review_assert_lacks(s, "to satisfy both");
	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		sharing_put_security(s, "login", edits[i]);
		review_assert_has(s, "Security \"login\" has another audience or other claims");
	}
}

static void a_deleted_security_without_a_closed_file_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_served(a);

	memory_delete(&s->memory, KIND_SECRET, "shop", "login-security");
	review_assert_lacks(s, "deleted Security");
	memory_delete(&s->memory, KIND_SECRET, "shop", "store-deny-lists");
	review_assert_has(s, "deleted Security \"login\"");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_shared_key_without_its_secret_is_listed),
		cmocka_unit_test(an_edit_that_has_not_reached_an_invalid_api_is_listed),
		cmocka_unit_test(a_deleted_security_without_a_closed_file_is_listed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
