/* The field sharedKey: which bytes become the key, and what is refused. */
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "security-svc/security.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define KEY "0123456789abcdef0123456789abcdef"
#define TEXT "type: JWT, sharedKey: {secret: env, entry: KEY}"
#define BASE64 "type: JWT, sharedKey: {secret: env, entry: KEY, base64: true}"
#define ED25519_DER "MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE="

static struct plan *reconciled(
	struct arena *a, const char *ns, const char *spec, const char *stored)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		arena_printf(a, "kind: Security\nmetadata: {name: s, namespace: %s}\nspec: {%s}\n",
			ns, spec));
	test_world_add(t,
		arena_printf(a,
			"kind: Secret\nmetadata: {name: env, namespace: %s}\ndata: {KEY: '%s'}\n",
			ns, base64_encode(a, stored, strlen(stored))));
	test_world_root(t, KIND_SECURITY, ns, "s");
	return test_world_run(t, security_needs, security_reconcile);
}

static const char *key_of(struct arena *a, const char *spec, const char *stored)
{
	const char *text = data_entry(a,
		test_applied(reconciled(a, "n", spec, stored), KIND_SECRET, "s-security"),
		SECURITY_POLICY_KEY, NULL);
	struct security_policy policy;
	struct err err;

	assert_non_null(text);
	assert_true(security_policy_read(a, text, strlen(text), &policy, &err));
	const struct security_policy_entry *e = policy.entries.at[0];

	assert_null(e->jwks_url);
	return e->key;
}

static void the_key_is_the_exact_bytes_unless_base64_is_set(void **state)
{
	static const char *const cases[][3] = {
		{ TEXT, KEY, "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=" },
		{ TEXT ", issuer: 'https://shop.example'", KEY,
			"MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=" },
		{ TEXT, KEY "\n", "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWYK" },
		{ BASE64, KEY KEY, KEY KEY },
		{ BASE64, KEY "\n" KEY "\n", KEY KEY },
		{ BASE64, KEY "+/+/+/+/+/8=", KEY "+/+/+/+/+/8=" },
		{ BASE64, KEY "-_-_-_-_-_8", KEY "+/+/+/+/+/8=" },
		{ BASE64, KEY KEY "zz", KEY KEY "zw==" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_string_equal(key_of(*state, cases[i][0], cases[i][1]), cases[i][2]);
}

static void assert_status_has(struct arena *a, const struct plan *p, const char *text)
{
	const char *status = arena_printf(
		a, "%s %s", json_text(a, p->status), plan_condition_get(p, "Accepted")->message);

	if (!strstr(status, text) || strstr(status, "0123456789abcdef"))
		fail_msg("expected %s and no key in %s", text, status);
}

static void an_unfit_key_is_refused_without_being_quoted(void **state)
{
	static const char *const cases[][3] = {
		{ TEXT, "0123456789abcdef0123456789abcde", "less than 32 bytes" },
		{ TEXT, "", "less than 32 bytes" },
		{ BASE64, KEY, "less than 32 bytes" },
		{ BASE64, KEY KEY "!!!!", "has no base64" },
		{ BASE64, KEY KEY "z", "has no base64" },
		{ TEXT, "-----BEGIN PUBLIC KEY-----\n" ED25519_DER, "never used as a shared key" },
		{ TEXT, ED25519_DER, "never used as a shared key" },
		{ BASE64, ED25519_DER, "never used as a shared key" },
		{ "type: JWT, sharedKey: {secret: env, entry: OTHER}", KEY, "has no entry" },
		{ "type: JWT, sharedKey: {secret: other, entry: KEY}", KEY, "not found" },
		{ "type: JWT, sharedKey: {secret: env}", KEY, "spec.sharedKey.entry" },
		{ "type: JWT, sharedKey: {secret: env, entry: " KEY "=}", KEY, "as in JWT_SECRET" },
		{ "type: JWT, sharedKey: " KEY, KEY, "store the key in a Secret" },
		{ TEXT ", certificate: c", KEY, "cannot be combined with certificate" },
		{ TEXT ", jwksURL: 'https://keys'", KEY, "cannot be combined with jwksURL" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct plan *p = reconciled(*state, "n", cases[i][0], cases[i][1]);

		assert_status_has(*state, p, cases[i][2]);
		assert_null(plan_apply_find(p, KIND_SECRET, "s-security"));
	}
}

static void a_final_line_break_gets_a_warning(void **state)
{
	assert_status_has(
		*state, reconciled(*state, "n", TEXT, KEY "\n"), "ends with a line break");
}

static void the_operators_namespace_has_no_shared_key(void **state)
{
	const struct plan *p = reconciled(*state, "wso2-system", TEXT, KEY);

	assert_status_has(*state, p, "not allowed in the operator's namespace");
	assert_null(plan_apply_find(p, KIND_SECRET, "s-security"));
}

#define OLD "b2xk"
#define NEW KEY KEY
#define REF(entry) "{sharedKey: {secret: env, entry: " #entry "}}"
#define BOTH "securityConfig: [" REF(A) ", " REF(B) "]"
#define MISTAKE ", deny: [{values: [a]}]"

/* Reconciles a Security whose last valid version has the key OLD in entries A and B, and returns
 * both keys afterwards. `data` is that of the user's Secret, or NULL if it is missing. */
static const char *keys_after(struct arena *a, const char *spec, const char *data)
{
	const char *text = json_text(a,
		json_format(a,
			"{'type':'jwt','entries':[{'sharedKey':'env/A','key':%s},{'sharedKey':'env/B','key':%s}]}",
			OLD, OLD));
	struct test_world *t = test_world_new(a);
	struct security_policy policy;
	struct err err;

	test_world_add(t,
		arena_printf(a,
			"kind: Security\nmetadata: {name: s, namespace: n}\nspec: {%s}\n"
			"status: {children: [{kind: Secret, name: s-security, version: a, state: '', applied: b}]}\n",
			spec));
	test_world_add(t,
		arena_printf(a,
			"kind: Secret\nmetadata: {name: s-security, namespace: n}\ndata: {security.json: %s}\n",
			base64_encode(a, text, strlen(text))));
	if (data)
		test_world_add(t,
			arena_printf(a,
				"kind: Secret\nmetadata: {name: env, namespace: n}\ndata: {%s}\n",
				data));
	test_world_root(t, KIND_SECURITY, "n", "s");
	const struct plan *p = test_world_run(t, security_needs, security_reconcile);

	text = data_entry(a, test_applied(p, KIND_SECRET, "s-security"), SECURITY_POLICY_KEY, NULL);
	assert_true(security_policy_read(a, text, strlen(text), &policy, &err));
	assert_int_equal(policy.entries.n, 2);
	const struct security_policy_entry *first = policy.entries.at[0];
	const struct security_policy_entry *second = policy.entries.at[1];

	return arena_printf(
		a, "%s %s", first->key ? first->key : "none", second->key ? second->key : "none");
}

static void keys_follow_their_secret_while_the_security_is_not_ready(void **state)
{
	static const char *const cases[][3] = {
		{ "type: JWT, " BOTH, "B: " NEW, "none " NEW },
		{ "type: JWT, " BOTH, "A: c2hvcnQ=, B: " NEW, "none " NEW },
		{ "type: JWT, " BOTH, "", "none none" },
		{ "type: JWT, " BOTH MISTAKE, "A: " NEW ", B: " NEW, NEW " " NEW },
		{ "type: JWT, securityConfig: [" REF(A) "]", "B: " NEW, "none none" },
		{ "type: JWT, securityConfig: [" REF(B) "]" MISTAKE, "A: " NEW ", B: " NEW,
			"none " NEW },
		{ "type: JWT, sharedKey: {secret: env}", "A: " NEW ", B: " NEW, "none none" },
		{ "type: basic, credentials: missing", "A: " NEW ", B: " NEW, "none none" },
		{ "type: JTW, " BOTH, "B: " NEW, "none " NEW },
		{ "type: JWT, " BOTH, NULL, "none none" },
		{ "type: JWT, securityConfig: [" REF(B) "]", NULL, "none none" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_string_equal(keys_after(*state, cases[i][0], cases[i][1]), cases[i][2]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(the_key_is_the_exact_bytes_unless_base64_is_set),
		WITH_ARENA(an_unfit_key_is_refused_without_being_quoted),
		WITH_ARENA(a_final_line_break_gets_a_warning),
		WITH_ARENA(the_operators_namespace_has_no_shared_key),
		WITH_ARENA(keys_follow_their_secret_while_the_security_is_not_ready),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
