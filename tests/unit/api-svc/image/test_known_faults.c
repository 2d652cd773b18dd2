#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define JSON_BODY "{content: {application/json: {schema: {type: object}}}}"
#define CACHE "x-wso2-response-cache: {enabled: true}"

static struct served *served_pinned(struct arena *a, const char *extensions, const char *spec)
{
	struct served *s = served_new(a);
	const char *document = arena_printf(a,
		"openapi: 3.0.0\ninfo: {title: t, version: v1}\nx-wso2-basePath: /t\n"
		"x-wso2-disable-security: true\nx-wso2-production-endpoints: {urls: [\"http://a\"]}\n"
		"paths: {/x: {get: {responses: {200: " JSON_BODY "}}, put: {requestBody: " JSON_BODY
		"}}}\n%s\n",
		extensions);

	served_put(s, "ConfigMap", "doc",
		arena_printf(a, "'data':{'a.yaml':%s}", json_text(a, json_string(a, document))));
	served_spec(s, "{'image':'registry/store:old','imageStageVersion':4}");
	served_spec(s, spec);
	served_settle(s);
	return s;
}

static void only_the_faults_that_the_settings_expose_are_named(void **state UNUSED)
{
	static const char framing[] =
		"settings an HTTP/2 body can reach the backend as an unchecked request;";
	static const char vary[] = "settings the cache can give one caller another's response;";
	static const struct {
		const char *extensions;
		const char *spec;
		const char *expected;
	} cases[] = {
		{ "", "{}", "absent" },
		{ "", "{'validation':{'requests':'report','responses':'enforce'}}", "absent" },
		{ "", "{'validation':{'requests':'enforce'}}", framing },
		{ "x-apim-request-hook: \"local m = request.method\\n\"", "{}", "absent" },
		{ "x-apim-request-hook: \"--! body\\nlocal b = request.body\"", "{}", framing },
		{ CACHE, "{}", vary },
		{ CACHE, "{'validation':{'responses':'enforce'}}", ", and a range request" },
		{ CACHE, "{'imageStageVersion':null}", vary },
		{ CACHE, "{'imageStageVersion':5}", "absent" },
		{ CACHE, "{'image':null,'imageStageVersion':null}", "absent" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_pinned(a, cases[i].extensions, cases[i].spec);

		served_says(s, "Ready", "True");
		served_says(s, "ImageOutdated", cases[i].expected);
	}
}

static void the_condition_fails_no_strict_pipeline(void **state UNUSED)
{
	const struct condition_rule *rule =
		condition_rule(KIND_API, COND_IMAGE_OUTDATED, REASON_KNOWN_FAULTS);

	assert_int_equal(rule->role, ROLE_ADVISORY);
	assert_int_equal(rule->flags & (SHOW_WARNING | SHOW_PENDING | SHOW_OBSTACLE), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_faults_that_the_settings_expose_are_named),
		cmocka_unit_test(the_condition_fails_no_strict_pipeline),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
