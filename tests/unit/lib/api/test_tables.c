/* Schemas and manual against the table of each kind. */
#include "lib/api/field.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/golden.h"
#include "tests/support/unit.h"

static const struct kind_table {
	const char *kind;
	const char *plural;
	const struct spec_field *rows;
} kinds[] = {
	{ "API", "apis", api_fields },
	{ "SharedGateway", "sharedgateways", shared_gateway_fields },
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
	const char *bound = "";

	if (f->type == FIELD_INT && f->min >= 0 && f->max > 0)
		bound = f->max < INT32_MAX ? arena_printf(a, ", %d to %d", (int)f->min, (int)f->max)
					   : arena_printf(a, ", from %d", (int)f->min);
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

/* part: "spec" or "status". */
static const struct json *schema_of(struct arena *a, const char *plural, const char *part)
{
	const char *text = test_file(a, arena_printf(a, "deploy/crds/%s.yaml", plural), NULL);
	struct err err;
	const struct json *crd = yaml_parse(a, text, strlen(text), NULL, &err);

	return json_path(json_first(json_path(crd, "spec", "versions", NULL)), "schema",
		"openAPIV3Schema", "properties", part, NULL);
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
		struct json *rows = rows_of(a, kinds[i].rows);

		match_schema(a, "", schema_of(a, kinds[i].plural, "spec"), rows);
		if (json_len(rows) > 0)
			fail_msg("deploy/crds/%s.yaml lacks %s", kinds[i].plural,
				json_key(json_first(rows)));
	}
}

/* path: as "ports[].name". */
static const struct json *schema_at(struct arena *a, const struct json *schema, const char *path)
{
	while (*path) {
		const size_t n = strcspn(path, "[.");

		schema = json_path(schema, "properties", arena_dupn(a, path, n), NULL);
		if (path[n] == '[')
			schema = json_get(schema, "items");
		path += n + strspn(path + n, "[].");
	}
	return schema;
}

static void description_add(struct str *s, const struct json *schema)
{
	for (const char *c = json_get_str(schema, "description"); *c; c++)
		if (*c == '<')
			str_add(s, "&lt;");
		else
			str_addf(s, *c == '*' ? "\\%c" : "%c", *c);
}

static void field_add(struct str *s, const struct json *row, const struct json *schema)
{
	str_addf(s, "| `%s` | %s%s", json_key(row), json_str(json_at(row, 0)),
		json_str(json_at(row, 1)));
	if (json_get(schema, "maxItems"))
		str_addf(s, ", up to %d", (int)json_get_int(schema, "maxItems", 0));
	json_foreach (word, json_get(schema, "enum"))
		str_addf(s, " `%s`", json_str(word));
	str_add(s, " | ");
	description_add(s, schema);
	str_addf(s, " | %s | %s |\n", json_str(json_at(row, 2)), json_str(json_at(row, 3)));
}

/* Returns the rows without the gateway's settings, which are described beside their examples. */
static const struct json *manual_rows_of(struct arena *a, const struct spec_field *row)
{
	struct json *rows = rows_of(a, row);

	for (; row->field.key; row++)
		if (row->field.flags & FIELD_SETTING && row->tenants == TENANTS_ALLOWED)
			json_remove(rows, row->field.key);
	return rows;
}

static bool field_is_like_an_apis(const struct json *field)
{
	return !str_starts(json_key(field), "hosts");
}

static void pod_fields_add(struct str *s, const struct json *spec)
{
	str_add(s, "\nIt also has these fields of [an API](#api), with the same meanings:\n\n");
	json_foreach (field, json_get(spec, "properties"))
		if (field_is_like_an_apis(field))
			str_addf(s, "- `%s`\n", json_key(field));
}

/* Adds the table of a status, without the fields that have the same text in `described`. */
static void status_add(struct arena *a, struct str *s, const char *title, const char *plural,
	const struct json *described)
{
	str_addf(s, "\n## Status of %s\n\n| Field of `status` | Meaning |\n|---|---|\n", title);
	json_foreach (field, json_get(schema_of(a, plural, "status"), "properties")) {
		if (str_eq(json_get_str(field, "description"),
			    json_get_str(json_get(described, json_key(field)), "description")))
			continue;
		str_addf(s, "| `%s` | ", json_key(field));
		description_add(s, field);
		str_add(s, " |\n");
	}
}

static void the_manual_has_the_tables(void **state UNUSED)
{
	static const char path[] = "docs/reference/fields.md";
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *page = test_file(a, path, NULL);
	struct str s;

	str_init(&s, a, JSON_MAX_TEXT);
	str_addn(&s, page, (size_t)(strstr(page, "\n## ") - page));
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		const struct json *spec = schema_of(a, kinds[i].plural, "spec");
		const bool is_shared = kinds[i].rows == shared_gateway_fields;

		str_addf(&s,
			"\n## %s\n\n| Field of `spec` | Values | Meaning | Edit | Tenants |\n|---|---|---|---|---|\n",
			kinds[i].kind);
		json_foreach (row, manual_rows_of(a, kinds[i].rows))
			if (!is_shared || !field_is_like_an_apis(row))
				field_add(&s, row, schema_at(a, spec, json_key(row)));
		if (is_shared)
			pod_fields_add(&s, spec);
	}
	status_add(a, &s, "an API", "apis", NULL);
	status_add(a, &s, "a SharedGateway", "sharedgateways",
		json_get(schema_of(a, "apis", "status"), "properties"));
	str_add(&s,
		"\nIts other fields have the same meaning as in [the status of an API](#status-of-an-api).\n");
	golden_file(a, path, s.ptr);
}

static void a_shared_gateway_has_the_schemas_of_the_apis_fields(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *of_api = json_get(schema_of(a, "apis", "spec"), "properties");

	json_foreach (field, json_get(schema_of(a, "sharedgateways", "spec"), "properties"))
		if (field_is_like_an_apis(field) &&
			!json_equal(field, json_get(of_api, json_key(field))))
			fail_msg("%s differs from deploy/crds/apis.yaml", json_key(field));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(schemas_have_the_fields_of_the_tables),
		cmocka_unit_test(the_manual_has_the_tables),
		cmocka_unit_test(a_shared_gateway_has_the_schemas_of_the_apis_fields),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
