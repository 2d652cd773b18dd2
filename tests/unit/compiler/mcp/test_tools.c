#include "compiler/bundle.h"
#include "compiler/diff/diff.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define ON "x-apim-mcp: {enabled: true}\n"
#define GET(members) "paths: {/a: {get: {" members "}}}"
#define RETURNS(type) "responses: {200: {content: {application/json: {schema: {type: " type "}}}}}"

static struct toolkit_inputs inputs_of(struct arena *a, const char *text)
{
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));

	d->name = "doc";
	d->text = arena_printf(a,
		"openapi: 3.0.0\ninfo: {title: T, version: v1}\nx-wso2-basePath: /t\n"
		"x-wso2-production-endpoints: {urls: ['http://t']}\nx-wso2-disable-security: true\n%s",
		text);
	d->n = strlen(d->text);
	return (struct toolkit_inputs){
		.documents = d, .n_documents = 1, .settings = toolkit_settings_default()
	};
}

static struct toolkit_inputs scanned(struct arena *a, const char *text, struct toolkit_scan *scan)
{
	struct toolkit_inputs in = inputs_of(a, text);

	toolkit_scan(a, &in, scan);
	in.fields = scan->fields;
	return in;
}

static void descriptions_change_the_stage_and_not_the_bundle(void **state)
{
	struct toolkit_scan scan;
	const struct toolkit_inputs off = scanned(*state, GET("summary: One"), &scan);
	const struct toolkit_inputs x =
		scanned(*state, ON GET("summary: One, x-apim-tool: {description: One}"), &scan);
	const struct toolkit_inputs y =
		scanned(*state, ON GET("summary: Two, x-apim-tool: {description: Two}"), &scan);
	struct err err;

	assert_null(off.fields);
	assert_string_equal(bundle_text(*state, &x, &err), bundle_text(*state, &y, &err));
	assert_string_not_equal(stage_text(*state, &x), stage_text(*state, &y));
}

static void the_largest_part_of_a_stage_is_named(void **state)
{
	struct toolkit_scan scan;
	struct toolkit_inputs in;
	struct str text;

	str_init(&text, *state, 1 << 20);
	for (int i = 0; i < 100; i++)
		str_add(&text, sha256_hex(*state, &i, sizeof(i)));
	in = scanned(*state, arena_printf(*state, ON GET("summary: x%s"), text.ptr), &scan);
	assert_true(str_starts(stage_largest_part(*state, &in), "the descriptions of its tools"));
	in.fields = json_format(*state, "{'basePath':%s}", text.ptr);
	assert_true(str_starts(stage_largest_part(*state, &in), "its fields"));
}

static void a_rule_with_only_a_description_enables_no_tool(void **state)
{
	struct toolkit_inputs in = inputs_of(*state, ON GET("operationId: a, tags: [t]"));
	struct toolkit_scan scan;

	in.fields = json_format(*state, "{'operations':[{'match':'tag:t','tool':{'enabled':false}},"
					"{'match':'a','tool':{'description':'A'}}]}");
	toolkit_scan(*state, &in, &scan);
	assert_int_equal(scan.diagnostics.list.n, 2);
	assert_string_equal(
		((struct toolkit_diagnostic *)scan.diagnostics.list.at[0])->code, "NoTools");
	assert_non_null(strstr(((struct toolkit_diagnostic *)scan.diagnostics.list.at[1])->message,
		"GET /a is not a tool"));
}

static void diff_reports_what_breaks_a_tool(void **state)
{
	static const struct {
		const char *old, *fresh, *code; /* NULL: nothing is reported */
	} rows[] = {
		{ GET("operationId: a"), GET("operationId: b"), NULL },
		{ GET("operationId: a"), ON GET("operationId: a"), NULL },
		{ ON GET("summary: A"), ON GET("summary: B"), NULL },
		{ ON GET("operationId: a"), ON GET("operationId: b, x-apim-tool: {name: a}"),
			NULL },
		{ ON GET("operationId: a"), ON GET("operationId: b"), "ToolRemoved" },
		{ ON GET(""), ON GET("x-apim-tool: {enabled: false}"), "ToolRemoved" },
		{ ON GET(""), GET(""), "ToolRemoved" },
		{ ON "paths: {'/{id}': {get: {operationId: a}}}",
			ON "paths: {'/{key}': {get: {operationId: a}}}", "ToolChanged" },
		{ ON GET("operationId: a"),
			ON "paths: {/a: {get: {}}, /b: {get: {operationId: a}}}", "ToolChanged" },
		{ ON GET(RETURNS("object")), ON GET(RETURNS("array")), "ToolChanged" },
		{ ON GET(""), "x-apim-mcp: {enabled: true, maxResultBytes: 2000}\n" GET(""),
			"ToolChanged" },
		{ ON "paths: {/a: {put: {}}}",
			ON "paths: {/a: {put: {x-apim-tool: {enabled: true}}}}",
			"OperationOpened" },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct toolkit_inputs old = inputs_of(*state, rows[i].old);
		const struct toolkit_inputs fresh = inputs_of(*state, rows[i].fresh);
		struct toolkit_diagnostics found = { 0 };
		const char *code;

		toolkit_diff(*state, &old, &fresh, &found, NULL);
		code = found.list.n > 0 ? ((struct toolkit_diagnostic *)found.list.at[0])->code
					: NULL;
		if (!str_eq(code, rows[i].code))
			fail_msg("row %zu: %s", i, code ? code : "nothing");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(descriptions_change_the_stage_and_not_the_bundle),
		WITH_ARENA(the_largest_part_of_a_stage_is_named),
		WITH_ARENA(a_rule_with_only_a_description_enables_no_tool),
		WITH_ARENA(diff_reports_what_breaks_a_tool),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
