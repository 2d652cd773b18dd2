/* `apictl rollback` with api-svc, which reconciles whenever the command pauses. */
#include "cli/apictl/cli/commands.h"
#include "compiler/guard/table.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define ORDERS "\"/orders/{id}\": {get: {}}"
#define REFUND ORDERS ", /refunds: {post: {operationId: new}}"
#define EXPORT ORDERS ", /orders/export: {get: {operationId: new}}"
#define RULE "{'operations':[{'match':'new','scopes':['admin']}]}"

static struct served *s;
static char output[1024];
static struct err err;

static void operator_runs(int ms UNUSED)
{
	sharing_step(s);
}

static bool roll_back_with(struct cli cli, struct args args)
{
	bool ok;

	memset(output, 0, sizeof(output));
	cli.arena = s->arena;
	cli.kube = memory_kube(&s->memory);
	cli.ns = "shop";
	cli.out = fmemopen(output, sizeof(output) - 1, "w");
	args.name = "store";
	args.timeout = 60;
	ok = rollback_run(&cli, &args, &err);
	(void)fclose(cli.out);
	return ok;
}

static bool roll_back(void)
{
	return roll_back_with((struct cli){ .pause = operator_runs }, (struct args){ 0 });
}

static const char *running(void)
{
	return json_get_str(served_status(s, "image"), "digest");
}

static const char *pinned(void)
{
	return json_str(json_path(served_get(s, KIND_API, "store"), "spec", "rollbackTo", NULL));
}

/* Rolls out a document with these paths, and returns the digest of its image. */
static const char *release(const char *paths, const char *spec)
{
	struct arena *a = s->arena;
	const char *document = arena_printf(
		a, "{openapi: 3.0.0, info: {title: t, version: v1}, paths: {%s}}", paths);

	served_put(s, "ConfigMap", "doc",
		arena_printf(a, "'data':{'a.yaml':%s}", json_text(a, json_string(a, document))));
	served_spec(s, spec);
	sharing_settle(s);
	served_says(s, "Ready", "True");
	return running();
}

static const char *first_release(struct arena *a, bool is_member)
{
	s = sharing_new(a);
	sharing_put_security(s, "login", SHARING_JWT("x"));
	served_spec(s,
		"{'basePath':'/t','backends':[{'url':'http://b.example'}],'security':['login']}");
	return release(ORDERS, is_member ? "{'sharedGateway':'team'}" : "{}");
}

static void assert_error(const char *text)
{
	if (!strstr(err.msg, text))
		fail_msg("\"%s\" lacks \"%s\"", err.msg, text);
	assert_string_equal(output, "");
}

static void a_release_that_adds_an_operation_and_its_rule_is_rolled_back(void **state UNUSED)
{
	for (int i = 0; i < 4; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *good = first_release(a, i % 2);

		if (i >= 2)
			sharing_put_policy(s, "{'overrides':{'maxBodySize':'1Mi'}}");
		release(REFUND, RULE);
		const char *bad_revision = json_str(served_status(s, "revision"));

		assert_true(roll_back());
		assert_non_null(strstr(output, "rolled back to"));
		assert_string_equal(running(), good);
		assert_string_not_equal(json_str(served_status(s, "revision")), bad_revision);
		served_says(s, "Ready", "True");
	}
}

static void a_refused_rollback_changes_nothing_however_often_it_runs(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, is_member);
		const char *bad = release(EXPORT, RULE);

		for (int run = 0; run < 2; run++) {
			assert_false(roll_back());
			assert_error("GET /t/orders/{id} would take calls of GET /t/orders/export");
			assert_error("optional: true");
			assert_null(pinned());
		}
		sharing_settle(s);
		served_says(s, "Ready", "True");
		assert_string_equal(running(), bad);
	}
}

static void no_rollback_takes_a_rule_of_access_from_some_of_its_operations(void **state UNUSED)
{
#define ADMIN ", /admin: {get: {tags: [admin]}}"
#define RANGES(match, range) "{'match':'" match "','sourceRanges':{'allow':['" range "']}}"
#define OFFICE RANGES("tag:admin", "10.0.0.0/8")
	static const struct {
		const char *paths;
		const char *rules;
		const char *bypassed; /* NULL if the rollback is safe */
	} cases[] = {
		{ "\"/orders/{id}\": {get: {tags: [admin]}}, /new: {get: {}}" ADMIN, OFFICE,
			"the source ranges of GET /t/orders/{id}" },
		{ ORDERS ADMIN ", /orders/export: {get: {tags: [admin]}}", OFFICE,
			"the source ranges of GET /t/orders/export" },
		{ EXPORT ADMIN, "{'match':'new','optional':true,'respond':{'status':410}}",
			"the setting respond of GET /t/orders/export" },
		{ ORDERS ADMIN ", /refunds: {get: {tags: [admin]}}", OFFICE, NULL },
		{ ORDERS ADMIN ", /orders/export: {get: {tags: [admin]}}",
			OFFICE "," RANGES("GET /orders/{id}", "0.0.0.0/0"), NULL },
	};

	for (size_t i = 0; i < 2 * ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, i % 2);
		const char *old = release(ORDERS ADMIN, "{}");

		release(cases[i / 2].paths,
			arena_printf(a, "{'operations':[%s]}", cases[i / 2].rules));
		assert_int_equal(roll_back(), !cases[i / 2].bypassed);
		assert_int_equal(str_eq(running(), old), !cases[i / 2].bypassed);
		if (cases[i / 2].bypassed)
			assert_error(cases[i / 2].bypassed);
	}
}

static void a_dry_run_finds_rules_that_do_not_fit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	first_release(a, false);
	release(EXPORT, RULE);
	assert_false(roll_back_with((struct cli){ .dry_run = true }, (struct args){ 0 }));
	assert_error("would take calls");
}

static void a_dry_run_judges_routes_and_prefixes_as_the_operator_does(void **state UNUSED)
{
	static const struct {
		const char *path; /* only in the earlier document */
		const char *spec;
		const char *error; /* NULL if the rollback is safe */
	} cases[] = {
		{ "/old", "{'routes':[{'path':'/old/*','open':true}]}",
			"covers the documented path /old" },
		{ "/old", "{'routes':[{'path':'/docs/*','open':true}]}", NULL },
		{ "/*", "{'operations':[{'match':'/orders/*','scopes':['a']}]}",
			"does not apply to the calls below it" },
		{ "/old", "{'operations':[{'match':'/orders/*','scopes':['a']}]}", NULL },
	};

	for (size_t i = 0; i < 2 * ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *error = cases[i / 2].error;

		first_release(a, i % 2);
		release(arena_printf(a, ORDERS ", \"%s\": {get: {}}", cases[i / 2].path), "{}");
		release(ORDERS, cases[i / 2].spec);
		assert_int_equal(
			roll_back_with((struct cli){ .dry_run = true }, (struct args){ 0 }),
			!error);
		if (error)
			assert_error(error);
		assert_int_equal(roll_back(), !error);
		if (error)
			assert_error(error);
	}
}

static void a_refused_second_step_keeps_the_first(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	first_release(a, false);
	const char *second = release(EXPORT, RULE);

	release(EXPORT ", /more: {get: {}}", "{}");
	assert_true(roll_back());
	assert_false(roll_back());
	assert_string_equal(pinned(), second);
}

static void a_refused_rollback_of_kubectl_is_not_replaced_by_a_newer_image(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *first = first_release(a, false);

	release(EXPORT, RULE);
	release(EXPORT ", /more: {get: {}}", "{}");
	served_spec(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
	sharing_settle(s);
	assert_false(roll_back());
	assert_string_equal(pinned(), first);
}

static void each_run_goes_further_back_and_the_first_undoes_a_refused_edit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *first = first_release(a, false);
	const char *second = release(REFUND, "{}");

	served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'paths: ['}");
	sharing_settle(s);
	assert_true(roll_back());
	assert_string_equal(pinned(), second);
	assert_non_null(strstr(output, "was already running"));
	assert_true(roll_back());
	assert_string_equal(running(), first);
	assert_false(roll_back());
	assert_error("has no former image");
}

static void a_rollback_that_is_not_served_in_time_fails(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *first = first_release(a, false);

	release(REFUND, "{}");
	assert_false(roll_back_with((struct cli){ .pause = NULL }, (struct args){ 0 }));
	assert_error("is not finished");
	assert_string_equal(pinned(), first);
}

static void pods_never_start(int ms UNUSED)
{
	served_reconcile_after(s, 60);
	served_put(s, "Deployment", "store",
		"'status':{'observedGeneration':1000,'conditions':[{'type':'Progressing','reason':'ProgressDeadlineExceeded'}]}");
}

static void an_image_that_does_not_start_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	first_release(a, false);
	release(REFUND, "{}");
	assert_false(roll_back_with((struct cli){ .pause = pods_never_start }, (struct args){ 0 }));
	assert_error("progress deadline");
	assert_null(pinned());
}

static bool end_rollback(void)
{
	return roll_back_with((struct cli){ .pause = operator_runs }, (struct args){ .end = true });
}

static void the_end_removes_the_field_and_waits_for_the_current_documents(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, is_member);
		const char *second = release(REFUND, "{}");

		assert_true(roll_back());
		assert_true(end_rollback());
		assert_null(pinned());
		assert_string_equal(running(), second);
		assert_true(roll_back());
		served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'paths: ['}");
		assert_false(end_rollback());
		assert_error("the current documents are not served (InvalidDefinition)");
	}
}

#define GUARDED_REFUND ORDERS ", /refunds: {post: {x-scope: refund}}"

/* The history of an earlier release has no groups either. */
static void a_rollback_keeps_the_groups_of_the_scopes_that_it_brings_back(void **state UNUSED)
{
	for (int has_groups = 0; has_groups < 2; has_groups++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, false);
		served_configure(s, "portal", "{'issuer':'i'}");
		release(GUARDED_REFUND,
			has_groups ? "{'portal':{'scopeGroups':{'refund':['finance']}}}" : "{}");
		release(ORDERS, "{'portal':null}");
		assert_true(roll_back());
		if (!has_groups) {
			served_spec(s, "{'portal':{'scopeGroups':{'refund':['finance']}}}");
			sharing_settle(s);
		}
		served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "[\"finance\"]");

		/* The groups that were set during a rollback also apply to the next one. */
		served_spec(s, "{'portal':null,'rollbackTo':null}");
		sharing_settle(s);
		served_assert_lacks(s, served_get(s, KIND_PORTAL_API, "store"), "finance");
		assert_true(roll_back());
		served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "[\"finance\"]");
	}
}

static void a_rollback_names_an_operation_that_needs_further_scopes(void **state UNUSED)
{
#define TWO_SCOPES(more) "/refunds: {post: {security: [login: [read, pay]]" more "}}"
	static const char *const newest[] = { TWO_SCOPES(", summary: b"),
		TWO_SCOPES(", x-wso2-scopes: any"),
		"/refunds: {post: {security: [login: [read], login: [pay]]}}" };

	for (size_t i = 0; i < ARRAY_LEN(newest); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, false);
		release(TWO_SCOPES(""), "{}");
		release(newest[i], "{}");
		assert_true(roll_back());
		assert_int_equal(
			strstr(output, "all listed scopes, for example at: POST /refunds") != NULL,
			i > 0);
	}
}

/* ---- operations that the newest image lacks ---- */

static void edit(const char *spec)
{
	served_spec(s, spec);
	sharing_settle(s);
	served_says(s, "Ready", "True");
}

static const char *rules(const char *list)
{
	return arena_printf(s->arena, "{'operations':[%s]}", list);
}

/* Fails unless the dry run and the rollback are refused, and returns the rule that they print. */
static const char *printed_rule(void)
{
	static const char before[] = "add the rule ";

	if (roll_back_with((struct cli){ .dry_run = true }, (struct args){ 0 }))
		fail_msg("not refused: %s", json_text(s->arena, served_status(s, "history")));
	assert_error("POST /t/refunds would come back without a guard");
	assert_false(roll_back());
	assert_error("POST /t/refunds would come back without a guard");
	assert_null(pinned());
	const char *rule = strstr(err.msg, before) + strlen(before);

	return arena_dupn(s->arena, rule, (size_t)(strstr(rule, " to the end") - rule));
}

static const struct {
	const char *guard;  /* as the rule prints it */
	const char *beside; /* further fields of the API's spec */
	const char *others; /* rules that both releases have */
} guard_samples[] = {
	{ .guard = "\"hidden\":true" },
	{ .guard = "\"open\":false", .others = "{'match':'*','open':true}," },
	{ .guard = "\"signIn\":true",
		.others = "{'match':'*','open':true},",
		.beside = ",'authorization':{'url':'http://login.example','protocol':'forward'}" },
	{ .guard = "\"identifyCallers\":true", .others = "{'match':'*','open':true}," },
	{ .guard = "\"scopes\":[\"admin\"]" },
	{ .guard = "\"scopes\":[\"admin\"]", .others = "{'match':'*','scopes':['read']}," },
	{ .guard = "\"security\":[\"staff\"]" },
	{ .guard = "\"sourceRanges\":{\"allow\":[\"10.0.0.0/8\"]}" },
	{ .guard = "\"respond\":{\"status\":410}" },
	{ .guard = "\"headers\":{\"request\":{\"remove\":[\"X-Role\"]}}" },
	{ .guard = "\"claims\":{\"team\":[\"hr\"]}" },
	{ .guard = "\"tool\":{\"enabled\":false}", .beside = ",'mcp':{'enabled':true}" },
	{ .guard = "\"cors\":{\"allowOrigins\":[\"https://a.example\"]}",
		.beside = ",'tokenFrom':{'cookie':'token'},"
			  "'cors':{'allowOrigins':['https://b.example'],'allowCredentials':true}" },
	{ .guard = "\"rateLimits\":[\"10kPerMin\"]" },
	{ .guard = "\"maxBodySize\":\"1Ki\"" },
	{ .guard = "\"validation\":{\"requests\":\"enforce\"}" },
};

static void guard_sample_check(struct arena *a, size_t i, bool is_member, bool is_rule_first)
{
	const char *guard = guard_samples[i].guard;
	const char *others = guard_samples[i].others ? guard_samples[i].others : "";
	const char *remaining = arena_dupn(a, others, *others ? strlen(others) - 1 : 0);

	first_release(a, is_member);
	sharing_put_security(s, "staff", SHARING_JWT("y"));
	const char *old = release(ORDERS
		", /refunds: {post: {operationId: new, x-apim-tool: {enabled: true}}}",
		arena_printf(a, "{'operations':[%s{'match':'new',%s,'timeoutSeconds':5}]%s}",
			others, guard, guard_samples[i].beside ? guard_samples[i].beside : ""));

	if (is_rule_first)
		edit(rules(remaining));
	release(ORDERS, rules(remaining));
	const char *rule = printed_rule();

	assert_string_equal(
		rule, arena_printf(a, "{\"match\":\"POST /refunds\",\"optional\":true,%s}", guard));
	edit(rules(arena_printf(a, "%s%s", others, rule)));
	assert_true(roll_back());
	assert_string_equal(running(), old);
	/* A rollback that has begun is not refused afterwards. */
	edit(rules(remaining));
}

static void a_restored_operation_needs_each_of_its_guards(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(guard_samples); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		guard_sample_check(a, i, i / 2 % 2, i % 2);
	}
}

static void each_field_of_the_table_of_guards_has_a_sample(void **state UNUSED)
{
	for (size_t row = 0; guard_at(row); row++) {
		const char *field = guard_at(row)->field;
		size_t i = 0;

		while (field && i < ARRAY_LEN(guard_samples) &&
			!str_starts(guard_samples[i].guard + 1, field))
			i++;
		if (i == ARRAY_LEN(guard_samples))
			fail_msg("add the field %s to guard_samples", field);
	}
}

static void only_a_lost_guard_refuses_a_rollback(void **state UNUSED)
{
#define SCOPE "{'match':'new','scopes':['admin']}"
	static const char *const cases[][2] = {
		/* the earlier rules, and the spec of the release without their operation */
		{ "{'match':'new','open':true,'timeoutSeconds':5}", "{'operations':[]}" },
		{ "{'match':'*','scopes':['read']},{'match':'new','scopes':[]}",
			"{'operations':[]}" },
		{ "{'match':'GET /orders/{id}','scopes':['admin']}", "{'operations':[]}" },
		{ SCOPE, "{'operations':[{'match':'new','optional':true,'scopes':['admin']}]}" },
		{ SCOPE, "{'operations':[{'match':'POST /refunds','optional':true,'scopes':[]}]}" },
		{ SCOPE, "{'operations':[{'match':'*','scopes':['other']}]}" },
		{ SCOPE, "{'operations':[{'match':'new','optional':true,'hidden':true}]}" },
		{ "{'match':'new','maxBodySize':'1Ki'}", "{'operations':[],'maxBodySize':'1Ki'}" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, false);
		release(REFUND, rules(cases[i][0]));
		release(ORDERS, cases[i][1]);
		if (!roll_back())
			fail_msg("case %zu: %s", i, err.msg);
		assert_null(strstr(output, "warning"));
		assert_non_null(strstr(output, "routes and settings are not rolled back"));
	}
}

static void a_new_rule_lifts_only_the_entries_that_it_names(void **state UNUSED)
{
#define LEVEL "{'match':'*','claims':{'level':['high']}}"
	AUTO(arena_auto) struct arena *a = arena_new();

	first_release(a, false);
	release(REFUND, rules("{'match':'new','claims':{'team':['hr']}}"));
	release(ORDERS, rules(LEVEL));
	assert_non_null(
		strstr(printed_rule(), "\"claims\":{\"level\":[\"high\"],\"team\":[\"hr\"]}"));
	edit(rules(LEVEL ",{'match':'POST /refunds','optional':true,'claims':{}}"));
	assert_true(roll_back());
}

static void the_printed_rule_combines_those_of_tags_prefixes_and_the_operation(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	first_release(a, false);
	release(ORDERS ", /refunds: {post: {operationId: new, tags: [money]}}",
		rules("{'match':'tag:money','claims':{'team':['hr']}},"
		      "{'match':'/refunds/*','scopes':['admin']},"
		      "{'match':'new','claims':{'team':['hr'],'level':['high']}}"));
	release(ORDERS, rules(""));
	assert_string_equal(printed_rule(),
		"{\"match\":\"POST /refunds\",\"optional\":true,\"scopes\":[\"admin\"],"
		"\"claims\":{\"team\":[\"hr\"],\"level\":[\"high\"]}}");
}

static void a_restored_scope_keeps_its_groups_in_any_order_of_the_files(void **state UNUSED)
{
	static const char without[] = "{'operations':[],'portal':null}";

	for (int is_api_first = 0; is_api_first < 2; is_api_first++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, false);
		served_configure(s, "portal", "{'issuer':'i'}");
		release(REFUND, "{'operations':[" SCOPE
				"],'portal':{'scopeGroups':{'admin':['finance']}}}");
		if (is_api_first)
			edit(without);
		release(ORDERS, without);
		edit(rules(printed_rule()));
		assert_true(roll_back());
		served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "[\"finance\"]");
	}
}

static void an_entry_without_a_record_needs_a_rule_for_each_restored_operation(void **state UNUSED)
{
	static const char refusal[] = "POST /t/refunds: would come back";
	static const char *const others[] = { "", "{'match':'*','scopes':['read']}" };

	for (size_t i = 0; i < ARRAY_LEN(others); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct json *history = json_array(a);

		first_release(a, i % 2);
		const char *old = release(REFUND, RULE);

		release(ORDERS, rules(others[i]));
		json_foreach (entry, served_status(s, "history")) {
			struct json *copy = json_dup(a, entry);

			json_remove(copy, "guards");
			json_add(history, copy);
		}
		served_put(s, "API", "store",
			arena_printf(a, "'status':{'history':%s}", json_text(a, history)));
		assert_false(roll_back_with((struct cli){ .dry_run = true }, (struct args){ 0 }));
		assert_error(refusal);
		assert_false(roll_back());
		assert_error(refusal);
		edit(rules(i % 2 ? "{'match':'new','optional':true,'scopes':['admin']}"
				 : "{'match':'POST /refunds','optional':true,'hidden':false}"));
		assert_true(roll_back());
		/* A rollback that has begun is not refused afterwards. */
		edit(rules(""));
		assert_string_equal(running(), old);
	}
}

static void a_rollback_is_checked_even_if_the_newest_documents_are_lost(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	first_release(a, false);
	release(REFUND, RULE);
	release(ORDERS, rules(""));
	memory_delete(&s->memory, KIND_CONFIG_MAP, "shop",
		json_str(json_first(
			json_get(json_first(served_status(s, "history")), "documents"))));
	assert_non_null(strstr(printed_rule(), "admin"));
}

/* ---- operations that the earlier image leaves to a route ---- */

#define REST "{'path':'/*','undocumented':true}"

/* Rolls out a guarded operation beside the route, after a document without it, or after none. */
static const char *partial_release(struct arena *a, bool had_document)
{
	first_release(a, false);
	const char *old = release(ORDERS,
		arena_printf(a,
			"{%s'basePath':'/t','backends':[{'url':'http://t'}],'routes':[" REST "]}",
			had_document ? "" : "'definition':null,"));

	release(GUARDED_REFUND, "{'definition':{'configmapName':'doc'}}");
	return old;
}

static void a_rollback_leaves_no_guarded_operation_to_a_route(void **state UNUSED)
{
	static const char *const remedies[] = {
		"{'routes':[" REST
		",{'path':'/refunds/*','undocumented':true,'scopes':['refund']}]}",
		"{'operations':[{'match':'POST /refunds','optional':true,'scopes':[]}]}",
	};

	for (size_t i = 0; i < 2 * ARRAY_LEN(remedies); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *old = partial_release(a, i % 2);

		assert_false(roll_back_with((struct cli){ .dry_run = true }, (struct args){ 0 }));
		assert_error("POST /refunds: is no longer documented");
		assert_false(roll_back());
		assert_error("POST /refunds: is no longer documented");
		assert_null(pinned());
		edit(remedies[i / 2]);
		if (!roll_back())
			fail_msg("case %zu: %s", i, err.msg);
		assert_string_equal(running(), old);
		/* A rollback that has begun is not refused afterwards. */
		edit("{'routes':[" REST "],'operations':null}");
	}
}

static void a_rollback_is_refused_if_the_documents_to_compare_are_lost(void **state UNUSED)
{
	static const char *const specs[] = { "{'routes':[" REST "]}",
		"{'operations':[{'match':'new','optional':true,'scopes':['admin']}]}", "{}" };

	for (size_t i = 0; i < 2 * ARRAY_LEN(specs); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, false);
		const char *bad = release(GUARDED_REFUND, specs[i / 2]);
		const char *saved = json_str(
			json_first(json_get(json_first(served_status(s, "history")), "documents")));

		if (i % 2)
			memory_delete(&s->memory, KIND_CONFIG_MAP, "shop", saved);
		else
			served_put(s, "ConfigMap", saved, "'binaryData':{'openapi.gz':'H4sI'}");
		/* Without rules and routes, there is nothing to compare. */
		if (str_eq(specs[i / 2], "{}")) {
			assert_true(roll_back());
			continue;
		}
		assert_false(roll_back_with((struct cli){ .dry_run = true }, (struct args){ 0 }));
		assert_error("apply the earlier documents as an edit");
		assert_false(roll_back());
		assert_error("apply the earlier documents as an edit");
		assert_string_equal(running(), bad);
	}
}

static void rolled_back_is_true_only_while_that_image_serves(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *pin =
			arena_printf(a, "{'rollbackTo':'%s'}", first_release(a, is_member));

		release(EXPORT, RULE);
		served_spec(s, pin);
		sharing_settle(s);
		served_says(s, "Accepted", "False");
		served_says(s, "RolledBack", "absent");
		sharing_hold_rollouts(true);
		sharing_block_reports(true);
		served_spec(s, "{'operations':null}");
		sharing_step(s);
		served_says(s, "Accepted", "True");
		served_says(s, "RolledBack", "absent");
		sharing_hold_rollouts(false);
		sharing_block_reports(false);
		sharing_settle(s);
		served_says(s, "RolledBack", "True");
		served_spec(s, SHARING_TYPO);
		sharing_settle(s);
		served_says(s, "Accepted", "False");
		served_says(s, "RolledBack", "True");
	}
}

static void a_rollback_opens_no_hidden_or_secured_operation(void **state UNUSED)
{
	static const char *const cases[][2] = {
		/* the spec of the release that adds the operation, and what the route lacks */
		{ "{'routes':[{'path':'/*','undocumented':true,'open':true}]}",
			"lacks the credentials" },
		{ "{'routes':[" REST
		  "],'operations':[{'match':'new','optional':true,'hidden':true}]}",
			"lacks the setting hidden" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		first_release(a, i % 2);
		release(REFUND, cases[i][0]);
		assert_false(roll_back());
		assert_error(cases[i][1]);
		assert_null(pinned());
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_release_that_adds_an_operation_and_its_rule_is_rolled_back),
		cmocka_unit_test(a_refused_rollback_changes_nothing_however_often_it_runs),
		cmocka_unit_test(no_rollback_takes_a_rule_of_access_from_some_of_its_operations),
		cmocka_unit_test(a_rollback_keeps_the_groups_of_the_scopes_that_it_brings_back),
		cmocka_unit_test(a_restored_operation_needs_each_of_its_guards),
		cmocka_unit_test(each_field_of_the_table_of_guards_has_a_sample),
		cmocka_unit_test(only_a_lost_guard_refuses_a_rollback),
		cmocka_unit_test(a_new_rule_lifts_only_the_entries_that_it_names),
		cmocka_unit_test(
			the_printed_rule_combines_those_of_tags_prefixes_and_the_operation),
		cmocka_unit_test(a_restored_scope_keeps_its_groups_in_any_order_of_the_files),
		cmocka_unit_test(
			an_entry_without_a_record_needs_a_rule_for_each_restored_operation),
		cmocka_unit_test(a_rollback_names_an_operation_that_needs_further_scopes),
		cmocka_unit_test(a_rollback_is_checked_even_if_the_newest_documents_are_lost),
		cmocka_unit_test(a_rollback_leaves_no_guarded_operation_to_a_route),
		cmocka_unit_test(a_rollback_is_refused_if_the_documents_to_compare_are_lost),
		cmocka_unit_test(rolled_back_is_true_only_while_that_image_serves),
		cmocka_unit_test(a_rollback_opens_no_hidden_or_secured_operation),
		cmocka_unit_test(a_dry_run_finds_rules_that_do_not_fit),
		cmocka_unit_test(a_dry_run_judges_routes_and_prefixes_as_the_operator_does),
		cmocka_unit_test(a_refused_second_step_keeps_the_first),
		cmocka_unit_test(a_refused_rollback_of_kubectl_is_not_replaced_by_a_newer_image),
		cmocka_unit_test(each_run_goes_further_back_and_the_first_undoes_a_refused_edit),
		cmocka_unit_test(a_rollback_that_is_not_served_in_time_fails),
		cmocka_unit_test(an_image_that_does_not_start_is_refused),
		cmocka_unit_test(the_end_removes_the_field_and_waits_for_the_current_documents),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
