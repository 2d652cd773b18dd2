/* Deleting a Security closes its file, for an API with its own pods and for a member. */
#include "api-svc/inputs/securities.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/world.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define COMPANY "{'type':'jwt','entries':[{'issuer':'company','jwksURL':'https://keys'}]}"

static struct served *api_new(struct arena *a, bool is_member)
{
	struct served *s = sharing_new(a);
	const char *text = json_text(a, json_format(a, COMPANY));

	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'default-security-jwt-security'},"
			"'data':{'security.json':'%s'}}",
			base64_encode(a, text, strlen(text))));
	served_spec(s, is_member ? "{'sharedGateway':'team'}" : "{}");
	served_document(s, "v1", "x-wso2-disable-security: false");
	return s;
}

static struct served *api_protected(struct arena *a, bool is_member)
{
	struct served *s = api_new(a, is_member);

	sharing_protect(s);
	sharing_put_security(s, "login", SHARING_JWT("mallory"));
	sharing_put_security(s, "keys", SHARING_KEYS("hash-of-ann"));
	sharing_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

/* Returns the file of a Security that the gateway's pods mount. */
static const char *file_of(struct served *s, const char *security)
{
	struct arena *a = s->arena;
	const struct json *copy =
		served_get(s, KIND_SECRET, arena_printf(a, "store-credentials-%s", security));

	if (json_path(served_get(s, KIND_API, "store"), "spec", "sharedGateway", NULL))
		return sharing_file(s, "team", arena_printf(a, "store_%s.json", security));
	if (copy)
		return data_entry(a, copy, SECURITY_POLICY_KEY, NULL);
	return data_entry(a, served_get(s, KIND_SECRET, "store-deny-lists"),
		arena_printf(a, "%s.json", security), NULL);
}

static bool file_has(struct served *s, const char *security, const char *text)
{
	const char *file = file_of(s, security);

	assert_non_null(file);
	return strstr(file, text) != NULL;
}

static void policy_delete(struct served *s, const char *ns, const char *security)
{
	memory_delete(&s->memory, KIND_SECRET, ns, security_policy_name(s->arena, security));
	sharing_step(s);
	sharing_step(s);
}

static void deleting_ends_the_credentials_and_creating_restores_them(void **state UNUSED)
{
	for (int i = 0; i < 4; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = api_protected(a, i % 2);

		if (i >= 2)
			served_spec(s, SHARING_TYPO);
		policy_delete(s, "shop", "login");
		assert_true(file_has(s, "login", SECURITY_DELETED));
		assert_true(file_has(s, "login", "mallory"));
		assert_false(file_has(s, "login", "https://keys"));
		assert_true(file_has(s, "keys", "hash-of-ann"));

		policy_delete(s, "shop", "keys");
		assert_true(file_has(s, "keys", SECURITY_DELETED));
		assert_false(file_has(s, "keys", "hash-of-ann"));
		const char *closed = file_of(s, "keys");

		sharing_step(s);
		assert_string_equal(file_of(s, "keys"), closed);

		sharing_put_security(s, "login", SHARING_JWT("mallory"));
		sharing_put_security(s, "keys", SHARING_KEYS("hash-of-ann"));
		sharing_step(s);
		assert_false(file_has(s, "login", SECURITY_DELETED));
		assert_true(file_has(s, "keys", "hash-of-ann"));
	}
}

static void a_security_whose_secret_is_lost_is_not_closed(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = api_protected(a, is_member);

		served_put(s, "Security", "login", "'spec':{'type':'JWT'}");
		served_put(s, "Security", "keys", "'spec':{'type':'apiKey'}");
		policy_delete(s, "shop", "login");
		policy_delete(s, "shop", "keys");
		assert_true(file_has(s, "login", "https://keys"));
		assert_true(file_has(s, "keys", "hash-of-ann"));
	}
}

static void no_failed_call_closes_a_security(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct msg wake = { .ref = { KIND_API, "shop", "store" }, .cause = "test" };
	struct served *s = api_protected(a, false);

	served_put(s, "Security", "login", "'spec':{'type':'JWT'}");
	policy_delete(s, "shop", "login");
	for (unsigned int i = 1; s->memory.calls >= s->memory.fail_call; i++) {
		s->memory.fail_call = s->memory.calls + i;
		(void)runtime_reconcile(&s->rt, a, &wake, 1);
		assert_true(file_has(s, "login", "https://keys"));
		assert_true(file_has(s, "keys", "hash-of-ann"));
	}
}

static void a_teams_default_is_never_replaced_by_the_installations(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = api_new(a, is_member);

		sharing_put_security(s, DEFAULT_SECURITY, SHARING_JWT("mallory"));
		sharing_settle(s);
		policy_delete(s, "shop", DEFAULT_SECURITY);
		sharing_settle(s);
		assert_true(file_has(s, DEFAULT_SECURITY, SECURITY_DELETED));
		served_says(s, "ResolvedRefs", "store-deny-lists " ANNOTATION_OWN_DEFAULT "-");

		/* This is the remedy that the message names. */
		struct json *secret = json_dup(a, served_get(s, KIND_SECRET, "store-deny-lists"));

		json_remove(json_sub(a, json_sub(a, secret, "metadata"), "annotations"),
			ANNOTATION_OWN_DEFAULT);
		store_slot(&s->memory.store, ref_of(secret))->json = secret;
		sharing_settle(s);
		served_says(s, "Ready", "True");
		assert_true(file_has(s, DEFAULT_SECURITY, "company"));
	}
}

static void deny_lists_delete(struct served *s)
{
	memory_delete(&s->memory, KIND_SECRET, "shop", "store-deny-lists");
}

static void a_security_stays_closed_if_the_deny_lists_are_deleted_too(void **state UNUSED)
{
	for (int i = 0; i < 8; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = api_protected(a, i & 1);

		/* The spec then no longer names the Security, but the pods still trust it. */
		if (i & 2)
			served_spec(s, i & 1 ? "{'sharedGateway':'team','security':['absent']}"
					     : "{'security':['absent']}");
		if (i & 4)
			policy_delete(s, "shop", "login");
		deny_lists_delete(s);
		policy_delete(s, "shop", "login");
		assert_true(file_has(s, "login", SECURITY_DELETED));
		sharing_put_security(s, "login", SHARING_JWT("mallory"));
		sharing_step(s);
		assert_true(file_has(s, "login", "https://keys"));
	}
}

static void deleting_the_deny_lists_does_not_bring_the_installations_default(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = api_new(a, is_member);

		sharing_put_security(s, DEFAULT_SECURITY, SHARING_JWT("mallory"));
		sharing_settle(s);
		policy_delete(s, "shop", DEFAULT_SECURITY);
		deny_lists_delete(s);
		if (is_member) {
			sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
			assert_true(file_has(s, DEFAULT_SECURITY, SECURITY_DELETED));
		}
		sharing_settle(s);
		assert_true(file_has(s, DEFAULT_SECURITY, SECURITY_DELETED));
		served_says(s, "ResolvedRefs", "store-deny-lists " ANNOTATION_OWN_DEFAULT "-");
	}
}

static void a_later_member_reports_that_the_shared_default_is_closed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_new(a, true);

	sharing_put_security(s, DEFAULT_SECURITY, SHARING_JWT("mallory"));
	sharing_settle(s);
	policy_delete(s, "shop", DEFAULT_SECURITY);
	sharing_put_security(s, "login", SHARING_JWT("mallory"));
	sharing_add_member(s, "later", "/later");
	served_put(s, "API", "other",
		"'spec':{'sharedGateway':'team','basePath':'/other','security':['login'],"
		"'definition':{'configmapName':'doc'}}");
	sharing_settle(s);
	sharing_says(s, KIND_API, "later", "ResolvedRefs", "its member \"store\" still uses");
	sharing_says(s, KIND_API, "other", "ResolvedRefs", "True");

	served_spec(s, "{'security':['login']}");
	sharing_settle(s);
	sharing_settle(s);
	sharing_says(s, KIND_API, "later", "Ready", "True");
	sharing_assert_file(s, "team", "later_" DEFAULT_SECURITY ".json", "company");
}

static void removing_the_operator_closes_nothing(void **state UNUSED)
{
	for (int i = 0; i < 6; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = api_new(a, i % 2);

		sharing_settle(s);
		if (i / 2 == 1)
			memory_delete(
				&s->memory, KIND_CONFIG_MAP, "wso2-system", "controller-config");
		if (i / 2 == 2)
			memory_put(&s->memory,
				"{'kind':'Namespace','metadata':{'namespace':'wso2-system','name':'wso2-system',"
				"'deletionTimestamp':'2026-01-01T00:00:00Z'}}");
		policy_delete(s, "wso2-system", DEFAULT_SECURITY);
		assert_int_equal(file_has(s, DEFAULT_SECURITY, SECURITY_DELETED), i < 2);
	}
}

static void the_largest_lists_are_closed_if_the_secret_cannot_hold_all(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_new(a, false);

	served_spec(s, "{'security':['s0','s1','s2','s3','s4','s5']}");
	for (int i = 0; i < 6; i++)
		sharing_put_security(s, arena_printf(a, "s%d", i),
			arena_printf(a, SHARING_JWT("%0*d"), 180000 + 10 * i, 0));
	sharing_settle(s);
	for (int i = 0; i < 6; i++)
		assert_int_equal(
			file_has(s, arena_printf(a, "s%d", i), SECURITY_DENY_TOO_LARGE), i == 5);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(deleting_ends_the_credentials_and_creating_restores_them),
		cmocka_unit_test(a_security_whose_secret_is_lost_is_not_closed),
		cmocka_unit_test(no_failed_call_closes_a_security),
		cmocka_unit_test(a_teams_default_is_never_replaced_by_the_installations),
		cmocka_unit_test(a_security_stays_closed_if_the_deny_lists_are_deleted_too),
		cmocka_unit_test(deleting_the_deny_lists_does_not_bring_the_installations_default),
		cmocka_unit_test(a_later_member_reports_that_the_shared_default_is_closed),
		cmocka_unit_test(removing_the_operator_closes_nothing),
		cmocka_unit_test(the_largest_lists_are_closed_if_the_secret_cannot_hold_all),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
