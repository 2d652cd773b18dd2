/* A declared HEAD beside a guarded GET, in `check`, the status, `diff` and a fetched release. */
#include "compiler/diff/diff.h"
#include "compiler/diff/lost_guard.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

/* With these two paths, the rule for "*" and spec.security always have an effect. */
#define OTHERS ", /y: {get: {}}, /z: {get: {}}"
#define ONLY_GET "/x: {get: {}}" OTHERS
#define WITH_HEAD "/x: {get: {}, head: {}}" OTHERS

/* The settings of every operation, of GET, and of an exception for HEAD. */
static const char *const guards[][3] = {
	{ "open: true", "open: false", "open: true" },
	{ "open: true", "signIn: true", "signIn: false" },
	{ "open: false", "security: [partner]", "security: [users]" },
	{ "open: false", "sourceRanges: {allow: [10.0.0.0/8]}",
		"sourceRanges: {allow: [0.0.0.0/0]}" },
	{ "open: false", "respond: {status: 410}", "respond: {}" },
	{ "open: false", "hidden: true", "hidden: false" },
	{ "open: false", "scopes: [a]", "scopes: []" },
	{ "open: false", "claims: {role: [a]}", "claims: {}" },
	{ "open: false", "headers: {request: {remove: [A]}}", "headers: {request: {}}" },
};

/* Returns the API's fields for a row of `guards`. `head` has the settings for HEAD, or is NULL. */
static const char *fields_of(struct arena *a, size_t i, const char *head)
{
	return arena_printf(a,
		"security: [users], %s"
		"operations: [{match: '*', %s}, {match: GET /z, open: false}, {match: GET /x, %s}, %s]",
		strstr(guards[i][1], "signIn")
			? "authorization: {url: 'http://login', protocol: forward}, "
			: "",
		guards[i][0], guards[i][1],
		head ? arena_printf(a, "{match: HEAD /x, optional: true, %s}", head) : "");
}

static void assert_check(struct arena *a, const char *fields, const char *expected)
{
	const struct toolkit_inputs in = inputs_of(a, "", WITH_HEAD, fields);
	struct toolkit_diagnostics compiled = { 0 };
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	assert_reported(a, &scan.diagnostics, fields, expected);
	assert_non_null(toolkit_compile(a, &in, &compiled));
	assert_reported(a, &compiled, fields, expected);
}

static const struct contract_operation *head_compile(
	struct arena *a, const struct toolkit_inputs *in)
{
	const struct contract *c = toolkit_compile(a, in, &(struct toolkit_diagnostics){ 0 });

	assert_non_null(c);
	assert_int_equal(c->apis[0].paths[0].operations[1].method, METHOD_HEAD);
	return &c->apis[0].paths[0].operations[1];
}

static void a_head_gets_the_guards_of_its_get_unless_a_rule_makes_an_exception(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(guards); i++) {
		const char *texts[3];

		for (size_t k = 0; k < 3; k++) {
			const char *fields = fields_of(a, i, k > 0 ? guards[i][k] : NULL);
			const struct toolkit_inputs in = inputs_of(a, "", WITH_HEAD, fields);

			assert_check(a, fields, "");
			texts[k] = toolkit_contract_text(
				a, toolkit_compile(a, &in, &(struct toolkit_diagnostics){ 0 }));
		}
		assert_string_equal(texts[0], texts[1]);
		assert_string_not_equal(texts[0], texts[2]);
	}
}

static void a_head_gets_what_the_document_requires_of_get(void **state UNUSED)
{
	static const char *const paths[] = {
		"/x: {head: {}, get: {security: [users: [a]]}}",
		"/x: {head: {security: [users: []]}, get: {security: [users: [a]]}}",
		"/x: {head: {x-auth-type: None}, get: {x-scope: a}}",
		"/x: {head: {}, get: {x-apim-scopes: [a]}}",
		"/x: {head: {}, get: {security: [users: [a]]}}}, x-wso2-disable-security: true, x-end: {",
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		const struct toolkit_inputs in = inputs_of(a, "", paths[i], "security: [users]");
		const struct contract_operation *head = head_compile(a, &in);

		assert_true(head->secured && head->n_scopes == 1);
	}
}

static void a_head_is_not_opened_with_its_get(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs in = inputs_of(a, "", WITH_HEAD,
		"security: [users], operations: [{match: GET /x, open: true, sourceRanges: {allow: [10.0.0.0/8]}}]");
	const struct contract_operation *head = head_compile(a, &in);

	assert_true(head->secured && head->source_ranges);
}

static void a_new_head_loses_no_guard_of_the_get_that_served_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(guards); i++) {
		const char *fields = fields_of(a, i, NULL);
		const struct toolkit_inputs old = inputs_of(a, "", ONLY_GET, fields);
		const struct toolkit_inputs fresh = inputs_of(a, "", WITH_HEAD, fields);
		struct toolkit_diagnostics changes = { 0 }, lost = { 0 };

		toolkit_diff(a, &old, &fresh, &changes, NULL);
		assert_reported(a, &changes, fields, "");
		toolkit_find_lost_guards(a, &old, &fresh, &lost);
		assert_reported(a, &lost, fields, "");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(
			a_head_gets_the_guards_of_its_get_unless_a_rule_makes_an_exception),
		cmocka_unit_test(a_head_gets_what_the_document_requires_of_get),
		cmocka_unit_test(a_head_is_not_opened_with_its_get),
		cmocka_unit_test(a_new_head_loses_no_guard_of_the_get_that_served_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
