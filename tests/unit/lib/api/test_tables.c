/* Schemas and manual against the table of each kind. */
#include "lib/api/field.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway.h"
#include "tests/support/golden.h"
#include "tests/support/unit.h"

static const struct kind_table {
	const char *kind;
	const char *plural;
	const struct spec_field *rows;
} kinds[] = {
	{ "API", "apis", api_fields },
	{ "TargetEndpoint", "targetendpoints", target_endpoint_fields },
	{ "Security", "securities", security_fields },
	{ "RateLimiting", "ratelimitings", rate_limiting_fields },
	{ "APIPolicy", "apipolicies", api_policy_fields },
};

static void add_row(struct arena *a, struct json *rows, const char *prefix, const struct field *f,
	const struct spec_field *row)
{
	static const char *const types[] = { [FIELD_STRING] = "string",
		[FIELD_STRINGS] = "array",
		[FIELD_INT] = "integer",
		[FIELD_BOOL] = "boolean",
		[FIELD_QUANTITY] = "quantity",
		[FIELD_OBJECT] = "object",
		[FIELD_LIST] = "array" };
	static const char *const effects[] = { "nothing", "update", "in place", "rollout", "build",
		"refusal" };
	static const char *const rules[] = { [TENANTS_REFUSED] = "refused",
		[TENANTS_CHECKED] = "checked",
		[TENANTS_ALLOWED] = "allowed" };
	const char *bound =
		f->type == FIELD_STRINGS ? arena_printf(a, "%d entries", FIELD_MAX_ITEMS) : "";

	if (f->type == FIELD_INT && f->min >= 0 && !(f->flags & FIELD_SETTING))
		bound = f->max < INT32_MAX ? arena_printf(a, "%d to %d", (int)f->min, (int)f->max)
					   : arena_printf(a, "from %d", (int)f->min);
	json_set(a, rows, arena_printf(a, "%s%s", prefix, f->key),
		json_format(a, "[%s,%s,%s,%s]", types[f->type], bound, effects[row->effect],
			rules[row->tenants]));
}

/* {path: [type, bound, effect, rule for tenants]} */
static struct json *rows_of(struct arena *a, const struct spec_field *row)
{
	struct json *rows = json_object(a);

	for (; row->field.key; row++) {
		if (!row->members)
			add_row(a, rows, "", &row->field, row);
		for (size_t i = 0; i < row->n_members; i++)
			add_row(a, rows, row->field.key, &row->members[i], row);
	}
	return rows;
}

/* Removes the rows that the schema has. */
static void match_schema(
	struct arena *a, const char *prefix, const struct json *schema, struct json *rows)
{
	if (!json_get(schema, "properties"))
		fail_msg("the table lacks %s", prefix);
	json_foreach (member, json_get(schema, "properties")) {
		const char *path = arena_printf(a, "%s%s", prefix, json_key(member));
		const char *type = json_get_str(member, "type");
		const struct json *items = json_get(member, "items");

		if (!json_get(rows, path))
			match_schema(a, arena_printf(a, "%s%s.", path, items ? "[]" : ""),
				items ? items : member, rows);
		else if (!str_eq(json_str(json_first(json_get(rows, path))),
				 type ? type : "quantity"))
			fail_msg("%s has another type in the schema", path);
		json_remove(rows, path);
	}
}

static void schemas_have_the_fields_of_the_tables(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		const char *text =
			test_file(a, arena_printf(a, "deploy/crds/%s.yaml", kinds[i].plural), NULL);
		struct json *rows = rows_of(a, kinds[i].rows);
		struct err err;
		const struct json *crd = yaml_parse(a, text, strlen(text), NULL, &err);

		match_schema(a, "",
			json_path(json_first(json_path(crd, "spec", "versions", NULL)), "schema",
				"openAPIV3Schema", "properties", "spec", NULL),
			rows);
		if (json_len(rows) > 0)
			fail_msg("deploy/crds/%s.yaml lacks %s", kinds[i].plural,
				json_key(json_first(rows)));
	}
}

static void the_manual_has_the_tables(void **state UNUSED)
{
	static const char path[] = "docs/reference/fields.md";
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *page = test_file(a, path, NULL);

	page = arena_dupn(a, page, (size_t)(strstr(page, "\n## ") - page));
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		page = arena_printf(a,
			"%s\n## %s\n\n| field of `spec` | type | bound | an edit causes | with `tenantIsolation` |\n|---|---|---|---|---|\n",
			page, kinds[i].kind);
		json_foreach (row, rows_of(a, kinds[i].rows))
			page = arena_printf(a, "%s| `%s` | %s | %s | %s | %s |\n", page,
				json_key(row), json_str(json_at(row, 0)), json_str(json_at(row, 1)),
				json_str(json_at(row, 2)), json_str(json_at(row, 3)));
	}
	golden_file(a, path, page);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(schemas_have_the_fields_of_the_tables),
		cmocka_unit_test(the_manual_has_the_tables),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
