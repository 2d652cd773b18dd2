/* `apictl check -A` lists the calls that depend on a former default of the configuration. */
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "tests/support/review.h"
#include "tests/support/unit.h"

#define SAMPLE_FINDING "ChangedByUpgrade: ConfigMap wso2-system/controller-config: trustSample"
#define BACKEND_FINDING "ChangedByUpgrade: API shop/store: calls to https://orders.example"

static void default_security_put(struct served *s, const char *condition)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Security','metadata':{'namespace':'wso2-system','name':'default-security-jwt'},"
			"'spec':{'type':'JWT','issuer':'https://id.example','audience':'shop'},"
			"'status':{'conditions':[{'type':'%s','status':'True'}]}}",
			condition));
}

static void a_trusted_sample_certificate_is_listed_until_its_key_is_set(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	default_security_put(s, "Ready");
	review_assert_lacks(s, SAMPLE_FINDING);
	default_security_put(s, "KeyCompromised");
	review_assert_has(s, SAMPLE_FINDING);
	served_configure(s, "controller-config", "{'trustSampleCertificate':'true'}");
	review_assert_lacks(s, SAMPLE_FINDING);
}

static void an_https_backend_is_listed_until_verify_hostname_has_a_value(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_document(
		s, "v1", "x-wso2-production-endpoints: {urls: [\"http://orders.example\"]}");
	review_assert_lacks(s, "verifyHostname");
	served_document(
		s, "v1", "x-wso2-production-endpoints: {urls: [\"https://orders.example\"]}");
	review_assert_has(s, BACKEND_FINDING);

	/* The last valid value of a deleted key is still in force. */
	served_configure(s, "operator-status", "{'apim-config.verifyHostname':'false'}");
	review_assert_lacks(s, BACKEND_FINDING);
	review_assert_has(s, "HostnameNotVerified");
	served_configure(s, "apim-config", "{'verifyHostname':'true'}");
	review_assert_lacks(s, "verifyHostname");
}

static void a_cluster_of_this_version_has_no_upgrade_ahead(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	default_security_put(s, "KeyCompromised");
	served_document(
		s, "v1", "x-wso2-production-endpoints: {urls: [\"https://orders.example\"]}");
	review_assert_has(s, SAMPLE_FINDING);
	review_assert_has(s, BACKEND_FINDING);
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_VERSION "'}");
	review_assert_lacks(s, "ChangedByUpgrade");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_trusted_sample_certificate_is_listed_until_its_key_is_set),
		cmocka_unit_test(an_https_backend_is_listed_until_verify_hostname_has_a_value),
		cmocka_unit_test(a_cluster_of_this_version_has_no_upgrade_ahead),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
