/* Which credentials an operation accepts if the API lists its Securities, and when it needs any. */
#include "compiler/diff/diff.h"
#include "compiler/diff/lost_guard.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define SCHEMES                                                                                            \
	"Key: {type: apiKey, in: header, name: X-Key}, Sig: {type: apiKey, in: header, name: X-Sig}, "     \
	"Token: {type: http, scheme: bearer}, OAuth: {type: oauth2}, Basic: {type: http, scheme: basic}, " \
	"Old: {type: apiKey, in: header, name: Authorization}, Jar: {type: apiKey, in: cookie, name: s}, " \
	"jobs: {type: apiKey, in: header, name: X-Job}"
#define X_AND_Y(x, y) "/x: {get: {tags: [t], security: [" x "]}}, /y: {get: {security: [" y "]}}"
#define RULE(settings) "operations: [{match: GET /x, " settings "}]"
#define USERS "security: [users], "
#define BOTH "security: [users, jobs], "

/* Adds the Securities "issued" for the portal's keys, and "hooks" for further consumers. */
static struct toolkit_inputs inputs(struct arena *a, const char *paths, const char *fields)
{
	struct toolkit_inputs in = inputs_of(a, SCHEMES, paths, fields);
	struct toolkit_security *all = arena_alloc(a, (in.n_securities + 2) * sizeof(*all));

	memcpy(all, in.securities, in.n_securities * sizeof(*all));
	all[in.n_securities++] = (struct toolkit_security){ "issued", .type = "apikey" };
	all[in.n_securities++] =
		(struct toolkit_security){ "hooks", "apikey", .has_consumers = true };
	in.securities = all;
	return in;
}

/* Returns who may call the first operation, such as "users:read+jobs partner". */
static const char *accepted(struct arena *a, const char *paths, const char *fields)
{
	const struct toolkit_inputs in = inputs(a, paths, fields);
	struct toolkit_diagnostics found = { 0 };
	const struct contract *c = toolkit_compile(a, &in, &found);
	const char *text = "";

	if (!c)
		return toolkit_diagnostic_text(a, found.list.at[0]);
	const struct contract_operation *op = c->apis[0].paths[0].operations;

	for (size_t i = 0; i < op->n_requirements; i++) {
		const struct contract_requirement *r = &op->requirements[i];
		const char *separator = i > 0 && r[-1].entry == r->entry ? "+" : " ";

		text = arena_printf(a, "%s%s%s", text, i > 0 ? separator : "",
			r->n_issuers > 0 ? c->issuers[r->issuers[0]].security
					 : c->schemes[r->schemes[0]].security);
		for (size_t k = 0; k < r->scopes.n; k++)
			text = arena_printf(a, "%s:%s", text, r->scopes.at[k]);
	}
	return op->secured ? text : "open";
}

static void assert_accepted(const char *const cases[][3], size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < n; i++) {
		const char *got = accepted(a, cases[i][0], cases[i][1]);

		if (!str_eq(got, cases[i][2]))
			fail_msg("%s with %s: expected %s, got %s", cases[i][0], cases[i][1],
				cases[i][2], got);
	}
}

static void a_scheme_binds_the_security_of_its_name_or_those_of_its_type(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ X_AND_Y("Key: []", "Token: []"), BOTH, "jobs" },
		{ X_AND_Y("Token: []", "Key: []"), BOTH, "users" },
		{ X_AND_Y("Old: []", "Key: []"), BOTH, "users" },
		{ X_AND_Y("Basic: []", "Token: []"), "security: [users, partner]", "partner" },
		{ X_AND_Y("staff: []", "Token: []"), "security: [users, staff]", "staff" },
		{ X_AND_Y("Token: []", "staff: []"), "security: [users, staff]", "users staff" },
		{ X_AND_Y("{Key: [], Token: [a]}", "Key: []"), BOTH, "jobs+users:a" },
		{ X_AND_Y("{jobs: [], Token: []}", "Token: []"), BOTH, "jobs+users" },
		{ X_AND_Y("{jobs: [], Key: []}", "Token: []"), "security: [jobs, hooks]",
			"hooks+jobs" },
		{ X_AND_Y("{Token: [a], Old: []}", "Token: []"), USERS, "users:a" },
		{ X_AND_Y("{Key: [], Sig: []}", "Token: []"), BOTH, "jobs" },
		{ X_AND_Y("Key: []", "Token: []"),
			"apiPolicies: [{name: p, overrides: {security: [keys]}}]", "policy_keys" },
	};

	assert_accepted(cases, ARRAY_LEN(cases));
}

static void what_no_scheme_binds_is_accepted_everywhere(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ X_AND_Y("Key: []", "Token: []"), USERS, "users" },
		{ X_AND_Y("Basic: []", "Key: [], Token: []"), BOTH, "users jobs" },
		{ X_AND_Y("", "Key: [], Token: []"), BOTH, "users jobs" },
		{ X_AND_Y("{}, Key: []", "Token: []"), BOTH, "users jobs" },
		{ X_AND_Y("Token: [a]", "Token: []"), BOTH, "users:a jobs:a" },
		{ X_AND_Y("Token: []", "Jar: []"), BOTH, "users jobs" },
		{ X_AND_Y("{Key: [], Token: []}", "Token: []"), BOTH, "users jobs" },
	};

	assert_accepted(cases, ARRAY_LEN(cases));
}

static void an_operation_that_keeps_a_bound_security_out_keeps_unbound_ones_out(void **state UNUSED)
{
#define THREE "security: [users, jobs, partner], "
#define WITH_Z(x, y) X_AND_Y(x, y) ", /z: {get: {security: [Key: [], Token: []]}}"
	static const char *const cases[][3] = {
		{ WITH_Z("Token: []", "Key: []"), THREE, "users" },
		{ WITH_Z("Token: [], Key: []", "Key: []"), THREE, "users partner jobs" },
		{ X_AND_Y("Token: []", "Key: []"), THREE RULE("security: [users, partner]"),
			"users partner" },
		{ X_AND_Y("Token: []", "Key: []"), THREE "routes: [{path: /z/*}]", "users" },
	};

	assert_accepted(cases, ARRAY_LEN(cases));
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_non_null(strstr(accepted(a, X_AND_Y("Token: []", "Key: []"), THREE),
		"spec.security[2]: \"partner\" would work at no operation"));
}

static void no_binding_lets_a_token_or_an_issued_key_skip_scopes(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ X_AND_Y("Old: [], OAuth: [a]", "Key: []"), BOTH, "users:a" },
		{ X_AND_Y("Key: [], OAuth: [a]", "Key: []"), BOTH, "users:a jobs" },
		{ X_AND_Y("Key: [], OAuth: [a]", "Key: []"), "security: [users, issued]",
			"users:a" },
		{ X_AND_Y("{Key: [], OAuth: [a]}", "Key: []"), "security: [jobs]", "jobs:a" },
		{ X_AND_Y("Key: []", "Token: []"), BOTH RULE("scopes: [a]"), "jobs:a" },
		{ X_AND_Y("Key: []", "Token: []"),
			"security: [users, issued], " RULE("scopes: [a]"), "users:a" },
	};

	assert_accepted(cases, ARRAY_LEN(cases));
}

static void a_rule_keeps_only_a_combination_that_it_lists_whole(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ X_AND_Y("Key: []", "Token: []"), BOTH RULE("security: [users, jobs]"),
			"users jobs" },
		{ X_AND_Y("{jobs: [], Token: []}", ""), BOTH RULE("security: [users]"), "users" },
		{ X_AND_Y("{jobs: [], Token: []}", ""),
			USERS RULE("security: [users, jobs, partner]"), "jobs+users partner" },
	};

	assert_accepted(cases, ARRAY_LEN(cases));
}

static void a_rule_for_all_is_bound_like_the_list_of_the_api(void **state UNUSED)
{
	static const char *const entries[] = { "", "Key: []", "Token: []", "OAuth: [a], Key: []",
		"Basic: []", "staff: []", "{Key: [], Token: [a]}", "{Key: [], Sig: []}", "{}" };
	static const char *const lists[] = { "[users]", "[users, jobs]", "[jobs, hooks]",
		"[users, staff, issued]", "[users, jobs, partner]" };
	const size_t n = ARRAY_LEN(entries);

	for (size_t i = 0; i < n * n * ARRAY_LEN(lists); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *paths =
			arena_printf(a, X_AND_Y("%s", "%s"), entries[i % n], entries[i / n % n]);
		const char *list = arena_printf(a, "security: %s", lists[i / n / n]);
		const char *of_api = accepted(a, paths, list);
		const char *of_rule =
			accepted(a, paths, arena_printf(a, "operations: [{match: '*', %s}]", list));

		/* An error names the place of the list. */
		if (!str_ends(
			    of_rule, strstr(of_api, "security[") ? strchr(of_api, '[') : of_api) ||
			(!strstr(of_api, ": ") && !str_eq(of_rule, of_api)))
			fail_msg("%s with %s: expected %s, got %s", paths, list, of_api, of_rule);
	}
}

static void credentials_that_cannot_be_required_together_are_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_non_null(
		strstr(accepted(a, X_AND_Y("{Key: [], Sig: []}", ""), "security: [jobs, hooks]"),
			"needs two API keys at once"));
	assert_non_null(strstr(
		accepted(a, X_AND_Y("{Basic: [], Token: []}", ""), "security: [users, partner]"),
		"uses the same header"));
}

/* With one Security for tokens, any two entries of two schemes admit a token with their scopes. */
static void a_single_security_for_tokens_is_never_locked_out(void **state UNUSED)
{
	static const char *const schemes[] = { "Key: []", "Token: []", "OAuth: [a]", "Basic: []",
		"Old: []", "Jar: []" };
	const size_t n = ARRAY_LEN(schemes);

	for (size_t i = 0; i < n * n * n; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *first = schemes[i % n], *second = schemes[i / n % n];
		const char *paths = arena_printf(a, "/x: {get: {security: [{%s, %s}, {%s}]}}",
			first, first == second ? "" : second, schemes[i / n / n]);
		const char *got = accepted(a, paths, USERS);

		assert_string_equal(str_eq(got, "users:a users:a") ? "users:a" : got,
			strstr(paths, "OAuth") ? "users:a" : "users");
	}
}

static void a_lost_binding_is_a_lost_guard(void **state UNUSED)
{
	/* The new release, the API's fields, and the operation that loses its binding. */
	static const char *const cases[][3] = {
		{ X_AND_Y("Token: []", "Token: []"), BOTH, "x" },
		{ X_AND_Y("", "Token: []"), BOTH, "x" },
		{ X_AND_Y("Key: []", "Basic: []"), BOTH, "x" },
		{ X_AND_Y("Key: [], Token: []", "Token: []"), BOTH, "x" },
		{ X_AND_Y("Key: []", "Token: []") ", /z: {get: {}}", BOTH, NULL },
		{ X_AND_Y("Key: [], Token: []", "Token: []"), BOTH RULE("security: [users, jobs]"),
			NULL },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct toolkit_inputs old =
			inputs(a, X_AND_Y("Key: []", "Token: []"), cases[i][1]);
		const struct toolkit_inputs fresh = inputs(a, cases[i][0], cases[i][1]);
		struct toolkit_diagnostics changes = { 0 }, lost = { 0 };

		toolkit_diff(a, &old, &fresh, &changes, NULL);
		assert_reported(a, &changes, cases[i][0],
			cases[i][2] ? "d:1: paths./x.get: would admit callers" : "");
		toolkit_find_lost_guards(a, &old, &fresh, &lost);
		assert_reported(a, &lost, cases[i][0],
			cases[i][2] ? "GET /x: would accept other credentials" : "");
	}
}

static void an_operation_may_choose_other_securities_than_its_route(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const lists[] = { BOTH, "operations: [{match: '*', " BOTH "}], " };

	for (size_t i = 0; i < ARRAY_LEN(lists); i++) {
		const struct toolkit_inputs in = inputs(a,
			"/x: {get: {security: [Key: []]}}}, security: [Token: []], x-end: {",
			arena_printf(a, "%sroutes: [{path: /*, undocumented: true}]", lists[i]));
		struct toolkit_diagnostics found = { 0 };

		assert_non_null(toolkit_compile(a, &in, &found));
		assert_reported(a, &found, lists[i], "");
	}
}

#define ALL_OPEN "{match: '*', open: true}"
#define OPEN_ROOT(operation) "/x: {get: {" operation "}}}, x-wso2-disable-security: true, x-end: {"

static void own_requirements_close_what_a_wider_setting_has_opened(void **state UNUSED)
{
	static const char plain[] = X_AND_Y("", "");
	static const char *const cases[][3] = {
		{ plain, USERS "operations: [" ALL_OPEN ", {match: GET /x, scopes: [a]}]",
			"users:a" },
		{ plain, USERS "operations: [{match: 'tag:t', claims: {a: [b]}}, " ALL_OPEN "]",
			"users" },
		{ plain, "operations: [" ALL_OPEN ", {match: GET /x, security: [jobs]}]", "jobs" },
		{ plain,
			USERS "operations: [" ALL_OPEN ", {match: GET /x, scopes: [], claims: {}}]",
			"open" },
		{ plain,
			USERS
			"operations: [{match: 'tag:t', scopes: [a]}, {match: GET /x, open: true}]",
			"open" },
		{ plain,
			USERS
			"operations: [{match: GET /x, open: true}, {match: '*', scopes: [a]}]",
			"open" },
		{ X_AND_Y("Token: [a]", ""), USERS "operations: [" ALL_OPEN "]", "users:a" },
		{ X_AND_Y("Token: [a]", ""), "operations: [" ALL_OPEN "]", "open" },
		{ X_AND_Y("Token: [a]", ""), USERS RULE("open: true"), "open" },
		{ OPEN_ROOT("security: [users: [a]]"), "", "users:a" },
		{ OPEN_ROOT("x-scope: a"), USERS, "users:a" },
		{ OPEN_ROOT(""), USERS "operations: [{match: '*', scopes: [a]}]", "users:a" },
		{ OPEN_ROOT("security: [default: []]"), USERS, "open" },
		{ OPEN_ROOT("security: []"), USERS, "open" },
		{ OPEN_ROOT("security: [{}, Token: []]"), USERS, "open" },
		{ "/x: {get: {x-auth-type: None}}", USERS RULE("scopes: [a]"), "users:a" },
		{ NULL,
			USERS
			"routes: [{path: /a/b/*, open: true}], operations: [{match: /a/*, scopes: [a]}]",
			"users:a" },
		{ NULL,
			USERS
			"routes: [{path: /a/*, open: true}], operations: [{match: '*', scopes: [a]}]",
			"open" },
	};

	assert_accepted(cases, ARRAY_LEN(cases));
}

static void an_accepted_revision_loads_without_the_security_of_a_closed_operation(
	void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_inputs in = inputs(a, OPEN_ROOT("security: [Key: []]"), "");
	struct toolkit_diagnostics found = { 0 };

	assert_null(toolkit_compile(a, &in, &(struct toolkit_diagnostics){ 0 }));
	in.is_accepted_revision = true;
	const struct contract *c = toolkit_compile(a, &in, &found);

	assert_true(c && c->apis[0].paths[0].operations[0].is_refused);
	assert_reported(a, &found, "accepted", "its Security does not exist");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_scheme_binds_the_security_of_its_name_or_those_of_its_type),
		cmocka_unit_test(what_no_scheme_binds_is_accepted_everywhere),
		cmocka_unit_test(
			an_operation_that_keeps_a_bound_security_out_keeps_unbound_ones_out),
		cmocka_unit_test(no_binding_lets_a_token_or_an_issued_key_skip_scopes),
		cmocka_unit_test(a_rule_keeps_only_a_combination_that_it_lists_whole),
		cmocka_unit_test(a_rule_for_all_is_bound_like_the_list_of_the_api),
		cmocka_unit_test(credentials_that_cannot_be_required_together_are_refused),
		cmocka_unit_test(a_single_security_for_tokens_is_never_locked_out),
		cmocka_unit_test(a_lost_binding_is_a_lost_guard),
		cmocka_unit_test(an_operation_may_choose_other_securities_than_its_route),
		cmocka_unit_test(own_requirements_close_what_a_wider_setting_has_opened),
		cmocka_unit_test(
			an_accepted_revision_loads_without_the_security_of_a_closed_operation),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
