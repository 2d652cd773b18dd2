/* What a check of the files reports about backend paths. */
#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

/* Returns the first note about an open operation with this backendPath, or NULL. */
static const char *note_find(struct arena *a, const char *backend, const char *backend_path)
{
	const char *text = arena_printf(a,
		"{openapi: 3.0.0, info: {title: T, version: v1}, x-wso2-basePath: /t, x-wso2-production-endpoints: {urls: ['%s']},"
		"paths: {/public: {get: {}}, /admin: {get: {}}}}",
		backend);
	const struct toolkit_document document = { .name = "doc", .text = text, .n = strlen(text) };
	const struct json *fields = json_format(a,
		"{'security':['s'],'operations':[{'match':'GET /public','open':true,'backendPath':%s}]}",
		backend_path);
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &(struct toolkit_inputs){ &document, 1, .fields = fields }, &scan);
	assert_int_equal(scan.diagnostics.errors, 0);
	return scan.diagnostics.notes.n > 0 ? scan.diagnostics.notes.at[0] : NULL;
}

static void a_backend_path_that_always_bypasses_a_guard_gets_a_note(void **state UNUSED)
{
	static const char *const backends[] = { "http://app/v2", "a-target-endpoint" };
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(backends); i++) {
		const char *note = note_find(a, backends[i], "/admin");

		assert_non_null(note);
		assert_non_null(
			strstr(note, "of GET /admin, and has a matching path at the backend"));
		assert_null(note_find(a, backends[i], "/other"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_backend_path_that_always_bypasses_a_guard_gets_a_note),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
