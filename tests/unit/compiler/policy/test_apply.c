/* APIPolicies against documents and fields, on the way that api-svc and a pod take: scan, stage,
 * bundle, compile. */
#include "compiler/bundle.h"
#include "compiler/policy/policy.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define OPEN "x-wso2-disable-security: true"
#define PATH "\npaths: {/a: {get: {}}}"

struct result {
	const char *changes; /* a line for each */
	const char *diagnostics;
	const char *stage;
	const struct contract *contract;
};

static const struct json *parsed(struct arena *a, const char *text)
{
	struct err err;
	const struct json *v = yaml_parse(a, text, strlen(text), NULL, &err);

	if (!v)
		fail_msg("%s: %s", text, err.msg);
	return v;
}

/* policies: specs by name. */
static struct vec selected(struct arena *a, const char *policies, const char *ns)
{
	struct vec list = { 0 };

	json_foreach (spec, parsed(a, policies))
		policy_select(a,
			json_format(a, "{'metadata':{'name':%s},'spec':%j}", json_key(spec), spec),
			ns, &list);
	return list;
}

static struct result governed(
	struct arena *a, const char *text, const char *fields, const char *policies)
{
	static const struct toolkit_security basic = { .name = "default-security-jwt",
		.type = "basic" };
	const struct vec list = selected(a, policies, "shop");
	struct toolkit_document d = { .name = "doc" };
	struct toolkit_inputs in = { .documents = &d, .n_documents = 1 }, pod = { 0 };
	struct result r = { "", "", NULL, NULL };
	struct toolkit_scan scan;
	struct err err;

	vec_foreach (const struct selected_policy *, p, &list)
		assert_null(p->error);
	d.text = arena_printf(a,
		"openapi: 3.0.0\ninfo: {title: T, version: v1}\nx-wso2-basePath: /t\n%s%s",
		strstr(text, "urls:") ? "" : "x-wso2-production-endpoints: {urls: ['http://t']}\n",
		text);
	d.n = strlen(d.text);
	in.settings = toolkit_settings_default();
	in.securities = &basic;
	in.n_securities = 1;
	in.fields = policy_add_to_fields(a, fields ? parsed(a, fields) : NULL, &list);
	toolkit_scan(a, &in, &scan);
	vec_foreach (const struct toolkit_change *, c, &scan.changes)
		r.changes = arena_printf(a, "%s%s: %s\n", r.changes, c->policy, c->text);
	vec_foreach (const struct toolkit_diagnostic *, x, &scan.diagnostics.list)
		r.diagnostics = arena_printf(a, "%s%s %s\n", r.diagnostics, x->code, x->path);
	if (scan.diagnostics.errors > 0)
		return r;
	in.fields = scan.fields;
	r.stage = stage_text(a, &in);
	assert_true(stage_read(a, r.stage, strlen(r.stage), &pod, &err));
	assert_true(bundle_read(a, bundle_text(a, &in, &err), &pod, &err));
	r.contract = toolkit_compile(a, &pod, &(struct toolkit_diagnostics){ 0 });
	assert_non_null(r.contract);
	return r;
}

static const struct contract_operation *operation(struct result r, size_t path)
{
	return &r.contract->apis[0].paths[path].operations[0];
}

static const char *rules_text(struct arena *a, const struct header_rules *rules)
{
	const char *text = "";

	for (size_t i = 0; i < rules->n_set; i++)
		text = arena_printf(a, "%s%s=%s ", text, rules->set[i].name, rules->set[i].value);
	for (size_t i = 0; i < rules->n_from_claims; i++)
		text = arena_printf(a, "%s%s<%s ", text, rules->from_claims[i].name,
			rules->from_claims[i].value);
	for (size_t i = 0; i < rules->remove.n; i++)
		text = arena_printf(a, "%s-%s ", text, rules->remove.at[i]);
	return text;
}

static void the_order_is_default_document_field_override(void **state)
{
	static const struct {
		const char *text, *fields, *policies;
		uint32_t seconds;
	} cases[] = {
		{ PATH, NULL, "{p: {defaults: {timeoutSeconds: 1}}}", 1 },
		{ "x-apim-timeout-seconds: 2" PATH, NULL, "{p: {defaults: {timeoutSeconds: 1}}}",
			2 },
		{ "paths: {/a: {get: {x-apim-timeout-seconds: 2}}}", NULL,
			"{p: {defaults: {timeoutSeconds: 1}}}", 2 },
		{ PATH, "{timeoutSeconds: 3}", "{p: {defaults: {timeoutSeconds: 1}}}", 3 },
		{ PATH, "{timeoutSeconds: 3}", "{p: {overrides: {timeoutSeconds: 4}}}", 4 },
		{ "paths: {/a: {get: {x-apim-timeout-seconds: 2}}}", NULL,
			"{p: {overrides: {timeoutSeconds: 4}}}", 4 },
		{ PATH, "{timeoutSeconds: 4, operations: [{match: GET /a, timeoutSeconds: 9}]}",
			"{p: {overrides: {timeoutSeconds: 4}}}", 4 },
		{ PATH, NULL,
			"{z: {defaults: {timeoutSeconds: 6}}, a: {defaults: {timeoutSeconds: 5}}}",
			6 },
		{ PATH, NULL,
			"{z: {overrides: {timeoutSeconds: 6}}, a: {overrides: {timeoutSeconds: 5}}}",
			6 },
		{ PATH, NULL,
			"{z: {defaults: {timeoutSeconds: 6}}, a: {overrides: {timeoutSeconds: 5}}}",
			5 },
		/* 0: the backend's own applies. */
		{ "x-wso2-production-endpoints: {urls: ['http://t'], advanceEndpointConfig: {timeoutInMillis: 70}}" PATH,
			NULL, "{p: {defaults: {timeoutSeconds: 1}}}", 0 },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_int_equal(operation(governed(*state, cases[i].text, cases[i].fields,
						   cases[i].policies),
					 0)
					 ->timeout_ms,
			1000 * cases[i].seconds);
}

static void an_override_can_switch_a_setting_off(void **state)
{
	const struct result r = governed(*state, PATH,
		"{errors: problem, compression: true, encodedSlashes: true, mcp: {enabled: true}}",
		"{p: {overrides: {errors: wso2, compression: false, encodedSlashes: false, mcp: {enabled: false}}}}");

	assert_string_equal(toolkit_contract_text(*state, r.contract),
		toolkit_contract_text(*state, governed(*state, PATH, NULL, "{}").contract));
}

static void an_empty_map_switches_ejection_on(void **state)
{
	const struct result r =
		governed(*state, PATH, "{backends: [{url: 'http://a'}, {url: 'http://b'}]}",
			"{p: {defaults: {ejection: {}}}}");

	assert_string_equal(r.changes, "p: ejection: {}\n");
	assert_non_null(strstr(toolkit_contract_text(*state, r.contract), "\"ejection\""));
}

static void maps_merge_by_key_and_each_change_has_its_policy(void **state)
{
	const struct result r = governed(*state,
		"x-apim-validation: {requests: none, other: 1}" PATH, NULL,
		"{a: {defaults: {validation: {requests: report, responses: report}}, overrides: {errors: wso2}},"
		" b: {overrides: {validation: {requests: enforce}, errors: problem}}}");

	assert_int_equal(r.contract->apis[0].validation.requests, VALIDATION_ENFORCE);
	assert_int_equal(r.contract->apis[0].validation.responses, VALIDATION_REPORT);
	assert_string_equal(r.changes, "b: errors: problem\n"
				       "b: validation.requests: enforce instead of none\n"
				       "a: validation.responses: report\n");
	assert_string_equal(r.diagnostics,
		"UnknownField x-apim-validation.other\nOverriddenByPolicy x-apim-validation\n");
}

static void a_header_is_one_key_in_all_rules_and_spellings(void **state)
{
	const struct result r = governed(*state,
		"x-apim-headers: {request: {set: {x_user: admin, X-Version: 1.10, X-Debug: '1', X-Mine: own},"
		" fromClaims: {x-tier: tier}, remove: [X-TEAM, Cookie]}}" PATH,
		NULL,
		"{p: {defaults: {headers: {request: {remove: [x-mine, Via]}}},"
		" overrides: {headers: {request: {set: {X-Team: a, X-Tier: b}, fromClaims: {X-User: sub}, remove: [x-debug]}}}}}");

	assert_string_equal(rules_text(*state, r.contract->apis[0].traffic.request_headers),
		"X-Mine=own X-Team=a X-Tier=b X-Version=1.10 X-User<sub -Via -Cookie -x-debug ");
}

static void a_policy_keeps_the_ranges_that_an_api_denies(void **state)
{
	const struct result r = governed(*state, PATH, "{sourceRanges: {deny: [10.1.0.0/16]}}",
		"{p: {overrides: {sourceRanges: {deny: [10.2.0.0/16]}}}}");

	assert_non_null(strstr(toolkit_contract_text(*state, r.contract),
		"\"deny\":[\"10.1.0.0/16\",\"10.2.0.0/16\"]"));
	assert_string_equal(r.diagnostics, "");
}

static void cors_merges_with_the_extension_and_no_header_rule_undoes_it(void **state)
{
	static const char policy[] = "{p: {%s: {cors: {allowOrigins: ['https://a.example']}}}}";
	static const char off[] = "x-wso2-cors: {corsConfigurationEnabled: false}" PATH;
	struct arena *a = *state;
	const struct result r = governed(a,
		"x-wso2-cors: {access_control_allow_origins: ['*'], accessControlAllowHeaders: [X-Mine]}" PATH,
		"{headers: {response: {set: {access-control-allow-origin: '*', X-A: b}}}}",
		arena_printf(a, policy, "overrides"));

	assert_string_equal(r.contract->apis[0].traffic.cors->origins.at[0], "https://a.example");
	assert_string_equal(r.contract->apis[0].traffic.cors->headers.at[0], "X-Mine");
	assert_string_equal(rules_text(a, r.contract->apis[0].traffic.response_headers), "X-A=b ");
	assert_null(governed(a, off, NULL, arena_printf(a, policy, "defaults"))
			    .contract->apis[0]
			    .traffic.cors);
	assert_non_null(governed(a, off, NULL, arena_printf(a, policy, "overrides"))
				.contract->apis[0]
				.traffic.cors);
}

static void no_source_opens_an_operation_that_is_not_listed(void **state)
{
	static const char *const ways[][2] = {
		{ OPEN "\npaths: {/a: {get: {}}, '/b/{x}/': {get: {}}}", NULL },
		{ "paths: {/a: {get: {" OPEN "}}, '/b/{x}': {get: {" OPEN "}}}", NULL },
		{ "paths: {/a: {get: {x-auth-type: None}}, '/b/{x}': {get: {x-auth-type: None}}}",
			NULL },
		{ "paths: {/a: {get: {operationId: 'GET /b/{id}'}}, '/b/{x}': {get: {}}}",
			"{operations: [{match: GET /a, open: true}, {match: 'GET /b/{y}', open: true}]}" },
	};

	for (size_t i = 0; i < ARRAY_LEN(ways); i++) {
		const struct result r = governed(*state, ways[i][0], ways[i][1],
			"{p: {openOperations: ['GET /b/{id}', POST /a]}}");

		assert_true(operation(r, 0)->secured);
		assert_false(operation(r, 1)->secured);
		assert_string_equal(r.changes, "p: GET /a: needs credentials\n");
	}
}

static void the_last_list_of_open_operations_counts_and_opens_nothing(void **state)
{
	assert_true(operation(governed(*state, PATH, NULL, "{p: {openOperations: [GET /a]}}"), 0)
			    ->secured);
	assert_true(operation(
		governed(*state, OPEN PATH, NULL,
			"{a: {openOperations: [GET /a]}, b: {openOperations: []}, c: {}}"),
		0)
			    ->secured);
	assert_false(operation(governed(*state, OPEN PATH, NULL,
				       "{a: {openOperations: []}, b: {openOperations: [GET /a]}}"),
		0)
			     ->secured);
}

static void a_policy_that_changes_nothing_is_not_in_the_stage(void **state)
{
	static const char text[] = "x-apim-errors: problem\n" OPEN PATH;
	const struct result r = governed(*state, text, NULL,
		"{p: {defaults: {errors: wso2}, overrides: {errors: problem}, openOperations: [GET /a]}}");

	assert_string_equal(r.changes, "");
	assert_string_equal(r.stage, governed(*state, text, NULL, "{}").stage);
}

static void mode_report_names_changes_and_makes_none(void **state)
{
	static const char text[] = OPEN
		"\nx-apim-request-hook: return\npaths: {/a: {get: {x-apim-retries: 2}}, /b: {get: {}}}";
	const struct result alone = governed(*state, text, NULL,
		"{a: {openOperations: [GET /a], overrides: {errors: problem}}}");
	const struct result r = governed(*state, text, NULL,
		"{a: {openOperations: [GET /a], overrides: {errors: problem}},"
		" b: {mode: report, openOperations: [GET /b], overrides: {errors: wso2, retries: 0, headers: {request: {remove: [X-A]}}}}}");

	assert_string_equal(r.stage, alone.stage);
	assert_string_equal(r.diagnostics, alone.diagnostics);
	assert_string_equal(r.changes, "b: headers.request.remove: adds [\"X-A\"]\n"
				       "a: errors: problem\n"
				       "b: errors: wso2 instead of problem\n"
				       "b: retries: 0\n"
				       "b: GET /a: needs credentials\n"
				       "b: GET /a, retries: 0 instead of 2\n"
				       "a: GET /b: needs credentials\n"
				       "b: GET /b: open\n"
				       "b: hooks cannot change the request header X-A\n");
}

static void a_hook_needs_the_policy_although_the_rules_agree(void **state)
{
	static const char fields[] = "{headers: {request: {set: {X-Team: a, X-Mine: b}}}}";
	static const char policy[] = "{p: {overrides: {headers: {request: {set: {X-Team: a}}}}}}";
	const struct header_rules *rules = governed(
		*state, "paths: {/a: {get: {x-apim-request-hook: return}}}", fields, policy)
						   .contract->apis[0]
						   .traffic.request_headers;

	assert_true(header_rules_lock(rules, "x_team"));
	assert_false(header_rules_lock(rules, "X-Mine"));
	assert_string_equal(governed(*state, PATH, fields, policy).changes, "");
}

static void only_the_policys_own_service_may_set_its_headers(void **state)
{
	static const char text[] =
		"x-apim-authorization: {url: 'http://mine'}\nx-apim-request-hook: return" PATH;

	assert_true(governed(
		*state, text, NULL, "{p: {overrides: {headers: {request: {remove: [X-Role]}}}}}")
			    .contract->apis[0]
			    .traffic.request_headers->locks_service);
	assert_false(governed(*state, text, NULL,
		"{p: {overrides: {authorization: {url: 'http://opa'}, headers: {request: {remove: [X-Role]}}}}}")
			     .contract->apis[0]
			     .traffic.request_headers->locks_service);
}

static void a_pattern_selects_namespaces(void **state)
{
	static const struct {
		const char *pattern, *ns;
		size_t n;
	} cases[] = { { "team-*", "team-a", 1 }, { "team-*", "team", 0 },
		{ "team-*", "my-team-a", 0 }, { "*-prod", "a-prod", 1 }, { "a*a", "a", 0 },
		{ "shop", "shop", 1 }, { "shop", "shops", 0 }, { "*", "shop", 1 },
		{ "shop", NULL, 1 } };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_int_equal(selected(*state,
					 arena_printf(*state, "{p: {namespaces: [other, '%s']}}",
						 cases[i].pattern),
					 cases[i].ns)
					 .n,
			cases[i].n);
}

static void an_invalid_policy_names_field_and_remedy(void **state)
{
	static const char *const cases[][2] = {
		{ "{mode: audit}", "spec.mode: is \"audit\", expected enforce or report" },
		{ "{namespaces: []}", "spec.namespaces: is empty" },
		{ "{namespaces: [shop, 'a**']}", "spec.namespaces: has \"a**\"" },
		{ "{defaults: {basePath: /a}}",
			"spec.defaults.basePath: is not a setting of policies" },
		{ "{defaults: {security: [a, b]}}", "spec.defaults.security: takes the place" },
		{ "{overrides: {rateLimits: [Unlimited]}}",
			"spec.overrides.rateLimits[0]: is \"Unlimited\", expected" },
		{ "{overrides: []}", "spec.overrides: is" },
		{ "{overrides: {headers: {response: {set: {Vary: x}}}}}",
			"spec.overrides.headers.response.set.Vary: \"Vary\" is reserved" },
		{ "{openOperations: ['tag:public']}",
			"spec.openOperations[0]: is \"tag:public\", expected a method" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct vec list =
			selected(*state, arena_printf(*state, "{p: %s}", cases[i][0]), "shop");
		const char *error = ((const struct selected_policy *)list.at[0])->error;

		if (!error || !str_starts(error, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], error ? error : "is valid");
	}
}

static void no_rule_escapes_an_override_of_validation(void **state)
{
	const struct result r = governed(*state, OPEN PATH,
		"{operations: [{match: '*', validation: {requests: report}}, {match: GET /a, validation: {responses: none}}]}",
		"{a: {overrides: {validation: {requests: enforce}}}, b: {overrides: {validation: {responses: report}}}}");
	const struct contract_validation v = validation_of(r.contract->apis, operation(r, 0));

	assert_int_equal(v.requests, VALIDATION_ENFORCE);
	assert_int_equal(v.responses, VALIDATION_REPORT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(no_rule_escapes_an_override_of_validation),
		WITH_ARENA(the_order_is_default_document_field_override),
		WITH_ARENA(an_override_can_switch_a_setting_off),
		WITH_ARENA(an_empty_map_switches_ejection_on),
		WITH_ARENA(maps_merge_by_key_and_each_change_has_its_policy),
		WITH_ARENA(a_header_is_one_key_in_all_rules_and_spellings),
		WITH_ARENA(a_policy_keeps_the_ranges_that_an_api_denies),
		WITH_ARENA(cors_merges_with_the_extension_and_no_header_rule_undoes_it),
		WITH_ARENA(no_source_opens_an_operation_that_is_not_listed),
		WITH_ARENA(the_last_list_of_open_operations_counts_and_opens_nothing),
		WITH_ARENA(a_policy_that_changes_nothing_is_not_in_the_stage),
		WITH_ARENA(mode_report_names_changes_and_makes_none),
		WITH_ARENA(a_hook_needs_the_policy_although_the_rules_agree),
		WITH_ARENA(only_the_policys_own_service_may_set_its_headers),
		WITH_ARENA(a_pattern_selects_namespaces),
		WITH_ARENA(an_invalid_policy_names_field_and_remedy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
