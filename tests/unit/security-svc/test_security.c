#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/x509/validity.h"
#include "security-svc/observe.h"
#include "security-svc/security.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/plan_json.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

enum {
	DAY_S = 86400,
	FROM_S = 1767225600, /* 2026-01-01 */
	TO_S = 2082758400,   /* 2036-01-01 */
};

/* A certificate with those dates, EC P-256, CN=good.example. */
#define CERTIFICATE                                                                                \
	"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJGRENCdkFJQkJEQUtCZ2dxaGtqT1BRUURB"             \
	"akFYTVJVd0V3WURWUVFEREF4bmIyOWtMbVY0WVcxd2JHVXcKSGhjTk1qWXdNVEF4TURBd01EQXdX"             \
	"aGNOTXpZd01UQXhNREF3TURBd1dqQVhNUlV3RXdZRFZRUUREQXhuYjI5awpMbVY0WVcxd2JHVXdX"             \
	"VEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVFJpSWp2UU9RRUpieFBJUTVrCkJNdmxG"             \
	"N0QvRlJpRmVuVUtudVBhVWFTUGh4S3FQVFBmcXVlVm9oL201b0g1MitKVktXajIrUzg3amU4SFBq"             \
	"YXMKVk5UTU1Bb0dDQ3FHU000OUJBTUNBMGNBTUVRQ0lFanFVckQ2YW85SllFdktsaFdHMkhyWUpM"             \
	"T2xFcklKSkZWbApGNnI1K3h6aUFpQWhWcnFOZzdkRXpUZ2FTYkhmcE5uVzR5VWc1aHhnQlJGelAy"             \
	"NDdUS1pWS1E9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg=="

static struct test_world *petstore(struct arena *a)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t, "kind: Security\n"
			  "metadata: {name: petstore, namespace: online, generation: 1, uid: u}\n"
			  "spec: {type: JWT, issuer: https://i.example, certificate: cert}\n"
			  "---\n"
			  "kind: Secret\n"
			  "metadata: {name: cert, namespace: online}\n"
			  "data: {server.pem: " CERTIFICATE "}\n");
	test_world_root(t, KIND_SECURITY, "online", "petstore");
	return t;
}

static struct plan *at(struct test_world *t, int64_t now_s)
{
	t->world.now_s = now_s;
	return test_world_run(t, security_needs, security_reconcile);
}

static void time_alone_changes_what_a_certificate_is_worth(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = petstore(a);
	const int64_t soon = TO_S - VALIDITY_MAX_WARNING_S;

	assert_string_equal(test_condition(at(t, FROM_S - 1), COND_CERTIFICATES_VALID),
		"False CertificateNotYetValid");
	assert_string_equal(test_condition(at(t, FROM_S), COND_CERTIFICATES_VALID), "True Valid");
	assert_string_equal(test_condition(at(t, soon - 1), COND_CERTIFICATES_VALID), "True Valid");
	assert_string_equal(test_condition(at(t, soon), COND_CERTIFICATES_VALID),
		"True CertificateExpiresSoon");
	assert_string_equal(
		test_condition(at(t, TO_S), COND_CERTIFICATES_VALID), "False CertificateExpired");
	assert_string_equal(test_condition(at(t, TO_S), COND_READY), "True Ready");
}

static void the_next_look_is_when_that_changes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = petstore(a);

	assert_int_equal(at(t, FROM_S - 5)->revisit_s, 5);
	assert_int_equal(at(t, TO_S - 7)->revisit_s, 7);
	assert_int_equal(at(t, TO_S - 40 * DAY_S)->revisit_s, 10LL * DAY_S);
	assert_int_equal(at(t, FROM_S)->revisit_s, TO_S - FROM_S - 30LL * DAY_S);
	assert_int_equal(at(t, TO_S)->revisit_s, 0);
}

static void an_appointment_is_no_unfinished_work(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(test_condition(at(petstore(a), FROM_S), COND_RECONCILING), "");
}

static void while_a_secret_is_missing_nothing_is_written(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);
	struct plan *p;

	test_world_add(t,
		"kind: Security\n"
		"metadata: {name: s, namespace: online}\n"
		"spec: {type: JWT, securityConfig: [{issuer: i, certificate: a}, {issuer: j, certificate: b}]}\n");
	test_world_root(t, KIND_SECURITY, "online", "s");
	p = test_world_run(t, security_needs, security_reconcile);
	assert_int_equal(p->applies.n, 0);
	assert_int_equal(p->deletes.n, 0);
	assert_string_equal(plan_condition_get(p, COND_RESOLVED_REFS)->message,
		"Secret \"a\" in namespace \"online\" not found; Secret \"b\" in namespace \"online\" not found");
}

static void a_broken_security_marks_what_gateways_have(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);
	const struct json *secret;

	test_world_add(t,
		"kind: Security\n"
		"metadata: {name: s, namespace: online}\n"
		"spec: {type: JWT, issuer: i, certificate: gone}\n"
		"status: {children: [{kind: Secret, name: s-security, version: a, state: '', applied: b}]}\n"
		"---\n"
		"kind: Secret\n"
		"metadata: {name: s-security, namespace: online}\n"
		"data: {security.json: b2xk}\n");
	test_world_root(t, KIND_SECURITY, "online", "s");
	secret = test_applied(
		test_world_run(t, security_needs, security_reconcile), KIND_SECRET, "s-security");
	assert_string_equal(meta_annotation(secret, ANNOTATION_OUTDATED), "true");
	assert_string_equal(json_get_str(json_get(secret, "data"), "security.json"), "b2xk");
}

static void a_password_never_leaves_the_secret(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);
	struct plan *p;

	/* hunter2 and a byte that is no ASCII */
	test_world_add(t, "kind: Security\n"
			  "metadata: {name: s, namespace: online}\n"
			  "spec: {type: basic, credentials: user}\n"
			  "---\n"
			  "kind: Secret\n"
			  "metadata: {name: user, namespace: online}\n"
			  "data: {username: YWRtaW4=, password: aHVudGVyMv8=}\n");
	test_world_root(t, KIND_SECURITY, "online", "s");
	p = test_world_run(t, security_needs, security_reconcile);
	assert_string_equal(test_condition(p, COND_RESOLVED_REFS), "False InvalidSecret");
	assert_null(strstr(plan_json(a, p), "hunter2"));
	assert_int_equal(p->applies.n, 0);
}

static void a_security_in_deletion_is_left_alone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);
	struct plan *p;

	test_world_add(t,
		"kind: Security\n"
		"metadata: {name: s, namespace: online, deletionTimestamp: '2026-01-01T00:00:00Z'}\n"
		"spec: {type: apiKey}\n");
	test_world_root(t, KIND_SECURITY, "online", "s");
	p = test_world_run(t, security_needs, security_reconcile);
	assert_int_equal(p->applies.n + p->conditions.n, 0);
}

static const struct json *secret_made(struct arena *a, const char *ns, const char *more)
{
	struct test_world *t = test_world_new(a);
	struct err err = { .code = ERR_NONE };

	test_world_add(
		t, arena_printf(a,
			   "kind: Security\n"
			   "metadata: {name: default-security-jwt, namespace: %s, uid: u}\n"
			   "spec: {type: JWT, issuer: https://i.example, certificate: cert}\n%s",
			   ns, more));
	test_world_root(t, KIND_SECURITY, ns, "default-security-jwt");
	(void)test_world_run(t, security_needs, security_reconcile);
	assert_true(security_observe(&t->world, &err));
	return test_applied(test_world_run(t, security_needs, security_reconcile), KIND_SECRET,
		SECURITY_KEYS_SECRET);
}

static void an_installation_gets_a_secret_of_its_own(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *one = secret_made(a, "wso2-system", "");
	const struct json *other = secret_made(a, "wso2-system", "");
	size_t n = 0;

	assert_non_null(data_entry(a, one, "key", &n));
	assert_int_equal(n, 64);
	assert_string_not_equal(data_entry(a, one, "key", NULL), data_entry(a, other, "key", NULL));
	assert_null(json_path(one, "metadata", "ownerReferences", NULL));
}

static void one_that_it_has_is_never_written(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_null(secret_made(a, "wso2-system",
		"---\n"
		"kind: Secret\n"
		"metadata: {name: apim-api-keys, namespace: wso2-system}\n"));
	assert_null(secret_made(a, "online", ""));
}

/* ---- the installation's secret is deleted ---- */

#define INSTALLATION(status)                                                                       \
	"kind: Security\n"                                                                         \
	"metadata: {name: default-security-jwt, namespace: wso2-system, uid: u}\n"                 \
	"spec: {type: JWT, issuer: https://i.example, certificate: cert}\n"                        \
	"status: {dependencies: [{kind: Secret, namespace: wso2-system, name: apim-api-keys, "     \
	"resourceVersion: '" status "'}]}\n"

#define OTHER(type, children)                                                                      \
	"---\n"                                                                                    \
	"kind: Security\n"                                                                         \
	"metadata: {name: pets, namespace: online}\n"                                              \
	"spec: {type: " type "}\n"                                                                 \
	"status: {children: [" children "]}\n"

#define COMPILED "{kind: Secret, name: pets-security}"

static struct plan *without_secret(struct arena *a, const char *objects)
{
	struct test_world *t = test_world_new(a);
	struct err err = { .code = ERR_NONE };

	test_world_add(t, objects);
	test_world_root(t, KIND_SECURITY, "wso2-system", "default-security-jwt");
	(void)test_world_run(t, security_needs, security_reconcile);
	assert_true(security_observe(&t->world, &err));
	return test_world_run(t, security_needs, security_reconcile);
}

static const char *configuration(const struct plan *p)
{
	return json_str(json_path(test_applied(p, KIND_CONFIG_MAP, "operator-status"), "data",
		"ConfigurationValid", NULL));
}

static void a_secret_that_api_keys_are_signed_with_is_not_replaced(void **state UNUSED)
{
	static const char *const versions[] = {
		INSTALLATION("7") OTHER("apiKey", COMPILED), /* it was just deleted */
		INSTALLATION("") OTHER("apiKey", COMPILED),  /* later */
		/* The operator's namespace was deleted and is new. */
		"kind: Security\n"
		"metadata: {name: default-security-jwt, namespace: wso2-system, uid: u}\n"
		"spec: {type: JWT}\n" OTHER("apiKey", COMPILED),
	};

	for (size_t i = 0; i < ARRAY_LEN(versions); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct plan *p = without_secret(a, versions[i]);

		assert_null(test_applied(p, KIND_SECRET, SECURITY_KEYS_SECRET));
		assert_non_null(strstr(configuration(p),
			"False\n- Secret \"apim-api-keys\" in namespace \"wso2-system\" is missing"));
		assert_non_null(strstr(configuration(p), "kubectl create secret generic"));
		/* Once: when it is deleted. */
		assert_int_equal(
			p->events.n > 0 && strstr(((struct plan_event *)p->events.at[0])->message,
						   "restore it from a backup") != NULL,
			i == 0);
	}
}

static void a_secret_that_no_api_key_needs_is_created_again_after_a_while(void **state UNUSED)
{
	static const char *const others[] = { "", OTHER("JWT", COMPILED), OTHER("apiKey", "") };

	for (size_t i = 0; i < ARRAY_LEN(others); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct plan *p =
			without_secret(a, arena_printf(a, "%s%s", INSTALLATION("7"), others[i]));

		assert_null(test_applied(p, KIND_SECRET, SECURITY_KEYS_SECRET));
		assert_int_equal(p->requeue_ms, 10000);
		p = without_secret(a, arena_printf(a, "%s%s", INSTALLATION(""), others[i]));
		assert_non_null(test_applied(p, KIND_SECRET, SECURITY_KEYS_SECRET));
		assert_string_equal(configuration(p), "True");
	}
}

static void the_hash_of_a_policy_with_passwords_is_salted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);
	const struct plan *p;

	test_world_add(t,
		"{kind: Security, metadata: {name: staff, namespace: online, generation: 1, uid: u}, spec: {type: basic, credentials: users}}");
	test_world_add(t,
		"{kind: Secret, metadata: {name: users, namespace: online, uid: hidden}, data: {username: eA==, password: eA==}}");
	test_world_root(t, KIND_SECURITY, "online", "staff");
	p = at(t, FROM_S);
	assert_int_equal(p->applies.n, 1);
	assert_true(str_eq(((const struct plan_apply *)p->applies.at[0])->salt, "hidden"));
}

static void a_second_certificate_in_a_secret_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);
	const char *pem = test_file(a, "tests/data/wso2am300.pem", NULL);
	size_t n;
	const char *both = arena_printf(
		a, "%s%s", base64_decode(a, CERTIFICATE, strlen(CERTIFICATE), &n), pem);

	assert_string_equal(test_condition(at(petstore(a), FROM_S), COND_UNUSED_FIELDS), "");
	test_world_add(t,
		arena_printf(a,
			"{kind: Security, metadata: {name: s, namespace: n}, spec: {type: JWT, issuer: i, certificate: c}}\n"
			"---\n{kind: Secret, metadata: {name: c, namespace: n}, data: {a: %s}}",
			base64_encode(a, both, strlen(both))));
	test_world_root(t, KIND_SECURITY, "n", "s");
	assert_string_equal(
		test_condition(at(t, FROM_S), COND_UNUSED_FIELDS), "True FieldsIgnored");
	assert_string_equal(test_condition(at(t, FROM_S), COND_READY), "True Ready");
}

static void a_second_audience_of_a_key_manager_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		"{kind: Security, metadata: {name: s, namespace: n}, spec: {type: Oauth, securityConfig: ["
		"{endpoint: 'https://k', credentials: c, audience: a}, {endpoint: 'https://k', credentials: c, audience: b}]}}");
	test_world_root(t, KIND_SECURITY, "n", "s");
	assert_string_equal(
		test_condition(at(t, FROM_S), COND_UNUSED_FIELDS), "True FieldsIgnored");
}

static void the_default_security_reports_the_certificates_of_the_bus(void **state UNUSED)
{
	static const char *const entries[] = { "tls.crt", "ca.crt" };

	for (size_t i = 0; i < ARRAY_LEN(entries); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct test_world *t = test_world_new(a);
		const int64_t soon = TO_S - VALIDITY_MAX_WARNING_S;

		test_world_add(t,
			arena_printf(a,
				"kind: Security\n"
				"metadata: {name: default-security-jwt, namespace: wso2-system, uid: u}\n"
				"spec: {type: JWT, issuer: https://i.example}\n"
				"---\n"
				"kind: Secret\n"
				"metadata: {name: apim-bus-tls, namespace: wso2-system}\n"
				"data: {%s: " CERTIFICATE "}\n",
				entries[i]));
		test_world_root(t, KIND_SECURITY, "wso2-system", "default-security-jwt");
		assert_int_equal(at(t, soon - 5)->revisit_s, 5);
		assert_string_equal(test_condition(at(t, soon), COND_CERTIFICATES_VALID),
			"True CertificateExpiresSoon");
		assert_string_equal(test_condition(at(t, TO_S), COND_CERTIFICATES_VALID),
			"False CertificateExpired");
		assert_string_equal(test_condition(at(t, TO_S), COND_READY), "True Ready");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(time_alone_changes_what_a_certificate_is_worth),
		cmocka_unit_test(the_next_look_is_when_that_changes),
		cmocka_unit_test(an_appointment_is_no_unfinished_work),
		cmocka_unit_test(while_a_secret_is_missing_nothing_is_written),
		cmocka_unit_test(a_broken_security_marks_what_gateways_have),
		cmocka_unit_test(a_password_never_leaves_the_secret),
		cmocka_unit_test(a_security_in_deletion_is_left_alone),
		cmocka_unit_test(an_installation_gets_a_secret_of_its_own),
		cmocka_unit_test(one_that_it_has_is_never_written),
		cmocka_unit_test(a_secret_that_api_keys_are_signed_with_is_not_replaced),
		cmocka_unit_test(a_secret_that_no_api_key_needs_is_created_again_after_a_while),
		cmocka_unit_test(the_hash_of_a_policy_with_passwords_is_salted),
		cmocka_unit_test(a_second_certificate_in_a_secret_is_reported),
		cmocka_unit_test(a_second_audience_of_a_key_manager_is_reported),
		cmocka_unit_test(the_default_security_reports_the_certificates_of_the_bus),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
