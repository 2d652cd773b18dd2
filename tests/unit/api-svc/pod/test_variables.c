/* Variables that change a gateway's backends. */
#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

static const struct condition *accepted(struct arena *a, const char *variable)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		arena_printf(a,
			"kind: API\n"
			"metadata: {name: store, namespace: shop, uid: u, generation: 1}\n"
			"spec: {definition: {configmapName: doc}, replicas: 1, environmentVariables: ['%s']}\n"
			"---\nkind: ConfigMap\n"
			"metadata: {name: doc, namespace: shop}\n"
			"data: {a.yaml: \"{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
			"x-wso2-disable-security: true, x-wso2-production-endpoints: {urls: ['http://b']}, "
			"paths: {/x: {get: {responses: {'200': {description: ok}}}}}}\"}\n",
			variable));
	test_world_root(t, KIND_API, "shop", "store");
	return plan_condition_get(test_world_run(t, api_needs, api_reconcile), COND_ACCEPTED);
}

static void a_value_with_which_no_gateway_starts_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const wrong[] = { "t_v1_prod_endpoint_0=s3cret",
		"t_v1_prod_basic_username=s3cret:x" };

	for (size_t i = 0; i < ARRAY_LEN(wrong); i++) {
		const struct condition *c = accepted(a, wrong[i]);

		assert_string_equal(c->status, "False");
		assert_string_equal(c->reason, REASON_INVALID_ENV);
		assert_non_null(strstr(c->message,
			arena_dupn(a, wrong[i], (size_t)(strchr(wrong[i], '=') - wrong[i]))));
		assert_null(strstr(c->message, "s3cret"));
	}
}

static void other_values_are_accepted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const good[] = { "t_v1_prod_endpoint_0=http://other:81",
		"t_v1_prod_endpoint_0=$(SCHEME)://other", "t_v1_prod_endpoint_7=x", "MINE=x" };

	for (size_t i = 0; i < ARRAY_LEN(good); i++)
		assert_string_equal(accepted(a, good[i])->status, "True");
}

static void a_misspelt_endpoint_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_non_null(strstr(
		accepted(a, "t_v2_prod_endpoint_0=http://b")->message, "matches no endpoint"));
	assert_non_null(strstr(
		accepted(a, "T_V1_PROD_ENDPOINT_0=http://b")->message, "matches no endpoint"));
	assert_string_equal(accepted(a, "t_v1_prod_endpoint_0=http://b")->reason, REASON_VALID);
	assert_null(
		strstr(accepted(a, "t_v1_prod_basic_username=u")->message, "matches no endpoint"));
}

static void a_setting_that_the_launcher_refuses_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_non_null(
		strstr(accepted(a, "GATEWAY_REVISION_HEADER=true")->message, "expected 0 or 1"));
	assert_string_equal(accepted(a, "GATEWAY_LOG_LEVEL=warning")->reason, REASON_INVALID_ENV);
	assert_string_equal(accepted(a, "GATEWAY_WORKERS=256")->reason, REASON_VALID);
	assert_string_equal(accepted(a, "GATEWAY_WORKERS=$(N)")->reason, REASON_VALID);
}

static void texts_and_addresses_are_checked_too(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const wrong[][2] = {
		{ "GATEWAY_TLS_DIR=/my certificates", "expected only letters" },
		{ "GATEWAY_REVISION=", "expected only letters" },
		{ "GATEWAY_BIND=1.2.3.4.5", "expected an IPv4 address" },
		{ "GATEWAY_REPLICAS_ADDRESS=abc", "expected an IP address" },
		{ "GATEWAY_REPLICAS_PORT=0", "expected a number from 1" },
		{ "GATEWAY_REPLICAS=peers", "set GATEWAY_REPLICAS_ADDRESS" },
		{ "GATEWAY_API_KEY_MAX_SECONDS=90d", "expected a number of seconds" },
		{ "PORTAL_LIVE_URL=portal/live", "expected a URL" },
	};
	static const char *const good[] = { "GATEWAY_TLS_DIR=/etc/tls", "GATEWAY_BIND=[::]",
		"GATEWAY_BIND=0.0.0.0", "GATEWAY_REPLICAS_ADDRESS=fd00::1",
		"GATEWAY_API_KEY_MAX_SECONDS=", "PORTAL_LIVE_URL=",
		"PORTAL_LIVE_URL=https://p/live?a" };

	for (size_t i = 0; i < ARRAY_LEN(wrong); i++) {
		const struct condition *c = accepted(a, wrong[i][0]);

		if (!str_eq(c->reason, REASON_INVALID_ENV) || !strstr(c->message, wrong[i][1]))
			fail_msg("%s: %s: %s", wrong[i][0], c->reason, c->message);
	}
	for (size_t i = 0; i < ARRAY_LEN(good); i++)
		assert_string_equal(accepted(a, good[i])->reason, REASON_VALID);
}

static void a_mounted_variable_is_checked_and_not_quoted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "logs", "{'GATEWAY_LOG_LEVEL':'s3cret'}");
	served_configure(
		s, "mgw-deployment-configs", "{'mgwConfigMaps':'[{name: logs, asEnvVar: true}]'}");
	served_settle(s);
	served_says(s, "Accepted",
		"False InvalidEnvironmentVariable: ConfigMap \"logs\" of namespace \"wso2-system\"");
	served_assert_lacks(s, served_status(s, "conditions"), "s3cret");
	assert_null(served_template(s));
	served_variable(s, "GATEWAY_LOG_LEVEL=info"); /* takes precedence in the pod */
	served_says(s, "Ready", "True");
}

static void a_variable_for_traces_is_reported_until_there_is_a_collector(void **state UNUSED)
{
	static const char *const collectors[][2] = {
		{ "apim-config", "{'tracingEnabled':'true','tracingEndpoint':'http://otel:4318'}" },
		{ "mgw-deployment-configs", "{'mgwConfigMaps':'[{name: otel, asEnvVar: true}]'}" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(collectors); i++) {
		struct served *s = served_new(a);

		served_configure(s, "otel", "{'OTEL_EXPORTER_OTLP_ENDPOINT':'http://otel:4318'}");
		served_variable(s, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://otel:4318/v1/traces");
		served_says(s, "UnusedFields", "absent");
		served_variable(s, "OTEL_SERVICE_NAME=shop");
		served_says(s, "Ready", "True");
		served_says(s, "UnusedFields", "OTEL_SERVICE_NAME has no effect");
		served_configure(s, collectors[i][0], collectors[i][1]);
		served_settle(s);
		served_says(s, "UnusedFields", "absent");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_value_with_which_no_gateway_starts_is_refused),
		cmocka_unit_test(other_values_are_accepted),
		cmocka_unit_test(a_misspelt_endpoint_is_reported),
		cmocka_unit_test(a_setting_that_the_launcher_refuses_is_refused),
		cmocka_unit_test(texts_and_addresses_are_checked_too),
		cmocka_unit_test(a_mounted_variable_is_checked_and_not_quoted),
		cmocka_unit_test(a_variable_for_traces_is_reported_until_there_is_a_collector),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
