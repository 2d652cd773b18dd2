/* Values that kubectl or kustomize would change, because they have no quotes. */
#include "cli/manifests/manifest.h"
#include "lib/base/arena.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define JWT "type: JWT, issuer: 'https://i.example', "
#define CONSUMER                                                                                   \
	"type: apiKey, consumers: [{name: a, "                                                     \
	"keySha256: [abcdef0000000000000000000000000000000000000000000000000000000001], "

/* Checks a manifest, which is the second one of its file. */
static struct toolkit_diagnostics checked(struct arena *a, const char *kind, const char *spec)
{
	const char *text = arena_printf(a,
		"{apiVersion: v1, kind: Namespace}\n---\n"
		"{apiVersion: wso2.com/v1alpha1, kind: %s, metadata: {name: s}, spec: {%s}}",
		kind, spec);
	struct toolkit_document file = { .name = "s.yaml", .text = text, .n = strlen(text) };
	struct toolkit_diagnostics found = { 0 };
	struct vec files = { 0 }, manifests = { 0 };

	vec_add(a, &files, &file);
	(void)manifests_parse(a, &files, &manifests, &found);
	manifests_check(a, &manifests, TOOLKIT_ERROR, &found);
	return found;
}

static void a_number_that_the_cluster_would_change_needs_quotes(void **state)
{
	/* The kind, and the spec before and after the value. */
	static const char *const places[][3] = {
		{ "Security", JWT "deny: [{claim: sub, values: [a, ", "]}]" },
		{ "Security", JWT "claims: {sub: [", "]}" },
		{ "Security", "type: JWT, securityConfig: [{issuer: 'https://i', claims: {sub: [",
			"]}}]" },
		{ "Security", CONSUMER "claims: {team: ", "}}]" },
		{ "API", "routes: [{path: /*, claims: {sub: [", "]}}]" },
		{ "API", "routes: [path: /*], operations: [{match: '*', claims: {sub: [", "]}}]" },
	};
	static const char *const changed[] = { "108123456789012345678", "243864426485343467",
		"9007199254740993", "-9007199254740993", "0042", "+4930123", "0x1f", "12e3" };
	static const char *const exact[] = { "0", "4711", "-7", "9007199254740991", "true",
		"'108123456789012345678'", "\"0042\"" };
	struct arena *a = *state;

	for (size_t i = 0; i < ARRAY_LEN(places); i++) {
		const char *const *p = places[i];

		for (size_t k = 0; k < ARRAY_LEN(changed); k++) {
			const char *spec = arena_printf(a, "%s%s%s", p[1], changed[k], p[2]);
			const struct toolkit_diagnostics found = checked(a, p[0], spec);

			assert_reported(
				a, &found, spec, arena_printf(a, "write \"%s\"", changed[k]));
			assert_int_equal(found.errors, 1);
		}
		for (size_t k = 0; k < ARRAY_LEN(exact); k++) {
			const char *spec = arena_printf(a, "%s%s%s", p[1], exact[k], p[2]);

			assert_int_equal(checked(a, p[0], spec).errors, 0);
		}
	}
}

static void an_expiry_that_kustomize_would_change_or_has_changed_gets_a_warning(void **state)
{
	static const char *const cases[][2] = {
		{ "2027-12-31", "spec.consumers[0].expires: is 2027-12-31 without quotes" },
		{ "'2027-12-31T00:00:00Z'",
			"spec.consumers[0].expires: is \"2027-12-31T00:00:00Z\"" },
		{ "'2027-12-31'", "" },
		{ "!!str 2027-12-31", "" },
		{ "2027-12-31T18:00:00Z", "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct toolkit_diagnostics found = checked(*state, "Security",
			arena_printf(*state, CONSUMER "expires: %s}]", cases[i][0]));

		assert_reported(*state, &found, cases[i][0], cases[i][1]);
		assert_int_equal(found.errors, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_number_that_the_cluster_would_change_needs_quotes),
		WITH_ARENA(an_expiry_that_kustomize_would_change_or_has_changed_gets_a_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
