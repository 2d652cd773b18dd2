/* `backends`, retryOn and circuitBreaker beside the backends of a document. */
#include "compiler/diff/diff.h"
#include "compiler/explain/explain.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define FIELD "backends: [{url: 'http://new'}], "
#define RULE(members) "operations: [{match: GET /a, " members "}], "
#define MOVED RULE("backends: [{url: 'http://other'}]")
#define OWN "x-wso2-production-endpoints: 'http://other'"
#define RETRIES "retryConfig: {count: 1, statusCodes: [503]}"
#define BREAKER "circuitBreaker: {}"
#define OWN_WITH(members)                                                                          \
	"x-wso2-production-endpoints: {urls: ['http://new', 'http://new'], " members "}"
#define LOGIN OWN_WITH("securityConfig: {type: basic, username: shop}")

struct example {
	const char *config;    /* the root's advanceEndpointConfig */
	const char *operation; /* the members of GET /a */
	const char *fields;
	const char *expected; /* a part of the only diagnostic, or NULL if there is none */
};

static struct toolkit_inputs inputs_of(struct arena *a, struct example e)
{
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));
	const char *fields = arena_printf(a, "{%s}", e.fields);
	struct err err;

	d->name = "doc";
	d->text = arena_printf(a,
		"openapi: 3.0.0\ninfo: {title: T, version: v1}\nx-wso2-basePath: /t\nx-wso2-disable-security: true\n"
		"x-wso2-production-endpoints: {urls: ['http://old'], advanceEndpointConfig: {%s}}\n"
		"paths: {/a: {get: {%s}}}",
		e.config, e.operation);
	d->n = strlen(d->text);
	return (struct toolkit_inputs){ .documents = d,
		.n_documents = 1,
		.settings = toolkit_settings_default(),
		.fields = yaml_parse(a, fields, strlen(fields), NULL, &err) };
}

static void diagnostics_check(
	struct arena *a, struct example e, const struct toolkit_diagnostics *found)
{
	const char *text = "";

	vec_foreach (const struct toolkit_diagnostic *, d, &found->list)
		text = arena_printf(a, "%s%s\n", text, toolkit_diagnostic_text(a, d));
	if (e.expected ? found->list.n != 1 || !strstr(text, e.expected) : found->list.n > 0)
		fail_msg("{%s} {%s} {%s} gives: %s", e.config, e.operation, e.fields, text);
}

static struct toolkit_scan example_scan(struct arena *a, struct example e)
{
	const struct toolkit_inputs in = inputs_of(a, e);
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	diagnostics_check(a, e, &scan.diagnostics);
	return scan;
}

static void the_field_warns_of_each_loss_until_it_is_replaced(void **state)
{
	static const struct example examples[] = {
		{ "", "", FIELD, NULL },
		{ RETRIES ", " BREAKER, OWN, "", NULL },
		{ "", OWN, FIELD, "paths./a.get: has its own backend" },
		{ "", "servers: [{url: 'http://other'}]", FIELD, "has its own backend" },
		{ "", "x-wso2-production-endpoints: missing", FIELD, "has its own backend" },
		{ "", "x-apim-backends: [{url: 'http://other'}]", "", "is ignored here" },
		{ "", "servers: [{url: 'http://old'}]", FIELD, NULL },
		{ "", "servers: [{url: 'http://new'}]", FIELD, NULL },
		{ "", "x-wso2-production-endpoints: 7", FIELD, NULL },
		{ "", OWN, FIELD MOVED, NULL },
		{ "", OWN, FIELD RULE("hidden: true"), NULL },
		{ RETRIES, "", FIELD, "retryConfig: does not apply" },
		{ RETRIES, "", FIELD "retries: 2", "spec.retryOn" },
		{ RETRIES, "", FIELD "retries: 2, retryOn: [502]", NULL },
		{ RETRIES, "", FIELD "retries: 0", NULL },
		{ "retryConfig: {count: 1}", "", FIELD, "set spec.retries," },
		{ "retryConfig: {count: 1}", "", FIELD "retries: 1", NULL },
		{ BREAKER, "", FIELD, "circuitBreaker: does not apply" },
		{ BREAKER, "", FIELD BREAKER, NULL },
		{ BREAKER, "", FIELD MOVED, NULL },
		{ "", LOGIN, FIELD, "securityConfig: does not apply" },
		{ "", LOGIN, FIELD MOVED, NULL },
		{ "", OWN_WITH("type: failover"), FIELD,
			"type: the failover order does not apply" },
		{ "", OWN_WITH("type: failover"), "", NULL },
		{ "", OWN_WITH("type: load_balance"), FIELD, NULL },
		{ "timeoutInMillis: 90000", "", FIELD, "spec.timeoutSeconds" },
		{ "timeoutInMillis: 90000", "", FIELD "timeoutSeconds: 90", NULL },
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++) {
		const struct toolkit_scan scan = example_scan(*state, examples[i]);

		assert_int_equal(scan.diagnostics.errors, 0);
		assert_int_equal(scan.endpoints.n, 0);
	}
}

static void the_settings_are_checked(void **state)
{
	static const struct example examples[] = {
		{ "", "", "retryOn: [503]", "spec.retryOn: has no effect" },
		{ RETRIES, "", "retryOn: [503], retries: 0", "spec.retryOn: has no effect" },
		{ RETRIES, "", "retryOn: [503]", NULL },
		{ "", "", RULE("retries: 1") "retryOn: [503]", NULL },
		{ "", "", "retryOn: [503], apiPolicies: [{name: p, defaults: {retries: 1}}]",
			NULL },
		{ "", "", "retryOn: [503], apiPolicies: [{name: p, overrides: {retries: 0}}]",
			NULL },
		{ "", "", "retries: 1, retryOn: [503, 200]", "spec.retryOn[1]: is 200" },
		{ "", "", "circuitBreaker: {failurePercent: 100}", "failurePercent: is 100" },
		{ "", "", "circuitBreaker: {second: 1}", "spec.circuitBreaker.second" },
		{ "", "", RULE("backends: [{url: other}]"), "spec.operations[0].backends[0].url" },
		{ "", "", RULE("backends: []"), "spec.operations[0].backends" },
		{ "", "", MOVED, NULL },
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++) {
		const struct toolkit_scan scan = example_scan(*state, examples[i]);

		assert_int_equal(scan.diagnostics.warnings, 0);
	}
}

static void a_rule_needs_its_target_endpoint_instead_of_the_documents(void **state)
{
	const struct toolkit_scan scan = example_scan(
		*state, (struct example){ "", "x-wso2-production-endpoints: replaced",
				RULE("backends: [{targetEndpoint: invoices}]"), NULL });

	assert_int_equal(scan.endpoints.n, 1);
	assert_string_equal(scan.endpoints.at[0], "invoices");
}

static void diff_warns_of_fields_that_change_routing_or_failures(void **state)
{
	static const struct example added[] = {
		{ "", "", FIELD, NULL },
		{ "", "", MOVED, "goes to other backends" },
		{ "", OWN, FIELD, "goes to other backends" },
		{ "", OWN, FIELD MOVED, NULL },
		{ RETRIES, "", FIELD, "had retries or a circuit breaker" },
		{ BREAKER, "", FIELD, "had retries or a circuit breaker" },
		{ "", "", BREAKER, "spec.circuitBreaker: changed" },
		{ "", "", "retries: 1, retryOn: [503]", "spec.retryOn: changed" },
	};

	for (size_t i = 0; i < ARRAY_LEN(added); i++) {
		const struct example e = added[i], without = { e.config, e.operation, "", NULL };
		const struct toolkit_inputs before = inputs_of(*state, without);
		const struct toolkit_inputs after = inputs_of(*state, e);
		struct toolkit_diagnostics found = { 0 };

		toolkit_diff(*state, &before, &after, &found, NULL);
		diagnostics_check(*state, e, &found);
		assert_int_equal(found.errors, 0);
	}
}

static const char *variable_is_unset(const void *self UNUSED, const char *name UNUSED)
{
	return NULL;
}

static void explain_names_each_setting_with_its_source(void **state)
{
	const struct toolkit_inputs in = inputs_of(*state,
		(struct example){ "", "",
			FIELD MOVED "retries: 1, retryOn: [502, 503], circuitBreaker: {seconds: 3}",
			NULL });
	static const struct policies no_limits;
	const struct explain_question all = { .limits = &no_limits,
		.variables.get = variable_is_unset };
	const char *text = json_text(
		*state, toolkit_explain(*state, &in, &all, &(struct toolkit_diagnostics){ 0 }));

	assert_non_null(strstr(text, "\"502, 503\",\"source\":\"spec.retryOn\""));
	assert_non_null(strstr(text, "\"seconds: 3\",\"source\":\"spec.circuitBreaker\""));
	assert_non_null(
		strstr(text, "\"http://other/a\",\"source\":\"spec.operations[0].backends\""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(the_field_warns_of_each_loss_until_it_is_replaced),
		WITH_ARENA(the_settings_are_checked),
		WITH_ARENA(a_rule_needs_its_target_endpoint_instead_of_the_documents),
		WITH_ARENA(diff_warns_of_fields_that_change_routing_or_failures),
		WITH_ARENA(explain_names_each_setting_with_its_source),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
