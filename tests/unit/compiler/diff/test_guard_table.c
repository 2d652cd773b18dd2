/* Each extension of an operation, in the check of releases and in that of wildcards. */
#include "compiler/diff/lost_guard.h"
#include "compiler/document/overlay.h"
#include "compiler/extension.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define OPEN "x-wso2-disable-security: true"

static const struct example {
	const char *key;
	const char *strict; /* this and the next are NULL if the key is absent */
	const char *lax;
	bool is_noted; /* a wildcard that lacks the guard gets only a note */
	const char *beside;
} examples[] = {
	{ "x-apim-hidden", "true", .lax = NULL },
	{ "x-wso2-disable-security", "false", .lax = "true" },
	{ "x-auth-type", "Any", .lax = "None" },
	{ "x-apim-identify-callers", "true", .beside = OPEN, .is_noted = true },
	{ "x-apim-sign-in", "true", .beside = OPEN },
	{ "x-apim-sign-in", "true", .lax = "false" },
	{ "x-apim-sign-in", NULL, .lax = "false" },
	{ "x-apim-sign-in", NULL, .lax = "true" },
	{ "x-apim-scopes", "[a]", .lax = NULL },
	{ "x-scope", "a", .lax = NULL },
	{ "x-wso2-scopes", "all", .lax = "any", .beside = "security: [o: [a, b]]" },
	{ "security", "[o: [a]]", .lax = "[o: []]" },
	{ "security", "[{o: [a], key: []}]", .lax = "[{o: [], key: []}]" },
	{ "security", "[o: [a, b]]", .lax = "[o: [a]]" },
	{ "security", "[staff: []]", .lax = NULL },
	{ "security", "[o: []]", .lax = "[o: [], key: []]" },
	{ "security", "[{o: [], key: []}]", .lax = "[o: []]" },
	{ "security", "[o: [a], p: [b]]", .lax = "[o: [b], p: [a]]" },
	{ "x-wso2-application-security", "{optional: false}", .lax = "{optional: true}" },
	{ "x-apim-respond", "{status: 410}", .lax = NULL },
	{ "x-apim-claims", "{role: [a]}", .lax = NULL },
	{ "x-apim-tool", "{enabled: false}", .is_noted = true },
	{ "x-apim-request-hook", "a.lua", .is_noted = true },
	{ "x-apim-request-hook", "a.lua", .lax = "b.lua", .is_noted = true },
	{ "x-apim-response-hook", "a.lua", .is_noted = true },
	{ "x-apim-rate-limits", "[a]", .lax = NULL },
	{ "x-wso2-throttling-tier", "a", .is_noted = true },
	{ "x-throttling-tier", "a", .lax = "Unlimited", .is_noted = true },
	{ "x-apim-max-body-size", "7", .lax = NULL },
	{ "x-apim-validation", "{requests: enforce}", .is_noted = true },
	{ "x-apim-validation", "{responses: enforce}", .is_noted = true },
	{ "x-apim-validation", "{readOnly: refuse}", .lax = "{readOnly: allow}", .is_noted = true },
};

static void each_extension_of_an_operation_is_a_guard_or_known_to_be_none(void **state UNUSED)
{
	static const char *const others[] = { /* These choose or describe the backend. */
		"x-apim-timeout-seconds", "x-apim-retries", "x-wso2-production-endpoints",
		"x-wso2-sandbox-endpoints", "x-wso2-endpoint-implementation-type",
		"x-apim-json-types", "x-apim-backend-path", "x-apim-backends",
		"x-apim-buffer-requests", "x-apim-rewrite-redirects",
		/* These are not supported. */
		"x-wso2-request-interceptor", "x-wso2-response-interceptor", "x-mediation-script"
	};
	struct model m = { 0 };

	extensions_attach(&m);
	for (const struct setting_row *row = m.settings; row < m.settings + m.n_settings; row++) {
		bool is_known = str_is_among(row->name, others, ARRAY_LEN(others));

		for (size_t i = 0; i < ARRAY_LEN(examples); i++)
			is_known |= str_eq(examples[i].key, row->name);
		if (!is_known && !row->is_root_extension &&
			row->levels & 1U << EXTENSION_AT_OPERATION)
			fail_msg("add %s to guard/table.c and `examples`, or to `others`",
				row->name);
	}
}

static const char *members_of(struct arena *a, const struct example *e, const char *value)
{
	const char *beside = e->beside ? e->beside : "summary: s";

	return value ? arena_printf(a, "%s: %s, %s", e->key, value, beside) : beside;
}

static struct toolkit_document *text_document(struct arena *a, const char *text)
{
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));

	*d = (struct toolkit_document){ .name = "d", .text = text, .n = strlen(text) };
	return d;
}

static struct toolkit_inputs inputs_make(struct arena *a, const char *paths, const char *actions)
{
	struct toolkit_document *d = text_document(a,
		arena_printf(a,
			"{openapi: 3.0.0, info: {title: t, version: v1}, servers: [url: 'http://t/t'], "
			"x-wso2-mutual-ssl: mandatory, x-apim-mcp: {enabled: true}, "
			"x-apim-authorization: {url: 'http://login', protocol: forward}, paths: {%s}}",
			paths));
	struct vec overlays = { 0 }, names = { 0 };

	vec_add(a, &names, arena_dup(a, d->name));
	vec_add(a, &overlays,
		text_document(a, arena_printf(a, "{overlay: 1.1.0, actions: [%s]}", actions)));
	overlays_apply(a, &overlays, d, &names);
	assert_int_equal(d->errors.n, 0);
	return (struct toolkit_inputs){ .documents = d, .n_documents = 1 };
}

/* Returns why the release of an operation is rejected, or NULL. */
static const char *rejection_of(
	struct arena *a, const char *actions, const char *before, const char *after)
{
	const struct toolkit_inputs old =
		inputs_make(a, arena_printf(a, "/x: {get: {%s}}", before), actions);
	const struct toolkit_inputs fresh =
		inputs_make(a, arena_printf(a, "/x: {get: {%s}}", after), actions);
	struct toolkit_diagnostics found = { 0 };

	toolkit_find_lost_guards(a, &old, &fresh, &found);
	return found.errors > 0 ? toolkit_diagnostic_text(a, found.list.at[0]) : NULL;
}

static void a_release_keeps_the_guards_of_an_overlay(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (const struct example *e = examples; e < examples + ARRAY_LEN(examples); e++) {
		const char *actions = arena_printf(a,
			"{target: \"$.paths.*[?@.tags[0] == 'strict']\", update: {%s}},"
			"{target: \"$.paths.*[?@.tags[0] == 'lax']\", update: {%s}}",
			members_of(a, e, e->strict), members_of(a, e, e->lax));
		const char *rejection = rejection_of(a, actions, "tags: [strict]", "tags: [lax]");

		if (!rejection)
			fail_msg("example %td (%s) is lost", e - examples, e->key);
		assert_null(rejection_of(a, actions, "tags: [strict]", "tags: [strict, new]"));
		if (strstr(rejection, "a rule that sets"))
			continue; /* test_lost_guard.c tries that remedy */
		actions = arena_printf(
			a, "%s, {target: \"%s\", remove: true}", actions, strchr(rejection, '$'));
		assert_null(rejection_of(a, actions, "tags: [strict]", "tags: [lax]"));
	}
}

static void security_belongs_to_the_service_unless_an_overlay_changes_it(void **state UNUSED)
{
	static const char removal[] =
		"{target: '$.paths.*[?@.deprecated].security[1]', remove: true}";
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_null(rejection_of(a, removal, "security: [o: [a]]", "security: [key: []]"));
	assert_non_null(rejection_of(a, removal, "deprecated: true, security: [o: [], key: []]",
		"security: [o: [], key: []]"));
	assert_non_null(rejection_of(
		a, "{target: $, update: {security: [o: [a]]}}", "", "security: [o: []]"));
}

static void wildcard_check(struct arena *a, const struct example *e, bool is_weaker)
{
	const struct toolkit_inputs in = inputs_make(a,
		arena_printf(a, "'/f/{p}': {get: {operationId: one, %s}}, /f/*: {get: {%s}}",
			members_of(a, e, e->strict),
			members_of(a, e, is_weaker ? e->lax : e->strict)),
		"");
	bool is_reported = false, has_note = false;
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	vec_foreach (const struct toolkit_diagnostic *, d, &scan.diagnostics.list)
		is_reported |= str_ends(d->code, "Dropped");
	vec_foreach (const char *, note, &scan.diagnostics.notes)
		has_note |= strstr(note, "paths./f/*.get: lacks ") != NULL;
	if (is_reported != (is_weaker && !e->is_noted) || has_note != (is_weaker && e->is_noted))
		fail_msg("example %td (%s): reported %d, note %d", e - examples, e->key,
			is_reported, has_note);
}

static void a_wildcard_is_compared_by_the_same_guards(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(examples); i++) {
		wildcard_check(a, &examples[i], false);
		if (!str_eq(examples[i].key, "x-apim-tool")) /* a wildcard is never a tool */
			wildcard_check(a, &examples[i], true);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_extension_of_an_operation_is_a_guard_or_known_to_be_none),
		cmocka_unit_test(a_release_keeps_the_guards_of_an_overlay),
		cmocka_unit_test(security_belongs_to_the_service_unless_an_overlay_changes_it),
		cmocka_unit_test(a_wildcard_is_compared_by_the_same_guards),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
