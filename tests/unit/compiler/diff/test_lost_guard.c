/* An operation leaves or enters a rule, for each field that rules can have. */
#include "compiler/diff/lost_guard.h"
#include "compiler/extension.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static const struct {
	const char *field;
	const char *strict;
	const char *lax;
} guards[] = {
	{ "open", "false", "true" },
	{ "identifyCallers", "true,'open':true", "false,'open':true" },
	{ "signIn", "true", "false,'open':true" },
	{ "security", "['a']", "['a','b']" },
	{ "sourceRanges", "{'allow':['10.0.0.0/9']}", "{'allow':['10.0.0.0/8']}" },
	{ "respond", "{'status':410}", "{}" },
	{ "hidden", "true", "false" },
	{ "scopes", "['a']", "[]" },
	{ "scopes", "['a','b']", "['b']" },
	{ "claims", "{'role':['a']}", "{}" },
	{ "claims", "{'role':['a']}", "{'role':['a','b']}" },
	{ "headers", "{'request':{'remove':['X-Role']}}", "{'request':{}}" },
	{ "cors", "{}", "{'allowOrigins':['https://a.test'],'allowCredentials':true}" },
	{ "rateLimits", "['a','b']", "['a']" },
	{ "maxBodySize", "'1Ki'", "'1Mi'" },
	{ "tool", "{'enabled':false}", "{'enabled':true}" },
	{ "validation", "{'requests':'enforce'}", "{'requests':'report'}" },
	{ "validation", "{'responses':'enforce'}", "{'responses':'none'}" },
	{ "validation", "{'readOnly':'refuse'}", "{'readOnly':'allow'}" },
};

static struct toolkit_document document_make(
	struct arena *a, const char *base, const char *operation)
{
	const char *text = arena_printf(a,
		"{openapi: 3.0.0, info: {title: %s, version: v1}, servers: [url: 'http://t/%s'], paths: {/x: {get: {%s}}}}",
		base, base, operation);

	return (struct toolkit_document){ .name = base, .text = text, .n = strlen(text) };
}

static const struct json *fields_make(struct arena *a, const char *rules)
{
	return json_format(a,
		arena_printf(a,
			"{'security':['s'],'tokenFrom':{'cookie':'id'},'mcp':{'enabled':true},'operations':[%s]}",
			rules));
}

static void change_check(const char *rules, const char *before, const char *after, bool is_refused)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_document old = document_make(a, "t", before);
	const struct toolkit_document fresh = document_make(a, "t", after);
	const struct json *fields = fields_make(a, rules);
	struct toolkit_diagnostics found = { 0 };

	toolkit_find_lost_guards(a, &(struct toolkit_inputs){ .documents = &old, .fields = fields },
		&(struct toolkit_inputs){ .documents = &fresh, .fields = fields }, &found);
	if (found.errors != is_refused)
		fail_msg("%s, from {%s} to {%s}: %zu errors", rules, before, after, found.errors);
}

static void only_a_weaker_guard_is_refused_until_its_field_is_set(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(guards); i++) {
		const char *field = guards[i].field;
		const char *rules =
			arena_printf(a, "{'match':'lax','%s':%s},{'match':'strict','%s':%s}", field,
				guards[i].lax, field, guards[i].strict);

		change_check(rules, "operationId: strict", "operationId: lax", true);
		change_check(rules, "operationId: lax", "operationId: strict", false);
		change_check(
			rules, "operationId: strict", "operationId: strict, tags: [new]", false);
		change_check(arena_printf(a, "%s,{'match':'GET /x','retries':1}", rules),
			"operationId: strict", "operationId: lax", true);
		change_check(arena_printf(a, "%s,{'match':'GET /x','%s':%s}", rules, field,
				     guards[i].lax),
			"operationId: strict", "operationId: lax", false);
	}
}

static void each_field_of_a_rule_is_a_guard_or_known_to_be_none(void **state UNUSED)
{
	static const char *const others[] = { "timeoutSeconds", "retries", "backends",
		"backendPath", "bufferRequests", "retryOn", "compression", "responseCache",
		"forwardToken", "preserveHost", "rewriteRedirects", "rewriteCookiePaths" };
	struct model m = { 0 };

	extensions_attach(&m);
	for (const struct setting_row *row = m.settings; row < m.settings + m.n_settings; row++) {
		if (!row->field || !setting_has_field(&m, row->field, EXTENSION_AT_OPERATION))
			continue;
		bool is_known = str_is_among(row->field, others, ARRAY_LEN(others));

		for (size_t i = 0; i < ARRAY_LEN(guards); i++)
			is_known |= str_eq(guards[i].field, row->field);
		if (!is_known)
			fail_msg("add %s to the guards of this file, or to `others`", row->field);
	}
}

static void scopes_of_rules_are_compared_with_those_of_the_document(void **state UNUSED)
{
	static const char rule[] = "{'match':'tag:t','scopes':['a']}";

	change_check(rule, "tags: [t]", "", true);
	change_check(rule, "tags: [t]", "security: [o: [a]]", false);
	change_check(rule, "tags: [t]", "security: [o: [a, b]]", false);
	change_check(rule, "tags: [t]", "security: [o: [a, b]], x-wso2-scopes: any", true);
	change_check(rule, "tags: [t]", "security: [o: [a], o: [b]]", true);
	change_check(rule, "security: [o: [b]]", "security: [o: [b]], tags: [t]", true);
	change_check(rule, "security: [o: [a, b]]", "tags: [t]", true);
	change_check(rule, "security: [o: [a, b]], x-wso2-scopes: any", "tags: [t]", false);
	change_check(rule, "security: [o: [b]]", "", false);
}

static void a_rule_that_opens_several_documents_gets_a_note(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_document documents[] = {
		document_make(a, "stock", "operationId: list"), document_make(a, "pay", "")
	};
	const struct json *fields = fields_make(a,
		"{'match':'*','open':true},{'match':'list','open':true},{'match':'GET /x','open':false},{'match':'GET /x','open':true}");
	struct toolkit_scan scan;

	toolkit_scan(a, &(struct toolkit_inputs){ documents, 2, .fields = fields }, &scan);
	assert_int_equal(scan.diagnostics.notes.n, 1);
	assert_non_null(strstr(scan.diagnostics.notes.at[0],
		"spec.operations[3] opens operations of 2 documents (GET /stock/x, GET /pay/x)"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_weaker_guard_is_refused_until_its_field_is_set),
		cmocka_unit_test(each_field_of_a_rule_is_a_guard_or_known_to_be_none),
		cmocka_unit_test(scopes_of_rules_are_compared_with_those_of_the_document),
		cmocka_unit_test(a_rule_that_opens_several_documents_gets_a_note),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
