/* The rules of docs/security.md for images, mounts and variables. */
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void set_own_mounts(struct served *s, const char *key, const char *list)
{
	served_put(s, "ConfigMap", "mgw-deployment-configs",
		arena_printf(s->arena, "'data':{'%s':'%s'}", key, list));
	served_settle(s);
}

static void mount_revoked_everywhere(struct served *s)
{
	served_configure(s, "revoked", "{'list':'one'}");
	served_configure(s, "mgw-deployment-configs",
		"{'mgwConfigMaps':'[{name: revoked, mountLocation: /etc/gateway/revoked}]'}");
}

static void a_foreign_image_does_not_run(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_spec(s, "{'image':'other.example/a:1'}");
	served_settle(s);
	served_says(
		s, "ResolvedRefs", "False RefNotPermitted: spec.image: tenantIsolation refuses");
	assert_null(served_template(s));
	served_configure(s, "controller-config", "{'imagesWithCredentials':'other.example'}");
	served_settle(s);
	served_assert_has(s, served_template(s), "other.example/a:1");
}

static void a_sidecar_gets_no_file_and_no_variable_of_the_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);
	const struct json *sidecar;

	served_put(s, "TargetEndpoint", "pets",
		"'spec':{'mode':'sidecar','deploy':{'dockerImage':'pets:1'}}");
	served_document(s, "v1", "x-wso2-production-endpoints: {urls: [pets]}");
	set_own_mounts(s, "mgwSecrets", "[{name: payroll, mountLocation: /etc/gateway/tls}]");
	sidecar = json_first(json_path(served_template(s), "spec", "containers", NULL));
	served_assert_has(s, served_template(s), "payroll");
	served_assert_has(s, sidecar, "pets:1");
	served_assert_has(s, sidecar, "\"allowPrivilegeEscalation\":false");
	served_assert_lacks(s, sidecar, "volumeMounts");
	served_assert_lacks(s, sidecar, "\"env");
	served_assert_lacks(s, served_template(s), "shareProcessNamespace");
	served_assert_has(s, served_template(s), "\"automountServiceAccountToken\":false");
}

static void a_namespace_mounts_a_secret_only_as_a_certificate(void **state UNUSED)
{
	static const char *const entries[] = { "asEnvVar: true",
		"mountLocation: /etc/gateway/trust, context: kaniko",
		"mountLocation: /etc/gateway/revoked", "mountLocation: /payroll" };

	for (size_t i = 0; i < ARRAY_LEN(entries); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);

		set_own_mounts(
			s, "mgwSecrets", arena_printf(a, "[{name: payroll, %s}]", entries[i]));
		served_says(s, "ConfigurationValid", "\"payroll\" is not mounted");
		served_assert_lacks(s, served_template(s), "payroll");
		served_assert_lacks(
			s, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"), "payroll");
	}
}

static void mounts_of_builds_are_not_copied_to_teams(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config", "{'buildNamespace':'builds'}");
	memory_put(&s->memory,
		"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'proxy'},'data':{'a':'eA=='}}");
	served_configure(s, "mgw-deployment-configs",
		"{'mgwSecrets':'[{name: proxy, asEnvVar: true, context: kaniko}]'}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "True");
	assert_null(served_get(s, KIND_SECRET, "store-mount-proxy"));
}

static void a_variable_cannot_insert_another_one(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_variable(s, "t_v1_prod_basic_username=$(TOKEN)");
	served_says(s, "Accepted", "would insert another variable");
	assert_null(served_template(s));
}

static void only_listed_variables_are_accepted(void **state UNUSED)
{
	static const char *const refused[] = { "LD_PRELOAD=/x", "GATEWAY_REVOKED=/x",
		"GATEWAY_TRUST_DIR=/x", "GATEWAY_HOSTS=/x", "GATEWAY_CLIENT_BUDGET=0",
		"GATEWAY_TRUSTED_PROXIES=9", "GATEWAY_HTTPS_ONLY=0", "PORTAL_LIVE_URL=http://x",
		"OTEL_EXPORTER_OTLP_ENDPOINT=http://x", "OPENSSL_CONF=/x", "API_NAME=other" };
	static const char *const accepted[] = { "GATEWAY_LOG_LEVEL=info", "OTEL_SERVICE_NAME=x",
		"t_v1_prod_endpoint_0=http://other" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	for (size_t i = 0; i < ARRAY_LEN(refused); i++) {
		served_variable(s, refused[i]);
		served_says(s, "Accepted", "is not among the variables that an API may set");
		assert_null(served_template(s));
	}
	served_configure(
		s, "apim-config", "{'tracingEnabled':'true','tracingEndpoint':'http://otel:4318'}");
	for (size_t i = 0; i < ARRAY_LEN(accepted); i++) {
		served_variable(s, accepted[i]);
		served_says(s, "Accepted", "True Valid");
	}
}

static void a_namespace_adds_mounts_and_replaces_none(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	mount_revoked_everywhere(s);
	set_own_mounts(s, "mgwConfigMaps", "[{name: mine, mountLocation: /etc/gateway/trust}]");
	served_assert_has(s, served_template(s), "store-mount-configmap-revoked");
	served_assert_has(s, served_template(s), "\"mine\"");
	served_says(s, "ConfigurationValid", "absent");
}

static void a_namespace_hides_no_file_of_the_administrator_or_the_gateway(void **state UNUSED)
{
	static const char *const paths[] = { "/etc/gateway/revoked",
		"/etc/gateway/revoked/list, subPath: list", "/etc/ld.so.preload, subPath: list",
		"/etc/hosts, subPath: list", "/usr/lib/nginx/modules" };

	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);

		mount_revoked_everywhere(s);
		set_own_mounts(s, "mgwConfigMaps",
			arena_printf(a, "[{name: mine, mountLocation: %s}]", paths[i]));
		served_says(s, "ConfigurationValid", "\"mine\" is not mounted");
		served_assert_has(s, served_template(s), "store-mount-configmap-revoked");
		served_assert_lacks(s, served_template(s), "\"mine\"");
	}
}

static void a_namespace_gives_no_host_another_address(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	set_own_mounts(s, "hostAliases", "[{ip: 192.0.2.1, hostnames: [orders.example]}]");
	served_says(s, "ConfigurationValid", "hostAliases: is not used");
	served_assert_lacks(s, served_template(s), "192.0.2.1");
}

static void an_error_of_the_namespace_holds_back_no_mount(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	set_own_mounts(s, "mgwConfigMaps", "[{name: mine, mountLocaton: /x}]");
	mount_revoked_everywhere(s);
	served_settle(s);
	served_assert_has(s, served_template(s), "store-mount-configmap-revoked");
}

static void copies_are_secrets_and_follow_though_the_api_is_broken(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	mount_revoked_everywhere(s);
	served_settle(s);
	assert_null(served_get(s, KIND_CONFIG_MAP, "store-mount-revoked"));
	served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'['}");
	served_configure(s, "revoked", "{'list':'two'}");
	served_settle(s);
	served_says(s, "Accepted", "False");
	assert_string_equal(
		data_entry(a, served_get(s, KIND_SECRET, "store-mount-configmap-revoked"), "list",
			NULL),
		"two");
}

static void an_api_overrides_no_variable_of_the_administrator(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "logs", "{'GATEWAY_LOG_LEVEL':'info'}");
	served_configure(
		s, "mgw-deployment-configs", "{'mgwConfigMaps':'[{name: logs, asEnvVar: true}]'}");
	served_variable(s, "GATEWAY_LOG_LEVEL=emerg");
	served_says(s, "Accepted", "is set by the operator's mgw-deployment-configs");
}

static void a_promoted_image_gets_the_pull_password_but_never_the_push_password(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_put(s, "Secret", "docker-registry-credentials", "'data':{}");
	served_spec(s, "{'image':'reg:5000/gw/test.store:1'}");
	served_settle(s);
	served_assert_lacks(s, served_template(s), "docker-registry-credentials");
	served_configure(s, "controller-config", "{'buildNamespace':'builds'}");
	served_settle(s);
	served_assert_has(s, served_template(s), "docker-registry-credentials");
}

static const char *recorded_hash(struct served *s, const char *name)
{
	json_foreach (child, served_status(s, "children"))
		if (str_eq(json_get_str(child, "name"), name))
			return arena_dup(s->arena, json_get_str(child, "applied"));
	fail_msg("no child %s", name);
	return NULL;
}

/* Equal passwords give other hashes, so a reader cannot compute the hash of a guess. */
static void visible_hashes_of_secrets_are_salted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);
	const char *in_status[2], *on_pods[2];

	served_configure(
		s, "mgw-deployment-configs", "{'mgwSecrets':'[{name: login, asEnvVar: true}]'}");
	for (size_t i = 0; i < 2; i++) {
		memory_put(&s->memory,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'login'},'data':{'A':'eA=='}}");
		served_settle(s);
		in_status[i] = recorded_hash(s, "store-mount-login");
		on_pods[i] = json_text(
			a, json_path(served_template(s), "metadata", "annotations", NULL));
		memory_delete(&s->memory, KIND_SECRET, "wso2-system", "login");
	}
	assert_string_not_equal(in_status[0], in_status[1]);
	assert_string_not_equal(on_pods[0], on_pods[1]);
}

static void put_default_security(struct served *s, const char *entries)
{
	const char *policy = json_text(
		s->arena, json_format(s->arena, "{'type':'jwt','entries':%j}",
				  json_format(s->arena, entries,
					  test_file(s->arena, "tests/data/wso2am300.pem", NULL))));

	served_put(s, "Secret", "default-security-jwt-security",
		arena_printf(s->arena, "'data':{'security.json':'%s'}",
			base64_encode(s->arena, policy, strlen(policy))));
	served_settle(s);
}

static void an_api_that_accepts_the_sample_token_reports_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	put_default_security(
		s, "[{'issuer':'i','keys':[{'id':'" SECURITY_SAMPLE_KEY "','pem':%s}]}]");
	assert_null(status_condition(served_get(s, KIND_API, "store"), "KeyCompromised"));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_settle(s);
	served_says(s, "KeyCompromised", "True PrivateKeyIsPublic: anybody can sign tokens");
	put_default_security(s, "[]");
	served_says(s, "Ready", "Security \"default-security-jwt\" has no trusted issuer");
	served_says(s, "KeyCompromised", "True"); /* the former gateway still runs */
	put_default_security(s, "[{'issuer':'i','jwksURL':'https://i/keys'}]");
	served_says(s, "Ready", "True");
	assert_null(status_condition(served_get(s, KIND_API, "store"), "KeyCompromised"));
	served_spec(s, "{'image':'reg:5000/gw/test.store:1'}");
	put_default_security(
		s, "[{'issuer':'i','keys':[{'id':'" SECURITY_SAMPLE_KEY "','pem':%s}]}]");
	served_says(s, "KeyCompromised", "True");
}

static void no_api_logs_at_level_debug(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_variable(s, "GATEWAY_LOG_LEVEL=debug");
	served_says(s, "Accepted", "nginx logs passwords and tokens");
	assert_null(served_template(s));
	served_spec(s, "{'environmentVariables':[]}");
	served_configure(s, "apim-config", "{'logLevel':'TRACE'}");
	served_settle(s);
	served_assert_has(s, served_template(s), "\"GATEWAY_LOG_LEVEL\",\"value\":\"info\"");
}

static void an_affinity_stays_in_its_namespace(void **state UNUSED)
{
	static const char *const terms[][2] = { { "'namespaces':['bank']", "False" },
		{ "'namespaceSelector':{}", "False" }, { "'labelSelector':{}", "True" } };

	for (size_t i = 0; i < ARRAY_LEN(terms); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);

		served_spec(s,
			arena_printf(a,
				"{'placement':{'affinity':{'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[{'topologyKey':'zone',%s}]}}}}",
				terms[i][0]));
		served_settle(s);
		served_says(s, "Accepted", terms[i][1]);
	}
}

static void the_hash_of_a_copy_of_credentials_is_salted(void **state UNUSED)
{
	static const char policy[] =
		"{\"type\":\"basic\",\"entries\":[{\"username\":\"u\",\"password\":\"@sha256:{00}\"}]}";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);
	const char *hashes[2];

	served_document(s, "v1", "security: [{staff: []}]");
	for (size_t i = 0; i < 2; i++) {
		served_put(s, "Secret", "staff-security",
			arena_printf(a, "'data':{'security.json':'%s'}",
				base64_encode(a, policy, strlen(policy))));
		served_settle(s);
		hashes[i] = recorded_hash(s, "store-credentials-staff");
		memory_delete(&s->memory, KIND_SECRET, "shop", "staff-security");
	}
	assert_string_not_equal(hashes[0], hashes[1]);
}

static void an_error_of_the_namespace_keeps_its_revoked_tokens(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);
	const struct json *before;

	set_own_mounts(s, "mgwConfigMaps", "[{name: mine, mountLocation: /etc/gateway/revoked}]");
	before = json_dup(a, served_template(s));
	set_own_mounts(s, "mgwConfigMaps", "[{name: mine, mountLocaton: /etc/gateway/revoked}]");
	served_says(s, "ConfigurationValid", "the gateway keeps its mounts");
	assert_true(json_equal(before, served_template(s)));
	mount_revoked_everywhere(s);
	served_settle(s);
	served_assert_has(s, served_template(s), "store-mount-configmap-revoked");
	served_assert_lacks(s, served_template(s), "\"mine\"");
}

static void a_mount_without_the_expected_entry_is_a_warning(void **state UNUSED)
{
	static const char *const rows[][2] = {
		{ "/etc/gateway/revoked", "has no entry \"list\"" },
		{ "/etc/gateway/tls", "has no entry \"tls.crt\"" },
		{ "/etc/gateway/trust/a.pem, subPath: ca", "has no entry \"ca\"" },
		{ "/etc/gateway/trust", "absent" },
		{ "/etc/gateway/revoked/list, subPath: tokens", "absent" },
		{ "/etc/gateway/revoked/tokens, subPath: tokens",
			"reads only /etc/gateway/revoked/list" },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);

		served_put(s, "ConfigMap", "other", "'data':{'tokens':'one'}");
		set_own_mounts(s, "mgwConfigMaps",
			arena_printf(a, "[{name: other, mountLocation: %s}]", rows[i][0]));
		served_says(s, "Ready", "True");
		served_says(s, "UnusedFields", rows[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_foreign_image_does_not_run),
		cmocka_unit_test(a_sidecar_gets_no_file_and_no_variable_of_the_gateway),
		cmocka_unit_test(a_namespace_mounts_a_secret_only_as_a_certificate),
		cmocka_unit_test(mounts_of_builds_are_not_copied_to_teams),
		cmocka_unit_test(a_variable_cannot_insert_another_one),
		cmocka_unit_test(only_listed_variables_are_accepted),
		cmocka_unit_test(a_namespace_adds_mounts_and_replaces_none),
		cmocka_unit_test(a_namespace_hides_no_file_of_the_administrator_or_the_gateway),
		cmocka_unit_test(a_namespace_gives_no_host_another_address),
		cmocka_unit_test(an_error_of_the_namespace_holds_back_no_mount),
		cmocka_unit_test(copies_are_secrets_and_follow_though_the_api_is_broken),
		cmocka_unit_test(an_api_overrides_no_variable_of_the_administrator),
		cmocka_unit_test(
			a_promoted_image_gets_the_pull_password_but_never_the_push_password),
		cmocka_unit_test(visible_hashes_of_secrets_are_salted),
		cmocka_unit_test(an_api_that_accepts_the_sample_token_reports_it),
		cmocka_unit_test(no_api_logs_at_level_debug),
		cmocka_unit_test(an_affinity_stays_in_its_namespace),
		cmocka_unit_test(the_hash_of_a_copy_of_credentials_is_salted),
		cmocka_unit_test(an_error_of_the_namespace_keeps_its_revoked_tokens),
		cmocka_unit_test(a_mount_without_the_expected_entry_is_a_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
