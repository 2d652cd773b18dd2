/* `claims`, `deny` and `consumers`, also while the Security has a mistake. */
#include "lib/api/caller/deny.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "security-svc/security.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define HASH(digit) "abcdef000000000000000000000000000000000000000000000000000000000" #digit
#define JOB(name, digit) "{name: " #name ", keySha256: [" HASH(digit) "]}"
#define EXPIRING(time)                                                                             \
	"type: apiKey, consumers: [{name: a, keySha256: [" HASH(1) "], expires: '" time "'}]"
#define OAUTH "type: Oauth, credentials: login, introspectionUrl: "
#define JWT "type: JWT, issuer: 'https://i.example'"

/* last: the policy of the live Secret, or NULL. */
static struct plan *reconciled(struct arena *a, const char *spec, const char *last)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		arena_printf(a,
			"kind: Security\nmetadata: {name: s, namespace: n}\nspec: {%s}\n"
			"status: {children: [{kind: Secret, name: s-security, version: a, state: '', applied: b}]}\n",
			spec));
	if (last)
		test_world_add(t,
			arena_printf(a,
				"kind: Secret\nmetadata: {name: s-security, namespace: n}\ndata: {security.json: %s}\n",
				base64_encode(a, last, strlen(last))));
	test_world_root(t, KIND_SECURITY, "n", "s");
	return test_world_run(t, security_needs, security_reconcile);
}

static const char *policy_after(struct arena *a, const char *spec, const char *last)
{
	const char *text =
		data_entry(a, test_applied(reconciled(a, spec, last), KIND_SECRET, "s-security"),
			SECURITY_POLICY_KEY, NULL);

	assert_non_null(text);
	return text;
}

static void assert_contains(const char *text, const char *part)
{
	if (!strstr(text, part))
		fail_msg("no %s in %s", part, text);
}

static void a_mistake_names_its_field_and_the_remedy(void **state)
{
	static const char *const cases[][2] = {
		{ JWT ", claims: {azp: shop}", "claim \"azp\" is \"shop\", expected a list" },
		{ JWT ", claims: {azp: []}", "expected a list of values" },
		{ JWT ", claims: {a: {b: [c]}}", "name its member as \"a.b\"" },
		{ JWT ", claims: {version: [1.5]}", "put other numbers in quotes" },
		{ JWT ", scopePrefix: 'a b'", "spec.scopePrefix" },
		{ "type: JWT, claims: {a: [b]}, securityConfig: [{issuer: 'https://i.example'}]",
			"move it into the entry" },
		{ "type: apiKey, claims: {a: [b]}", "needs type JWT" },
		{ JWT ", deny: {sub: [a]}", "spec.deny" },
		{ JWT ", deny: [{values: [a]}]", "spec.deny[0].claim" },
		{ JWT ", deny: [{claim: sub, values: []}]", "spec.deny[0].values" },
		{ JWT ", deny: [{claim: sub, values: ['']}]", "spec.deny[0].values" },
		{ JWT ", consumers: []", "needs type apiKey" },
		{ OAUTH "'i.example'", "spec.introspectionUrl" },
		{ OAUTH "'https://i.example/#a'", "without spaces or a fragment" },
		{ OAUTH "'https://i.example', endpoint: 'https://i.example'",
			"remove one of them" },
		{ OAUTH "'https://i.example', external: false", "remove external" },
		{ "type: apiKey, consumers: [{name: a}]", "spec.consumers[0].keySha256" },
		{ "type: apiKey, consumers: [{name: a, keySha256: [apim_secret]}]",
			"apictl key new" },
		{ "type: apiKey, consumers: [" JOB(a b, 1) "]", "spec.consumers[0].name" },
		{ "type: apiKey, consumers: [" JOB(a, 1) "," JOB(a, 2) "]",
			"also the name of spec.consumers[0]" },
		{ "type: apiKey, consumers: [" JOB(a, 1) "," JOB(b, 1) "]",
			"already a key of spec.consumers[0]" },
		{ "type: apiKey, consumers: [{name: a, keySha256: [" HASH(1) "], scopes: ['a b']}]",
			"one scope in each element" },
		{ "type: apiKey, consumers: [{name: a, keySha256: [" HASH(
			  1) "], claims: {sub: b}}]",
			"has sub or scope" },
		{ EXPIRING("2027-02-30"),
			"spec.consumers[0].expires: is \"2027-02-30\", expected a date" },
		{ EXPIRING("2027-12-31T18:00:00"), "spec.consumers[0].expires" },
		{ EXPIRING("2027-12-31T18:00:00Z "), "spec.consumers[0].expires" },
		{ EXPIRING("31.12.2027"), "spec.consumers[0].expires" },
		{ "type: apiKey, consumers: [{name: a, keySha256: [" HASH(
			  1) "], claims: {'#keys': []}}]",
			"reserved" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct plan *p = reconciled(*state, cases[i][0], NULL);
		const char *message = plan_condition_get(p, COND_ACCEPTED)->message;

		assert_contains(message, cases[i][1]);
		assert_null(strstr(message, "apim_secret"));
		assert_int_equal(p->applies.n, 0);
	}
}

static void entries_with_other_claims_stay_apart(void **state)
{
	const char *policy = policy_after(*state,
		"type: JWT, securityConfig: [{issuer: 'https://i.example', audience: x, claims: {azp: [a]}},"
		" {issuer: 'https://i.example', audience: x, claims: {azp: [b]}, scopePrefix: 'api://x/'}]",
		NULL);

	assert_contains(policy, "\"claims\":{\"azp\":[\"a\"]}");
	assert_contains(policy, "\"claims\":{\"azp\":[\"b\"]}");
	assert_contains(policy, "\"scopePrefix\":\"api://x/\"");
}

static void a_public_issuer_without_an_owner_is_reported_and_the_security_stays_ready(void **state)
{
#define WITH_GITLAB(claims)                                                                                          \
	"type: JWT, securityConfig: [{issuer: 'https://i.example'}, {issuer: 'https://gitlab.com', claims: {" claims \
	"}}]"
	const struct plan *p = reconciled(*state, WITH_GITLAB("ref: [main]"), NULL);

	assert_string_equal(test_condition(p, COND_ISSUERS_USABLE), "False OwnerClaimMissing");
	assert_contains(plan_condition_get(p, COND_ISSUERS_USABLE)->message,
		"spec.securityConfig[1]: anybody can get tokens from https://gitlab.com");
	assert_string_equal(test_condition(p, COND_READY), "True Ready");
	assert_non_null(test_applied(p, KIND_SECRET, "s-security"));
	p = reconciled(*state, WITH_GITLAB("ref: [main], project_id: [7]"), NULL);
	assert_string_equal(test_condition(p, COND_ISSUERS_USABLE), "");
}

static void only_the_audience_of_a_sign_in_exempts_an_entry_for_google(void **state)
{
	static const char *const issuers[] = { "https://accounts.google.com",
		"accounts.google.com" };
	static const char *const cases[][2] = {
		{ "audience: 1-a.apps.googleusercontent.com", "" },
		{ "audience: jobs, claims: {hd: [shop.example]}", "" },
		{ "audience: 'https://shop.example'", "False OwnerClaimMissing" },
		{ "audience: a.apps.googleusercontent.com.example", "False OwnerClaimMissing" },
		{ "audience: '*'", "False OwnerClaimMissing" },
		{ "claims: {aud: [1-a.apps.googleusercontent.com]}", "False OwnerClaimMissing" },
	};

	for (size_t i = 0; i < 2 * ARRAY_LEN(cases); i++) {
		const char *spec = arena_printf(*state,
			"type: JWT, issuer: '%s', jwksURL: 'https://k.example', %s", issuers[i % 2],
			cases[i / 2][0]);

		assert_string_equal(
			test_condition(reconciled(*state, spec, NULL), COND_ISSUERS_USABLE),
			cases[i / 2][1]);
	}
}

static void an_expiry_in_the_spelling_of_kustomize_gets_a_warning_and_still_applies(void **state)
{
	const struct plan *p = reconciled(*state, EXPIRING("2999-12-31T00:00:00Z"), NULL);

	assert_string_equal(test_condition(p, COND_READY), "True Ready");
	assert_string_equal(test_condition(p, COND_UNUSED_FIELDS), "True FieldsIgnored");
	assert_contains(plan_condition_get(p, COND_UNUSED_FIELDS)->message,
		"spec.consumers[0].expires: is \"2999-12-31T00:00:00Z\"");
	assert_contains(policy_after(*state, EXPIRING("2999-12-31T00:00:00Z"), NULL),
		"\"#expires\":32503593600},\"keySha256\":[\"" HASH(1));
	p = reconciled(*state, EXPIRING("2999-12-31T00:00:00+00:00"), NULL);
	assert_string_equal(test_condition(p, COND_UNUSED_FIELDS), "");
}

static void many_ambiguous_expiries_hide_no_mistake(void **state)
{
	const char *list = "";

	for (int i = 0; i < 100; i++)
		list = arena_printf(*state,
			"%s{name: c%d, keySha256: [a%063d], expires: '2999-12-31T00:00:00Z'}, ",
			list, i, i);
	const struct plan *p = reconciled(*state,
		arena_printf(*state, "type: apiKey, consumers: [%s {name: last}]", list), NULL);

	assert_contains(plan_condition_get(p, COND_ACCEPTED)->message, "spec.consumers[100]");
	assert_contains(plan_condition_get(p, COND_UNUSED_FIELDS)->message, "99 more");
}

static void an_empty_list_of_consumers_accepts_no_other_key(void **state)
{
	assert_string_equal(policy_after(*state, "type: apiKey, consumers: []", NULL),
		"{\"consumers\":[],\"entries\":[],\"type\":\"apikey\"}");
}

static void a_broken_security_denies_more_callers_and_never_fewer(void **state)
{
	const char *first = policy_after(*state, JWT ", deny: [{claim: sub, values: [a]}]", NULL);
	const char *second = policy_after(
		*state, JWT ", certificate: gone, deny: [{claim: sub, values: [b]}]", first);
	const char *third =
		policy_after(*state, JWT ", deny: [{claim: sub, values: [1.5, 7]}]", second);

	assert_contains(third, "\"deny\":[{\"claim\":\"sub\",\"values\":[\"a\",\"b\",\"7\"]}]");
	assert_contains(third, "https://i.example");
	assert_null(strstr(policy_after(*state, JWT, third), "deny"));
}

static void a_broken_consumer_keeps_no_other_one_in(void **state)
{
	const char *first = policy_after(*state,
		"type: apiKey, consumers: [" JOB(a, 1) "," JOB(b, 2) "," JOB(c, 3) "]", NULL);
	const char *second = policy_after(*state,
		"type: apiKey, consumers: [{name: a, keySha256: [" HASH(1) ", typo]}," JOB(
			c, 4) "]",
		first);

	assert_contains(second, HASH(1));
	assert_contains(second, HASH(4));
	assert_null(strstr(second, HASH(2)));
	assert_null(strstr(second, HASH(3)));
}

/* The leaked key is gone from the spec, whatever else is wrong with its entry. */
static void a_broken_consumer_loses_a_key_that_it_no_longer_lists(void **state)
{
	const char *first = policy_after(*state, "type: apiKey, consumers: [" JOB(a, 1) "]", NULL);

	assert_null(strstr(policy_after(*state,
				   "type: apiKey, consumers: [{name: a, keySha256: [" HASH(
					   2) "], scopes: ['a b']}]",
				   first),
		HASH(1)));
}

/* It is 2026-11-23T12:00:00Z. */
static void an_expiry_is_a_time_or_the_end_of_a_date(void **state)
{
	static const struct {
		const char *spec;
		int64_t left_s;
	} cases[] = {
		{ EXPIRING("2026-11-23"), 12 * 3600 },
		{ EXPIRING("2026-11-23T12:00:01Z"), 1 },
		{ EXPIRING("2026-11-23T12:00:01.999Z"), 1 },
		{ EXPIRING("2026-11-23T14:00:00+01:30"), 1800 },
		{ EXPIRING("2026-11-23T12:00:00-01:00"), 3600 },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *policy = policy_after(*state, cases[i].spec, NULL);

		assert_contains(policy, arena_printf(*state, "\"#expires\":%lld}",
						1795435200 + (long long)cases[i].left_s));
		assert_contains(policy, "\"keySha256\":[\"" HASH(1));
		assert_int_equal(
			reconciled(*state, cases[i].spec, NULL)->revisit_s, cases[i].left_s);
	}
}

/* A gateway that does not know the expiry accepts all hashes in keySha256. */
static void expired_keys_leave_the_list_of_accepted_ones_even_in_a_broken_security(void **state)
{
	const char *before = policy_after(*state, EXPIRING("2026-11-23"), NULL);

	assert_contains(
		policy_after(*state, EXPIRING("2026-11-23T12:00:00Z"), before), "\"keySha256\":[]");
	assert_contains(policy_after(*state, EXPIRING("2026-11-22") ", deny: 7", before),
		"\"keySha256\":[]");
}

static void the_denial_that_overfills_the_list_still_applies(void **state)
{
	struct arena *a = *state;
	struct str values;

	str_init(&values, a, DENY_MAX_BYTES + DENY_RESERVE_BYTES);
	for (int i = 0; values.len < DENY_MAX_BYTES; i++)
		str_addf(&values, "u%0200d,", i);
	const char *spec =
		arena_printf(a, JWT ", deny: [{claim: sub, values: [%s mallory]}]", values.ptr);
	const char *last = policy_after(a, JWT, NULL);

	assert_contains(policy_after(a, spec, last), "mallory");
	assert_contains(plan_condition_get(reconciled(a, spec, last), "Accepted")->message,
		"remove the callers");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_mistake_names_its_field_and_the_remedy),
		WITH_ARENA(entries_with_other_claims_stay_apart),
		WITH_ARENA(
			a_public_issuer_without_an_owner_is_reported_and_the_security_stays_ready),
		WITH_ARENA(only_the_audience_of_a_sign_in_exempts_an_entry_for_google),
		WITH_ARENA(an_expiry_in_the_spelling_of_kustomize_gets_a_warning_and_still_applies),
		WITH_ARENA(many_ambiguous_expiries_hide_no_mistake),
		WITH_ARENA(an_empty_list_of_consumers_accepts_no_other_key),
		WITH_ARENA(a_broken_security_denies_more_callers_and_never_fewer),
		WITH_ARENA(a_broken_consumer_keeps_no_other_one_in),
		WITH_ARENA(a_broken_consumer_loses_a_key_that_it_no_longer_lists),
		WITH_ARENA(an_expiry_is_a_time_or_the_end_of_a_date),
		WITH_ARENA(expired_keys_leave_the_list_of_accepted_ones_even_in_a_broken_security),
		WITH_ARENA(the_denial_that_overfills_the_list_still_applies),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
