/* A release adds or changes POST /refunds, in an API that also serves GET /orders. */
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

static struct json *settings_of(struct arena *a, const char *base_path, const char *more)
{
	return parse(
		a, arena_printf(a,
			   "{basePath: %s, backends: [{url: \"http://b\"}], security: [login], %s}",
			   base_path, more));
}

/* `refunds` has the fields of that operation, or is NULL if the document lacks it. */
static struct toolkit_inputs inputs_of(
	struct arena *a, const char *root, const char *refunds, const struct json *settings)
{
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));

	d->name = "orders.yaml";
	d->text = arena_printf(a,
		"{openapi: 3.0.0, info: {title: t, version: v1}, paths: {/orders: {get: {}}, %s}, %s}",
		refunds ? arena_printf(a, "/refunds: {post: {%s}}", refunds) : "",
		root ? root : "");
	d->n = strlen(d->text);
	return (struct toolkit_inputs){ .documents = d,
		.n_documents = 1,
		.settings = toolkit_settings_default(),
		.fields = settings };
}

struct release_case {
	const char *before, *after;  /* the fields of POST /refunds */
	const char *target, *source; /* rules */
	bool is_refused;
	const char *old_root;	     /* fields of the served document */
	const char *source_settings; /* besides its rules */
	const char *old_base_path;
};

static struct vec losses_of(struct arena *a, struct release_case c)
{
	const char *own = arena_printf(a, "operations: [%s]", c.target);
	const struct toolkit_inputs served = inputs_of(a, c.old_root, c.before,
		settings_of(a, c.old_base_path ? c.old_base_path : "/t", own));
	const struct toolkit_inputs promoted =
		inputs_of(a, NULL, c.after, settings_of(a, "/t", own));

	return lost_guards_find(a, &served, &promoted,
		settings_of(a, "/staging",
			arena_printf(a, "operations: [%s], %s", c.source,
				c.source_settings ? c.source_settings : "")));
}

/* Returns the rule that the target is told to add, or NULL. */
static const char *advice_of(struct arena *a, struct release_case c)
{
	const struct vec messages = losses_of(a, c);

	if (messages.n == 0)
		return NULL;
	assert_int_equal(messages.n, 1);
	const char *rule = strchr(messages.at[0], '{');

	if (!rule)
		fail_msg("no rule in: %s", (const char *)messages.at[0]);
	return arena_dupn(a, rule, (size_t)(strrchr(rule, '}') + 1 - rule));
}

/* Works like advice_of for a new operation with the tag "money". */
static const char *advice_for(struct arena *a, const char *source, const char *target)
{
	return advice_of(a, (struct release_case){
				    .after = "tags: [money]", .target = target, .source = source });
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

/* ---- served operations ---- */

#define TAG(tag, settings) "{match: \"tag:" tag "\", optional: true, " settings "}"
#define OLD_TAG "tags: [old]"
#define NEW_TAG "tags: [new]"

/* Checks the verdict, and that the advised rule ends a refusal. */
static void case_check(struct release_case c)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *advice = advice_of(a, c);

	if ((advice != NULL) != c.is_refused)
		fail_msg("{%s} to {%s} with [%s] and the source's [%s] gives the advice %s",
			c.before, c.after, c.target, c.source, advice);
	if (!advice)
		return;
	c.target = arena_printf(a, "%s%s%s", c.target, *c.target ? ", " : "", advice);
	if (advice_of(a, c))
		fail_msg("[%s] is not enough for {%s} to {%s}", c.target, c.before, c.after);
}

/* Each has a guard as a field of a rule, with another value, and as a part of the document. */
static const char *const guards[][3] = {
	{ "scopes: [admin]", "scopes: [other]", "x-apim-scopes: [admin]" },
	{ "claims: {role: [admin]}", "claims: {role: [other]}", "x-apim-claims: {role: [admin]}" },
	{ "security: [staff]", "security: [other]", NULL },
	{ "sourceRanges: {allow: [10.0.0.0/16]}", "sourceRanges: {allow: [10.0.0.0/8]}", NULL },
	{ "hidden: true", NULL, "x-apim-hidden: true" },
	{ "respond: {status: 410}", "respond: {status: 403}", "x-apim-respond: {status: 410}" },
	{ "rateLimits: [slow]", "rateLimits: [other]", "x-apim-rate-limits: [slow]" },
	{ "maxBodySize: 1Ki", "maxBodySize: 2Ki", "x-apim-max-body-size: 1Ki" },
	{ "validation: {requests: enforce}", NULL, "x-apim-validation: {requests: enforce}" },
	{ "headers: {request: {remove: [X-Role]}}", NULL, NULL },
	{ "headers: {request: {fromClaims: {X-User: sub}}}",
		"headers: {request: {fromClaims: {X-User: email}}}", NULL },
};

static void a_served_operation_keeps_each_guard_of_the_targets_rules(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(guards); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *old = arena_printf(a, TAG("old", "%s"), guards[i][0]);

		case_check((struct release_case){ OLD_TAG, OLD_TAG, old, "", .is_refused = false });
		case_check((struct release_case){ OLD_TAG, NEW_TAG, old, "", .is_refused = true });
		case_check((struct release_case){ OLD_TAG, NEW_TAG, old, old, .is_refused = true });
		case_check((struct release_case){
			OLD_TAG, NEW_TAG, old, "", .is_refused = true, .old_base_path = "/v1" });
		for (size_t k = 0; k < 2 && guards[i][k]; k++) {
			const char *both =
				arena_printf(a, "%s, " TAG("new", "%s"), old, guards[i][k]);

			case_check((struct release_case){
				OLD_TAG, NEW_TAG, both, both, .is_refused = false });
		}
	}
}

static void a_guard_may_leave_the_document_unless_the_source_keeps_it(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(guards); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *written = guards[i][2];

		if (written)
			case_check(
				(struct release_case){ written, "", "", "", .is_refused = false });
		for (size_t k = 0; written && k < 2 && guards[i][k]; k++) {
			const char *rule = arena_printf(a, REFUNDS("%s"), guards[i][k]);

			case_check(
				(struct release_case){ written, "", "", rule, .is_refused = true });
			case_check((struct release_case){ "", "", "", rule, .is_refused = false });
		}
	}
}

static void only_a_decision_of_the_target_lifts_a_served_guard(void **state UNUSED)
{
#define ADMIN TAG("old", "scopes: [admin]")
#define WIDER ALL("scopes: [read]") ", " ADMIN
#define LIFTED ADMIN ", " TAG("new", "scopes: []")
#define OPENED ADMIN ", " TAG("new", "open: true")
#define TWO_CLAIMS                                                                                 \
	TAG("old", "claims: {tenant: [a], role: [admin]}") ", " TAG("new", "claims: {tenant: [b]}")
#define SCOPE(name) "x-apim-scopes: [" name "]"
#define TENANT "x-apim-claims: {tenant: [a]}"
#define OPEN "x-wso2-disable-security: true"
#define THEN_ALL(first, second) TAG("old", first) ", " ALL(second)
	static const struct release_case cases[] = {
		{ OLD_TAG, NEW_TAG,
			THEN_ALL("headers: {request: {remove: [X-A]}}",
				"headers: {request: {remove: [X-B]}}"),
			"", .is_refused = true },
		{ OLD_TAG, NEW_TAG,
			THEN_ALL("headers: {request: {set: {X-A: a}}}",
				"headers: {request: {set: {X-B: b}}}"),
			"", .is_refused = true },
		{ "", "", "", REFUNDS("headers: {request: {remove: [x-role]}}"), .is_refused = true,
			.old_root = "x-apim-headers: {request: {remove: [X-Role]}}" },
		{ OLD_TAG, NEW_TAG, WIDER, WIDER, .is_refused = true },
		{ OLD_TAG, NEW_TAG, WIDER, "", .is_refused = true },
		{ OLD_TAG, NEW_TAG, LIFTED, LIFTED, .is_refused = true },
		{ OLD_TAG, NEW_TAG, LIFTED, ADMIN, .is_refused = false },
		{ OLD_TAG, NEW_TAG, OPENED, OPENED, .is_refused = true },
		{ OLD_TAG, NEW_TAG, TWO_CLAIMS, "", .is_refused = true },
		{ OLD_TAG, NEW_TAG, ADMIN ", " REFUNDS("scopes: []"), ADMIN, .is_refused = false },
		{ OLD_TAG, NEW_TAG, ADMIN ", " REFUNDS("open: true"), ADMIN, .is_refused = false },
		{ OLD_TAG, SCOPE("admin"), ADMIN, "", .is_refused = false },
		{ OLD_TAG, SCOPE("read"), ADMIN, "", .is_refused = true },
		{ OLD_TAG, OPEN, ADMIN, "", .is_refused = true },
		{ "", OPEN, "", "", .is_refused = false },
		{ "", OPEN, "", REFUNDS("open: false"), .is_refused = true },
		{ SCOPE("admin"), SCOPE("other"), "", "", .is_refused = false },
		{ SCOPE("admin"), SCOPE("other"), "", REFUNDS("scopes: [test]"),
			.is_refused = false },
		{ SCOPE("admin"), SCOPE("read"), "", REFUNDS("scopes: [admin]"),
			.is_refused = true },
		{ TENANT, "", "", REFUNDS("claims: {stage: [test]}"), .is_refused = false },
		{ TENANT, "", REFUNDS("claims: {stage: [live]}"), "", .is_refused = false },
		{ "", "", "", REFUNDS("sourceRanges: {allow: [10.0.0.0/8]}"), .is_refused = true,
			.old_root = "x-apim-source-ranges: {allow: [10.0.0.0/8]}" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		case_check(cases[i]);
}

static void the_source_may_keep_a_guard_in_its_spec(void **state UNUSED)
{
	static const char *const moves[][2] = {
		{ "x-apim-source-ranges: {allow: [10.0.0.0/8]}",
			"sourceRanges: {allow: [9.0.0.0/8]}" },
		{ "x-apim-authorization: {url: \"http://a\"}",
			"authorization: {url: \"http://b\"}" },
		{ "x-apim-rate-limits: [slow]", "rateLimits: [slow]" },
		{ "x-apim-max-body-size: 1Ki", "maxBodySize: 1Ki" },
	};

	for (size_t i = 0; i < ARRAY_LEN(moves); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct release_case c = { .target = "", .source = "", .old_root = moves[i][0] };

		assert_int_equal(losses_of(a, c).n, 0);
		c.source_settings = moves[i][1];
		const struct vec messages = losses_of(a, c);

		if (messages.n != 1 || !strstr(messages.at[0], "set it in the target's spec"))
			fail_msg("%s is not missed", moves[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_guard_is_missed_and_no_other_setting),
		cmocka_unit_test(equal_rules_pass_and_one_added_rule_is_enough),
		cmocka_unit_test(only_a_rule_that_the_source_lacks_is_deliberate),
		cmocka_unit_test(a_rule_of_the_target_decides_only_the_entries_that_it_names),
		cmocka_unit_test(a_guard_that_the_source_lifts_is_not_missed),
		cmocka_unit_test(a_served_operation_keeps_each_guard_of_the_targets_rules),
		cmocka_unit_test(a_guard_may_leave_the_document_unless_the_source_keeps_it),
		cmocka_unit_test(only_a_decision_of_the_target_lifts_a_served_guard),
		cmocka_unit_test(the_source_may_keep_a_guard_in_its_spec),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
