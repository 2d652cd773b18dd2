/* A shared key reaches pods as a password does, and never leaves its namespace. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define FIRST "Zmlyc3Qta2V5LTAxMjM0NTY3ODktMDEyMzQ1Njc4OS0w"
#define SECOND "c2Vjb25kLWtleS0wMTIzNDU2Nzg5LTAxMjM0NTY3ODkt"
#define SHARED(key) "{'type':'jwt','entries':[{'sharedKey':'env/KEY','key':'" key "'}]}"

static void protect(struct served *s)
{
	sharing_put_security(s, "login", SHARED(FIRST));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_spec(s, "{'security':['login']}");
}

static bool copy_has(struct served *s, const char *key)
{
	const char *text = data_entry(s->arena,
		served_get(s, KIND_SECRET, "store-credentials-login"), "security.json", NULL);

	return text && strstr(text, key);
}

static void a_key_is_replaced_in_place_even_during_an_invalid_edit(void **state)
{
	struct served *s = served_new(*state);

	protect(s);
	served_settle(s);
	served_says(s, "Ready", "True");
	served_assert_has(s, served_template(s), "store-credentials-login");
	assert_true(copy_has(s, FIRST));
	assert_non_null(strstr(served_stage(s), "env/KEY"));
	assert_null(strstr(served_stage(s), FIRST));
	const char *template = json_canonical(s->arena, served_template(s));

	served_spec(s, SHARING_TYPO);
	sharing_put_security(s, "login", SHARED(SECOND));
	served_reconcile(s);
	assert_true(copy_has(s, SECOND));
	assert_string_equal(json_canonical(s->arena, served_template(s)), template);
}

static void a_withdrawn_key_leaves_the_copy_and_changes_no_setting(void **state)
{
	struct served *s = served_new(*state);

	protect(s);
	served_settle(s);
	const char *stage = served_stage(s);

	sharing_put_security(s, "login", "{'type':'jwt','entries':[{'sharedKey':'env/KEY'}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_false(copy_has(s, FIRST));
	assert_string_equal(served_stage(s), stage);
}

static void a_members_key_is_packed_and_replaced(void **state)
{
	struct served *s = sharing_with_member(*state);

	protect(s);
	sharing_settle(s);
	served_says(s, "Ready", "True");
	sharing_assert_file(s, "team", "store_login.json", FIRST);
	served_spec(s, SHARING_TYPO);
	sharing_put_security(s, "login", SHARED(SECOND));
	sharing_settle(s);
	sharing_assert_file(s, "team", "store_login.json", SECOND);
}

static void added_key_check(struct served *s, void (*settle)(struct served *s))
{
	protect(s);
	settle(s);
	served_spec(s, SHARING_TYPO);
	settle(s);
	served_says(s, "KeysAvailable", "absent");
	sharing_put_security(s, "login",
		"{'type':'jwt','entries':[{'sharedKey':'env/KEY','key':'" FIRST
		"'},{'sharedKey':'env/NEXT','key':'" SECOND "'}]}");
	settle(s);
	served_says(s, "KeysAvailable",
		"False SharedKeyPending: the gateway refuses tokens of the new shared key env/NEXT of Security \"login\"");
	served_spec(s, "{'operations':[]}");
	settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "KeysAvailable", "absent");
}

static void a_key_that_an_invalid_edit_holds_back_is_reported(void **state)
{
	added_key_check(served_new(*state), served_settle);
}

static void a_member_reports_a_key_that_is_held_back(void **state)
{
	added_key_check(sharing_with_member(*state), sharing_settle);
}

/* security-svc never writes such a Secret, so this is the second line of defence. */
static struct served *with_operators_key(struct arena *a, const char *security)
{
	struct served *s = served_new(a);
	const char *text = json_text(a, json_format(a, SHARED(FIRST)));

	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'%s-security'},'data':{'security.json':'%s'}}",
			security, base64_encode(a, text, strlen(text))));
	served_document(s, "v1", "x-wso2-disable-security: false");
	return s;
}

static void no_key_of_the_operators_namespace_is_used(void **state)
{
	struct served *s = with_operators_key(*state, "default-security-jwt");

	served_reconcile(s);
	served_says(s, "Ready",
		"jwt with a sharedKey: credentials cannot be used from another namespace");
	assert_null(served_get(s, KIND_SECRET, "store-credentials-default-security-jwt"));

	s = with_operators_key(*state, "company");
	sharing_put_policy(s, "{'overrides':{'security':['company']}}");
	served_reconcile(s);
	served_says(s, "Ready", "which is of type jwt with a sharedKey");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_key_is_replaced_in_place_even_during_an_invalid_edit),
		WITH_ARENA(a_withdrawn_key_leaves_the_copy_and_changes_no_setting),
		WITH_ARENA(a_members_key_is_packed_and_replaced),
		WITH_ARENA(a_key_that_an_invalid_edit_holds_back_is_reported),
		WITH_ARENA(a_member_reports_a_key_that_is_held_back),
		WITH_ARENA(no_key_of_the_operators_namespace_is_used),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
