#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/listing.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static struct err err;
static char output[2048];
static bool is_misused;

static bool print_rows(struct arena *a, const char *rows, const char *format)
{
	static const struct column columns[] = { { "Name", "NAME" }, { "GroupId", "GROUP ID" } };
	struct cli cli = { .arena = a };
	bool ok;

	memset(output, 0, sizeof(output));
	cli.out = fmemopen(output, sizeof(output) - 1, "w");
	ok = listing_print(&cli, columns, 2, json_format(a, rows), format, &err);
	(void)fclose(cli.out);
	is_misused = cli.is_misused;
	return ok;
}

static bool print(struct arena *a, const char *format)
{
	return print_rows(a,
		"[{'Name':'x','GroupId':''},{'Name':'a name that is long','GroupId':'g'}]", format);
}

static void columns_have_the_originals_width(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(print(a, NULL));
	assert_string_equal(output, "NAME                  GROUP ID\n"
				    "x                     \n"
				    "a name that is long   g\n");
}

static void templates_are_filled_row_by_row(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(print(a, "{{.Name}}:{{ .GroupId }}"));
	assert_string_equal(output, "x:\na name that is long:g\n");
	assert_true(print(a, "{{json .}}"));
	assert_string_equal(output, "{\"Name\":\"x\",\"GroupId\":\"\"}\n"
				    "{\"Name\":\"a name that is long\",\"GroupId\":\"g\"}\n");
	assert_true(print(a, "table {{.GroupId}}\\t{{.Name}}"));
	assert_string_equal(output, "GROUP ID            NAME\n"
				    "                    x\n"
				    "g                   a name that is long\n");
}

static void unknown_field_is_misuse(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(print(a, "{{.Nme}}"));
	assert_true(is_misused);
	assert_string_equal(
		err.msg, "--format: {{.Nme}} is not known, expected {{.Name}} or {{json .}}");
	assert_false(print_rows(a, "[]", "{{.Nme}}"));
	assert_true(is_misused);
}

static void text_without_a_field_is_misuse(void **state)
{
	static const char *const formats[] = { "json", "table", "{{.Name" };
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(formats); i++) {
		assert_false(print(a, formats[i]));
		assert_true(is_misused);
		assert_non_null(strstr(err.msg, "expected one such as '{{.Name}}'"));
	}
}

static void json_in_a_table_has_no_title(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(print_rows(a, "[{'Name':'x'}]", "table {{.Name}}\\t{{json .}}"));
	assert_string_equal(output, "NAME                \nx                   {\"Name\":\"x\"}\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(columns_have_the_originals_width),
		cmocka_unit_test(templates_are_filled_row_by_row),
		cmocka_unit_test(unknown_field_is_misuse),
		cmocka_unit_test(text_without_a_field_is_misuse),
		cmocka_unit_test(json_in_a_table_has_no_title),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
