#include "compiler/document/openapi.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static void a_grpc_method_below_a_base_path_gets_a_note(void **state UNUSED)
{
	static const struct {
		const char *base_path, *path, *method;
		size_t n_notes;
	} cases[] = {
		{ "/orders/v1", "/shop.Orders/Get", "post", 1 },
		{ "/orders/v1", "/shop.v1.Orders/Get", "post", 1 },
		{ "/", "/shop.Orders/Get", "post", 0 },
		{ "/shop.Orders", "/Get", "post", 0 },
		{ "/orders/v1", "/shop.Orders/Get", "get", 0 },
		{ "/orders/v1", "/v1.0/Orders", "post", 0 },
		{ "/orders/v1", "/Orders/Get.Json", "post", 0 },
		{ "/orders/v1", "/twirp/shop.Orders/Get", "post", 0 },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *text = arena_printf(a,
			"{openapi: 3.0.0, info: {title: t, version: v1}, servers: [url: 'http://t/'], paths: {%s: {%s: {}}}}",
			cases[i].path, cases[i].method);
		const struct toolkit_document d = {
			.name = "doc", .text = text, .n = strlen(text)
		};
		const struct json *fields = json_format(a, "{'basePath':%s}", cases[i].base_path);
		struct toolkit_scan scan;

		toolkit_scan(a, &(struct toolkit_inputs){ &d, 1, .fields = fields }, &scan);
		assert_int_equal(scan.diagnostics.list.n, 0);
		if (scan.diagnostics.notes.n != cases[i].n_notes)
			fail_msg("%s below %s has %zu notes", cases[i].path, cases[i].base_path,
				scan.diagnostics.notes.n);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_grpc_method_below_a_base_path_gets_a_note),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
