/* The users of a Security that is not Ready. */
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

#define BOTH "securityConfig: [{credentials: ann}, {credentials: bob}]"
#define THREE "securityConfig: [{credentials: ann}, {credentials: bob}, {credentials: cat}]"
#define MISTAKE ", deny: [{values: [a]}]"
#define SEED "0123456789abcdef0123456789abcdef"

/* The passwords are NULL for a missing Secret. */
struct objects {
	const char *spec;
	const char *ann, *bob, *cat;
	const char *seed;
};

static const char *encoded(struct arena *a, const char *text)
{
	return base64_encode(a, text, strlen(text));
}

static void user_add(struct test_world *t, struct arena *a, const char *name, const char *password)
{
	if (password)
		test_world_add(t,
			arena_printf(a,
				"kind: Secret\nmetadata: {name: %s, namespace: n}\ndata: {username: '%s', password: '%s'}\n",
				name, encoded(a, name), encoded(a, password)));
}

/* Returns the policy after a reconcile. Only the first one, without `last`, must be Ready. */
static const char *policy_after(struct arena *a, struct objects o, const char *last)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		arena_printf(a,
			"kind: Security\nmetadata: {name: s, namespace: n}\nspec: {%s}\n"
			"status: {children: [{kind: Secret, name: s-security, version: a, state: '', applied: b}]}\n",
			o.spec));
	test_world_add(t,
		arena_printf(a,
			"kind: Secret\nmetadata: {name: apim-api-keys, namespace: wso2-system}\ndata: {key: '%s'}\n",
			encoded(a, o.seed ? o.seed : SEED)));
	if (last)
		test_world_add(t,
			arena_printf(a,
				"kind: Secret\nmetadata: {name: s-security, namespace: n}\ndata: {security.json: %s}\n",
				encoded(a, last)));
	user_add(t, a, "ann", o.ann);
	user_add(t, a, "bob", o.bob);
	user_add(t, a, "cat", o.cat);
	test_world_root(t, KIND_SECURITY, "n", "s");
	const struct plan *p = test_world_run(t, security_needs, security_reconcile);

	assert_int_equal(str_starts(test_condition(p, "Ready"), "True"), !last);
	return data_entry(a, test_applied(p, KIND_SECRET, "s-security"), SECURITY_POLICY_KEY, NULL);
}

static struct vec entries_of(struct arena *a, const char *text)
{
	struct security_policy policy;
	struct err err;

	assert_true(security_policy_read(a, text, strlen(text), &policy, &err));
	return policy.entries;
}

/* Returns a text such as "ann:old bob:new ". */
static const char *logins_of(struct arena *a, const char *policy)
{
	const struct vec entries = entries_of(a, policy);
	const char *text = "";

	vec_foreach (const struct security_policy_entry *, e, &entries) {
		const bool is_old = str_eq(e->password, security_password(a, "old"));

		assert_int_equal(!e->username, !e->password);
		if (e->username)
			text = arena_printf(
				a, "%s%s:%s ", text, e->username, is_old ? "old" : "new");
	}
	return text;
}

static void only_the_users_that_are_valid_now_are_published(void **state)
{
	static const char *const types[] = { "basic", "apiKey" };
	static const struct {
		struct objects objects;
		const char *logins;
	} cases[] = {
		{ { BOTH, .ann = "old" }, "ann:old " },
		{ { BOTH, .ann = "new" }, "ann:new " },
		{ { BOTH, .ann = "", .bob = "new" }, "bob:new " },
		{ { BOTH, .ann = "@sha256:{1}", .bob = "old" }, "bob:old " },
		{ { .spec = BOTH }, "" },
		{ { "credentials: bob", .ann = "old" }, "" },
		{ { "credentials: bob" MISTAKE, .ann = "old", .bob = "old" }, "bob:old " },
		{ { "securityConfig: ann", .ann = "old", .bob = "old" }, "" },
		{ { BOTH MISTAKE, .ann = "new", .bob = "old" }, "ann:new bob:old " },
		{ { THREE MISTAKE, .ann = "old", .bob = "old", .cat = "new" },
			"ann:old bob:old cat:new " },
	};
	struct arena *a = *state;

	for (size_t k = 0; k < ARRAY_LEN(types); k++) {
		const char *spec = arena_printf(a, "type: %s, " BOTH, types[k]);
		const char *first =
			policy_after(a, (struct objects){ spec, .ann = "old", .bob = "old" }, NULL);

		for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
			struct objects o = cases[i].objects;

			o.spec = arena_printf(a, "type: %s, %s", types[k], o.spec);
			const char *policy = policy_after(a, o, first);

			assert_string_equal(logins_of(a, policy), cases[i].logins);
			assert_string_equal(policy_after(a, o, policy), policy);
		}
	}
}

static void a_login_for_a_key_manager_never_becomes_a_user(void **state)
{
	static const char *const cases[][2] = {
		{ "type: basci, " THREE, "ann:new bob:old " },
		{ "type: Oauth, credentials: cat", "" },
	};
	struct arena *a = *state;
	const char *first = policy_after(
		a, (struct objects){ "type: basic, " BOTH, .ann = "old", .bob = "old" }, NULL);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct objects o = { cases[i][0], .ann = "new", .bob = "old", .cat = "new" };

		assert_string_equal(logins_of(a, policy_after(a, o, first)), cases[i][1]);
	}
}

static const struct security_policy_entry *first_entry(struct arena *a, const char *policy)
{
	return entries_of(a, policy).at[0];
}

static void issued_keys_outlast_their_user_but_not_the_installations_secret(void **state)
{
	struct arena *a = *state;
	const char *spec = "type: apiKey, credentials: ann, audience: shop";
	const char *first = policy_after(a, (struct objects){ spec, .ann = "old" }, NULL);
	const struct security_policy_entry *kept =
		first_entry(a, policy_after(a, (struct objects){ .spec = spec }, first));
	const struct security_policy_entry *replaced =
		first_entry(a, policy_after(a, (struct objects){ spec, .seed = SEED "2" }, first));

	assert_string_equal(kept->audience, "shop");
	assert_string_equal(kept->key, first_entry(a, first)->key);
	assert_string_not_equal(replaced->key, kept->key);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(only_the_users_that_are_valid_now_are_published),
		WITH_ARENA(a_login_for_a_key_manager_never_becomes_a_user),
		WITH_ARENA(issued_keys_outlast_their_user_but_not_the_installations_secret),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
