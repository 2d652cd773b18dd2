/* What the fields of an API report, and which image they need. */
#include "compiler/bundle.h"
#include "compiler/diff/diff.h"
#include "compiler/explain/explain.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define OPEN "{'match':'*','open':true}"
#define SERVER "servers: [{url: 'http://t/api/v2'}]"
#define MOVED "{'operations':[{'match':'add','backendPath':'/sum'}]}"
#define CORS(members) "{'cors':{'allowOrigins':['https://a.test']," members "}}"
#define OWN_SERVER "'mcp':{'enabled':true,'server':'backend','path':'/add'}"

static struct toolkit_inputs inputs_of(struct arena *a, const char *root, const char *fields)
{
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));

	d->name = "doc";
	d->text = arena_printf(a,
		"openapi: 3.0.0\ninfo: {title: T, version: v1}\n%s\nsecurity: [{own: []}]\npaths:\n"
		"  /mcp: {get: {operationId: list, summary: List}}\n"
		"  /files: {put: {requestBody: {content: {image/png: {}}}}}\n"
		"  /add: {post: {operationId: add, requestBody: {content: {application/json: {schema: {type: object}}}}}}",
		root);
	d->n = strlen(d->text);
	return (struct toolkit_inputs){ .documents = d,
		.n_documents = 1,
		.settings = toolkit_settings_default(),
		.fields = json_format(a, fields) };
}

/* expected NULL: there is none. */
static void assert_one_diagnostic(struct arena *a, const struct toolkit_diagnostics *found,
	const char *expected, const char *row)
{
	const char *text = found->list.n > 0 ? toolkit_diagnostic_text(a, found->list.at[0]) : "";

	if (found->list.n != (expected != NULL) || (expected && !strstr(text, expected)))
		fail_msg("%s: %zu, the first: %s", row, found->list.n, text);
}

static void each_refusal_and_warning_names_its_remedy(void **state)
{
	static const char *const rows[][2] = {
		{ "{'operations':[" OPEN "]}", NULL },
		{ "{'operations':[" OPEN ",{'match':'add','open':false}],'security':['s']}", NULL },
		{ "{'operations':[" OPEN "],'security':['s']}", "add rules with open: false" },
		{ "{'operations':[{'match':'add','open':false}," OPEN "]}",
			"put it into a rule after that one" },
		{ "{'operations':[{'match':'add','validation':{'requests':'none'}},{'match':'*','validation':{'responses':'none'}}]}",
			NULL },
		{ "{'operations':[{'match':'*','tool':{'enabled':true}}]}",
			"one rule for each operation" },
		{ "{'operations':[{'match':'add','validation':{'requests':'off'}}]}",
			"use none, report or enforce" },
		{ "{'validation':{'requests':'enforce'},'maxBodySize':'8Mi'}", NULL },
		{ "{'validation':{'requests':'report'},'maxBodySize':'9Mi'}", NULL },
		{ "{'validation':{'requests':'enforce'},'maxBodySize':'9Mi'}",
			"POST /add refuses a larger one" },
		{ "{'mcp':{'enabled':true}}", "set mcp.path" },
		{ "{" OWN_SERVER "}", NULL },
		{ "{" OWN_SERVER ",'operations':[{'match':'*','tool':{'enabled':false}}]}",
			"the backend chooses its tools" },
		{ "{'mcp':{'enabled':true,'server':'backend'}}", "does not serve POST /mcp" },
		{ "{'mcp':{'enabled':false,'server':'mine'}}", "gateway or backend" },
		{ "{'mcp':{'enabled':true,'path':'/tools','outputSchemas':false}}", NULL },
		{ "{'mcp':{'enabled':false,'path':'tools'}}", "a path such as /tools" },
		{ "{'mcp':{'enabled':false,'path':'/a/../{b}'}}", "a path such as /tools" },
		{ "{'mcp':{'enabled':false,'path':'/'}}", "a path such as /tools" },
		{ "{'mcp':{'enabled':true,'path':'/health/a'},'basePath':'/'}",
			"choose another path" },
		{ "{'authHeader':{'name':'X-Token','scheme':''}}", NULL },
		{ "{'tokenFrom':{'cookie':'__Host-id','query':'token'}}", NULL },
		{ "{'tokenFrom':{'cookie':'a=b'}}", "a name such as access_token" },
		{ "{'tokenFrom':{'query':''}}", "a name such as access_token" },
		{ "{'validation':{'readOnly':true}}", "is true: use allow or refuse" },
		{ CORS("'exposeHeaders':['*'],'maxAgeSeconds':0"), NULL },
		{ CORS("'exposeHeaders':['*'],'allowCredentials':true"), "list each header" },
		{ CORS("'exposeHeaders':['A, B']"), "not a valid header name" },
		{ CORS("'maxAgeSeconds':86401"), "is 86401, expected seconds from 0 to 86400" },
		{ "{'hosts':['A.test.','*.a.test']}", NULL },
		{ "{'hosts':['a.test:443']}", "is \"a.test:443\", expected a host name such as" },
		{ "{'hosts':['a.test','A.test']}", "each host only once" },
		{ "{'hosts':[]}", "is empty; remove it" },
		{ "{'hosts':'a.test'}", "a list such as" },
		{ "{'authHeader':{'name':'Host'}}", "choose a name such as" },
		{ "{'authHeader':{'scheme':'a b'}}", "one word such as token" },
		{ "{'authHeader':{'scheme':'basic'}}", "needs no setting" },
		{ "{'backends':[{'url':'http://b'}]}", "write http://b/api/v2," },
		{ "{'backends':[{'url':'http://b/'},{'url':'http://b/v3'}]}", NULL },
		{ "{'headers':{'request':{'set':{'Authorization':'token a'}}}}",
			"entries header and value" },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct toolkit_inputs in = inputs_of(*state, SERVER, rows[i][0]);
		struct toolkit_scan scan;

		toolkit_check_inputs(*state, &in, &scan);
		assert_one_diagnostic(*state, &scan.diagnostics, rows[i][1], rows[i][0]);
	}
}

static void diff_reports_the_settings_that_lock_callers_out(void **state)
{
	static const char *const rows[][3] = {
		{ "{}", "{'authHeader':{'scheme':'token'}}", NULL },
		{ "{}", "{'tokenFrom':{'query':'token'}}", NULL },
		{ "{'tokenFrom':{'query':'token'}}", "{'tokenFrom':{'cookie':'token'}}",
			"get 401 now" },
		{ "{'authHeader':{'scheme':'token'}}", "{}", "get 401 now" },
		{ "{}", "{'authHeader':{'name':'X-Token'}}", "another header" },
		{ "{'encodedSemicolons':true}", "{}", "get 400 now" },
		{ "{'mergeSlashes':true}", "{}", "get 404 now" },
		{ CORS("'exposeHeaders':['A','B']"), CORS("'exposeHeaders':['A']"),
			"browsers lose" },
		{ CORS("'exposeHeaders':['A']"), CORS("'exposeHeaders':['a','B']"), NULL },
		{ CORS("'maxAgeSeconds':5"), CORS("'maxAgeSeconds':600"), "maxAgeSeconds changed" },
		{ "{'forwardToken':true}", "{}", "changed" },
		{ "{}", MOVED, "changed" },
		{ "{}", "{" OWN_SERVER "}", NULL },
		{ "{" OWN_SERVER "}", "{}", "where to sign in" },
		{ "{}", "{'errorBody':'[1]'}", "other bodies" },
		{ "{'errorBody':'[1]'}", "{'errorBody':'[2]'}", "other bodies" },
		{ "{'errorBody':'[1]'}", "{'errorBody':'[ 1 ]','errors':'problem'}", NULL },
		{ "{'authHeader':{'name':'X-Token'},'cors':{'allowOrigins':['*'],'allowHeaders':['x-token']}}",
			"{'authHeader':{'name':'X-Token'},'cors':{'allowOrigins':['*']}}", NULL },
		{ "{'mcp':{'enabled':true,'path':'/a'}}", "{'mcp':{'enabled':true,'path':'/b'}}",
			"moved from /a to /b" },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct toolkit_inputs old = inputs_of(*state, SERVER, rows[i][0]);
		const struct toolkit_inputs fresh = inputs_of(*state, SERVER, rows[i][1]);
		struct toolkit_diagnostics found = { 0 };

		toolkit_diff(*state, &old, &fresh, &found, NULL);
		assert_one_diagnostic(*state, &found, rows[i][2], rows[i][1]);
	}
}

static const char *variable_is_unset(const void *arg UNUSED, const char *name UNUSED)
{
	return NULL;
}

static void explain_merges_slashes_as_the_gateway_does(void **state)
{
	const struct toolkit_inputs in = inputs_of(
		*state, SERVER, "{'basePath':'/a','mergeSlashes':true,'operations':[" OPEN "]}");
	const struct policies limits = { 0 };
	struct explain_question q = { "POST", "//a//add", .limits = &limits,
		.variables = { variable_is_unset, NULL } };
	struct toolkit_diagnostics found = { 0 };
	const char *text = json_text(*state, toolkit_explain(*state, &in, &q, &found));

	assert_non_null(strstr(text, "spec.mergeSlashes"));
	assert_non_null(strstr(text, "http://t/api/v2/add"));
	q.is_member = true;
	text = json_text(*state, toolkit_explain(*state, &in, &q, &found));
	assert_non_null(strstr(text, "no such base path"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(explain_merges_slashes_as_the_gateway_does),
		WITH_ARENA(each_refusal_and_warning_names_its_remedy),
		WITH_ARENA(diff_reports_the_settings_that_lock_callers_out),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
