#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define JSON_BODY "{content: {application/json: {schema: {type: object}}}}"
#define NO_FAULT "True RuntimeUnknown"
#define REDIRECT(to) "{'status':308,'headers':{'Location':'" to "'}}"
#define MOVED "'operations':[{'match':'DELETE /x/{id}','respond':" REDIRECT("/new/{id}") "}]"
#define ROUTE "'routes':[{'path':'/site/*','open':true,'backends':[{'url':'http://web'}]}]"
#define CACHE "x-wso2-response-cache: {enabled: true}"

static struct served *served_pinned(struct arena *a, const char *extensions, const char *spec)
{
	struct served *s = served_new(a);
	const char *document = arena_printf(a,
		"openapi: 3.0.0\ninfo: {title: t, version: v1}\nx-wso2-basePath: /t\n"
		"x-wso2-disable-security: true\nx-wso2-production-endpoints: {urls: [\"http://a\"]}\n"
		"paths: {/x: {get: {responses: {200: " JSON_BODY "}}, put: {requestBody: " JSON_BODY
		"}}, \"/x/{id}\": {delete: {}}}\n%s\n",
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
	static const char vary[] =
		"settings the cache can give one caller another's response, and a malformed";
	static const struct {
		const char *extensions;
		const char *spec;
		const char *expected;
	} cases[] = {
		{ "", "{}", NO_FAULT },
		{ "", "{'validation':{'requests':'report','responses':'enforce'}}", NO_FAULT },
		{ "", "{'validation':{'requests':'enforce'}}", framing },
		{ "x-apim-request-hook: \"local m = request.method\\n\"", "{}", NO_FAULT },
		{ "x-apim-request-hook: \"--! body\\nlocal b = request.body\"", "{}", framing },
		{ "x-wso2-transports: [https]",
			"{'environmentVariables':['GATEWAY_TRUSTED_PROXIES=0']}", NO_FAULT },
		{ "x-wso2-transports: [https]",
			"{'environmentVariables':['GATEWAY_TRUSTED_PROXIES=1']}",
			"over plain HTTP" },
		{ CACHE, "{}", vary },
		{ CACHE, "{'validation':{'responses':'enforce'}}", ", and a range request" },
		{ CACHE, "{'imageStageVersion':null}", vary },
		{ CACHE, "{'imageStageVersion':5}",
			"settings a malformed request or TRACE can crash a worker;" },
		{ CACHE, "{'imageStageVersion':8}", NO_FAULT },
		{ CACHE "\ncomponents: {securitySchemes: {k: {type: apiKey, in: header, name: K}}}",
			"{'imageStageVersion':8}", "only the backend checks" },
		{ "",
			"{'imageStageVersion':8,'operations':[{'match':'*','respond':" REDIRECT(
				"/new") "}]}",
			NO_FAULT },
		{ "", "{'imageStageVersion':8," MOVED "}", "the names of parameters" },
		{ "", "{'imageStageVersion':9," MOVED "}", NO_FAULT },
		{ CACHE, "{'imageStageVersion':9," ROUTE "}", "a session cookie" },
		{ CACHE, "{'imageStageVersion':10," ROUTE "}", NO_FAULT },
		{ "", "{'imageStageVersion':9," ROUTE "}", NO_FAULT },
		{ CACHE,
			"{'imageStageVersion':9,'headers':{'response':{'set':{'Cache-Control':'private'}}}}",
			"marks responses as private" },
		{ "", "{'imageStageVersion':9,'backends':[{'url':'http://a','weight':99},{'url':'http://b','weight':1}]}",
			"one timeout" },
		{ CACHE, "{'image':null,'imageStageVersion':null}", "absent" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_pinned(a, cases[i].extensions, cases[i].spec);

		served_says(s, "Ready", "True");
		served_says(s, "ImageOutdated", cases[i].expected);
	}
}

static void an_old_image_reports_what_it_lacks_for_forward_authentication(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_pinned(a,
		"x-apim-authorization: {url: \"http://login?g=hr\", protocol: forward}",
		"{'imageStageVersion':6}");

	served_says(s, "Ready", "True");
	served_says(s, "ImageOutdated", "stageVersion 7, so with this API's settings a last slash");
	memory_put(&s->memory,
		"{'kind':'APIPolicy','metadata':{'name':'p'},'spec':{'overrides':{'authorization':{'url':'http://login','protocol':'forward'}}}}");
	served_settle(s);
	served_says(s, "Ready", "in addition to an APIPolicy's needs an image with stageVersion 7");
	served_spec(s, "{'imageStageVersion':7}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "ImageOutdated", NO_FAULT);
}

static void an_old_image_reports_an_override_of_a_cache_that_is_off(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_pinned(a, "", "{'imageStageVersion':9}");

	memory_put(&s->memory,
		"{'kind':'APIPolicy','metadata':{'name':'p'},'spec':{'overrides':{'responseCache':{'maxSeconds':60}}}}");
	served_settle(s);
	served_says(s, "ImageOutdated", NO_FAULT);
	served_spec(s, "{'responseCache':{'maxSeconds':0}}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "ImageOutdated", "can turn on a cache");
}

#define CERTIFICATE "x-wso2-mutual-ssl: mandatory\nx-wso2-application-security: {optional: true}"
#define DENY ",'deny':[{'claim':'groups','values':['left']}]}"
#define JWT(issuer) "{'type':'jwt','entries':[{'issuer':'" issuer "','jwksURL':'https://keys'}]"
#define OAUTH(path)                                                                                \
	"{'type':'oauth','entries':[{'endpoint':'https://km" path                                  \
	"','username':'u','password':'p'}]"
#define SOAP OAUTH("/services/APIKeyValidationService")

static void securities_put(struct served *s)
{
	static const char *const securities[][2] = {
		{ "jwt", JWT("idp") "}" },
		{ "jwt-deny", JWT("idp") DENY },
		{ "portal", JWT("portal") "}" },
		{ "oauth", OAUTH("") "}" },
		{ "oauth-deny", OAUTH("") DENY },
		{ "soap", SOAP "}" },
		{ "soap-deny", SOAP DENY },
		{ "jobs", "{'type':'apikey','entries':[],'consumers':[]}" },
	};
	struct arena *a = s->arena;

	for (size_t i = 0; i < ARRAY_LEN(securities); i++) {
		const char *text = json_text(a, json_format(a, securities[i][1]));

		served_put(s, "Security", securities[i][0], "'spec':{}");
		served_put(s, "Secret", arena_printf(a, "%s-security", securities[i][0]),
			arena_printf(a, "'data':{'security.json':'%s'}",
				base64_encode(a, text, strlen(text))));
	}
}

static void faults_of_access_are_named_until_the_image_is_replaced(void **state UNUSED)
{
	static const struct {
		const char *extensions;
		const char *securities;
		const char *scopes;
		bool has_portal;
		const char *expected;
	} cases[] = {
		{ "", "'jwt-deny','jobs'", "'admin'", true, NO_FAULT },
		{ "", "'jwt','soap'", "", false, NO_FAULT },
		{ "", "'oauth-deny'", "'admin'", false, NO_FAULT },
		{ CERTIFICATE, "'jwt'", "", false, NO_FAULT },
		{ CERTIFICATE, "'jwt'", "'admin'", false, "without the required scopes" },
		{ CERTIFICATE, "'jobs'", "", false, "skips the checks of API keys" },
		{ "", "'soap'", "'admin'", false, "without the required scopes" },
		{ "", "'soap-deny'", "", false, "a denied caller" },
		{ "", "'jwt','oauth-deny'", "", false, "a denied caller" },
		{ "", "'jwt-deny','oauth'", "", false, "a denied caller" },
		{ "", "'portal'", "", true, "issued for another API" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_pinned(a, cases[i].extensions, "{'imageStageVersion':5}");

		securities_put(s);
		if (cases[i].has_portal)
			served_configure(s, "portal", "{'issuer':'portal'}");
		served_spec(s,
			arena_printf(a,
				"{'security':[%s],'operations':[{'match':'*','open':false,'scopes':[%s]}]}",
				cases[i].securities, cases[i].scopes));
		served_settle(s);
		served_says(s, "Ready", "True");
		served_says(s, "ImageOutdated", cases[i].expected);
		served_spec(s, "{'imageStageVersion':7}");
		served_settle(s);
		served_says(s, "ImageOutdated",
			strstr(cases[i].securities, "portal") ? "settings the portal's signing keys"
							      : NO_FAULT);
		served_spec(s, "{'imageStageVersion':8}");
		served_settle(s);
		served_says(s, "ImageOutdated", NO_FAULT);
	}
}

static void promises_that_an_image_cannot_keep_are_named(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_pinned(a, "", "{'imageStageVersion':6}");

	securities_put(s);
	served_configure(s, "portal", "{'issuer':'portal'}");
	served_spec(s, "{'security':['portal'],'operations':[{'match':'*','open':false}]}");
	served_settle(s);
	served_says(s, "ImageOutdated",
		"stageVersion 8, so with this API's settings the portal's credentials from another title");
	served_put(s, "ConfigMap", "second",
		"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: u, version: v1}, x-wso2-basePath: /u, "
		"x-wso2-production-endpoints: {urls: [http://a]}, paths: {/x: {get: {responses: {}}}}}'}");
	served_spec(s,
		"{'security':['jwt'],'definition':{'configmapName':null,'swaggerConfigmapNames':['doc','second']}}");
	served_settle(s);
	served_says(s, "ImageOutdated", "blocked or retired is served until all are;");
}

static void an_old_image_reports_a_guard_that_the_path_of_an_endpoint_bypasses(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_pinned(a, "", "{'imageStageVersion':7}");

	served_put(s, "ConfigMap", "doc",
		"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: t, version: v1}, servers: [url: http://a/t], "
		"x-wso2-disable-security: true, paths: {/o/export: {get: {x-apim-hidden: true}}, /*: {get: {servers: [url: http://a/t/o]}}}}'}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "ImageOutdated", "settings the path in an operation's own endpoint");
	served_spec(s, "{'imageStageVersion':8}");
	served_settle(s);
	served_says(s, "ImageOutdated", NO_FAULT);
}

static void an_old_image_reports_that_retry_on_can_flood_a_canary(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s =
		served_pinned(a, "", "{'imageStageVersion':8,'retries':1,'retryOn':[503]}");

	served_says(s, "ImageOutdated", NO_FAULT);
	served_spec(
		s, "{'backends':[{'url':'http://a','weight':99},{'url':'http://b','weight':1}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "ImageOutdated", "settings one status in retryOn sends all calls");
	served_spec(s, "{'imageStageVersion':9}");
	served_settle(s);
	served_says(s, "ImageOutdated", "settings one timeout sends all calls");
	served_spec(s, "{'imageStageVersion':10}");
	served_settle(s);
	served_says(s, "ImageOutdated", NO_FAULT);
}

static void an_old_image_reports_the_guards_of_routes_that_it_loses(void **state UNUSED)
{
#define WIDE "{'path':'/a/*','open':true,'backendPath':'/v1/*'},{'path':'/v1/*','open':true}"
#define FROM_CLAIM "'optional':true,'headers':{'request':{'fromClaims':{'X-User':'sub'}}}"
	static const char *const cases[][2] = {
		{ "'routes':[" WIDE "]", NO_FAULT },
		{ "'routes':[{'path':'/a','methods':['GET'],'open':true,'respond':" REDIRECT(
			  "/t/a/") "}]",
			"adds a slash loops" },
		{ "'routes':[" WIDE ",{'path':'/a/b/*','hidden':true}]", "route that is hidden" },
		{ "'operations':[{'match':'gone'," FROM_CLAIM "}]", "forge the claim headers" },
		{ "'operations':[{'match':'GET /x'," FROM_CLAIM "}]", NO_FAULT },
		{ "'routes':[{'path':'/a/b/*','scopes':['b']}],'operations':[{'match':'/a/*','scopes':['a']}]",
			"replaces the scopes or claims of a route" },
		{ "'routes':[{'path':'/a/b/*'}],'operations':[{'match':'/a/*','scopes':['a']}]",
			NO_FAULT },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_pinned(a, "", "{'imageStageVersion':9}");

		securities_put(s);
		served_spec(s, arena_printf(a, "{'security':['jwt'],%s}", cases[i][0]));
		served_settle(s);
		served_says(s, "Ready", "True");
		served_says(s, "ImageOutdated", cases[i][1]);
		served_spec(s, "{'imageStageVersion':10}");
		served_settle(s);
		served_says(s, "ImageOutdated", NO_FAULT);
	}
}

static void an_old_image_reports_that_a_semicolon_can_pass_a_parameter(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_pinned(a, "", "{'imageStageVersion':9,'encodedSemicolons':true}");

	served_says(s, "ImageOutdated", NO_FAULT);
	served_spec(s,
		"{'operations':[{'match':'DELETE /x/{id}','sourceRanges':{'allow':['10.0.0.0/8']}}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "ImageOutdated", "settings a path with %3B can bypass");
	served_spec(s, "{'encodedSemicolons':false}");
	served_settle(s);
	served_says(s, "ImageOutdated", NO_FAULT);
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
		cmocka_unit_test(an_old_image_reports_what_it_lacks_for_forward_authentication),
		cmocka_unit_test(only_the_faults_that_the_settings_expose_are_named),
		cmocka_unit_test(an_old_image_reports_an_override_of_a_cache_that_is_off),
		cmocka_unit_test(faults_of_access_are_named_until_the_image_is_replaced),
		cmocka_unit_test(promises_that_an_image_cannot_keep_are_named),
		cmocka_unit_test(
			an_old_image_reports_a_guard_that_the_path_of_an_endpoint_bypasses),
		cmocka_unit_test(an_old_image_reports_that_retry_on_can_flood_a_canary),
		cmocka_unit_test(an_old_image_reports_the_guards_of_routes_that_it_loses),
		cmocka_unit_test(an_old_image_reports_that_a_semicolon_can_pass_a_parameter),
		cmocka_unit_test(the_condition_fails_no_strict_pipeline),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
