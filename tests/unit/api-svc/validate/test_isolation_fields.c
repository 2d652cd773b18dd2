/* The rule for tenants in a field's row, and what api-svc makes of it. */
#include "api-svc/inputs/inputs.h"
#include "api-svc/validate/isolation.h"
#include "lib/api/field.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/unit.h"

/* Returns the path of the refused field, or "". */
static const char *refused(
	struct arena *a, const char *key, enum tenant_rule rule, const struct json *spec)
{
	const struct spec_field table[] = { { .field.key = key, .tenants = rule },
		{ .field.key = NULL } };
	const struct world w = { .arena = a, .root = json_format(a, "{'spec':%j}", spec) };
	struct inputs in = { .world = &w, .arena = a };

	findings_init(&in.findings, a);
	isolation_check_fields(&in, table);
	return findings_fatal(&in.findings) ? findings_fatal(&in.findings)->path : "";
}

static void the_row_decides_about_a_new_field(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *spec =
		json_format(a, "{'pod':{'annotations':{'a':'b'}},'list':[{'a':1}]}");

	assert_string_equal(
		refused(a, "pod.annotations", TENANTS_REFUSED, spec), "spec.pod.annotations");
	assert_string_equal(refused(a, "pod.", TENANTS_REFUSED, spec), "spec.pod");
	assert_string_equal(refused(a, "list[].", TENANTS_REFUSED, spec), "spec.list");
	assert_string_equal(refused(a, "pod.labels", TENANTS_REFUSED, spec), "");
	assert_string_equal(refused(a, "pod.annotations", TENANTS_ALLOWED, spec), "");
	assert_string_equal(
		refused(a, "pod.annotations", TENANTS_CHECKED, spec), "spec.pod.annotations");
}

static const struct json *spec_with(struct arena *a, const char *path)
{
	struct json *spec = json_object(a);

	for (struct json *at = spec; *path; path += strspn(path, ".[]")) {
		const char *key = arena_dupn(a, path, strcspn(path, ".["));

		at = json_sub(a, at, key);
		path += strlen(key);
	}
	return spec;
}

static void every_checked_field_has_its_check(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (const struct spec_field *row = api_fields; row->field.key; row++)
		if (row->tenants == TENANTS_CHECKED &&
			*refused(a, row->field.key, row->tenants, spec_with(a, row->field.key)))
			fail_msg(
				"api-svc/validate/isolation.c has no check for %s", row->field.key);
}

static void no_other_kind_has_a_rule_that_nothing_enforces(void **state UNUSED)
{
	const struct spec_field *const tables[] = { security_fields, rate_limiting_fields,
		target_endpoint_fields };

	for (size_t i = 0; i < ARRAY_LEN(tables); i++)
		for (const struct spec_field *row = tables[i]; row->field.key; row++)
			if (row->tenants != TENANTS_ALLOWED)
				fail_msg(
					"%s: the service of its kind does not apply the rows' rules",
					row->field.key);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_row_decides_about_a_new_field),
		cmocka_unit_test(every_checked_field_has_its_check),
		cmocka_unit_test(no_other_kind_has_a_rule_that_nothing_enforces),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
