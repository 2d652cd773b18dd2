/* A release adds POST /refunds, with the tag "money", to an API that serves GET /orders. */
#include "cli/apictl/release/lost_guards.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/unit.h"

#define REFUNDS(settings) "{match: POST /refunds, optional: true, " settings "}"
#define ALL(settings) "{match: \"*\", " settings "}"

/* Rules that give the new operation a guard, or take one away. */
static const char *const rules[] = {
	REFUNDS("scopes: [admin]"),
	REFUNDS("claims: {amr: [mfa]}"),
	REFUNDS("security: [staff]"),
	REFUNDS("sourceRanges: {allow: [10.0.0.0/8]}"),
	REFUNDS("hidden: true"),
	REFUNDS("respond: {status: 503}"),
	REFUNDS("signIn: true"),
	REFUNDS("rateLimits: [slow]"),
	REFUNDS("maxBodySize: 1Ki"),
	REFUNDS("validation: {requests: enforce}"),
	REFUNDS("headers: {request: {remove: [X-Role]}}"),
	REFUNDS("headers: {request: {fromClaims: {X-User: sub}}}"),
	"{match: \"tag:money\", claims: {roles: [cashier]}}",
	ALL("scopes: [read]"),
	/* ---- no guards ---- */
	REFUNDS("open: true"),
	REFUNDS("open: false"),
	REFUNDS("tool: {enabled: true}"),
	REFUNDS("timeoutSeconds: 5"),
	ALL("open: true"),
};

enum {
	N_GUARDING = ARRAY_LEN(rules) - 5,
};

static struct json *parse(struct arena *a, const char *text)
{
	struct err err;
	struct json *v = yaml_parse(a, text, strlen(text), NULL, &err);

	if (!v)
		fail_msg("%s: %s", text, err.msg);
	return v;
}

static struct toolkit_inputs inputs_of(struct arena *a, const char *more_paths, const char *list)
{
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));

	d->name = "orders.yaml";
	d->text = arena_printf(a,
		"{openapi: 3.0.0, info: {title: t, version: v1}, paths: {/orders: {get: {}}, %s}}",
		more_paths);
	d->n = strlen(d->text);
	return (struct toolkit_inputs){ .documents = d,
		.n_documents = 1,
		.settings = toolkit_settings_default(),
		.fields = parse(a,
			arena_printf(a,
				"{basePath: /t, backends: [{url: \"http://b\"}], security: [login], operations: [%s]}",
				list)) };
}

/* Returns the rule that the target is told to add, or NULL. */
static const char *advice_for(struct arena *a, const char *source, const char *target)
{
	const struct toolkit_inputs served = inputs_of(a, "", target);
	const struct toolkit_inputs promoted =
		inputs_of(a, "/refunds: {post: {tags: [money]}}", target);
	const struct vec messages =
		lost_guards_find(a, &served, &promoted, parse(a, arena_printf(a, "[%s]", source)));

	if (messages.n == 0)
		return NULL;
	assert_int_equal(messages.n, 1);
	const char *rule = strchr(messages.at[0], '{');

	return arena_dupn(a, rule, (size_t)(strrchr(rule, '}') + 1 - rule));
}

static void each_guard_is_missed_and_no_other_setting(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(rules); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *advice = advice_for(a, rules[i], "");

		if ((advice != NULL) != (i < N_GUARDING))
			fail_msg("%s gives the advice %s", rules[i], advice);
	}
}

/* The source has two rules, and the target the first of them. */
static void equal_rules_pass_and_one_added_rule_is_enough(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(rules); i++)
		for (size_t k = 0; k < ARRAY_LEN(rules); k++) {
			AUTO(arena_auto) struct arena *a = arena_new();
			const char *source = arena_printf(a, "%s, %s", rules[i], rules[k]);
			const char *advice = advice_for(a, source, rules[i]);

			if (advice_for(a, source, source))
				fail_msg("%s is refused in both", source);
			if (advice &&
				advice_for(a, source, arena_printf(a, "%s, %s", rules[i], advice)))
				fail_msg("%s is not enough for %s", advice, source);
		}
}

static void only_a_rule_that_the_source_lacks_is_deliberate(void **state UNUSED)
{
	static const struct {
		const char *target;
		bool is_refused;
	} cases[] = {
		{ ALL("scopes: [read]"), true },
		{ ALL("open: true"), true },
		{ REFUNDS("claims: {amr: [mfa]}"), true },
		{ ALL("scopes: [live]"), false },
		{ ALL("scopes: [read]") ", " REFUNDS("scopes: []"), false },
		{ REFUNDS("open: true"), false },
		{ REFUNDS("hidden: true"), false },
		{ REFUNDS("respond: {status: 403}"), false },
		{ ALL("respond: {status: 503}"), true },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *advice = advice_for(
			a, ALL("scopes: [read]") ", " REFUNDS("scopes: [admin]"), cases[i].target);

		if (!str_eq(advice,
			    cases[i].is_refused
				    ? "{\"match\":\"POST /refunds\",\"optional\":true,\"scopes\":[\"admin\"]}"
				    : NULL))
			fail_msg("%s gives the advice %s", cases[i].target, advice);
	}
}

static void a_rule_of_the_target_decides_only_the_entries_that_it_names(void **state UNUSED)
{
	static const struct {
		const char *source;
		const char *target;
		bool is_refused;
	} cases[] = {
		{ "claims: {tenant: [test], roles: [admin]}", "claims: {tenant: [live]}", true },
		{ "claims: {tenant: [test]}", "claims: {tenant: [live]}", false },
		{ "claims: {roles: [admin]}", "claims: {}", false },
		{ "sourceRanges: {allow: [10.0.0.0/8]}", "sourceRanges: {deny: [9.0.0.0/8]}",
			true },
		{ "sourceRanges: {allow: [10.0.0.0/8]}", "sourceRanges: {allow: [9.0.0.0/8]}",
			false },
		{ "headers: {request: {remove: [X-Role]}}",
			"headers: {request: {set: {X-Env: live}}}", true },
		{ "headers: {request: {remove: [X-Role]}}",
			"headers: {request: {set: {X-Role: user}}}", false },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *source = arena_printf(a, REFUNDS("%s"), cases[i].source);
		const char *target = arena_printf(a, ALL("%s"), cases[i].target);
		const char *advice = advice_for(a, source, target);

		if ((advice != NULL) != cases[i].is_refused)
			fail_msg("%s gives the advice %s", target, advice);
		if (advice)
			assert_null(
				advice_for(a, source, arena_printf(a, "%s, %s", target, advice)));
	}
}

static void a_guard_that_the_source_lifts_is_not_missed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_null(advice_for(a, ALL("scopes: [read]") ", " REFUNDS("open: true"), ""));
	assert_null(advice_for(a, ALL("scopes: [read]") ", " REFUNDS("scopes: []"), ""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_guard_is_missed_and_no_other_setting),
		cmocka_unit_test(equal_rules_pass_and_one_added_rule_is_enough),
		cmocka_unit_test(only_a_rule_that_the_source_lacks_is_deliberate),
		cmocka_unit_test(a_rule_of_the_target_decides_only_the_entries_that_it_names),
		cmocka_unit_test(a_guard_that_the_source_lifts_is_not_missed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
