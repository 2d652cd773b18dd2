/* What signIn compiles to, alone and under policies. */
#include "compiler/document/openapi.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define TEAM "'authorization':{'url':'http://login?g=hr','protocol':'forward'}"
#define COMPANY "'authorization':{'url':'http://login','protocol':'forward'}"
#define OPA "'authorization':{'url':'http://opa'}"
#define RULES(list) "'operations':[" list "]"
#define REQUIRED RULES("{'match':'*','signIn':true}")
#define SKIPPED RULES("{'match':'*','open':true,'signIn':false}")
#define POLICY(members) ",'apiPolicies':[{'name':'p'," members "}]"

struct result {
	const struct model_operation *op; /* as a gateway reads it from the stage */
	const char *messages;
};

static struct result result_of(struct arena *a, const char *operation, const char *fields)
{
	const char *text = arena_printf(a,
		"{openapi: 3.0.0, info: {title: t, version: v1}, servers: [url: 'http://t/t'], paths: {/x: {get: {%s}, put: {%s}}}}",
		operation, operation);
	const struct toolkit_document d = { .name = "doc", .text = text, .n = strlen(text) };
	const char *messages = "";
	struct toolkit_scan scan;

	toolkit_scan(a,
		&(struct toolkit_inputs){
			&d, 1, .fields = json_format(a, arena_printf(a, "{%s}", fields)) },
		&scan);
	vec_foreach (const struct toolkit_diagnostic *, x, &scan.diagnostics.list)
		messages = arena_printf(a, "%s%s %s: %s\n", messages,
			x->severity == TOOLKIT_ERROR ? "error" : "warning", x->code, x->message);
	vec_foreach (const char *, note, &scan.diagnostics.notes)
		messages = arena_printf(a, "%snote %s\n", messages, note);
	const struct model_path *path = openapi_read(
		a, &d, &(struct toolkit_inputs){ .fields = scan.fields }, &scan.diagnostics)
						->paths.at[0];

	return (struct result){ path->operations.at[0], messages };
}

/* An empty `expected` means that there must be no message. */
static void messages_check(const char *fields, const char *messages, const char *expected)
{
	if (*expected ? !strstr(messages, expected) : *messages != '\0')
		fail_msg("%s: expected \"%s\" in: %s", fields, expected, messages);
}

static void a_sign_in_evades_no_policy(void **state UNUSED)
{
	static const struct {
		const char *fields;
		bool is_secured;
		enum sign_in sign_in;
		const char *message;
	} cases[] = {
		{ REQUIRED "," TEAM, false, SIGN_IN_REQUIRED, "" },
		{ REQUIRED, false, SIGN_IN_REQUIRED, "warning NoSignInService" },
		{ REQUIRED "," OPA, false, SIGN_IN_REQUIRED, "warning NoSignInService" },
		{ REQUIRED "," TEAM POLICY("'overrides':{" COMPANY "}"), false, SIGN_IN_REQUIRED,
			"" },
		{ REQUIRED "," TEAM POLICY("'defaults':{'security':['s']}"), false,
			SIGN_IN_REQUIRED, "" },
		{ REQUIRED "," TEAM POLICY("'overrides':{'security':['s']}"), true,
			SIGN_IN_REQUIRED, "because overrides.security" },
		{ REQUIRED "," TEAM POLICY(
			  "'overrides':{'security':['s']},'pinnedDefault':'security'"),
			false, SIGN_IN_REQUIRED, "" },
		{ REQUIRED "," TEAM POLICY("'openOperations':[]"), true, SIGN_IN_REQUIRED,
			"is not a policy's" },
		{ REQUIRED "," TEAM POLICY("'openOperations':[],'report':true"), false,
			SIGN_IN_REQUIRED, "" },
		{ REQUIRED "," TEAM POLICY("'openOperations':['GET /x','PUT /x']"), false,
			SIGN_IN_REQUIRED, "" },
		{ REQUIRED "," TEAM POLICY("'openOperations':[],'defaults':{" COMPANY "}"), true,
			SIGN_IN_REQUIRED, "is not a policy's" },
		{ REQUIRED "," TEAM POLICY("'openOperations':[],'overrides':{" OPA "}"), true,
			SIGN_IN_REQUIRED, "is not a policy's" },
		{ REQUIRED "," TEAM POLICY("'openOperations':[],'overrides':{" COMPANY "}"), false,
			SIGN_IN_REQUIRED, "" },
		{ REQUIRED POLICY("'openOperations':[],'defaults':{" COMPANY "}"), false,
			SIGN_IN_REQUIRED, "" },
		{ SKIPPED POLICY("'defaults':{" COMPANY "}"), false, SIGN_IN_SKIPPED, "" },
		{ SKIPPED POLICY("'openOperations':[],'defaults':{" COMPANY "}"), true,
			SIGN_IN_SKIPPED, "does not list it" },
		{ SKIPPED POLICY("'overrides':{" COMPANY "}"), false, SIGN_IN_UNSET,
			"service is asked" },
		/* The stage must keep a policy that changes no value. */
		{ SKIPPED "," COMPANY POLICY("'overrides':{" COMPANY "}"), false, SIGN_IN_UNSET,
			"service is asked" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct result r = result_of(a, "", cases[i].fields);

		messages_check(cases[i].fields, r.messages, cases[i].message);
		if (r.op->secured != cases[i].is_secured ||
			r.op->contract.sign_in != cases[i].sign_in)
			fail_msg("%s: secured %d, sign-in %d", cases[i].fields, r.op->secured,
				(int)r.op->contract.sign_in);
	}
}

static void mistakes_and_the_open_form_are_reported(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "security: [o: []]", REQUIRED, "" },
		{ "security: [o: [a]]", REQUIRED,
			"error InvalidSecurity: is true for GET /x, whose scopes" },
		{ "x-scope: a", REQUIRED, "whose scopes" },
		{ "x-apim-scopes: [a]", REQUIRED, "whose scopes" },
		{ "x-apim-claims: {a: [b]}", REQUIRED, "whose claims" },
		{ "x-scope: a", RULES("{'match':'*','signIn':true,'scopes':[]}"), "" },
		{ "tags: [t]", RULES("{'match':'tag:t','signIn':true}"),
			"error InvalidRule: cannot be used with a tag" },
		{ "tags: [t]", RULES("{'match':'tag:t','signIn':false}"),
			"cannot be used with a tag" },
		{ "operationId: a", RULES("{'match':'a','signIn':true}"), "of several operations" },
		{ "operationId: a", RULES("{'match':'a','signIn':false}"),
			"of several operations" },
		{ "", RULES("{'match':'*','signIn':'yes'}"), "true or false" },
		{ "", RULES("{'match':'*','open':true}"),
			"note authorization: open operations rely" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *fields = arena_printf(a, TEAM ",%s", cases[i][1]);

		messages_check(fields, result_of(a, cases[i][0], fields).messages, cases[i][2]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_sign_in_evades_no_policy),
		cmocka_unit_test(mistakes_and_the_open_form_are_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
