#include "cli/apictl/top/report.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static void callers_have_readable_names_without_control_characters(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char output[1024] = "";
	FILE *out = fmemopen(output, sizeof(output) - 1, "w");

	top_report_print(a,
		json_format(a,
			"{'name':'a','since':'now','callers':[{'caller':%s,'application':%s}]}",
			"globex@carbon.super", "acme/My%20app%1b%"),
		1, out);
	(void)fclose(out);
	assert_non_null(strstr(output, "globex   acme/My app?% "));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(callers_have_readable_names_without_control_characters),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
