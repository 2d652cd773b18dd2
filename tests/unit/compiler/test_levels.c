/* Each setting, at each level that it lacks, gets a message that names a level that works. */
#include "cli/manifests/manifest_spec.h"
#include "compiler/extension.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define PLAIN "/x: {get: {}}"

static void assert_scan(const char *paths, const char *fields, const char *expected)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs in = inputs_of(a, "", paths, fields);
	struct toolkit_scan scan;

	toolkit_scan(a, &in, &scan);
	assert_reported(a, &scan.diagnostics, *fields ? fields : paths, expected);
}

/* The spec is JSON with single quotes. */
static void assert_manifest(enum kind kind, const char *spec, const char *expected)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found = { 0 };
	struct reader r = { .a = a, .diagnostics = &found, .document = "file" };
	const struct json *object = json_format(a, arena_printf(a, "{'spec':%s}", spec));

	spec_check(&r, (struct place){ .path = "object", .at = object }, kind, TOOLKIT_ERROR);
	assert_reported(a, &found, spec, expected);
}

static void a_field_at_a_level_that_it_lacks_names_one_that_works(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct model m = { 0 };

	extensions_attach(&m);
	for (const struct setting_row *row = m.settings; row < m.settings + m.n_settings; row++) {
		const char *field = row->field;

		if (row->not_in_rule)
			assert_scan(PLAIN,
				arena_printf(a, "operations: [{match: GET /x, %s: 1}]", field),
				arena_printf(a, "because %s; set spec.%s for the whole API",
					row->not_in_rule, field));
		if (row->not_in_api)
			assert_manifest(KIND_API, arena_printf(a, "{'%s':1}", field),
				arena_printf(a,
					"unknown field; set %s in a rule of the API's spec.operations",
					field));
		if (row->not_in_policy)
			assert_manifest(KIND_API_POLICY,
				arena_printf(a, "{'overrides':{'%s':1}}", field),
				arena_printf(a, "is not a setting of policies, because %s; set ",
					row->not_in_policy));
		if (row->is_root_extension)
			assert_scan(arena_printf(a, "/x: {get: {%s: 1}}", row->name), "",
				arena_printf(a,
					"is ignored here; add the rule {match: \"GET /x\", %s: ...}",
					field));
	}
}

static void other_misplaced_names_get_their_place(void **state UNUSED)
{
	assert_scan(PLAIN, "scopes: [a]", "is not a setting of the whole API, because");
	assert_scan(PLAIN, "operations: [{match: GET /x, backendSecrets: [a]}]",
		"; set spec.backendSecrets of the API");
	assert_scan(PLAIN, "operations: [{match: GET /x, x-apim-retries: 1}]",
		"; set retries in the API's spec, or in a rule");
	assert_scan(PLAIN, "operations: [{match: GET /x, x-apim-request-hook: a.lua}]",
		"is an extension of documents, and has no field");
	assert_scan(PLAIN, "operations: [{match: GET /x, retires: 1}]", "check its spelling");
	assert_scan("/x: {x-apim-source-ranges: {}, get: {}}", "", "set sourceRanges in a rule");
	assert_scan("/x: {get: {responses: {x-apim-source-ranges: {}}}}", "",
		"check its indentation, and set sourceRanges in a rule");
	assert_scan("/x: {get: {x-apim-errors: problem}}", "",
		"move it to the root for the whole API, because");
	assert_scan(
		"/x: {get: {scopes: [a]}}", "", "is ignored in a document; set scopes in a rule");
	assert_manifest(KIND_API, "{'definition':{'basePath':'/a'}}",
		"set spec.basePath for the whole API");
	assert_manifest(
		KIND_API_POLICY, "{'retries':1}", "move it below spec.defaults or spec.overrides");
	assert_manifest(
		KIND_SHARED_GATEWAY, "{'errors':'wso2'}", "set spec.errors for the whole API");
	assert_manifest(KIND_API, "{'colour':1}", "check its spelling");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_field_at_a_level_that_it_lacks_names_one_that_works),
		cmocka_unit_test(other_misplaced_names_get_their_place),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
