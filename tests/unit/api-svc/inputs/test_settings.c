/* The API's settings on their way to the stage, the routes and the portal. */
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define GENERATED                                                                                                              \
	"{openapi: 3.1.0, info: {title: Orders, version: \"%s\"}, servers: [{url: \"http://orders\"}], "                       \
	"tags: [{name: orders}, {name: internal}], paths: {"                                                                   \
	"/status: {get: {operationId: status, tags: [orders], responses: {200: {$ref: \"#/components/responses/Shared\"}}}}, " \
	"/audit: {get: {tags: [%s], responses: {200: {$ref: \"#/components/responses/Audit\"}, "                               \
	"404: {$ref: \"#/components/responses/Shared\"}}}}}, "                                                                 \
	"components: {responses: {Shared: {description: a}, Audit: {description: b, content: "                                 \
	"{application/json: {schema: {$ref: \"#/components/schemas/Secret\"}}}}}, "                                            \
	"schemas: {Secret: {type: object}, Unused: {type: object}}}}"
#define FIELDS                                                                                     \
	"{'basePath':'/orders/v1','publishedVersion':'v1','operations':"                           \
	"[{'match':'status','open':true},{'match':'tag:internal','hidden':true}]}"

static void generate(struct served *s, const char *version, const char *tag)
{
	struct arena *a = s->arena;

	memory_put(&s->memory,
		json_text(a,
			json_format(a,
				"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'doc'},'data':{'a.yaml':%s}}",
				arena_printf(a, GENERATED, version, tag))));
}

static const char *image_of(struct served *s, const char *key)
{
	return arena_dup(s->arena, json_get_str(served_status(s, "image"), key));
}

static struct served *generated(struct arena *a)
{
	struct served *s = served_new(a);

	served_configure(s, "portal", "{}");
	generate(s, "0.4.17", "internal");
	served_spec(s, FIELDS);
	served_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

static void a_stage_without_settings_has_no_new_member(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'operations':[],'basePath':''}");
	served_settle(s);
	assert_null(strstr(served_stage(s), "\"api\""));
	assert_non_null(strstr(served_stage(s), "\"version\":10"));
}

static void the_stage_has_method_and_path_for_each_match(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = generated(a);

	assert_non_null(strstr(served_stage(s), "{\"/orders/v1\":[\"GET /status\"]}"));
	assert_non_null(strstr(served_stage(s), "{\"/orders/v1\":[\"GET /audit\"]}"));
}

static void a_rule_without_an_operation_keeps_the_gateway_as_it_is(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = generated(a);
	const struct json *before = served_stage_secret(s);

	generate(s, "0.4.18", "Internal");
	served_settle(s);
	served_says(s, "Accepted",
		"False InvalidField: spec.operations[1].match: \"tag:internal\" matches no operation; did you mean \"tag:Internal\"?");
	assert_true(json_equal(before, served_stage_secret(s)));
}

static void the_portal_shows_the_published_version_without_hidden_parts(void **state UNUSED)
{
	static const char *const hidden[] = { "/audit", "Audit", "Secret", "internal", "0.4.17" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = generated(a);
	const struct json *spec = json_get(served_get(s, KIND_PORTAL_API, "store"), "spec");

	assert_string_equal(json_get_str(spec, "context"), "/orders/v1");
	assert_string_equal(json_get_str(spec, "version"), "v1");
	for (size_t i = 0; i < ARRAY_LEN(hidden); i++)
		served_assert_lacks(s, spec, hidden[i]);
	assert_non_null(strstr(json_get_str(spec, "document"), "\"Shared\":"));
	assert_non_null(strstr(json_get_str(spec, "document"), "\"Unused\":"));
	assert_string_equal(image_of(s, "version"), "0.4.17");
}

static void the_ingress_has_the_base_path_of_the_field(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = generated(a);

	served_spec(s, "{'ingressHostname':'api.example'}");
	served_settle(s);
	served_assert_has(
		s, served_get(s, KIND_INGRESS, "api-operator-ingress-store"), "\"/orders/v1");
}

static void a_missing_security_or_rate_limit_holds_the_rollout_back(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'rateLimits':['per-user']}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "False PolicyNotFound: rateLimits names \"per-user\"");
	assert_null(served_template(s));
	served_put(s, "RateLimiting", "per-user",
		"'spec':{'type':'advance','timeUnit':'min','unitTime':1,'requestCount':{'limit':5}}");
	served_spec(s, "{'security':['keycloak'],'operations':[{'match':'GET /x','open':false}]}");
	served_settle(s);
	served_says(s, "ResolvedRefs",
		"Security \"keycloak\" not found in namespace \"shop\"; create it, or correct spec.security of the API");
	assert_null(served_template(s));
}

static void a_forgotten_security_is_a_problem(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *policy = json_text(a,
		json_format(a,
			"{'type':'jwt','entries':[{'issuer':'https://i','jwksURL':'https://keys'}]}"));

	served_put(s, "Secret", "default-security-jwt-security",
		arena_printf(a, "'data':{'security.json':'%s'}",
			base64_encode(a, policy, strlen(policy))));
	served_document(s, "v1",
		"x-wso2-disable-security: false\nx-wso2-production-endpoints: {urls: [\"http://192.0.2.1\"]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_null(served_status(s, "problem"));
	served_spec(s, "{'backends':[{'url':'http://192.0.2.2'}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "DefaultSecurity", "True SecurityNotSet");
	served_assert_has(s, served_status(s, "problem"), "spec.security is not set");
	served_spec(s, "{'operations':[{'match':'GET /x','open':true}]}");
	served_settle(s);
	assert_null(served_status(s, "problem"));
	served_spec(s, "{'operations':[],'security':['default-security-jwt']}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_null(served_status(s, "problem"));
}

static void an_image_of_any_release_gets_every_setting(void **state UNUSED)
{
	static const char *const specs[] = { "{'image':'other:1'}",
		"{'image':'staging/store:v1-0123456789ab'}",
		"{'image':'staging/store:v1-0123456789ab','imageStageVersion':2}" };

	for (size_t i = 0; i < ARRAY_LEN(specs); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = generated(a);

		served_spec(s, specs[i]);
		served_spec(s, "{'bufferRequests':true}");
		served_settle(s);
		served_says(s, "Ready", "True");
		served_says(s, "UnusedFields", "absent");
		assert_non_null(strstr(served_stage(s), "bufferRequests"));
	}
}

static void a_backend_of_another_namespace_needs_its_permission(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config", "{'sharedEndpointNamespaces':'shared'}");
	served_spec(s, "{'backends':[{'targetEndpoint':'payroll.finance'}]}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "False RefNotPermitted: TargetEndpoint \"payroll\"");
	served_spec(s, "{'backends':[{'url':'http://user:secret@orders'}]}");
	served_settle(s);
	served_says(s, "Accepted", "False InvalidField: spec.backends[0].url");
	served_assert_lacks(s, served_status(s, "conditions"), "secret@");
}

static void a_promoted_image_keeps_its_settings_through_an_upgrade(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = generated(a);

	served_spec(s, arena_printf(a, "{'image':'staging%s'}", strrchr(image_of(s, "ref"), ':')));
	served_settle(s);
	served_says(s, "Ready", "True");
	s->rt.env = json_format(a, "{'TOOLKIT_IMAGE':'t:2','RUNTIME_IMAGE':'g:2'}");
	served_spec(s, "{'basePath':'/orders/v2'}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_non_null(strstr(served_stage(s), "/orders/v2"));
}

static void a_rollback_keeps_the_settings(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = generated(a);
	const char *first = image_of(s, "digest");

	generate(s, "0.4.18", "internal");
	served_settle(s);
	served_spec(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_non_null(strstr(served_stage(s), "GET /audit"));
}

static void a_rollback_hides_by_the_last_tags_of_its_image(void **state UNUSED)
{
	static const char both[] = "\"GET /audit\",\"GET /status\"";

	for (int returns = 0; returns <= 1; returns++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);
		const char *first;

		served_spec(s,
			"{'basePath':'/orders','operations':[{'match':'tag:orders','hidden':true},"
			"{'match':'status','hidden':false,'open':true},{'match':'GET /audit','open':true}]}");
		generate(s, "1", "other");
		served_settle(s);
		served_says(s, "Ready", "True");
		assert_null(strstr(served_stage(s), both));
		first = image_of(s, "digest");
		if (returns) {
			generate(s, "3", "orders");
			served_settle(s);
		}
		generate(s, "1", "orders");
		served_settle(s);
		assert_string_equal(image_of(s, "digest"), first);
		generate(s, "2", "orders");
		served_settle(s);
		served_spec(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
		served_settle(s);
		served_says(s, "RolledBack", "True");
		assert_non_null(strstr(served_stage(s), both));
	}
}

static void an_optional_rule_guards_an_operation_that_comes_back(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = generated(a);

	generate(s, "0.4.18", "orders");
	served_settle(s);
	served_says(s, "Accepted", "set optional: true");
	served_spec(s,
		"{'operations':[{'match':'*','open':true},{'match':'tag:internal','optional':true,'hidden':true}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_assert_lacks(s, served_status(s, "conditions"), "InvalidRule");
	assert_non_null(strstr(served_stage(s), "\"match\":{}"));
	generate(s, "0.4.17", "internal");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_non_null(strstr(served_stage(s), "{\"/orders/v1\":[\"GET /audit\"]}"));
	assert_null(strstr(served_stage(s), "optional"));
	served_spec(s, "{'operations':[{'match':'status','optional':'yes','hidden':true}]}");
	served_settle(s);
	served_says(s, "Accepted", "optional: is \"yes\", expected true or false");
}

static void a_promoted_image_with_other_documents_is_a_mismatch(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested = generated(a), *s = served_new(a);

	s->rt.env = json_format(a, "{'TOOLKIT_IMAGE':'t:2','RUNTIME_IMAGE':'g:2'}");
	generate(s, "0.4.16", "internal");
	served_spec(s, FIELDS);
	served_spec(s, arena_printf(a, "{'image':'%s@%s'}", image_of(tested, "ref"),
			       image_of(tested, "digest")));
	served_settle(s);
	served_says(s, "Stalled", "True ImageMismatch: spec.image");
	assert_null(served_template(s));
	generate(s, "0.4.17", "internal");
	served_settle(s);
	served_says(s, "Ready", "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_stage_without_settings_has_no_new_member),
		cmocka_unit_test(the_stage_has_method_and_path_for_each_match),
		cmocka_unit_test(a_rule_without_an_operation_keeps_the_gateway_as_it_is),
		cmocka_unit_test(the_portal_shows_the_published_version_without_hidden_parts),
		cmocka_unit_test(the_ingress_has_the_base_path_of_the_field),
		cmocka_unit_test(a_missing_security_or_rate_limit_holds_the_rollout_back),
		cmocka_unit_test(a_forgotten_security_is_a_problem),
		cmocka_unit_test(an_image_of_any_release_gets_every_setting),
		cmocka_unit_test(a_backend_of_another_namespace_needs_its_permission),
		cmocka_unit_test(a_promoted_image_keeps_its_settings_through_an_upgrade),
		cmocka_unit_test(a_rollback_keeps_the_settings),
		cmocka_unit_test(a_rollback_hides_by_the_last_tags_of_its_image),
		cmocka_unit_test(an_optional_rule_guards_an_operation_that_comes_back),
		cmocka_unit_test(a_promoted_image_with_other_documents_is_a_mismatch),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
