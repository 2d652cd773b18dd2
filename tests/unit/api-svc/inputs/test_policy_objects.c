/* The Securities and RateLimitings that APIPolicies name, as a gateway gets them. */
#include "compiler/bundle.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define SYSTEM "wso2-system"
#define JWT(issuer, more)                                                                          \
	"{'type':'jwt','entries':[{'issuer':'" issuer                                              \
	"','audience':'{namespace}/{api}','jwksURL':'https://keys'}]" more "}"
#define KEYS "{'type':'apikey','entries':[{'key':'5ec2e7'}]}"
#define LOGIN_OR_KEYS "{'overrides':{'security':['login','keys']}}"
#define LOGIN "{'overrides':{'security':['login']}}"

static void object_put(
	struct served *s, const char *kind, const char *ns, const char *name, const char *members)
{
	memory_put(&s->memory,
		arena_printf(s->arena, "{'kind':'%s','metadata':{'namespace':'%s','name':'%s'},%s}",
			kind, ns, name, members));
}

static void security_put(struct served *s, const char *ns, const char *name, const char *compiled)
{
	struct arena *a = s->arena;
	const char *text = json_text(a, json_format(a, compiled));

	object_put(s, "Security", ns, name, "'spec':{}");
	object_put(s, "Secret", ns, arena_printf(a, "%s-security", name),
		arena_printf(
			a, "'data':{'security.json':'%s'}", base64_encode(a, text, strlen(text))));
}

static void limit_put(struct served *s, const char *ns, const char *name, int count)
{
	object_put(s, "RateLimiting", ns, name,
		arena_printf(s->arena,
			"'spec':{'type':'advance','timeUnit':'min','unitTime':1,'requestCount':{'limit':%d}}",
			count));
}

static void policy_put(struct served *s, const char *spec)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'APIPolicy','metadata':{'name':'company'},'spec':%s}", spec));
	served_settle(s);
}

/* The team has objects with the names of the company's. */
static struct served *company(struct arena *a, const char *document)
{
	struct served *s = served_new(a);

	served_document(s, "v1", document);
	served_spec(s, "{'operations':[{'match':'*','open':false}]}");
	security_put(s, SYSTEM, "login", JWT("company", ""));
	security_put(s, "shop", "login", JWT("team", ""));
	for (const char *name = "abcd"; *name; name++) {
		limit_put(s, SYSTEM, name, 100);
		limit_put(s, "shop", name, 7);
	}
	return s;
}

static const struct contract *contract_served(struct served *s)
{
	struct toolkit_document d = { .name = "doc" };
	struct toolkit_inputs in = { 0 };
	const struct contract *c;
	struct err err;

	served_settle(s);
	served_says(s, "Ready", "True");
	d.text = json_str(json_first(json_get(served_get(s, KIND_CONFIG_MAP, "doc"), "data")));
	d.n = strlen(d.text);
	assert_true(stage_read(s->arena, served_stage(s), strlen(served_stage(s)), &in, &err));
	in.documents = &d;
	in.n_documents = 1;
	c = toolkit_compile(s->arena, &in, &(struct toolkit_diagnostics){ 0 });
	assert_non_null(c);
	return c;
}

static void trusts_only(struct served *s, const char *issuer)
{
	const struct contract *c = contract_served(s);

	assert_int_equal(c->n_issuers + c->n_schemes, 1);
	assert_string_equal(c->issuers->issuer, issuer);
}

static void an_override_is_the_only_way_in(void **state)
{
	struct served *s = company(*state,
		"security: [login: [read]]\nx-wso2-mutual-ssl: mandatory\nx-wso2-application-security: {optional: true}");
	const char *pem = test_file(*state, "tests/data/wso2am300.pem", NULL);
	const struct contract *c;

	served_put(s, "Secret", "gateway-clients",
		arena_printf(
			*state, "'data':{'ca.crt':'%s'}", base64_encode(*state, pem, strlen(pem))));
	security_put(s, "shop", "keys", "{'type':'apikey','entries':[],'consumers':[]}");
	served_spec(s, "{'security':['login','keys']}");
	assert_true(contract_served(s)->apis->paths->operations->optional);
	policy_put(s, LOGIN);
	trusts_only(s, "company");
	c = contract_served(s);
	assert_string_equal(c->issuers->audience, "shop/store");
	assert_false(c->apis->paths->operations->optional);
	assert_int_equal(c->apis->paths->operations->n_scopes, 1);
	served_spec(s, "{'security':['login']}");
	trusts_only(s, "company");
}

static void a_rule_with_claims_gets_no_warning_for_the_keys_of_a_policy(void **state)
{
	struct served *s = company(*state, "");

	security_put(s, SYSTEM, "keys", KEYS);
	served_spec(s, "{'operations':[{'match':'*','open':false,'claims':{'roles':['admin']}}]}");
	policy_put(s, "{'overrides':{'security':['keys']}}");
	served_says(s, "DocumentWarnings", "which issued API keys do not have");
	policy_put(s, LOGIN_OR_KEYS);
	served_says(s, "DocumentWarnings", "absent");
}

static void a_default_replaces_only_the_default_security_of_the_operator(void **state)
{
	struct served *s = company(*state,
		"security: [Bearer: []]\ncomponents: {securitySchemes: {Bearer: {type: http, scheme: bearer}}}");

	policy_put(s, "{'defaults':{'security':['login']}}");
	trusts_only(s, "company");
	served_says(s, "DocumentWarnings", "absent");
	security_put(s, "shop", "bearer", JWT("scheme", ""));
	trusts_only(s, "scheme");
	served_document(s, "v1", "");
	trusts_only(s, "company");
	security_put(s, "shop", "default-security-jwt", JWT("namespace", ""));
	trusts_only(s, "namespace");
}

static void a_deny_entry_reaches_an_api_with_an_invalid_edit(void **state)
{
	struct served *s = company(*state, "");

	policy_put(s, LOGIN);
	served_spec(s, "{'definition':{'configmapName':'gone'}}");
	security_put(s, SYSTEM, "login",
		JWT("company", ",'deny':[{'claim':'sub','values':['mallory']}]"));
	served_settle(s);
	assert_non_null(strstr(data_entry(*state, served_get(s, KIND_SECRET, "store-deny-lists"),
				       "policy_login.json", NULL),
		"mallory"));
	assert_string_equal(json_canonical(*state, served_status(s, "summary")),
		"{\"limits\":\"Default\",\"openOperations\":0,\"security\":\"policy_login\",\"validation\":\"none\"}");
}

static void a_missing_object_or_one_with_secrets_is_refused(void **state)
{
	struct served *s = company(*state, "");

	security_put(s, SYSTEM, "login", "{'type':'apikey','entries':[],'consumers':[]}");
	policy_put(s, LOGIN);
	served_says(s, "ResolvedRefs", "name one of type JWT");
	memory_delete(&s->memory, KIND_SECRET, SYSTEM, "login-security");
	memory_delete(&s->memory, KIND_RATE_LIMITING, SYSTEM, "d");
	policy_put(s, "{'defaults':{'rateLimits':['d']}}");
	served_says(s, "ResolvedRefs", "Security \"login\", which is missing");
	served_says(s, "ResolvedRefs",
		"RateLimiting \"d\" of namespace \"" SYSTEM "\", which is missing");
	assert_null(served_template(s));
}

static void a_team_cannot_name_the_objects_of_policies(void **state)
{
	static const char *const ways[] = { "x-apim-security: [policy_login]",
		"security: [policy_login: []]", "x-apim-rate-limits: [policy_d]",
		"x-wso2-throttling-tier: policy_d" };

	for (size_t i = 0; i < ARRAY_LEN(ways); i++) {
		struct served *s = company(*state, ways[i]);

		served_settle(s);
		served_assert_lacks(s, served_status(s, "dependencies"), "\"login-security\"");
		served_assert_lacks(s, served_status(s, "dependencies"), "\"name\":\"d\"");
	}
}

static void limits_of_an_override_come_beside_the_four_of_a_team(void **state)
{
	struct served *s = company(*state, "security: [login: []]");
	struct tiers limits;

	policy_put(s, "{'overrides':{'rateLimits':['abcd','bcd','cd','d']}}");
	assert_false(contract_served(s)->apis->replaces_default_limits);
	served_spec(s, "{'rateLimits':['abcd','bcd','cd','d']}");
	limits = contract_served(s)->apis->rate_limits;
	assert_int_equal(limits.n, 8);
	for (size_t i = 0; i < limits.n; i++)
		assert_int_equal(limits.at[i].limit->count, i < 4 ? 7 : 100);
	served_says(s, "DocumentWarnings", "absent");
}

static void a_default_limit_replaces_only_the_built_in_ones(void **state)
{
	struct served *s = company(*state, "security: [login: []]");

	policy_put(s, "{'defaults':{'rateLimits':['d']}}");
	assert_int_equal(contract_served(s)->apis->rate_limits.at->limit->count, 100);
	assert_true(contract_served(s)->apis->replaces_default_limits);
	served_put(s, "ConfigMap", "policy-configmap-callers",
		"'data':{'policies.yaml':'subscriptionPolicies: [Default: {count: 5, unitTime: 1, timeUnit: min}]'}");
	assert_false(contract_served(s)->apis->replaces_default_limits);
	served_spec(s, "{'rateLimits':['d']}");
	assert_int_equal(contract_served(s)->apis->rate_limits.n, 1);
	assert_int_equal(contract_served(s)->apis->rate_limits.at->limit->count, 7);
}

static void a_default_cors_does_not_share_the_cookie_of_a_token(void **state)
{
	struct served *s =
		company(*state, "security: [login: []]\nx-apim-token-from: {cookie: session}");

	policy_put(s,
		"{'defaults':{'errors':'problem','cors':{'allowOrigins':['https://*.example.com']}}}");
	assert_non_null(contract_served(s)->apis->traffic.cors);
	policy_put(s, "{'defaults':{'cors':{'allowCredentials':true}}}");
	assert_null(contract_served(s)->apis->traffic.cors);
	assert_int_equal(contract_served(s)->apis->errors, ERRORS_PROBLEM);
	served_assert_has(s, served_status(s, "policies"), "cors: the default does not apply");
	served_spec(
		s, "{'cors':{'allowOrigins':['https://shop.example'],'allowCredentials':true}}");
	assert_true(contract_served(s)->apis->traffic.cors->credentials);
}

/* Returns 1 KiB of text that compresses badly. */
static const char *noise(struct arena *a, int seed)
{
	const char *text = "";

	for (int i = 16 * seed; i < 16 * (seed + 1); i++)
		text = arena_printf(a, "%s%s", text, sha256_hex(a, (const char *)&i, sizeof(i)));
	return text;
}

static void operations_describe(struct served *s, int n)
{
	struct str paths;

	str_init(&paths, s->arena, TOOLKIT_MAX_DOCUMENT_BYTES);
	for (int i = 0; i < n; i++)
		str_addf(&paths, "/p%d: {get: {operationId: p%d, description: %s}}, ", i, i,
			noise(s->arena, i));
	served_put(s, "ConfigMap", "large",
		arena_printf(s->arena,
			"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: T, version: v1}, paths: {%s}}'}",
			paths.ptr));
	served_spec(s,
		"{'definition':{'configmapName':'large'},'basePath':'/t','backends':[{'url':'http://t.example'}],'security':['login']}");
}

static void a_default_mcp_yields_if_the_stage_would_be_too_large(void **state)
{
	struct served *s = company(*state, "");
	struct str issuers;

	operations_describe(s, 400);
	policy_put(s, "{'defaults':{'mcp':{'enabled':true}}}");
	served_says(s, "Accepted", "True");
	served_assert_has(s, served_status(s, "policies"), "mcp: the default does not apply");
	operations_describe(s, 245);
	served_settle(s);
	served_assert_has(s, served_status(s, "policies"), "mcp.enabled: true");

	/* These descriptions fit by themselves, but not beside a large Security. */
	str_init(&issuers, *state, STAGE_MAX_BYTES);
	for (int i = 0; i < 40; i++)
		str_addf(&issuers, "%s{'issuer':'%s','jwksURL':'https://keys'}", i > 0 ? "," : "",
			noise(*state, 1000 + i));
	security_put(s, "shop", "login",
		arena_printf(*state, "{'type':'jwt','entries':[%s]}", issuers.ptr));
	served_settle(s);
	served_says(s, "Accepted", "True");
	served_assert_has(s, served_status(s, "policies"), "mcp: the default does not apply");
}

static void a_tenant_cannot_take_the_counters_from_an_overriding_limit(void **state)
{
	struct served *s = company(*state, "security: [login: []]");

	served_configure(s, "controller-config", "{'tenantIsolation':'true'}");
	policy_put(s, "{'defaults':{'rateLimits':['d']}}");
	served_variable(s, "GATEWAY_LIMIT_COUNTERS=1");
	served_assert_has(s, served_template(s), "COUNTERS\",\"value\":\"1\"");
	policy_put(s, "{'overrides':{'rateLimits':['d']}}");
	served_assert_has(s, served_template(s), "COUNTERS\",\"value\":\"65536\"");
	served_says(s, "UnusedFields", "GATEWAY_LIMIT_COUNTERS is 1, which would weaken");
	served_variable(s, "GATEWAY_LIMIT_COUNTERS=100000");
	served_assert_has(s, served_template(s), "COUNTERS\",\"value\":\"100000\"");
	served_configure(s, "controller-config", "{'tenantIsolation':'false'}");
	served_variable(s, "GATEWAY_LIMIT_COUNTERS=1");
	served_assert_has(s, served_template(s), "COUNTERS\",\"value\":\"1\"");
}

static void the_security_of_a_policy_satisfies_a_followed_service(void **state)
{
	static const char *const policies[] = { LOGIN, "{'defaults':{'security':['login']}}" };

	for (size_t i = 0; i < ARRAY_LEN(policies); i++) {
		struct served *s = company(*state, "");

		/* The release names the team's Security. */
		served_put(s, "ConfigMap", "store-fetched",
			"'data':{'openapi.json':'{openapi: 3.0.0, info: {title: T, version: v1}, security: [login: []], paths: {/x: {get: {}}}}'}");
		served_spec(s,
			"{'definition':{'configmapName':'','fromService':'app'},'basePath':'/s','publishedVersion':'v1'}");
		policy_put(s, "{'mode':'report'}");
		policy_put(s, policies[i]);
		served_says(s, "Accepted", "False InvalidField: spec.security: is required");
		policy_put(s, "{'mode':'enforce'}");
		served_says(s, "Accepted", "True Valid");
		served_says(s, "DocumentWarnings", "absent");
		served_assert_has(s, served_status(s, "summary"), "\"security\":\"policy_login\"");
	}
}

static void an_override_admits_the_keys_of_the_portal_without_a_secret(void **state)
{
	struct served *s = company(*state, "");
	const struct json *before;

	security_put(s, SYSTEM, "keys", KEYS);
	policy_put(s, LOGIN);
	before = served_template(s);
	policy_put(s, LOGIN_OR_KEYS);
	assert_int_equal(contract_served(s)->n_schemes, 1);
	assert_true(json_equal(before, served_template(s)));
	assert_string_equal(data_entry(*state, served_get(s, KIND_SECRET, "store-deny-lists"),
				    "policy_keys.json", NULL),
		"{\"type\":\"apikey\"}");
}

static void keys_are_refused_as_a_default_and_with_users(void **state)
{
	struct served *s = company(*state, "");

	security_put(s, SYSTEM, "keys", KEYS);
	policy_put(s, "{'defaults':{'security':['keys']}}");
	served_says(s, "ResolvedRefs", "False InvalidApiPolicy");
	security_put(s, SYSTEM, "keys", "{'type':'apikey','entries':[{'username':'ann'}]}");
	policy_put(s, "{'defaults':{'security':['login']},'overrides':{'security':['keys']}}");
	served_says(s, "ResolvedRefs", "False InvalidApiPolicy");
}

static void plans_are_offered_only_while_the_gateway_accepts_their_keys(void **state)
{
	struct served *s = company(*state, "");

	served_configure(s, PORTAL_CONFIG_MAP, "{'issuer':'portal'}");
	served_spec(s, "{'portal':{'plans':[{'name':'Unlimited'}]}}");
	security_put(s, SYSTEM, "keys", KEYS);
	policy_put(s, LOGIN);
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "unavailable");
	served_says(s, "UnusedFields", "to overrides.security of APIPolicy \"company\"");
	policy_put(s, LOGIN_OR_KEYS);
	served_assert_lacks(s, served_get(s, KIND_PORTAL_API, "store"), "unavailable");
	served_says(s, "UnusedFields", "absent");
	served_spec(s, "{'retries':99}");
	policy_put(s, LOGIN);
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "unavailable");
}

static void the_status_has_the_effective_audience_and_limits(void **state)
{
	struct served *s = company(*state, "");

	object_put(s, "RateLimiting", SYSTEM, "d",
		"'spec':{'per':{'claim':'sub'},'overrides':[{'value':'sesame','limit':5}]}");
	served_spec(s, "{'rateLimits':[]}");
	policy_put(s,
		"{'overrides':{'security':['login'],'rateLimits':['d']},'defaults':{'rateLimits':['cd']}}");
	const struct json *policy = json_first(served_status(s, "policies"));

	served_assert_has(s, json_get(policy, "security"), "\"audience\":\"shop/store\"");
	assert_int_equal(json_len(json_get(policy, "rateLimits")), 1);
	served_assert_has(s, policy, "\"requestCount\":{\"limit\":100}");
	served_assert_has(s, policy, "\"hasConditions\":true");
	served_assert_lacks(s, policy, "sesame");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(an_override_is_the_only_way_in),
		WITH_ARENA(a_rule_with_claims_gets_no_warning_for_the_keys_of_a_policy),
		WITH_ARENA(a_default_replaces_only_the_default_security_of_the_operator),
		WITH_ARENA(a_deny_entry_reaches_an_api_with_an_invalid_edit),
		WITH_ARENA(a_missing_object_or_one_with_secrets_is_refused),
		WITH_ARENA(a_team_cannot_name_the_objects_of_policies),
		WITH_ARENA(limits_of_an_override_come_beside_the_four_of_a_team),
		WITH_ARENA(a_default_limit_replaces_only_the_built_in_ones),
		WITH_ARENA(a_default_cors_does_not_share_the_cookie_of_a_token),
		WITH_ARENA(a_default_mcp_yields_if_the_stage_would_be_too_large),
		WITH_ARENA(a_tenant_cannot_take_the_counters_from_an_overriding_limit),
		WITH_ARENA(the_security_of_a_policy_satisfies_a_followed_service),
		WITH_ARENA(an_override_admits_the_keys_of_the_portal_without_a_secret),
		WITH_ARENA(keys_are_refused_as_a_default_and_with_users),
		WITH_ARENA(plans_are_offered_only_while_the_gateway_accepts_their_keys),
		WITH_ARENA(the_status_has_the_effective_audience_and_limits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
