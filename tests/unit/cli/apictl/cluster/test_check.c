/* `apictl check -A`, compared with the status that api-svc writes. */
#include "cli/apictl/cli/commands.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/review.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define LOGIN "{'type':'JWT','securityConfig':[{'issuer':'https://id.example','audience':'shop'}]}"

static char output[256];
static struct err err;

/* Returns the exit status. */
static int check(struct served *s, struct args args)
{
	struct cli cli = { .arena = s->arena, .kube = memory_kube(&s->memory) };

	cli.out = fmemopen(output, sizeof(output), "w");
	const bool ok = check_run(&cli, &args, &err);

	(void)fclose(cli.out);
	return ok ? cli.status : -1;
}

/* Gives "store" an operation for each of n schemes, none of which has a Security. */
static void schemes_put(struct served *s, int n)
{
	struct arena *a = s->arena;
	const char *paths = "", *schemes = "";

	for (int i = 0; i < n; i++) {
		paths = arena_printf(a, "%s/p%d: {get: {security: [{s%d: []}]}},", paths, i, i);
		schemes = arena_printf(a, "%ss%d: {type: http, scheme: bearer},", schemes, i);
	}
	const char *document = arena_printf(a,
		"{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"x-wso2-production-endpoints: {urls: [\"http://b.example\"]}, paths: {%s}, "
		"components: {securitySchemes: {%s}}}",
		paths, schemes);

	served_put(s, "ConfigMap", "doc",
		arena_printf(a, "'data':{'a.yaml':%s}", json_text(a, json_string(a, document))));
	sharing_put_security(s, "default-security-jwt",
		"{'type':'jwt','entries':[{'issuer':'i','audience':'a','jwksURL':'https://keys'}]}");
}

static void a_cluster_without_problems_passes_a_strict_check(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_configure(s, "controller-config", "{'trustedProxies':'1'}");
	assert_string_equal(review_text(s), "");
	assert_int_equal(check(s, (struct args){ .strict = true }), 0);
	assert_string_equal(output, "APIs in the cluster: 1, errors: 0, warnings: 0\n");
}

static void the_warnings_are_those_of_the_status(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = sharing_new(a);

		served_configure(s, "controller-config", "{'trustedProxies':'1'}");
		served_spec(s, is_member ? "{'sharedGateway':'team'}" : "{}");
		schemes_put(s, 1);
		sharing_settle(s);
		served_says(s, "DocumentWarnings", "DefaultSecurityUsed");
		const struct json *warnings =
			status_condition(served_get(s, KIND_API, "store"), "DocumentWarnings");

		assert_string_equal(review_text(s),
			arena_printf(a, "warning DefaultSecurityUsed: API shop/store: %s\n",
				json_get_str(warnings, "message")));
		assert_int_equal(check(s, (struct args){ 0 }), 0);
		assert_int_equal(check(s, (struct args){ .strict = true }), 1);
	}
}

static void warnings_that_do_not_fit_into_the_status_are_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	schemes_put(s, 30);
	served_settle(s);
	served_says(s, "DocumentWarnings", " more");
	for (int i = 0; i < 30; i++)
		review_assert_has(s, arena_printf(a, "there is no Security \"s%d\"", i));
}

static void a_refusal_is_found_before_the_operator_has_seen_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_spec(s, SHARING_TYPO);
	served_says(s, "Ready", "True");
	review_assert_has(s, "error InvalidField: API shop/store: spec.operations[0]");
	assert_int_equal(check(s, (struct args){ 0 }), 1);
}

/* Changes the spec, and makes the status say that an earlier release has accepted it. */
static void spec_accept(struct served *s, const char *spec)
{
	served_spec(s, spec);
	served_put(s, "API", "store",
		arena_printf(s->arena,
			"'status':{'conditions':[{'type':'Built','status':'True','reason':'BuildSucceeded','observedGeneration':%d}]}",
			(int)meta_generation(served_get(s, KIND_API, "store"))));
}

static void a_lost_guard_of_a_serving_api_is_an_error_but_keeps_it_serving(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	spec_accept(s,
		"{'routes':[{'path':'/a/*','open':true,'sourceRanges':{'allow':['10.0.0.0/8']}},"
		"{'path':'/a/b/*','open':true,'backends':[{'url':'http://other.example'}]}]}");
	review_assert_has(
		s, "error GuardDropped: API shop/store: spec.routes[1]: lacks the source");
	review_assert_has(s, "until then, the gateway refuses these calls");
	assert_int_equal(check(s, (struct args){ 0 }), 1);
	served_settle(s);
	served_says(s, "Accepted", "True");
	served_says(s, "DocumentWarnings", "until then, the gateway refuses these calls");

	served_spec(s, "{'timeoutSeconds':7}");
	served_settle(s);
	served_says(s, "Accepted", "False");
	served_says(s, "Accepted", "spec.routes[1]: lacks the source ranges");
}

static void securities_are_compiled_by_this_version(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	schemes_put(s, 1);
	served_spec(s, "{'security':['login']}");
	review_assert_has(s, "error SecurityNotFound: API shop/store");
	served_put(s, "Security", "login", "'spec':" LOGIN);
	review_assert_lacks(s, "error");
	served_put(s, "Security", "login", "'spec':{'type':'magic'}");
	review_assert_has(s, "error UnknownType: Security shop/login");
}

static void no_failed_read_passes_for_a_result(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	const unsigned int before = s->memory.calls;

	assert_int_equal(check(s, (struct args){ 0 }), 0);
	const unsigned int n_calls = s->memory.calls - before;

	s->memory.fail_code = ERR_DENIED;
	for (unsigned int i = 1; i <= n_calls; i++) {
		s->memory.fail_call = s->memory.calls + i;
		assert_int_equal(check(s, (struct args){ 0 }), -1);
	}
	assert_non_null(strstr(err.msg, "run it as an administrator"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_cluster_without_problems_passes_a_strict_check),
		cmocka_unit_test(the_warnings_are_those_of_the_status),
		cmocka_unit_test(warnings_that_do_not_fit_into_the_status_are_listed),
		cmocka_unit_test(a_refusal_is_found_before_the_operator_has_seen_it),
		cmocka_unit_test(a_lost_guard_of_a_serving_api_is_an_error_but_keeps_it_serving),
		cmocka_unit_test(securities_are_compiled_by_this_version),
		cmocka_unit_test(no_failed_read_passes_for_a_result),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
