#include "compiler/bundle.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/caller/scope_sets.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define CERTIFICATE "x-wso2-application-security: {optional: true}, "
#define ROLE "x-apim-claims: {role: [boss]}"
#define NOBODY "GET /a: refuses every caller, because no user or consumer of Security "
#define SCOPE "x-apim-scopes: [admin]"

/* Compiles one operation, and returns its warning or "". The JWT Security denies a group. Only the
 * callers of "partners" and "robots" are known. */
static const char *warning_of(struct arena *a, const char *operation)
{
	const struct toolkit_issuer issuer = { .issuer = "idp", .jwks_url = "https://keys" };
	struct scope_sets partners = { 0 }, robots = { 0 };
	const struct toolkit_security securities[] = {
		{ .name = "partners", .type = "basic", .scope_sets = &partners },
		{ .name = "robots",
			.type = "apikey",
			.has_consumers = true,
			.scope_sets = &robots },
		{ .name = "jwt",
			.type = "jwt",
			.issuers = &issuer,
			.n_issuers = 1,
			.deny = json_format(a, "[{'claim':'groups','values':['left']}]") },
		{ .name = "soap",
			.type = "oauth",
			.endpoint = "https://km/services/APIKeyValidationService",
			.deny = json_format(a, "[{'claim':'client_id','values':['old']}]") },
		{ .name = "users", .type = "basic" },
		{ .name = "jobs", .type = "apikey", .has_consumers = true },
		{ .name = "keys", .type = "apikey" },
	};
	struct toolkit_document d = { .name = "doc" };
	struct toolkit_inputs in = { .documents = &d,
		.n_documents = 1,
		.securities = securities,
		.n_securities = ARRAY_LEN(securities),
		.settings = toolkit_settings_default() };
	struct toolkit_diagnostics diagnostics = { 0 };

	scope_sets_add_user(a, &partners, NULL);
	scope_sets_add_user(a, &partners, "orders.read,pay");
	scope_sets_add_consumers(
		a, &robots, json_format(a, "[{'scopes':['a']},{'scopes':['b','c']},{}]"));
	in.settings.default_security = "keys";
	d.text = arena_printf(a,
		"openapi: 3.0.0\ninfo: {title: T, version: v1}\nx-wso2-basePath: /t\n"
		"x-wso2-production-endpoints: 'http://t'\nx-wso2-mutual-ssl: mandatory\n"
		"paths: {/a: {get: {%s}}}",
		operation);
	d.n = strlen(d.text);
	assert_non_null(toolkit_compile(a, &in, &diagnostics));
	vec_foreach (const struct toolkit_diagnostic *, x, &diagnostics.list)
		if (str_eq(x->code, "GuardCannotBeMet"))
			return toolkit_diagnostic_text(a, x);
	return "";
}

static void only_a_guard_that_a_credential_can_never_meet_gets_a_warning(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "security: [jwt: [], jobs: []], " ROLE ", " SCOPE, "" },
		{ "security: [users: [], keys: [], soap: []], x-apim-claims: {sub: [ann]}", "" },
		{ "security: [{jwt: [], keys: []}], " ROLE ", " SCOPE, "" },
		{ "security: [users: [], soap: []], " SCOPE, "" },
		{ "security: [jwt: [], keys: [], users: []], " ROLE, "" },
		{ "security: [jobs: [], users: []], " ROLE, "" },
		{ "security: [{jobs: [], users: []}], " ROLE, "which passwords" },
		{ "security: [keys: [], users: []], " ROLE, "needs the claim" },
		{ CERTIFICATE "security: [jwt: [read]]", "" },
		{ CERTIFICATE "security: [jwt: []], " SCOPE,
			"needs scopes, which a client certificate" },
		{ CERTIFICATE "security: [jwt: []], " ROLE,
			"needs claims, which a client certificate" },
		{ "security: [users: []], " ROLE,
			"GET /a needs the claim \"role\", which passwords" },
		{ "security: [keys: []], " ROLE, "\"role\", which issued API keys" },
		{ "security: [soap: []], " ROLE, "\"role\", which only the portal reveals" },
		{ "security: [soap: [], jwt: []]", "a deny list for the claim \"groups\"" },
		{ SCOPE, "needs scopes, which issued API keys" },
		{ "security: [partners: [pay]]", "" },
		{ "security: [partners: [orders]]",
			NOBODY "\"partners\" has its scopes (\"orders\")" },
		{ "security: [partners: [orders]], x-apim-scopes: []", "" },
		{ "security: [partners: [], robots: []], " SCOPE, NOBODY },
		{ "security: [partners: [], robots: []], x-apim-scopes: [a]", "" },
		{ "security: [partners: [], jwt: []], " SCOPE, "" },
		{ "security: [partners: [], jobs: []], " SCOPE, "" },
		{ "security: [robots: [a, b]]", NOBODY "\"robots\"" },
		{ "security: [robots: [a, b]], x-wso2-scopes: any", "" },
		{ "security: [robots: []], x-apim-scopes: [a, b]", NOBODY "\"robots\"" },
		{ "security: [robots: []], x-apim-scopes: [b, c]", "" },
		{ "security: [{jwt: [], robots: [d]}]", NOBODY "\"robots\"" },
		{ CERTIFICATE "security: [robots: [d]]", "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *warning = warning_of(a, cases[i][0]);

		if (*cases[i][1] ? !strstr(warning, cases[i][1]) : *warning != '\0')
			fail_msg("%s: got \"%s\"", cases[i][0], warning);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_guard_that_a_credential_can_never_meet_gets_a_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
