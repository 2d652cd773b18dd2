/* The places that become credentials if the API's Securities replace several apiKey schemes. */
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define TENANT "Tenant: {type: apiKey, in: header, name: X-Tenant}, "
#define OTHERS                                                                                     \
	"Token: {type: http, scheme: bearer}, OAuth: {type: oauth2}, "                             \
	"Basic: {type: http, scheme: basic}, Cert: {type: mutualTLS}, "
#define KEY "Key: {type: apiKey, in: header, name: X-Key}, "
#define OLD "Old: {type: apiKey, in: header, name: Authorization}, "
#define KEYS "security: [users, jobs]"
#define X_AND_Y(x, y) "/x: {get: {security: [" x "]}}, /y: {get: {security: [" y "]}}"

/* Returns whether the operation of the path with this index takes an API key from X-Tenant. */
static bool tenant_is_key(const char *schemes, const char *paths, const char *fields, size_t index)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs in = inputs_of(a, schemes, paths, fields);
	const struct contract *c = toolkit_compile(a, &in, &(struct toolkit_diagnostics){ 0 });

	assert_non_null(c);
	const struct contract_operation *op = c->apis[0].paths[index].operations;
	bool is_key = false;

	for (size_t i = 0; i < op->n_key_locations; i++)
		is_key |= str_eq(c->key_locations[op->key_locations[i]].name, "x-tenant");
	for (size_t i = 0; i < op->n_schemes; i++)
		is_key |= str_eq(scheme_key_location(&c->schemes[op->schemes[i]]).name, "x-tenant");
	return is_key;
}

static void a_scheme_that_accompanies_a_token_holds_no_key(void **state UNUSED)
{
	static const struct {
		const char *paths;
		bool at_x, at_y;
	} cases[] = {
		{ X_AND_Y("{Token: [], Tenant: []}", "Token: []"), false, false },
		{ X_AND_Y("{OAuth: [], Tenant: []}", "Key: []"), false, false },
		{ X_AND_Y("{Old: [], Tenant: []}", "Old: []"), false, false },
		{ X_AND_Y("{Basic: [], Tenant: []}", "Token: []"), false, false },
		{ X_AND_Y("{Token: [], Tenant: []}", "{Key: [], Tenant: []}"), false, false },
		{ X_AND_Y("Token: [], Tenant: []", ""), true, true },
		{ X_AND_Y("{Cert: [], Tenant: []}, {}", "Key: []"), true, false },
	};
	static const char *const fields[] = { KEYS,
		"apiPolicies: [{name: p, overrides: {security: [keys]}}]",
		"operations: [{match: '*', " KEYS "}]" };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		for (size_t k = 0; k < ARRAY_LEN(fields); k++) {
			const char *schemes = TENANT OTHERS KEY OLD;
			const bool shares_locations = !strstr(fields[k], "operations");

			if (tenant_is_key(schemes, cases[i].paths, fields[k], 0) != cases[i].at_x ||
				(shares_locations && tenant_is_key(schemes, cases[i].paths,
							     fields[k], 1) != cases[i].at_y))
				fail_msg("%s with %s", cases[i].paths, fields[k]);
		}
}

static void a_sole_scheme_and_the_requirements_of_a_document_keep_their_key(void **state UNUSED)
{
	assert_true(tenant_is_key(
		TENANT OTHERS KEY, X_AND_Y("{Token: [], Tenant: []}", "Tenant: []"), KEYS, 0));
	assert_true(tenant_is_key(
		TENANT OTHERS, X_AND_Y("{Token: [], Tenant: []}", "Token: []"), KEYS, 0));
	assert_true(tenant_is_key(KEY "users: {type: http, scheme: bearer}, "
				      "jobs: {type: apiKey, in: header, name: X-Tenant}",
		X_AND_Y("{users: [], jobs: []}", "users: []"), "", 0));
}

static void check_names_each_further_location_once(void **state UNUSED)
{
#define SESSION "Session: {type: apiKey, in: cookie, name: sid}, "
	static const char paths[] = X_AND_Y("Session: []", "Session: [], {Token: [], Tenant: []}");
	static const char note[] = "d: components.securitySchemes.Session: where the API accepts "
				   "API keys, the cookie \"sid\" is a credential";
	static const char *const cases[][3] = {
		{ SESSION TENANT OTHERS, KEYS, note },
		{ SESSION TENANT OTHERS, "security: [elsewhere]", note },
		{ SESSION TENANT OTHERS, "security: [users]", NULL },
		{ SESSION OTHERS, KEYS, NULL },
		{ "Session: {type: apiKey, in: header, name: api_key}, " TENANT OTHERS, KEYS,
			NULL },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct toolkit_inputs in = inputs_of(a, cases[i][0], paths, cases[i][1]);
		struct toolkit_scan scan;

		toolkit_check_inputs(a, &in, &scan);
		assert_int_equal(scan.diagnostics.errors, 0);
		assert_int_equal(scan.diagnostics.notes.n, cases[i][2] != NULL);
		if (cases[i][2])
			assert_true(str_starts(scan.diagnostics.notes.at[0], cases[i][2]));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_scheme_that_accompanies_a_token_holds_no_key),
		cmocka_unit_test(a_sole_scheme_and_the_requirements_of_a_document_keep_their_key),
		cmocka_unit_test(check_names_each_further_location_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
