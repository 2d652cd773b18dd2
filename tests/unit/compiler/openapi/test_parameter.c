#include "compiler/document/openapi.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define INFO "info: {title: T, version: v1}\nx-wso2-basePath: /t\n"
#define OPENAPI "openapi: 3.0.0\n" INFO
#define SWAGGER "swagger: '2.0'\n" INFO

/* The first operation of the document. */
static const struct model_operation *operation_read(
	struct arena *a, const char *text, struct toolkit_diagnostics *ret)
{
	const struct toolkit_document d = { .name = "a.yaml", .text = text, .n = strlen(text) };
	const struct model *m = openapi_read(a, &d, &(struct toolkit_inputs){ 0 }, ret);
	const struct model_path *path = m->paths.at[0];

	return path->operations.at[0];
}

static const struct model_parameter *parameter_expect(const struct model_operation *op, size_t i,
	const char *name, enum parameter_in in, enum parameter_style style, bool explode)
{
	const struct model_parameter *p;

	assert_true(i < op->parameters.n);
	p = op->parameters.at[i];
	assert_string_equal(p->name, name);
	assert_int_equal(p->in, in);
	assert_int_equal(p->style, style);
	assert_int_equal(p->explode, explode);
	return p;
}

static void style_and_explode_default_by_location(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found = { 0 };
	const struct model_operation *op = operation_read(a,
		OPENAPI
		"paths: {'/a/{p}': {get: {operationId: read, tags: [pets], parameters: [\n"
		"  {name: p, in: path, schema: {type: integer}}, {name: q, in: query, allowReserved: true},\n"
		"  {name: h, in: header, required: true}, {name: c, in: cookie, explode: false},\n"
		"  {name: d, in: query, style: deepObject, explode: true}, {name: u, in: query, style: odd},\n"
		"  {name: j, in: query, content: {application/json: {}}}]}}}",
		&found);
	const struct model_parameter *p =
		parameter_expect(op, 0, "p", PARAMETER_IN_PATH, STYLE_SIMPLE, false);

	assert_true(p->required);
	assert_string_equal(json_get_str(p->schema.at, "type"), "integer");
	p = parameter_expect(op, 1, "q", PARAMETER_IN_QUERY, STYLE_FORM, true);
	assert_true(p->allows_reserved && !p->allows_empty && !p->required && !p->schema.at);
	assert_true(
		parameter_expect(op, 2, "h", PARAMETER_IN_HEADER, STYLE_SIMPLE, false)->required);
	parameter_expect(op, 3, "c", PARAMETER_IN_COOKIE, STYLE_FORM, false);
	parameter_expect(op, 4, "d", PARAMETER_IN_QUERY, STYLE_DEEP_OBJECT, true);
	parameter_expect(op, 5, "u", PARAMETER_IN_QUERY, STYLE_UNKNOWN, false);
	assert_non_null(
		parameter_expect(op, 6, "j", PARAMETER_IN_QUERY, STYLE_FORM, true)->content.at);
	assert_string_equal(op->operation_id, "read");
	assert_string_equal(json_str(json_at(op->tags, 0)), "pets");
	assert_int_equal(found.list.n, 0);
}

static void an_operation_inherits_what_it_does_not_override(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found = { 0 };
	const struct model_operation *op = operation_read(a,
		OPENAPI
		"components: {parameters: {A: {$ref: '#/components/parameters/B'},\n"
		"  B: {name: X-Id, in: header, required: true}}}\n"
		"paths: {/a: {get: {parameters: [{$ref: '#/components/parameters/A'}, {name: n, in: query}]},\n"
		"  parameters: [{name: x-id, in: header}, {name: N, in: query}, {name: n, in: cookie}]}}",
		&found);

	assert_int_equal(op->parameters.n, 4);
	assert_true(parameter_expect(op, 0, "X-Id", PARAMETER_IN_HEADER, STYLE_SIMPLE, false)
			    ->required);
	parameter_expect(op, 1, "n", PARAMETER_IN_QUERY, STYLE_FORM, true);
	parameter_expect(op, 2, "N", PARAMETER_IN_QUERY, STYLE_FORM, true);
	parameter_expect(op, 3, "n", PARAMETER_IN_COOKIE, STYLE_FORM, true);
	assert_null(op->operation_id);
	assert_string_equal(op->id, "GET /a");
}

static void swagger_2_is_read_in_the_terms_of_openapi_3(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found = { 0 };
	const struct model_operation *op = operation_read(a,
		SWAGGER
		"consumes: [a/root]\nproduces: [b/root]\n"
		"paths: {/a: {parameters: [{name: inherited, in: body}], post: {produces: [b/own], parameters: [\n"
		"  {name: q, in: query, type: array}, {name: m, in: formData, collectionFormat: multi},\n"
		"  {name: t, in: header, collectionFormat: tsv}, {name: b, in: body, schema: {type: object}}]}}}",
		&found);
	const struct model_parameter *p =
		parameter_expect(op, 0, "q", PARAMETER_IN_QUERY, STYLE_FORM, false);

	assert_int_equal(op->parameters.n, 4);
	assert_string_equal(json_get_str(p->schema.at, "type"), "array");
	parameter_expect(op, 1, "m", PARAMETER_IN_FORM, STYLE_FORM, true);
	parameter_expect(op, 2, "t", PARAMETER_IN_HEADER, STYLE_TAB_DELIMITED, false);
	p = parameter_expect(op, 3, "b", PARAMETER_IN_BODY, STYLE_FORM, false);
	assert_string_equal(json_get_str(p->schema.at, "type"), "object");
	assert_string_equal(json_str(json_at(op->consumes, 0)), "a/root");
	assert_string_equal(json_str(json_at(op->produces, 0)), "b/own");
}

static void a_joined_operation_keeps_its_own_parameters(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found = { 0 };
	const struct model_operation *op = operation_read(a,
		OPENAPI "paths: {'/a/{x}': {get: {parameters: [{name: x, in: path}]}},\n"
			"  '/a/{y}': {get: {parameters: [{name: y, in: path, style: label}]}}}",
		&found);
	const struct model_operation *twin = op->twins.at[0];

	parameter_expect(op, 0, "x", PARAMETER_IN_PATH, STYLE_SIMPLE, false);
	parameter_expect(twin, 0, "y", PARAMETER_IN_PATH, STYLE_LABEL, false);
	assert_string_equal(twin->template, "/a/{y}");
}

static void entries_that_are_no_parameters_stay_in_the_list_as_unknown(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found = { 0 };
	const struct model_operation *op = operation_read(a,
		OPENAPI
		"paths: {/a: {get: {parameters: [{$ref: '#/nowhere'}, 5, {in: query}, {name: a, in: url}]}}}",
		&found);

	assert_int_equal(op->parameters.n, 4);
	vec_foreach (const struct model_parameter *, p, &op->parameters)
		assert_int_equal(p->in, PARAMETER_UNKNOWN);
	assert_int_equal(found.list.n, 1);
	assert_string_equal(toolkit_diagnostic_text(a, found.list.at[0]),
		"a.yaml:4: warning: paths./a.get.parameters[0]: \"#/nowhere\" does not exist in this document; correct the $ref");
}

/* A path item with n parameters, and `references` further paths that refer to it. */
static size_t errors_of(int n, int references)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found = { 0 };
	struct str s;

	str_init(&s, a, (size_t)1024 * 1024);
	str_add(&s, OPENAPI "paths:\n  /a: {get: {parameters: [");
	for (int i = 0; i < n; i++)
		str_addf(&s, "{name: p%d, in: query}, ", i);
	str_add(&s, "]}}\n");
	for (int i = 0; i < references; i++)
		str_addf(&s, "  /b%d: {$ref: '#/paths/~1a'}\n", i);
	(void)operation_read(a, s.ptr, &found);
	return found.errors;
}

static void the_number_of_parameters_is_limited(void **state UNUSED)
{
	assert_int_equal(errors_of(1000, 0), 0);
	assert_int_equal(errors_of(1001, 0), 1);
	assert_int_equal(errors_of(251, 999), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(style_and_explode_default_by_location),
		cmocka_unit_test(an_operation_inherits_what_it_does_not_override),
		cmocka_unit_test(swagger_2_is_read_in_the_terms_of_openapi_3),
		cmocka_unit_test(a_joined_operation_keeps_its_own_parameters),
		cmocka_unit_test(entries_that_are_no_parameters_stay_in_the_list_as_unknown),
		cmocka_unit_test(the_number_of_parameters_is_limited),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
