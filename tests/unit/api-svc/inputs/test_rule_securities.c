#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define JWT "{'type':'jwt','entries':[{'issuer':'idp','jwksURL':'https://keys'}]}"
#define KEYS "{'type':'apikey','entries':[],'consumers':[]}"

static void security_put(struct served *s, const char *name, const char *policy)
{
	struct arena *a = s->arena;
	const char *text = json_text(a, json_format(a, policy));

	served_put(s, "Security", name, "'spec':{}");
	served_put(s, "Secret", arena_printf(a, "%s-security", name),
		arena_printf(
			a, "'data':{'security.json':'%s'}", base64_encode(a, text, strlen(text))));
}

static struct served *shop_new(struct arena *a, const char *spec)
{
	struct served *s = served_new(a);

	served_configure(s, "portal", "{}");
	security_put(s, "users", JWT);
	security_put(s, "jobs", KEYS);
	served_put(s, "ConfigMap", "doc",
		"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: Store, version: v1}, servers: [url: http://b/store], "
		"paths: {/hook: {get: {security: [jobs: []]}}, /orders: {get: {security: [users: []]}}}, "
		"components: {securitySchemes: {users: {type: http, scheme: bearer}, "
		"jobs: {type: apiKey, in: header, name: X-Key}, other: {type: apiKey, in: query, name: k}}}}'}");
	served_spec(s, spec);
	served_settle(s);
	return s;
}

static const struct json *first_operation(struct served *s)
{
	return json_first(
		json_path(served_get(s, KIND_PORTAL_API, "store"), "spec", "operations", NULL));
}

static void a_rule_s_security_shows_in_the_portal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = shop_new(a, "{'security':['users','jobs']}");
	const char *pod = json_canonical(a, served_template(s));

	served_says(s, "Ready", "True");
	served_spec(s,
		"{'security':['users'],'operations':[{'match':'GET /hook','security':['jobs']}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "DocumentWarnings", "absent");
	served_assert_has(s, first_operation(s), "\"security\":[\"apiKey\"]");
	served_assert_has(s, json_next(first_operation(s)), "\"security\":[\"jwt\"]");
	assert_string_equal(json_canonical(a, served_template(s)), pod);
	served_spec(s, "{'operations':[{'match':'GET /hook','security':['gone']}]}");
	served_settle(s);
	served_says(s, "Ready", "or correct spec.operations");
}

static void a_pattern_in_a_match_is_refused_even_if_the_rule_is_optional(void **state UNUSED)
{
	static const char *const patterns[] = { "GET /ho*", "GET /hook/*", "* /hook", "tag:a*" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = shop_new(a, "{}");

	for (size_t i = 0; i < ARRAY_LEN(patterns); i++) {
		const char *rule = arena_printf(a, "'match':'%s','hidden':true", patterns[i]);

		served_spec(s, arena_printf(a, "{'operations':[{%s}]}", rule));
		served_settle(s);
		served_says(s, "Accepted", "* is not a pattern here");
		served_spec(s, arena_printf(a, "{'operations':[{%s,'optional':true}]}", rule));
		served_settle(s);
		served_says(s, "Accepted", "* is not a pattern here");
	}
	served_spec(s, "{'operations':[{'match':'GET /later','hidden':true,'optional':true}]}");
	served_settle(s);
	served_says(s, "DocumentWarnings", "absent");
}

static void the_status_names_a_rule_without_an_effect(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "{'match':'GET /hook','retries':1},{'match':'GET /hook','retries':2}",
			"spec.operations[0].retries: has no effect" },
		{ "{'match':'GET /hook','rateLimits':[]}", "the API's limit still applies" },
		{ "{'match':'GET /hook','security':['robots'],'scopes':['write']}",
			"GET /hook: refuses every caller" },
		{ "{'match':'GET /hook','security':['robots'],'scopes':['read']}", "absent" },
		{ "{'match':'GET /hook','security':['partner'],'scopes':['read']}",
			"GET /hook: refuses every caller" },
		{ "{'match':'GET /hook','security':['partner'],'scopes':['write']}", "absent" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = shop_new(a, "{}");

	security_put(s, "robots",
		"{'type':'apikey','entries':[],'consumers':[{'name':'r','keySha256':[],'scopes':['read']}]}");
	security_put(s, "partner",
		"{'type':'basic','entries':[{'username':'p','password':'hash','scopes':'pay,write'}]}");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		served_spec(s, arena_printf(a, "{'operations':[%s]}", cases[i][0]));
		served_settle(s);
		served_says(s, "Ready", "True");
		served_says(s, "DocumentWarnings", cases[i][1]);
	}
}

static void a_prefix_beside_a_wider_route_is_refused(void **state UNUSED)
{
	static const char spec[] =
		"{'security':['users'],'routes':[{'path':'/web/*','backends':[{'url':'http://web'}]},"
		"{'path':'/web/admin/users/*','backends':[{'url':'%s'}]}],"
		"'operations':[{'match':'/web/admin/*','scopes':['admin']}]}";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = shop_new(a, arena_printf(a, spec, "http://admin"));

	served_says(s, "Ready", "True");
	served_spec(s, arena_printf(a, spec, "http://web.shop.svc:80"));
	served_settle(s);
	served_says(s, "Accepted", "add a route with path: /web/admin/*");
}

static void the_portal_shows_the_header_that_the_gateway_reads(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = shop_new(a, "{'security':['jobs']}");

	served_assert_has(s, first_operation(s), "\"name\":\"x-key\"");
}

static void only_a_scheme_without_a_security_needs_the_default(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = shop_new(a, "{}");

	served_says(s, "Ready", "True");
	served_document(s, "v1",
		"security: [other: []]\ncomponents: {securitySchemes: {other: {type: oauth2}}}");
	served_spec(s, "{'operations':[{'match':'*','open':false}]}");
	served_settle(s);
	served_says(s, "Ready", "Security \"default-security-jwt\" not found");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_rule_s_security_shows_in_the_portal),
		cmocka_unit_test(a_pattern_in_a_match_is_refused_even_if_the_rule_is_optional),
		cmocka_unit_test(the_status_names_a_rule_without_an_effect),
		cmocka_unit_test(a_prefix_beside_a_wider_route_is_refused),
		cmocka_unit_test(the_portal_shows_the_header_that_the_gateway_reads),
		cmocka_unit_test(only_a_scheme_without_a_security_needs_the_default),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
