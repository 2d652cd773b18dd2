/* Each guard with each pair of sources, on the way that api-svc and a pod take. */
#include "cli/toolkit/show.h"
#include "compiler/bundle.h"
#include "compiler/document/overlay.h"
#include "compiler/extension.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/core.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define BODY "requestBody: {content: {application/json: {schema: {type: object}}}}"

/* From the weakest to the strongest. RULE is for one operation, and ALL a later one for "*". */
enum source {
	DEFAULT,
	SWITCH,
	ROOT,
	OPERATION,
	OVERLAY,
	FIELD,
	RULE,
	ALL,
	OVERRIDE,
	SOURCES
};

static const char *const source_names[] = { "default", "switch", "root", "operation", "overlay",
	"field", "rule", "all", "override" };

struct api {
	const char *members[SOURCES]; /* YAML, as "retries: 1"; for OVERLAY, the actions */
	const char *paths;	      /* besides POST /a */
};

struct result {
	const struct contract *contract;
	const char *text; /* shows the guards of POST /a */
	const char *reports;
	const char *changes;
};

static const char *given(const char *text)
{
	return text ? text : "";
}

static const struct json *fields_of(struct arena *a, const char *const *of)
{
	const char *text = arena_printf(a,
		"{operations: [%s%s], apiPolicies: [{name: p, defaults: {%s}, overrides: {%s}}], %s}",
		of[RULE] ? arena_printf(a, "{match: POST /a, %s}, ", of[RULE]) : "",
		of[ALL] ? arena_printf(a, "{match: '*', %s}", of[ALL]) : "", given(of[DEFAULT]),
		given(of[OVERRIDE]), given(of[FIELD]));
	struct err err;
	const struct json *fields = yaml_parse(a, text, strlen(text), NULL, &err);

	assert_non_null(fields);
	return fields;
}

static struct toolkit_document document_of(struct arena *a, const struct api *api)
{
	struct toolkit_document d = { .name = "doc" }, overlay = { .name = "overlay" };
	struct vec overlays = { 0 }, names = { 0 };

	d.text = arena_printf(a,
		"openapi: 3.0.0\ninfo: {title: T, version: v1}\nx-wso2-basePath: /t\nx-wso2-production-endpoints: 'http://t'\n"
		"%s\npaths: {/a: {post: {" BODY ", %s}}, %s}",
		given(api->members[ROOT]), given(api->members[OPERATION]), given(api->paths));
	d.n = strlen(d.text);
	overlay.text =
		arena_printf(a, "{overlay: 1.1.0, actions: [%s]}", given(api->members[OVERLAY]));
	overlay.n = strlen(overlay.text);
	vec_add(a, &overlays, &overlay);
	vec_add(a, &names, arena_dup(a, "doc"));
	overlays_apply(a, &overlays, &d, &names);
	return d;
}

static bool body_is_enforced(const struct contract_api *api)
{
	const struct contract_operation *op = api->paths->operations;

	return api->paths->n_operations > 0 && op->request &&
	       validation_of(api, op).requests != VALIDATION_REPORT;
}

static struct result compiled(struct arena *a, struct api api)
{
	static const char conf[] =
		"{securities: [{name: default-security-jwt, type: basic}], policies: {resourcePolicies: ["
		"guard: &limit {count: 1, unitTime: 1, timeUnit: min}, other: *limit, "
		"policy_guard: *limit, policy_other: *limit]}}";
	const struct toolkit_document d = document_of(a, &api);
	struct toolkit_inputs in = { 0 }, pod = { 0 };
	struct result r = { .reports = "", .changes = "" };
	struct toolkit_scan scan;
	const char *text;
	struct err err;

	assert_true(stage_read(a, conf, strlen(conf), &in, &err));
	in.documents = &d;
	in.n_documents = 1;
	in.fields = fields_of(a, api.members);
	in.settings.validate_requests = api.members[SWITCH] != NULL;
	toolkit_check_inputs(a, &in, &scan);
	vec_foreach (const struct toolkit_diagnostic *, x, &scan.diagnostics.list)
		if (str_eq(x->code, "SettingDropped") || x->severity == TOOLKIT_ERROR)
			r.reports =
				arena_printf(a, "%s%s\n", r.reports, toolkit_diagnostic_text(a, x));
	vec_foreach (const struct toolkit_change *, c, &scan.changes)
		r.changes = arena_printf(a, "%s%s\n", r.changes, c->text);
	in.fields = scan.fields;
	text = stage_text(a, &in);
	assert_true(stage_read(a, text, strlen(text), &pod, &err));
	assert_true(bundle_read(a, bundle_text(a, &in, &err), &pod, &err));
	pod.is_accepted_revision = true;
	r.contract = toolkit_compile(a, &pod, &(struct toolkit_diagnostics){ 0 });
	if (!r.contract)
		fail_msg("%s\n%s\n%s", d.text, text, r.reports);
	text = toolkit_contract_text(a, r.contract);
	r.text = arena_printf(a, "%s%s%s", toolkit_show(a, r.contract), text,
		body_is_enforced(r.contract->apis) ? "body enforced" : "");
	r.contract = contract_load(a, text, strlen(text), &err);
	/* An accepted revision refuses calls exactly if the edit is refused. */
	assert_int_equal(strstr(text, "\"refused\":true") != NULL, scan.diagnostics.errors > 0);
	return r;
}

static void text_has(const char *text, const char *part)
{
	if (*part ? !strstr(text, part) : *text != '\0')
		fail_msg("expected \"%s\" in: %s", part, text);
}

/* ---- all pairs ---- */

#define BY_FIELD "root>field overlay>field"
#define BY_ALL "operation>all overlay>all rule>all"
#define BY_RULE "operation>rule overlay>rule"

static const struct guard {
	const char *extension;
	const char *value;
	const char *sign;   /* in the result's text while the guard applies */
	const char *naming; /* a value that names the guard, and ends it */
	const char *beside; /* one that does not name it; NULL: there is none */
	/* The pairs in which that one drops it with an error or a warning, as "first>second". */
	const char *reported;
	const char *message;
	const char *silent; /* a list of its own for one operation, or instead of a default */
} guards[] = {
	{ "x-apim-validation", "{requests: enforce}", "body enforced", "{requests: report}",
		.beside = "{responses: report}" },
	{ "x-apim-headers", "{request: {fromClaims: {X-User: sub}}}", "X-User from claim sub",
		"{request: {fromClaims: {X-User: name}}}", "{response: {set: {X-A: b}}}", BY_FIELD,
		.message = "\"X-User\" would not apply, because spec.headers" },
	{ "x-apim-headers", "{request: {remove: [X-Role]}}", "X-Role removed", "{}",
		"{request: {remove: [Via]}}", BY_FIELD, .message = "\"X-Role\"" },
	{ "x-apim-headers", "{response: {set: {X-Frame-Options: DENY}}}", "DENY",
		"{response: {set: {X-Frame-Options: SAMEORIGIN}}}", "{response: {set: {X-A: b}}}",
		BY_FIELD, .message = "warning: x-apim-headers.response: \"X-Frame-Options\"" },
	{ "x-apim-source-ranges", "{allow: [10.1.0.0/16]}", "10.1.0.0/16", "{allow: [0.0.0.0/0]}",
		"{deny: [10.2.0.0/16]}", BY_FIELD, .message = "\"allow\"" },
	{ "x-apim-source-ranges", "{deny: [10.1.0.0/16]}", "10.1.0.0/16", "{deny: []}",
		"{deny: [10.2.0.0/16]}", BY_FIELD, .message = "\"10.1.0.0/16\"" },
	{ "x-apim-claims", "{roles: [admin]}", "roles=admin", "{}", "{tenant: [red]}",
		BY_RULE " " BY_ALL, .message = "\"roles\"" },
	{ "x-apim-scopes", "[admin]", "\"admin\"", "[]", "[read]", BY_ALL, "\"admin\"", BY_RULE },
	{ "x-apim-rate-limits", "[guard]", "guard: 1 in", "[]", "[other]", "root>field " BY_ALL,
		"\"guard\"", BY_RULE " default>root default>field" },
	{ "x-apim-authorization", "{url: 'http://guard'}", "by http://guard",
		.naming = "{url: 'http://other'}" },
	{ "x-apim-max-body-size", "7", "up to 7 bytes", .naming = "1Mi" },
	{ "x-apim-hidden", "true", " hidden", .naming = "false" },
	{ "x-wso2-disable-security", "false", "default-security-jwt ->", .naming = "true" },
	{ "x-apim-encoded-slashes", "false", NULL, .naming = "true" },
};

/* False: that source cannot have the value. */
static bool source_set(
	struct arena *a, const struct guard *g, enum source s, const char *value, struct api *api)
{
	struct model table = { 0 };

	extensions_attach(&table);
	const struct setting_row *row = setting_row_get(&table, g->extension);
	const bool at_root = row->levels & 1U << EXTENSION_AT_ROOT;
	/* A rule's ranges are a separate check, and no source of the API's. */
	const bool at_operation =
		!row->is_root_extension && row->levels & 1U << EXTENSION_AT_OPERATION;

	api->members[s] = arena_printf(
		a, "%s: %s", s >= ROOT && s <= OVERLAY ? row->name : row->field, value);
	if (s == OVERLAY)
		api->members[s] = arena_printf(a, "{target: $%s, update: {%s}}",
			at_operation ? ".paths.*.post" : "", api->members[s]);
	if (s == DEFAULT || s == OVERRIDE)
		return row->levels & SETTING_IN_POLICY;
	if (s == SWITCH)
		return str_eq(value, "{requests: enforce}");
	if (s == ROOT || s == FIELD)
		return at_root && !(s == FIELD && str_eq(row->field, "open"));
	return s == OVERLAY || at_operation;
}

static void pair_check(
	const struct guard *g, enum source first, enum source second, const char *value)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *pair = arena_printf(a, "%s>%s", source_names[first], source_names[second]);
	const bool is_reported = strstr(given(g->reported), pair);
	struct api api = { 0 };
	struct result r;
	bool is_kept;

	if (!source_set(a, g, first, g->value, &api) || !source_set(a, g, second, value, &api))
		return;
	r = compiled(a, api);
	is_kept = g->sign ? strstr(r.text, g->sign) != NULL
			  : !r.contract->apis->allows_encoded_slashes;
	if (is_kept == (is_reported || strstr(given(g->silent), pair)))
		fail_msg("%s, %s: %s is %s beside %s", g->extension, pair, g->value,
			is_kept ? "kept" : "lost", value);
	if (second > first)
		text_has(r.reports, is_reported ? g->message : "");
}

static void a_source_drops_a_guard_only_by_naming_it_or_in_a_listed_way(void **state UNUSED)
{
	for (const struct guard *g = guards; g < guards + ARRAY_LEN(guards); g++)
		for (enum source first = 0; first < SOURCES; first++)
			for (enum source second = 0; second < SOURCES; second++) {
				if (g->beside && second != first)
					pair_check(g, first, second, g->beside);
				if (second < first)
					pair_check(g, first, second, g->naming);
			}
}

/* ---- single cases ---- */

static void the_error_has_the_line_and_ends_when_the_guard_is_named(void **state)
{
	struct api api = { .members = { [OPERATION] = "security: [default-security-jwt: [admin]]",
				   [ALL] = "scopes: [read]" } };

	text_has(compiled(*state, api).reports,
		"doc:6: paths./a.post.security: \"admin\" would not apply, because spec.operations[0].scopes");
	api.members[RULE] = "scopes: []";
	text_has(compiled(*state, api).reports, "");
	api.members[RULE] = NULL;
	api.members[ALL] = "scopes: [read, admin]";
	text_has(compiled(*state, api).reports, "");
}

static void a_default_for_cors_applies_whole_or_not_at_all(void **state)
{
	struct api api = {
		.members[DEFAULT] =
			"cors: {allowOrigins: ['https://a.example'], allowCredentials: true}"
	};

	assert_true(compiled(*state, api).contract->apis->traffic.cors->credentials);
	api.members[FIELD] = "cors: {allowOrigins: ['https://b.example']}";
	assert_false(compiled(*state, api).contract->apis->traffic.cors->credentials);
}

static void a_default_that_would_make_the_api_invalid_yields_alone(void **state)
{
	const struct result r = compiled(*state,
		(struct api){
			.members[DEFAULT] =
				"validation: {requests: enforce}, mcp: {enabled: true}, headers: {request: {remove: [Via]}}",
			.paths =
				"/mcp: {put: {requestBody: {content: {application/json: {schema: {$ref: '#/gone'}}}}}}" });

	text_has(r.text, "Via removed");
	text_has(r.changes,
		"validation: the default does not apply, because the API would be invalid: doc:6");
	text_has(r.changes, "mcp: the default does not apply");
}

static void a_wildcard_that_is_weaker_than_its_sibling_is_reported(void **state)
{
	static const char *const cases[][3] = {
		{ "", "x-wso2-disable-security: true", "lacks the credentials of PUT /f/{p}" },
		{ "x-apim-scopes: [write]", "", "the scope \"write\"" },
		{ "x-apim-claims: {role: [a]}", "x-apim-claims: {role: [a, b]}",
			"the claim \"role\"" },
		{ "x-apim-rate-limits: [guard]", "", "the limit \"guard\"" },
		{ "x-apim-max-body-size: 7", "", "the maxBodySize" },
		{ "x-apim-hidden: true", "", "the setting hidden" },
		{ BODY, "", "the body validation" },
	};
	struct api api = { .members[FIELD] = "validation: {requests: enforce}" };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		for (int is_weaker = 0; is_weaker < 2; is_weaker++) {
			api.paths = arena_printf(*state, "'/f/{p}': {put: {%s}}, /f/*: {put: {%s}}",
				cases[i][0], cases[i][is_weaker]);
			text_has(compiled(*state, api).reports, is_weaker ? cases[i][2] : "");
		}
}

static bool header_is_absent(
	void *arg UNUSED, const char *name UNUSED, struct span *ret UNUSED, size_t *ret_n)
{
	*ret_n = 0;
	return false;
}

#define REMOVE(path) "{target: \"$.paths" path "\", remove: true}, "
#define ADD(path) "{target: $.paths, update: {'" path "': {get: {}}}}"

static void a_removed_operation_is_hidden_unless_an_added_path_takes_it(void **state)
{
	static const char *const cases[][3] = {
		{ REMOVE("['/o/export'].get"), "/t/o/export", "hidden" },
		{ REMOVE("['/o/export']"), "/t/o/export", "hidden" },
		{ REMOVE("['/o/export']"), "/t/o/7", "GET /o/{id}" },
		{ REMOVE("['/o/export']") ADD("/*"), "/t/o/export", "hidden" },
		{ REMOVE("['/o/{id}'].get"), "/t/o/7", "hidden" },
		{ REMOVE("['/o/{id}']") ADD("/o/{name}"), "/t/o/7", "GET /o/{name}" },
		{ REMOVE("['/o/{id}']") ADD("/o/*"), "/t/o/7", "GET /o/*" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct result r = compiled(
			*state, (struct api){ { [OVERLAY] = cases[i][0], [ALL] = "hidden: false" },
					"/o/export: {get: {}}, '/o/{id}': {get: {}, put: {}}" });
		struct core *core = core_new(r.contract, NULL);
		struct verdict v;

		core_decide(core, *state,
			&(struct core_request){ METHOD_GET, span_of("GET"), span_of(cases[i][1]),
				.header = header_is_absent },
			&v);
		assert_string_equal(v.operation ? v.operation->id : given(v.detail), cases[i][2]);
		assert_true(v.operation || v.status == 404);
		core_free(core);
	}
}

#define PARAMETER(more) "parameters: [{name: p, in: path, schema: {type: string}" more "}]"
#define MARKED PARAMETER(", x-apim-multi-segment: true")
#define ANY "/*: {get: {}}, "

static void a_removed_operation_hides_all_segments_of_its_parameter(void **state)
{
	static const char *const cases[][3] = {
		{ ANY "'/f/{p}': {get: {" MARKED "}}", REMOVE("['/f/{p}']"), "hidden" },
		{ ANY "'/f/{p}': {get: {}, " MARKED "}", REMOVE("['/f/{p}'].get"), "hidden" },
		{ ANY "'/f/{p}': {get: {" MARKED "}, put: {}}", REMOVE("['/f/{p}'].get"),
			"hidden" },
		{ ANY "'/f/{p}/c': {get: {" MARKED "}}", REMOVE("['/f/{p}/c']"), "hidden" },
		{ ANY "'/f/{p}': {get: {" PARAMETER("") "}}",
			"{target: '$..parameters[0]', update: {x-apim-multi-segment: true}}, " REMOVE(
				"['/f/{p}']"),
			"hidden" },
		{ ANY "'/f/{p}': {get: {" MARKED "}}", REMOVE("['/f/{p}']") ADD("/{x}/{y}"),
			"hidden" },
		{ "'/f/{p}': {get: {" MARKED "}}, /f/a/b/c: {get: {}}",
			REMOVE("['/f/a/b/c']") ADD("/*"), "hidden" },
		{ ANY "'/f/{p}': {get: {" MARKED "}}", REMOVE("['/f/{p}']") ADD("/f/*"),
			"GET /f/*" },
		{ ANY "'/f/{p}': {get: {}}", REMOVE("['/f/{p}']"), "GET /*" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct result r =
			compiled(*state, (struct api){ { [OVERLAY] = cases[i][1] }, cases[i][0] });
		struct core *core = core_new(r.contract, NULL);
		struct verdict v;

		core_decide(core, *state,
			&(struct core_request){ METHOD_GET, span_of("GET"), span_of("/t/f/a/b/c"),
				.header = header_is_absent },
			&v);
		assert_string_equal(v.operation ? v.operation->id : given(v.detail), cases[i][2]);
		core_free(core);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_source_drops_a_guard_only_by_naming_it_or_in_a_listed_way),
		WITH_ARENA(the_error_has_the_line_and_ends_when_the_guard_is_named),
		WITH_ARENA(a_default_for_cors_applies_whole_or_not_at_all),
		WITH_ARENA(a_default_that_would_make_the_api_invalid_yields_alone),
		WITH_ARENA(a_wildcard_that_is_weaker_than_its_sibling_is_reported),
		WITH_ARENA(a_removed_operation_is_hidden_unless_an_added_path_takes_it),
		WITH_ARENA(a_removed_operation_hides_all_segments_of_its_parameter),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
