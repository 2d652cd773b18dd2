/* What a check of the files reports about backend paths. */
#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

/* Returns the first note about an operation without a body limit and with this backendPath, or
 * NULL. */
static const char *note_find(struct arena *a, const char *backend, const char *backend_path)
{
	const char *text = arena_printf(a,
		"{openapi: 3.0.0, info: {title: T, version: v1}, x-wso2-basePath: /t, x-wso2-production-endpoints: {urls: ['%s']},"
		"paths: {/public: {get: {}}, /admin: {get: {x-apim-max-body-size: 7}}}}",
		backend);
	const struct toolkit_document document = { .name = "doc", .text = text, .n = strlen(text) };
	const struct json *fields = json_format(a,
		"{'security':['s'],'operations':[{'match':'GET /public','backendPath':%s}]}",
		backend_path);
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &(struct toolkit_inputs){ &document, 1, .fields = fields }, &scan);
	assert_int_equal(scan.diagnostics.errors, 0);
	return scan.diagnostics.notes.n > 0 ? scan.diagnostics.notes.at[0] : NULL;
}

static void a_backend_path_that_always_bypasses_a_lesser_guard_gets_a_note(void **state UNUSED)
{
	static const char *const backends[] = { "http://app/v2", "a-target-endpoint" };
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(backends); i++) {
		const char *note = note_find(a, backends[i], "/admin");

		assert_non_null(note);
		assert_non_null(strstr(note, "of GET /admin, whose path it has at the backend"));
		assert_null(note_find(a, backends[i], "/other"));
	}
}

/* Checks 1,001 operations with these members beside one without, and returns the first error or
 * NULL. */
static const char *limit_error_find(struct arena *a, const char *members, const char *rules)
{
	struct toolkit_scan scan;
	struct str text;

	str_init(&text, a, JSON_MAX_TEXT);
	str_add(&text,
		"{openapi: 3.0.0, info: {title: T, version: v1}, servers: [url: 'http://app/t'], paths: {/x: {get: {}}");
	for (int i = 0; i <= 1000; i++)
		str_addf(&text, ", /p%d: {get: {%s}}", i, members);
	str_add(&text, "}}");
	const struct toolkit_document document = { .name = "doc", .text = text.ptr, .n = text.len };
	const struct json *fields = json_format(a, arena_printf(a, "{'operations':[%s]}", rules));

	toolkit_check_inputs(a, &(struct toolkit_inputs){ &document, 1, .fields = fields }, &scan);
	return scan.diagnostics.errors > 0 ? toolkit_diagnostic_text(a, scan.diagnostics.list.at[0])
					   : NULL;
}

static void the_limit_names_its_causes_and_spares_the_endpoints_of_documents(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *error = limit_error_find(
		a, "tags: [t]", "{'match':'tag:t','backends':[{'url':'http://app/v2'}]}");

	assert_non_null(error);
	assert_non_null(
		strstr(error, "1001 operations have a backendPath, or a rule whose backends"));
	assert_null(limit_error_find(a, "servers: [url: 'http://app/v2']", ""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_backend_path_that_always_bypasses_a_lesser_guard_gets_a_note),
		cmocka_unit_test(the_limit_names_its_causes_and_spares_the_endpoints_of_documents),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
