/* An API that has routes and no document. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define OPEN_ROOT "{'path':'/*','open':true}"

static void document_drop(struct served *s)
{
	served_spec(s,
		"{'definition':null,'backends':[{'url':'http://web'}],'routes':[" OPEN_ROOT "]}");
}

static struct served *only_routes(struct arena *a)
{
	struct served *s = served_new(a);

	document_drop(s);
	return s;
}

static const char *image_digest(struct served *s)
{
	return json_get_str(served_status(s, "image"), "digest");
}

static const char *summary_text(struct served *s, const char *member)
{
	return json_text(s->arena, json_get(served_status(s, "summary"), member));
}

static void the_gateway_waits_for_an_image_of_the_stub(void **state)
{
	struct served *s = only_routes(*state);

	served_reconcile(s);
	served_says(s, "Built", "BuildPending");
	assert_null(served_template(s));
	served_assert_has(s, served_get(s, KIND_CONFIG_MAP, "store-stub-mgw"), "x-apim-stub");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "DocumentWarnings", "absent");
	served_assert_has(s, served_status(s, "image"), "\"title\":\"store\",\"version\":\"v1\"");
	assert_non_null(served_get(s, KIND_CONFIG_MAP, "store-stub-mgw"));
}

static void an_edit_of_routes_keeps_the_image_and_the_pods(void **state)
{
	struct served *s = only_routes(*state);

	served_settle(s);
	const struct json *template = json_dup(*state, served_template(s));
	const char *digest = image_digest(s);

	served_spec(s, "{'routes':[" OPEN_ROOT ",{'path':'/a','methods':['GET'],'hidden':true},"
		       "{'path':'/b/*','methods':['GET','PUT'],'open':true}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_string_equal(image_digest(s), digest);
	assert_true(json_equal(served_template(s), template));
	assert_string_equal(summary_text(s, "routes"), "[\"/*\",\"GET,PUT /b/*\"]");
}

static void only_a_limit_that_the_namespace_has_set_applies(void **state)
{
	struct served *s = only_routes(*state);

	served_settle(s);
	assert_string_equal(summary_text(s, "limits"), "\"none\"");
	served_put(s, "ConfigMap", "policy-configmap-callers",
		"'data':{'policies.yaml':'subscriptionPolicies: [Default: {count: 5, unitTime: 1, timeUnit: min}]'}");
	served_settle(s);
	assert_string_equal(summary_text(s, "limits"), "\"none\"");
	served_put(s, "ConfigMap", "policy-configmap-callers",
		"'data':{'policies.yaml':'subscriptionPolicies: [Unauthenticated: {count: 5, unitTime: 1, timeUnit: min}]'}");
	served_settle(s);
	assert_string_equal(summary_text(s, "limits"), "\"Unauthenticated\"");
}

static void routes_beside_a_document_keep_its_limit(void **state)
{
	struct served *s = served_new(*state);

	served_spec(
		s, "{'routes':[{'path':'/docs/*','open':true,'backends':[{'url':'http://web'}]}]}");
	served_settle(s);
	assert_string_equal(summary_text(s, "limits"), "\"Unauthenticated\"");
}

static void the_status_names_the_routes_that_a_policy_cannot_validate(void **state)
{
	struct served *s = only_routes(*state);

	served_settle(s);
	served_assert_lacks(s, served_status(s, "summary"), "unvalidatedRoutes");
	memory_put(&s->memory, "{'kind':'APIPolicy','metadata':{'name':'company'},"
			       "'spec':{'overrides':{'validation':{'requests':'enforce'}}}}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_string_equal(summary_text(s, "unvalidatedRoutes"), "[\"/*\"]");
}

static void a_rollback_returns_to_the_stub_and_keeps_the_routes(void **state)
{
	struct served *s = only_routes(*state);

	served_settle(s);
	const char *digest = image_digest(s);

	served_spec(s,
		"{'definition':{'configmapName':'doc'},"
		"'routes':[{'path':'/docs/*','open':true,'backends':[{'url':'http://docs'}]}]}");
	served_settle(s);
	assert_string_not_equal(image_digest(s), digest);
	assert_null(served_get(s, KIND_CONFIG_MAP, "store-stub-mgw"));
	served_spec(s, arena_printf(*state, "{'rollbackTo':'%s'}", digest));
	served_settle(s);
	served_says(s, "Programmed", "True");
	assert_string_equal(image_digest(s), digest);
	assert_string_equal(summary_text(s, "routes"), "[\"/docs/*\"]");
	served_spec(s, "{'routes':null}");
	served_settle(s);
	served_says(s, "Accepted", "add spec.routes");
}

static void a_rollback_returns_to_a_document_that_was_dropped(void **state)
{
	struct served *s = served_new(*state);

	served_settle(s);
	const char *digest = image_digest(s);

	served_spec(s,
		"{'definition':null,"
		"'routes':[{'path':'/docs/*','open':true,'backends':[{'url':'http://docs'}]}]}");
	served_settle(s);
	assert_string_not_equal(image_digest(s), digest);
	served_spec(s, arena_printf(*state, "{'rollbackTo':'%s'}", digest));
	served_settle(s);
	served_says(s, "Programmed", "True");
	assert_string_equal(image_digest(s), digest);
}

static void fields_that_need_a_document_are_refused(void **state)
{
	static const char *const cases[][2] = {
		{ "{'routes':[]}", "an API without a document needs spec.routes" },
		{ "{'definition':{'overlays':['doc']}}", "spec.definition.overlays: applies to a" },
		{ "{'definition':{'hooks':['doc']}}", "spec.definition.hooks: applies to a" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct served *s = only_routes(*state);

		served_spec(s, cases[i][0]);
		served_settle(s);
		served_says(s, "Accepted", cases[i][1]);
	}
}

static void the_portal_lists_the_routes(void **state)
{
	struct served *s = only_routes(*state);

	served_configure(s, "portal", "{}");
	served_settle(s);
	const struct json *spec = json_get(served_get(s, KIND_PORTAL_API, "store"), "spec");

	assert_string_equal(json_get_str(spec, "title"), "store");
	assert_string_equal(json_get_str(spec, "context"), "/");
	served_assert_has(s, json_get(spec, "operations"),
		"{\"method\":\"GET\",\"open\":true,\"path\":\"/*\",\"route\":true}");
	served_assert_lacks(s, json_get(spec, "document"), "x-apim-stub");
}

static void a_member_at_the_root_is_told_to_set_a_base_path(void **state)
{
	struct served *s = sharing_new(*state);

	sharing_add_member(s, "first", "/first");
	sharing_settle(s);
	document_drop(s);
	served_spec(s, "{'sharedGateway':'team'}");
	sharing_settle(s);
	served_says(s, "Programmed", "or change spec.basePath");
	served_spec(s, "{'basePath':'/shop'}");
	sharing_settle(s);
	served_says(s, "Ready", "True");
}

static void an_api_whose_host_has_a_root_is_told_to_set_a_base_path(void **state)
{
	struct served *s = only_routes(*state);

	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	served_settle(s);
	served_put(s, "API", "late",
		"'spec':{'backends':[{'url':'http://web'}],'routes':[" OPEN_ROOT "]}");
	sharing_settle(s);
	sharing_says(s, KIND_API, "late", "Exposed",
		"set spec.basePath, or give this API its own host name");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(the_gateway_waits_for_an_image_of_the_stub),
		WITH_ARENA(an_edit_of_routes_keeps_the_image_and_the_pods),
		WITH_ARENA(only_a_limit_that_the_namespace_has_set_applies),
		WITH_ARENA(routes_beside_a_document_keep_its_limit),
		WITH_ARENA(the_status_names_the_routes_that_a_policy_cannot_validate),
		WITH_ARENA(a_rollback_returns_to_the_stub_and_keeps_the_routes),
		WITH_ARENA(a_rollback_returns_to_a_document_that_was_dropped),
		WITH_ARENA(fields_that_need_a_document_are_refused),
		WITH_ARENA(the_portal_lists_the_routes),
		WITH_ARENA(a_member_at_the_root_is_told_to_set_a_base_path),
		WITH_ARENA(an_api_whose_host_has_a_root_is_told_to_set_a_base_path),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
