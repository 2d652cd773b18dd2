/* What a spec no longer names is withdrawn, even while the Security has a mistake. */
#include "lib/api/caller/deny.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "security-svc/security.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define ISSUERS(list) "type: JWT, securityConfig: [" list "]"
#define STAFF "{issuer: 'https://staff.example'}"
#define PARTNER "{issuer: 'https://partner.example'}"
#define SIGNED(secret) "{issuer: signed, certificate: " secret "}"
#define MISTAKE "{issuer: next, certificate: absent}"
#define OAUTH(host, secret)                                                                        \
	"type: Oauth, introspectionUrl: 'https://" host "', credentials: " secret
#define JOB                                                                                        \
	"{name: job, keySha256: [abcdef0000000000000000000000000000000000000000000000000000000001]}"

/* A Security, and what security-svc has last written for it. */
struct history {
	struct arena *a;
	const char *ns;
	const char *name;
	const char *uid;
	const char *others; /* further objects, as YAML */
	const char *last;   /* the policy, or NULL */
	const char *owner;  /* the uid that controls the policy's Secret */
	const struct plan *plan;
};

static struct history history_new(struct arena *a)
{
	const char *pem = test_file(a, "tests/data/wso2am300.pem", NULL);

	return (struct history){ a, "n", "s", "first",
		.others = arena_printf(a,
			"kind: Secret\nmetadata: {name: login, namespace: n}\ndata: {username: dQ==, password: cA==}\n---\n"
			"kind: Secret\nmetadata: {name: cert, namespace: n}\ndata: {a.pem: %s}\n",
			base64_encode(a, pem, strlen(pem))) };
}

/* Reconciles this spec, and returns the policy that gateways then get. */
static struct security_policy edit(struct history *h, const char *spec)
{
	struct arena *a = h->a;
	struct test_world *t = test_world_new(a);
	const char *secret = security_policy_name(a, h->name);
	struct security_policy policy;
	struct err err;

	test_world_add(t,
		arena_printf(a,
			"kind: Security\nmetadata: {name: %s, namespace: %s, uid: %s}\nspec: {%s}\n"
			"status: {children: [{kind: Secret, name: %s, version: a, state: '', applied: b}]}\n",
			h->name, h->ns, h->uid, spec, secret));
	if (h->others)
		test_world_add(t, h->others);
	if (h->last)
		test_world_add(t,
			arena_printf(a,
				"kind: Secret\nmetadata: {name: %s, namespace: %s, ownerReferences: [{uid: %s, controller: true}]}\n"
				"data: {security.json: %s}\n",
				secret, h->ns, h->owner,
				base64_encode(a, h->last, strlen(h->last))));
	test_world_root(t, KIND_SECURITY, h->ns, h->name);
	h->plan = test_world_run(t, security_needs, security_reconcile);
	h->last = data_entry(
		a, test_applied(h->plan, KIND_SECRET, secret), SECURITY_POLICY_KEY, NULL);
	h->owner = h->uid;
	assert_non_null(h->last);
	assert_true(security_policy_read(a, h->last, strlen(h->last), &policy, &err));
	return policy;
}

/* Returns the policy's issuers, each followed by a space. */
static const char *issuers_after(struct history *h, const char *spec)
{
	const struct security_policy policy = edit(h, spec);
	const char *text = "";

	vec_foreach (const struct security_policy_entry *, e, &policy.entries)
		text = arena_printf(h->a, "%s%s ", text, e->issuer);
	return text;
}

static void a_mistake_keeps_no_removed_issuer_and_adds_none(void **state)
{
	static const char *const cases[][2] = {
		{ ISSUERS(STAFF "," MISTAKE), "https://staff.example " },
		{ ISSUERS(STAFF) ", deny: wrong", "https://staff.example " },
		{ ISSUERS(PARTNER "," STAFF "," SIGNED("cert") "," MISTAKE),
			"https://staff.example https://partner.example signed " },
		{ ISSUERS(STAFF "," SIGNED("absent")), "https://staff.example " },
		{ "type: JTW, securityConfig: [" STAFF "]", "https://staff.example " },
		{ "type: basic, credentials: absent", "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct history h = history_new(*state);

		edit(&h, ISSUERS(STAFF "," PARTNER "," SIGNED("cert")));
		assert_string_equal(issuers_after(&h, cases[i][0]), cases[i][1]);
	}
}

#define RULED(rules) "{issuer: 'https://staff.example', " rules "}"
#define SHOP RULED("audience: shop, claims: {azp: [web, kiosk]}")

/* Returns the audience and the claims of each entry. */
static const char *rules_after(struct history *h, const char *spec)
{
	const struct security_policy policy = edit(h, spec);
	const char *text = "";

	vec_foreach (const struct security_policy_entry *, e, &policy.entries)
		text = arena_printf(h->a, "%s%s %s;", text, e->audience ? e->audience : "-",
			e->claims ? json_canonical(h->a, e->claims) : "-");
	return text;
}

static void a_mistake_keeps_no_removed_client_or_audience_and_adds_none(void **state)
{
	static const char both[] = "shop {\"azp\":[\"web\",\"kiosk\"]};";
	static const char web[] = "shop {\"azp\":[\"web\"]};";
	static const char *const cases[][3] = {
		{ SHOP, SHOP, both },
		{ SHOP, RULED("audience: shop, claims: {azp: [web]}"), web },
		{ SHOP, RULED("audience: shop, claims: {azp: [app, web]}"), web },
		{ SHOP, RULED("audience: shop, claims: {azp: [app]}"), "" },
		{ SHOP, RULED("audience: shop, claims: {azp: []}"), "" },
		{ SHOP, RULED("audience: shop, claims: {azp: [web, '']}"), web },
		{ SHOP, RULED("audience: shop, claims: {azp: [web], level: [1.5]}"), web },
		{ SHOP, RULED("audience: other, claims: {azp: [web, kiosk]}"), "" },
		{ SHOP, RULED("audience: '*', claims: {azp: web}"), both },
		{ SHOP, STAFF, both },
		{ SHOP, RULED("claims: {azp: [web]}") "," RULED("claims: {azp: [kiosk]}"),
			"shop {\"azp\":[\"web\"]};shop {\"azp\":[\"kiosk\"]};" },
		{ RULED("audience: shop"), RULED("audience: shop, claims: {azp: [web]}"), web },
		{ RULED("claims: {azp: [web]}"), SHOP, web },
		{ RULED("audience: '*'"), RULED("audience: shop"), "shop -;" },
		{ STAFF, RULED("audience: shop"), "" },
		{ RULED("audience: a") "," RULED("audience: b"), RULED("audience: b"), "b -;" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct history h = history_new(*state);

		edit(&h, arena_printf(h.a, ISSUERS("%s"), cases[i][0]));
		for (int repeat = 0; repeat < 2; repeat++)
			assert_string_equal(
				rules_after(
					&h, arena_printf(h.a, ISSUERS("%s," MISTAKE), cases[i][1])),
				cases[i][2]);
	}
}

static void a_mistake_does_not_keep_the_former_audience_of_a_key_manager(void **state)
{
	struct history h = history_new(*state);

	edit(&h, OAUTH("one", "login") ", audience: a");
	assert_string_equal(rules_after(&h, OAUTH("one", "absent") ", audience: '*'"), "a -;");
	assert_string_equal(rules_after(&h, OAUTH("one", "absent") ", audience: b"), "b -;");
}

static void a_missing_secret_removes_nothing(void **state)
{
	struct history h = history_new(*state);

	edit(&h, ISSUERS(SIGNED("cert")));
	h.others = NULL;
	assert_string_equal(issuers_after(&h, ISSUERS(SIGNED("cert"))), "signed ");
	assert_string_equal(test_condition(h.plan, COND_RESOLVED_REFS), "False SecretNotFound");

	h = history_new(*state);
	edit(&h, OAUTH("one", "login"));
	assert_null(edit(&h, OAUTH("one", "absent")).closure);
}

static void the_portals_issuer_is_kept(void **state)
{
	struct history h = {
		*state, "wso2-system", DEFAULT_SECURITY, "first",
		.others =
			"kind: ConfigMap\nmetadata: {name: portal, namespace: wso2-system}\n"
			"data: {issuer: 'https://portal', audience: gateway, jwksURL: 'https://portal/keys'}\n"
	};

	edit(&h, ISSUERS(STAFF));
	assert_string_equal(issuers_after(&h, ISSUERS(MISTAKE)), "https://portal ");
	assert_string_equal(
		rules_after(&h,
			ISSUERS(MISTAKE
				", {issuer: p, jwksURL: 'https://portal/keys', audience: x, claims: {azp: [web]}}")),
		"gateway {\"azp\":[\"web\"]};");
}

static void another_key_manager_closes_the_former_one(void **state)
{
	struct history h = history_new(*state);

	edit(&h, OAUTH("one", "login"));
	assert_string_equal(edit(&h, OAUTH("two", "absent")).closure, SECURITY_OTHER_KEY_MANAGER);
	assert_null(edit(&h, OAUTH("one", "absent")).closure);
	assert_null(edit(&h, OAUTH("two", "login")).closure);
}

static void a_deny_list_that_is_too_large_closes_its_security(void **state)
{
	struct history h = history_new(*state);
	struct str values;

	str_init(&values, h.a, 2 * DENY_MAX_BYTES);
	for (int i = 0; values.len < DENY_MAX_BYTES + DENY_RESERVE_BYTES; i++)
		str_addf(&values, "u%0200d,", i);
	edit(&h, ISSUERS(STAFF));
	assert_string_equal(
		edit(&h, arena_printf(h.a, ISSUERS(STAFF) ", deny: [{claim: sub, values: [%s x]}]",
				 values.ptr))
			.closure,
		SECURITY_DENY_TOO_LARGE);
	assert_null(edit(&h, ISSUERS(STAFF "," MISTAKE)).closure);
}

static void a_security_that_loses_its_consumers_accepts_no_key(void **state)
{
	struct history h = history_new(*state);

	edit(&h, "type: apiKey, consumers: [" JOB "]");
	for (int i = 0; i < 2; i++) {
		assert_string_equal(json_text(h.a, edit(&h, "type: apiKey").consumers), "[]");
		assert_string_equal(test_condition(h.plan, COND_ACCEPTED), "False InvalidField");
	}
	edit(&h, "type: apiKey, consumers: []");
	assert_string_equal(test_condition(h.plan, COND_READY), "True Ready");
	h.uid = "second";
	h.others =
		"kind: Secret\nmetadata: {name: apim-api-keys, namespace: wso2-system}\n"
		"data: {key: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWYwMTIzNDU2Nzg5YWJjZGVmMDEyMzQ1Njc4OWFiY2RlZg==}\n";
	assert_null(edit(&h, "type: apiKey").consumers);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_mistake_keeps_no_removed_issuer_and_adds_none),
		WITH_ARENA(a_mistake_keeps_no_removed_client_or_audience_and_adds_none),
		WITH_ARENA(a_mistake_does_not_keep_the_former_audience_of_a_key_manager),
		WITH_ARENA(a_missing_secret_removes_nothing),
		WITH_ARENA(the_portals_issuer_is_kept),
		WITH_ARENA(another_key_manager_closes_the_former_one),
		WITH_ARENA(a_deny_list_that_is_too_large_closes_its_security),
		WITH_ARENA(a_security_that_loses_its_consumers_accepts_no_key),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
