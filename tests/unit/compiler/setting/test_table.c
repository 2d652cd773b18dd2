/* The table of settings and the API's CRD: what is generated from them, and that they agree. */
#include "compiler/conf.h"
#include "compiler/extension.h"
#include "compiler/levels.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/golden.h"
#include "tests/support/unit.h"

#define API_CRD "deploy/crds/apis.yaml"
#define TABLE_MARK "<!-- make golden-update writes the table of: "
#define COPY_MARK "# make golden-update copies the other settings from "
#define DEFAULT_MARK "Defaults to "
#define DEFAULTS_HEAD "| Setting | Without a document | With a document |\n|---|---|---|\n"

enum {
	SPEC_INDENT = 16,
	POLICY_INDENT = 20,
	RULE_INDENT = 22,
	MANY = 20000, /* more entries than any list may have */
};

static struct model table;

#define rows_foreach(row)                                                                          \
	for (const struct setting_row *row = table.settings;                                       \
		(row) < table.settings + table.n_settings; (row)++)

static const struct json *spec_properties(struct arena *a)
{
	const char *text = test_file(a, API_CRD, NULL);
	struct err err;
	const struct json *crd = yaml_parse(a, text, strlen(text), NULL, &err);

	return json_path(json_first(json_path(crd, "spec", "versions", NULL)), "schema",
		"openAPIV3Schema", "properties", "spec", "properties", NULL);
}

static const struct json *rule_properties(const struct json *spec)
{
	return json_path(spec, "operations", "items", "properties", NULL);
}

/* The file up to the end of the mark. */
static struct str head_of(struct arena *a, const char *path, const char *mark)
{
	const char *text = test_file(a, path, NULL);
	struct str s;

	assert_non_null(strstr(text, mark));
	str_init(&s, a, JSON_MAX_TEXT);
	str_addn(&s, text, (size_t)(strstr(text, mark) - text) + strlen(mark));
	return s;
}

/* ---- the generated schemas ---- */

/* Returns the key of a property in the text of a schema, or NULL if there is none. */
static const char *property_find(struct arena *a, const char *text, int indent, const char *name)
{
	return strstr(text, arena_printf(a, "\n%*s%s:", indent, "", name));
}

/* Copies a property from the text of a schema, and moves it from one indentation to another. */
static void property_copy(
	struct str *to, int to_indent, const char *text, int indent, const char *name)
{
	const char *line = property_find(to->arena, text, indent, name);

	if (!line)
		fail_msg(API_CRD " lacks the schema of %s", name);
	do {
		const int n = (int)strcspn(++line, "\n");

		str_addf(to, "%*s%.*s\n", to_indent - indent, "", n, line);
		line += n;
	} while ((int)strspn(line + 1, " ") > indent);
}

/* Returns the first line from here on that is no longer among the properties of a list's items. */
static const char *items_skip(const char *line)
{
	while (strspn(line, " ") >= RULE_INDENT)
		line = strchr(line, '\n') + 1;
	return line;
}

/* Returns the CRD with a list of `spec` whose items have all settings of a rule. The properties
 * above COPY_MARK are written by hand. The others are copied from `source`, where they have the
 * given indentation. */
static const char *items_generate(
	struct arena *a, const char *crd, const char *list, const char *source, int indent)
{
	const char *begin = property_find(a, crd, SPEC_INDENT, list);
	const char *generated = strchr(strstr(begin, COPY_MARK), '\n') + 1;
	const char *by_hand = arena_dupn(a, begin, (size_t)(generated - begin));
	struct str s;

	str_init(&s, a, JSON_MAX_TEXT);
	str_addn(&s, crd, (size_t)(generated - crd));
	rows_foreach(row)
	{
		if (row->field && row->levels & 1U << EXTENSION_AT_OPERATION &&
			!property_find(a, by_hand, RULE_INDENT, row->field) &&
			!(row->levels & SETTING_NOT_IN_ROUTE))
			property_copy(&s, RULE_INDENT, source, indent, row->field);
	}
	str_add(&s, items_skip(generated));
	return s.ptr;
}

/* Returns the CRD with both defaults of a row in the description of its field. */
static const char *defaults_generate(
	struct arena *a, const char *crd, const struct setting_row *row)
{
	const char *field = property_find(a, crd, SPEC_INDENT, row->field);
	struct str schema;

	str_init(&schema, a, JSON_MAX_TEXT);
	property_copy(&schema, SPEC_INDENT, crd, SPEC_INDENT, row->field);
	if (!strstr(schema.ptr, DEFAULT_MARK))
		fail_msg("add \"" DEFAULT_MARK "X.\" to the description of %s", row->field);
	const char *old = strstr(field, DEFAULT_MARK);

	return arena_printf(a, "%.*s" DEFAULT_MARK "%s with a document, and to %s without one%s",
		(int)(old - crd), crd, row->defaults.with_document, row->defaults.without_document,
		strchr(old, '.'));
}

static void rules_and_routes_have_the_schemas_of_the_api(void **state)
{
	const char *crd = test_file(*state, API_CRD, NULL);

	rows_foreach(row)
	{
		if (row->defaults.without_document)
			crd = defaults_generate(*state, crd, row);
	}
	crd = items_generate(*state, crd, "operations", crd, SPEC_INDENT);
	golden_file(*state, API_CRD,
		items_generate(*state, crd, "routes",
			property_find(*state, crd, SPEC_INDENT, "operations"), RULE_INDENT));
}

static void the_crd_of_policies_has_the_schemas_of_the_api(void **state)
{
	static const char path[] = "deploy/crds/apipolicies.yaml";
	struct str s = head_of(*state, path, "&settings\n");

	rows_foreach(row)
	{
		if (row->levels & SETTING_IN_POLICY)
			property_copy(&s, POLICY_INDENT, test_file(*state, API_CRD, NULL),
				SPEC_INDENT, row->field);
	}
	str_add(&s, strstr(test_file(*state, path, NULL), "                overrides:"));
	golden_file(*state, path, s.ptr);
}

static void a_row_gives_the_reason_for_each_level_that_it_lacks(void **state)
{
	const struct json *spec = spec_properties(*state);

	rows_foreach(row)
	{
		const bool has_field = row->field != NULL;
		const bool is_in_api = has_field && json_get(spec, row->field);
		const bool is_in_rule = has_field && row->levels & 1U << EXTENSION_AT_OPERATION;
		const bool is_in_policy = row->levels & SETTING_IN_POLICY;

		if ((row->no_field != NULL) == has_field ||
			(row->not_in_api != NULL) != (has_field && !is_in_api) ||
			(row->not_in_rule != NULL) != (has_field && !is_in_rule) ||
			(row->not_in_policy != NULL) != (has_field && !is_in_policy))
			fail_msg("%s needs a reason for each level that it lacks, and for no other",
				row->name);
	}
}

/* ---- the manual ---- */

static void values_add(struct str *s, const struct json *schema)
{
	const char *type = json_get_str(schema, "type");
	const int64_t most =
		json_get_int(schema, "maxItems", json_get_int(schema, "maxProperties", 0));

	json_foreach (word, json_get(schema, "enum"))
		str_addf(s, "`%s`%s", json_str(word), json_next(word) ? ", " : "");
	if (json_get(schema, "maximum"))
		str_addf(s, "%d to %d", (int)json_get_int(schema, "minimum", 0),
			(int)json_get_int(schema, "maximum", 0));
	else if (!json_get(schema, "enum"))
		str_add(s, type ? type : "quantity");
	if (most > 0)
		str_addf(s, " of %d to %d", (int)json_get_int(schema, "minItems", 0), (int)most);
}

/* Adds a row for a field and for each of its members. A copy of one of the API's fields, which are
 * in `spec`, gets none, because that field has its own table. */
static void members_add(
	struct str *s, const char *path, const struct json *schema, const struct json *spec)
{
	const struct json *original = json_get(spec, json_key(schema));
	const struct json *items = json_get(schema, "items");

	if (original != schema && json_equal(original, schema))
		return;
	str_addf(s, "| `%s` | ", path);
	values_add(s, schema);
	str_add(s, " | ");
	for (const char *c = json_get_str(schema, "description"); *c; c++)
		str_addf(s, *c == '*' ? "\\%c" : "%c", *c);
	str_add(s, " |\n");
	if (original && original != schema && json_get(schema, "properties") &&
		json_equal(json_get(original, "properties"), json_get(schema, "properties")))
		return;
	json_foreach (member, json_get(items ? items : schema, "properties"))
		members_add(s,
			arena_printf(
				s->arena, "%s%s.%s", path, items ? "[]" : "", json_key(member)),
			member, spec);
}

/* Returns the anchor of the last heading in a text. */
static const char *last_anchor(struct arena *a, const char *text)
{
	struct str s;

	for (const char *next; (next = strstr(text, "\n##"));)
		text = next + 1;
	str_init(&s, a, JSON_MAX_TEXT);
	for (const char *c = text + strspn(text, "# "); *c != '\n'; c++)
		if (*c == ' ')
			str_addc(&s, '-');
		else if (!strchr(",()'`", *c))
			str_addc(&s, *c);
	return str_lower(a, s.ptr);
}

/* Writes a table after each mark of a page, and records the address of its fields in homes. */
static void page_tables_write(
	struct arena *a, const char *page, const struct json *spec, struct json *homes)
{
	const char *path = arena_printf(a, "docs/reference/%s", page);
	const char *rest = test_file(a, path, NULL);
	struct str s;

	str_init(&s, a, JSON_MAX_TEXT);
	for (const char *mark; (mark = strstr(rest, TABLE_MARK));) {
		const char *end = strchrnul(mark, '\n');
		char *words = arena_dupn(a, mark, (size_t)(end - mark)) + strlen(TABLE_MARK);

		str_addn(&s, rest, (size_t)(end - rest));
		str_add(&s, "\n\n| Field of `spec` | Values | Meaning |\n|---|---|---|\n");
		for (const char *field; (field = strsep(&words, " ")) && words;) {
			if (json_get(homes, field) || !json_get(spec, field))
				fail_msg("%s: %s is unknown, or already has a table", path, field);
			json_set_str(a, homes, field,
				arena_printf(a, "%s#%s", page, last_anchor(a, s.ptr)));
			members_add(&s, field, json_get(spec, field), spec);
		}
		rest = end + strspn(end, "\n");
		while (*rest == '|') {
			rest = strchrnul(rest, '\n');
			rest += strspn(rest, "\n");
		}
		str_add(&s, *rest ? "\n" : "");
	}
	str_add(&s, rest);
	golden_file(a, path, s.ptr);
}

static const char *home_of(const struct json *homes, const struct json *spec, const char *field)
{
	const char *home = json_get_str(homes, json_get(spec, field) ? field : "operations");

	if (!home)
		fail_msg("add \"" TABLE_MARK "%s -->\" to the page with its example", field);
	return home;
}

static const char *extension_places(const struct setting_row *row)
{
	if (!levels_allow_extension(row, EXTENSION_AT_ROOT))
		return "operation";
	return levels_allow_extension(row, EXTENSION_AT_OPERATION) ? "root, operation" : "root";
}

static void defaults_table_write(struct arena *a, const struct json *spec, const struct json *homes)
{
	static const char path[] = "docs/reference/routes.md";
	struct str s = head_of(a, path, DEFAULTS_HEAD);

	rows_foreach(row)
	{
		const char *quote = row->defaults.apply_without_document ? "" : "`";

		if (row->defaults.without_document)
			str_addf(&s, "| [`%s`](%s) | %s%s%s | %s%s%s |\n", row->field,
				home_of(homes, spec, row->field), quote,
				row->defaults.without_document, quote, quote,
				row->defaults.with_document, quote);
	}
	str_add(&s, strstr(strstr(test_file(a, path, NULL), DEFAULTS_HEAD), "\n\n") + 1);
	golden_file(a, path, s.ptr);
}

static void the_manual_has_each_setting(void **state)
{
	static const char path[] = "docs/reference/settings.md";
	static const char *const pages[] = { "api.md", "authorization.md", "backends.md", "cost.md",
		"errors.md", "failures.md", "mcp.md", "operations.md", "paths.md", "traffic.md",
		"validation.md" };
	static const char *const merges[] = { [MERGE_REPLACES] = "replaces",
		[MERGE_WHOLE_DEFAULT] = "whole default",
		[MERGE_MEMBERS] = "by member",
		[MERGE_ADDS] = "adds",
		[MERGE_BY_NAME] = "by name" };
	const struct json *spec = spec_properties(*state);
	struct str s = head_of(*state, path, "\n## All settings\n\n");
	struct json *homes = json_object(*state);

	for (size_t i = 0; i < ARRAY_LEN(pages); i++)
		page_tables_write(*state, pages[i], spec, homes);
	defaults_table_write(*state, spec, homes);
	str_add(&s,
		"| Field | Extension | Extension's place | API | Rule | Policy | Merge |\n|---|---|---|---|---|---|---|\n");
	rows_foreach(row)
	{
		if (row->field)
			str_addf(&s, "| [`%s`](%s) | `%s` | %s | %s | %s | %s | %s |\n", row->field,
				home_of(homes, spec, row->field), row->name, extension_places(row),
				json_get(spec, row->field) ? "yes" : "",
				json_get(rule_properties(spec), row->field) ? "yes" : "",
				row->levels & SETTING_IN_POLICY ? "yes" : "", merges[row->merge]);
	}
	golden_file(*state, path, s.ptr);
}

/* ---- bounds ---- */

/* A member of the fields, with the YAML around its value. */
struct slot {
	const char *path, *before, *after;
};

/* n: the value of an integer, or the length of a list. */
static bool compiler_refuses(struct arena *a, struct slot at, bool is_list, int64_t n)
{
	static const char text[] =
		"{openapi: 3.0.0, info: {title: T, version: v1}, paths: {/a: {get: {}}}}";
	const struct toolkit_document d = { .name = "doc", .text = text, .n = strlen(text) };
	struct toolkit_inputs in = { .documents = &d, .n_documents = 1 };
	struct toolkit_scan scan;
	struct err err;
	struct str s;

	str_init(&s, a, JSON_MAX_TEXT);
	str_addf(&s, "%s%s", at.before, is_list ? "[" : arena_printf(a, "%lld", (long long)n));
	for (int64_t i = 0; is_list && i < n; i++)
		str_add(&s, "10.0.0.0/8, ");
	str_addf(&s, "%s%s", is_list ? "]" : "", at.after);
	in.fields = yaml_parse(a, s.ptr, s.len, NULL, &err);
	assert_non_null(in.fields);
	toolkit_scan(a, &in, &scan);
	vec_foreach (const struct toolkit_diagnostic *, x, &scan.diagnostics.list)
		if (x->severity == TOOLKIT_ERROR && str_eq(x->path, at.path))
			return true;
	return false;
}

static void bounds_compare(struct arena *a, struct slot at, const struct json *schema, bool is_list)
{
	const int64_t least = json_get_int(schema, is_list ? "minItems" : "minimum", 0);
	const int64_t most =
		json_get_int(schema, is_list ? "maxItems" : "maximum", is_list ? MANY : INT32_MAX);

	if (compiler_refuses(a, at, is_list, least) || compiler_refuses(a, at, is_list, most) ||
		(least > 0 && !compiler_refuses(a, at, is_list, least - 1)) ||
		(most != MANY && !compiler_refuses(a, at, is_list, most + 1)))
		fail_msg("%s has other bounds in " API_CRD " than in its reader", at.path);
}

static const char *required_members(const char *path)
{
	if (str_eq(path, "spec.authorization"))
		return "protocol: forward, ";
	if (str_ends(path, ".backends[0]"))
		return "url: 'http://b', ";
	return str_eq(path, "spec.operations[0]") ? "match: '*', " : "";
}

static void member_compare(struct arena *a, struct slot around, const struct json *schema)
{
	const struct json *items = json_get(schema, "items");
	struct slot at = { arena_printf(a, "%s.%s", around.path, json_key(schema)),
		arena_printf(a, "%s{%s%s: ", around.before, required_members(around.path),
			json_key(schema)),
		arena_printf(a, "}%s", around.after) };

	if (items || str_eq(json_get_str(schema, "type"), "integer"))
		bounds_compare(a, at, schema, items != NULL);
	if (items)
		at = (struct slot){ arena_printf(a, "%s[0]", at.path),
			arena_printf(a, "%s[", at.before), arena_printf(a, "]%s", at.after) };
	json_foreach (member, json_get(items ? items : schema, "properties"))
		member_compare(a, at, member);
}

static void the_crd_has_the_bounds_of_the_readers(void **state)
{
	json_foreach (schema, spec_properties(*state))
		if (setting_has_field(&table, json_key(schema), EXTENSION_AT_ROOT) ||
			str_eq(json_key(schema), "operations"))
			member_compare(*state, (struct slot){ "spec", "", "" }, schema);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(rules_and_routes_have_the_schemas_of_the_api),
		WITH_ARENA(the_crd_of_policies_has_the_schemas_of_the_api),
		WITH_ARENA(a_row_gives_the_reason_for_each_level_that_it_lacks),
		WITH_ARENA(the_manual_has_each_setting),
		WITH_ARENA(the_crd_has_the_bounds_of_the_readers),
	};

	extensions_attach(&table);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
