/* `apictl promote` between two clusters in memory. The target's operator reconciles after each
 * write of the command, so it sees every intermediate state. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/release/promote.h"
#include "cli/apictl/release/promotion.h"
#include "lib/api/api.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/yaml/yaml.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define HOOKED "x-apim-request-hook: a.lua"
#define OVERLAY                                                                                    \
	"'data':{'o.yaml':'{overlay: 1.0.0, info: {title: o, version: v1}, "                       \
	"actions: [{target: $.info, update: {title: changed}}]}'}"

static struct served *s; /* the target */
static struct kube_ops plain;
static const char *rejection; /* the first one that the target's status has shown */
static char output[4096];
static char losses[4096]; /* what the last promotion has printed to standard error */
static struct err err;

static void operator_runs(int ms UNUSED)
{
	static const char *const failures[][2] = { { "Accepted", "False" },
		{ "ResolvedRefs", "False" }, { "Stalled", "True" } };

	sharing_step(s);
	for (size_t i = 0; i < ARRAY_LEN(failures) && !rejection; i++) {
		const struct json *c =
			status_condition(served_get(s, KIND_API, "store"), failures[i][0]);

		if (str_eq(json_get_str(c, "status"), failures[i][1]) &&
			!str_eq(json_get_str(c, "reason"), "RolledBack"))
			rejection = json_get_str(c, "message");
	}
}

static bool apply_and_reconcile(
	void *self, struct arena *a, struct kube_apply *applies, size_t n, struct err *e)
{
	const bool ok = plain.apply(self, a, applies, n, e);

	operator_runs(0);
	return ok;
}

static bool create_and_reconcile(void *self, struct arena *a, const struct json *body,
	const char *manager, const struct json **ret, struct err *e)
{
	const bool ok = plain.create(self, a, body, manager, ret, e);

	operator_runs(0);
	return ok;
}

static struct cli cli_open(void)
{
	struct cli cli = { .arena = s->arena, .ns = "shop", .pause = operator_runs };

	memset(output, 0, sizeof(output));
	rejection = NULL;
	cli.kube = plain = memory_kube(&s->memory);
	cli.kube.apply = apply_and_reconcile;
	cli.kube.create = create_and_reconcile;
	cli.out = fmemopen(output, sizeof(output) - 1, "w");
	return cli;
}

static bool promote_with(struct served *from, struct args args)
{
	struct cli source = { .arena = s->arena, .kube = memory_kube(&from->memory), .ns = "shop" };
	struct cli target = cli_open();

	FILE *const real_stderr = stderr;

	args.name = "store";
	memset(losses, 0, sizeof(losses));
	stderr = fmemopen(losses, sizeof(losses) - 1, "w");
	const bool ok = promote_between(&source, &target, &args, &err);

	(void)fclose(stderr);
	stderr = real_stderr;
	(void)fclose(target.out);
	return ok;
}

static void promote(struct served *from)
{
	if (!promote_with(from, (struct args){ .timeout = 60 }))
		fail_msg("%s%s", losses, err.msg);
	if (rejection)
		fail_msg("the status showed: %s", rejection);
	served_says(s, "Ready", "True");
	served_says(s, "Stalled", "absent");
}

static void assert_refused(struct served *from, const char *text)
{
	assert_false(promote_with(from, (struct args){ .timeout = 60 }));
	if (!strstr(err.msg, text))
		fail_msg("\"%s\" lacks \"%s\"", err.msg, text);
}

static void run(command_fn *command, struct args args)
{
	struct cli cli = cli_open();

	args.name = "store";
	args.timeout = 60;
	const bool ok = command(&cli, &args, &err);

	(void)fclose(cli.out);
	if (!ok)
		fail_msg("%s", err.msg);
}

/* Returns a cluster that serves this version. Create all of them before the target. */
static struct served *staging(struct arena *a, const char *version, const char *spec)
{
	struct served *from = sharing_new(a);

	served_configure(from, "controller-config", "{'dockerRegistry':'http://reg:5000/test'}");
	served_put(from, "ConfigMap", "hooks",
		arena_printf(a, "'data':{'a.lua':'local %s = 1'}", version));
	served_put(from, "ConfigMap", "overlay", OVERLAY);
	served_document(from, version, strstr(spec, "hooks") ? HOOKED : "");
	served_spec(from, spec);
	sharing_settle(from);
	served_says(from, "Ready", "True");
	return from;
}

static void production(struct arena *a, const char *spec)
{
	s = sharing_new(a);
	served_document(s, "v0", "");
	served_spec(s, spec);
	sharing_settle(s);
}

static const struct json *spec_of(struct served *cluster)
{
	return json_get(served_get(cluster, KIND_API, "store"), "spec");
}

static const char *digest_of(struct served *cluster)
{
	return api_image_digest(served_status(cluster, "image"));
}

static void assert_runs(struct served *from)
{
	assert_string_equal(digest_of(s), digest_of(from));
	served_assert_has(s, served_template(s), "reg:5000/test/");
	served_assert_has(s, served_template(s), digest_of(from));
}

static void assert_same_entries(struct served *from, const char *source, const char *target)
{
	assert_true(json_equal(json_get(served_get(from, KIND_CONFIG_MAP, source), "data"),
		json_get(served_get(s, KIND_CONFIG_MAP, target), "data")));
}

static size_t copies_count(void)
{
	size_t n = 0;

	vec_foreach (const struct slot *, x, &s->memory.store.slots[KIND_CONFIG_MAP])
		n += x->json && promotion_is_copy(x->ref.name);
	return n;
}

static void a_promotion_moves_the_release_but_no_setting(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1",
		"{'definition':{'hooks':['hooks'],'overlays':['overlay']},'basePath':'/test'}");
	struct served *v2 = staging(a, "v2", "{}");

	production(a, "{'basePath':'/live'}");
	promote(v1);
	assert_runs(v1);
	assert_same_entries(v1, "doc", "doc");
	assert_same_entries(v1, "hooks", "hooks");
	assert_same_entries(v1, "overlay", "overlay");
	assert_true(json_equal(
		json_get(spec_of(s), "definition"), json_get(spec_of(v1), "definition")));
	assert_string_equal(json_get_str(spec_of(s), "basePath"), "/live");
	assert_int_equal(copies_count(), 0);
	/* The gateway was rolled out once for its own image, and once for the promoted one. */
	assert_int_equal(meta_generation(served_get(s, KIND_DEPLOYMENT, "store")), 2);
	promote(v2);
	assert_runs(v2);
	served_assert_lacks(s, spec_of(s), "hooks");
	promote(v1);
	assert_runs(v1);
}

static void promoting_again_writes_nothing(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", "{}");

	production(a, "{}");
	promote(v1);
	sharing_settle(s);
	const unsigned int writes = s->memory.writes;

	promote(v1);
	assert_int_equal(s->memory.writes, writes);
}

static void promoted_images_are_rolled_back(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", "{}"), *v2 = staging(a, "v2", "{}");
	struct served *v3 = staging(a, "v3", "{}");

	production(a, "{}");
	const char *own = digest_of(s);

	promote(v1);
	promote(v2);
	served_says(s, "RolledBack", "absent");
	run(history_run, (struct args){ 0 });
	assert_non_null(strstr(output, arena_printf(a, "%.19s   yes", digest_of(v2))));
	assert_int_equal(json_len(served_status(s, "history")), 3);
	run(rollback_run, (struct args){ 0 });
	assert_runs(v1);
	served_says(s, "RolledBack", "apictl rollback store -n shop --end");
	run(rollback_run, (struct args){ 0 });
	assert_string_equal(digest_of(s), own);
	run(rollback_run, (struct args){ .end = true });
	assert_runs(v2);
	run(rollback_run, (struct args){ 0 });
	promote(v3);
	assert_runs(v3);
	assert_null(json_get(spec_of(s), "rollbackTo"));
	served_says(s, "RolledBack", "absent");
}

/* As the manual's pipeline does, if its smoke test fails in each run. */
static void a_repeated_job_returns_to_the_image_that_it_found(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *good = staging(a, "v1", "{}"), *bad = staging(a, "v2", "{}");
	struct served *const jobs[] = { good, bad, bad, good };

	production(a, "{}");
	promote(good);
	for (size_t i = 0; i < ARRAY_LEN(jobs); i++) {
		const char *pinned = json_get_str(spec_of(s), "rollbackTo");
		const char *newest =
			json_get_str(json_first(served_status(s, "history")), "digest");

		promote(jobs[i]);
		run(rollback_run, (struct args){ .to = pinned ? pinned : newest });
		assert_runs(good);
	}
}

static void an_image_that_the_target_has_built_too_is_no_rollback(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v0 = staging(a, "v0", "{}"), *v1 = staging(a, "v1", "{}");

	production(a, "{}");
	served_configure(s, "controller-config", "{'dockerRegistry':'http://reg:5000/test'}");
	sharing_settle(s);
	assert_runs(v0);
	promote(v1);
	promote(v0);
	served_says(s, "RolledBack", "absent");
	run(rollback_run, (struct args){ 0 });
	assert_runs(v1);
}

static void the_target_keeps_the_names_of_its_config_maps(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", "{}");

	production(a, "{}");
	served_put(s, "ConfigMap", "live",
		arena_printf(a, "'data':{'old.yaml':%s}",
			json_text(a, json_string(a, served_text(s, "v0", "")))));
	served_spec(s, "{'definition':{'configmapName':'live'}}");
	sharing_settle(s);
	promote(v1);
	served_assert_has(s, spec_of(s), "\"configmapName\":\"live\"");
	assert_same_entries(v1, "doc", "live");
}

static void a_config_map_that_is_not_the_apis_alone_is_unchanged(void **state UNUSED)
{
	for (int obstacle = 0; obstacle < 3; obstacle++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *v1 = staging(a, "v1", "{'definition':{'hooks':['hooks']}}");
		struct served *v2 = staging(a, "v2", "{'definition':{'hooks':['hooks']}}");
		const char *name = obstacle == 0 ? "hooks" : "doc";

		production(a, "{}");
		if (obstacle == 0)
			served_put(s, "ConfigMap", "hooks", "'data':{'of':'another program'}");
		else if (obstacle == 1)
			served_put(s, "ConfigMap", "doc", "'immutable':true");
		else
			sharing_add_member(s, "neighbour", "/n");
		sharing_settle(s);
		const struct json *before = served_get(s, KIND_CONFIG_MAP, name);

		promote(v1);
		promote(v2);
		assert_runs(v2);
		assert_true(json_equal(before, served_get(s, KIND_CONFIG_MAP, name)));
		assert_int_equal(copies_count(), 1);
		assert_non_null(strstr(output, "stands in for"));
	}
}

static void a_member_is_promoted_without_a_pin(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", "{'definition':{'hooks':['hooks']}}");

	production(a, "{'sharedGateway':'team'}");
	promote(v1);
	assert_null(json_get(spec_of(s), "image"));
	assert_string_equal(json_get_str(served_status(s, "image"), "version"), "v1");
	assert_same_entries(v1, "hooks", "hooks");
}

static void a_member_and_an_api_with_only_routes_can_be_the_source(void **state UNUSED)
{
#define ROUTES "'backends':[{'url':'http://products'}],'routes':[{'path':'/r/*','open':true}]"
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *member = staging(a, "v1", "{'sharedGateway':'team'}");
	struct served *routes = staging(a, "v1", "{'definition':null,'basePath':'/t'," ROUTES "}");

	production(a, "{'basePath':'/t'," ROUTES "}");
	promote(member);
	assert_runs(member);
	promote(routes);
	assert_runs(routes);
}

static void an_unfit_target_is_refused_before_any_write(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "{'definition':{'configmapName':null,'fromService':'products'}}",
			"promote that service's image instead" },
		{ SHARING_TYPO, "\"typo\" matches no operation" },
		{ NULL, "apply the API's manifest there first" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *v1 = staging(a, "v1", "{}");

		production(a, cases[i][0] ? cases[i][0] : "{}");
		if (!cases[i][0])
			memory_delete(&s->memory, KIND_API, "shop", "store");
		const unsigned int writes = s->memory.writes;

		assert_refused(v1, cases[i][1]);
		assert_int_equal(s->memory.writes, writes);
	}
}

static void a_tier_that_the_target_lacks_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", "{}");
	const char *limits =
		"'data':{'policies.yaml':'resourcePolicies: [silver: {count: 5, unitTime: 1, timeUnit: min}]'}";

	served_put(v1, "ConfigMap", "policy-configmap", limits);
	served_document(v1, "v1", "x-wso2-throttling-tier: silver");
	sharing_settle(v1);
	production(a, "{}");
	assert_refused(v1, "there is no RateLimiting silver");
	served_put(s, "ConfigMap", "policy-configmap", limits);
	promote(v1);
}

static void only_what_the_source_serves_is_promoted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *edited = staging(a, "v1", "{}");
	struct served *unknown = staging(a, "v1", "{'image':'reg:5000/test/store:latest'}");

	production(a, "{}");
	served_document(edited, "v2", "");
	assert_refused(edited, "has not seen the last change of ConfigMap");
	assert_refused(unknown, "has no digest");
}

static void a_release_that_the_operator_refuses_is_undone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", "{'definition':{'hooks':['hooks']}}");

	production(a, "{}");
	served_configure(
		s, "controller-config", "{'tenantIsolation':'true','imagesWithCredentials':'own'}");
	sharing_settle(s);
	const struct json *spec = spec_of(s), *document = served_get(s, KIND_CONFIG_MAP, "doc");

	assert_refused(v1, "is refused, and was undone (RefNotPermitted)");
	assert_true(json_equal(spec, spec_of(s)));
	served_assert_lacks(s, json_get(served_get(s, KIND_API, "store"), "metadata"), "promoted");
	assert_true(json_equal(document, served_get(s, KIND_CONFIG_MAP, "doc")));
	assert_int_equal(copies_count(), 0);
	sharing_settle(s);
	served_says(s, "Ready", "True");
}

static void a_later_run_does_not_claim_to_undo_a_refused_promotion(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", "{}");

	production(a, "{}");
	sharing_hold_rollouts(true);
	assert_false(promote_with(v1, (struct args){ .timeout = 0 }));
	sharing_hold_rollouts(false);
	served_configure(
		s, "controller-config", "{'tenantIsolation':'true','imagesWithCredentials':'own'}");
	sharing_settle(s);
	assert_refused(v1, "an earlier run began it");
	assert_null(strstr(err.msg, "was undone"));
}

static void the_next_run_finishes_a_promotion_that_timed_out(void **state UNUSED)
{
	for (int is_newer = 0; is_newer < 2; is_newer++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *v1 = staging(a, "v1", "{}");
		struct served *next = is_newer ? staging(a, "v2", "{}") : v1;

		production(a, "{}");
		sharing_hold_rollouts(true);
		assert_false(promote_with(v1, (struct args){ .timeout = 0 }));
		assert_non_null(strstr(err.msg, "run the command again"));
		sharing_hold_rollouts(false);
		promote(next);
		assert_runs(next);
		served_assert_has(s, spec_of(s), "\"configmapName\":\"doc\"");
		assert_int_equal(copies_count(), 0);
	}
}

static void a_dry_run_prints_objects_that_promote_when_they_are_applied(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", "{'definition':{'hooks':['hooks']}}");

	production(a, "{'basePath':'/live'}");
	const unsigned int writes = s->memory.writes;

	assert_true(promote_with(v1, (struct args){ .dry_run = true }));
	assert_int_equal(s->memory.writes, writes);
	assert_null(strstr(output, "resourceVersion"));
	assert_non_null(strstr(output, "basePath: /live"));
	json_foreach (object, yaml_parse_all(a, output, strlen(output), &err))
		memory_put(&s->memory, json_text(a, object));
	sharing_settle(s);
	served_says(s, "Ready", "True");
	assert_runs(v1);
}

/* Fails unless the promotion and its dry run are refused with this loss, and write nothing. */
static void assert_loses(struct served *from, bool may_replace, const char *text)
{
	const unsigned int writes = s->memory.writes;

	for (int is_dry = 0; is_dry < 2; is_dry++) {
		assert_false(promote_with(from,
			(struct args){ .timeout = 60, .dry_run = is_dry, .replace = may_replace }));
		if (!strstr(losses, text))
			fail_msg("\"%s%s\" lacks \"%s\"", losses, err.msg, text);
		assert_string_equal(output, "");
	}
	assert_int_equal(s->memory.writes, writes);
}

static void orders_document_put(struct served *cluster, const char *url, const char *more_paths)
{
	struct arena *a = cluster->arena;
	const char *text = arena_printf(a,
		"{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"x-wso2-production-endpoints: {urls: [\"%s\"]}, paths: {/orders: {get: {}}, %s}}",
		url, more_paths);

	served_put(cluster, "ConfigMap", "doc",
		arena_printf(a, "'data':{'a.yaml':%s}", json_text(a, json_string(a, text))));
}

#define REFUNDS "/refunds: {post: {}}"
#define URL "http://orders"

static struct served *orders_serve(
	struct arena *a, const char *url, const char *more_paths, const char *spec)
{
	struct served *cluster = sharing_new(a);

	sharing_put_security(cluster, "login", SHARING_JWT("nobody"));
	served_spec(cluster, "{'security':['login']}");
	served_spec(cluster, spec);
	orders_document_put(cluster, url, more_paths);
	sharing_settle(cluster);
	served_says(cluster, "Ready", "True");
	return cluster;
}

#define ADMIN "{'match':'POST /refunds','optional':true,'scopes':['admin']}"
#define RULES(rules) "{'operations':[" rules "]}"

static void a_new_operation_needs_its_guard_until_the_target_has_the_rule(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested = orders_serve(a, URL, REFUNDS, RULES(ADMIN));

	s = orders_serve(a, URL, "", "{}");
	assert_loses(tested, true,
		"{\"match\":\"POST /refunds\",\"optional\":true,\"scopes\":[\"admin\"]}");
	served_spec(s, RULES(ADMIN));
	sharing_settle(s);
	promote(tested);
}

static void an_operation_of_a_refused_edit_is_still_new(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *first = orders_serve(a, URL, "/a: {get: {}}", "{}");
	struct served *second = orders_serve(a, URL, REFUNDS, RULES(ADMIN));

	s = orders_serve(a, URL, "", "{}");
	promote(first);
	orders_document_put(s, URL, REFUNDS);
	sharing_settle(s);
	served_says(s, "Ready", "False");
	assert_loses(second, false, "POST /t/refunds is new");
}

static void an_operation_that_a_rollback_has_removed_is_new_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested = orders_serve(a, URL, REFUNDS, RULES(ADMIN));

	s = orders_serve(a, URL, "", RULES(ADMIN));
	promote(tested);
	run(rollback_run, (struct args){ 0 });
	served_spec(s, "{'operations':null}");
	sharing_settle(s);
	assert_loses(tested, false, "POST /t/refunds is new");
}

static void a_served_operation_may_have_other_guards_in_the_source(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested = orders_serve(
		a, URL, REFUNDS, RULES("{'match':'GET /orders','scopes':['testers']}"));

	s = orders_serve(a, URL, "", "{}");
	promote(tested);
}

static void a_served_operation_keeps_its_scope_when_its_tag_changes(void **state UNUSED)
{
#define TAG(tag) "{'match':'tag:" tag "','optional':true,'scopes':['admin']}"
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested =
		orders_serve(a, URL, "/refunds: {post: {tags: [finance]}}", RULES(TAG("finance")));

	s = orders_serve(a, URL, "/refunds: {post: {tags: [admin]}}", RULES(TAG("admin")));
	assert_loses(tested, true,
		"{\"match\":\"POST /refunds\",\"optional\":true,\"scopes\":[\"admin\"]}");
	served_spec(s, RULES(TAG("admin") "," ADMIN));
	sharing_settle(s);
	promote(tested);
}

static void a_guarded_operation_is_not_left_to_a_route(void **state UNUSED)
{
#define REST                                                                                       \
	"{'backends':[{'url':'http://own/'}],'routes':[{'path':'/*','undocumented':true}],"        \
	"'operations':[{'match':'tag:admin','optional':true,'scopes':['admin']}]}"
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested = orders_serve(a, URL, "", REST);

	s = orders_serve(a, URL, "/refunds: {post: {tags: [admin]}}", REST);
	assert_loses(tested, true, "POST /refunds: is no longer documented");
}

/* Promotes with --replace, which must name what it accepts. */
static void replace(struct served *from, const char *text)
{
	if (!promote_with(from, (struct args){ .timeout = 60, .replace = true }))
		fail_msg("%s%s", losses, err.msg);
	if (!strstr(losses, "accepted with --replace: ") || !strstr(losses, text))
		fail_msg("\"%s\" does not accept \"%s\"", losses, text);
}

static void document_replace(struct served *cluster, const char *old, const char *fresh)
{
	struct arena *a = cluster->arena;
	const char *text = json_str(
		json_path(served_get(cluster, KIND_CONFIG_MAP, "doc"), "data", "a.yaml", NULL));
	const char *at = strstr(text, old);

	text = arena_printf(a, "%.*s%s%s", (int)(at - text), text, fresh, at + strlen(old));
	served_put(cluster, "ConfigMap", "doc",
		arena_printf(a, "'data':{'a.yaml':%s}", json_text(a, json_string(a, text))));
	sharing_settle(cluster);
	served_says(cluster, "Ready", "True");
}

#define STAGING_URL "http://orders.staging"
#define ENDPOINTS(kind, url) "x-wso2-" kind "-endpoints: {urls: [\"" url "\"]}"

static void a_new_url_from_a_document_needs_the_flag(void **state UNUSED)
{
	static const char *const edits[][2] = {
		{ URL, STAGING_URL },
		{ "/t, " ENDPOINTS("production", URL),
			"/t/v2, " ENDPOINTS("production", STAGING_URL) },
		{ "paths: {", "paths: {/new: {get: {" ENDPOINTS("production", STAGING_URL) "}}, " },
		{ "paths:", ENDPOINTS("sandbox", STAGING_URL) ", paths:" },
		{ "paths:", "x-apim-authorization: {url: \"" STAGING_URL "\"}, paths:" },
	};

	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *tested = orders_serve(a, URL, "", "{}");

		document_replace(tested, edits[i][0], edits[i][1]);
		s = orders_serve(a, URL, "", "{}");
		assert_loses(tested, false, STAGING_URL);
		replace(tested, STAGING_URL);
		assert_string_equal(digest_of(s), digest_of(tested));
		promote(tested);
	}
}

static void the_sandbox_of_the_target_is_a_new_url_for_its_other_calls(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested = orders_serve(a, STAGING_URL, "", "{}");

	s = orders_serve(a, URL, "/try: {get: {" ENDPOINTS("sandbox", STAGING_URL) "}}", "{}");
	assert_loses(tested, false, STAGING_URL);
}

static void an_operation_may_move_to_a_backend_that_the_target_calls(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested = orders_serve(a, "http://stock", REFUNDS, "{}");

	s = orders_serve(
		a, URL, "/stock: {get: {" ENDPOINTS("production", "http://stock") "}}", "{}");
	promote(tested);
}

static void a_backend_that_the_target_names_is_no_change(void **state UNUSED)
{
	static const char *const specs[] = { "{'backends':[{'url':'http://own/'}]}",
		"{'environmentVariables':['t_v1_prod_endpoint_0=http://own']}" };

	for (size_t i = 0; i < ARRAY_LEN(specs); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *tested = orders_serve(a, "http://orders.staging", "", "{}");

		s = orders_serve(a, URL, "", specs[i]);
		promote(tested);
	}
}

static void the_first_promotion_drops_no_overlay_or_hook_without_the_flag(void **state UNUSED)
{
	static const char *const specs[] = { "{'definition':{'overlays':['overlay']}}",
		"{'definition':{'hooks':['own']}}",
		"{'definition':{'hooks':['own']},'sharedGateway':'team'}" };

	for (size_t i = 0; i < ARRAY_LEN(specs); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *v1 = staging(a, "v1", "{'definition':{'hooks':['hooks']}}");
		struct served *v2 = staging(a, "v2", "{}");

		production(a, specs[i]);
		served_put(s, "ConfigMap", "overlay", OVERLAY);
		served_put(s, "ConfigMap", "own", "'data':{'a.lua':'local own = 1'}");
		served_document(s, "v0", i == 0 ? "" : HOOKED);
		sharing_settle(s);
		served_says(s, "Ready", "True");
		assert_loses(v1, false, i == 0 ? "ConfigMap \"overlay\"" : "ConfigMap \"own\"");
		replace(v1, i == 0 ? "ConfigMap \"overlay\"" : "ConfigMap \"own\"");
		promote(v2); /* which drops the hook that v1 has brought */
	}
}

#define HASHES "apim.wso2.com/promoted-hashes"
#define OWN_HOOK "'data':{'a.lua':'local own = 1'}"
#define HOOKS "{'definition':{'hooks':['hooks']}}"

static void hooks_are_compared_by_content_and_not_by_name(void **state UNUSED)
{
	static const char *const hooks[][2] = { { "hooks", OWN_HOOK },
		{ "own", "'data':{'a.lua':'local v1 = 1'}" } };

	for (size_t i = 0; i < ARRAY_LEN(hooks); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *v1 = staging(a, "v1", HOOKS);

		production(a, arena_printf(a, "{'definition':{'hooks':['%s']}}", hooks[i][0]));
		served_put(s, "ConfigMap", hooks[i][0], hooks[i][1]);
		served_document(s, "v0", HOOKED);
		sharing_settle(s);
		if (i == 0)
			assert_loses(v1, false, "a.lua in ConfigMap \"hooks\"");
		else
			promote(v1);
	}
}

static void dry_run_apply(struct served *from)
{
	assert_true(promote_with(from, (struct args){ .dry_run = true }));
	json_foreach (object, yaml_parse_all(s->arena, output, strlen(output), &err))
		memory_put(&s->memory, json_text(s->arena, object));
	sharing_settle(s);
}

static void what_a_member_adds_or_edits_after_a_promotion_is_its_own(void **state UNUSED)
{
	for (int i = 0; i < 4; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const bool edits_hook = i & 1;
		void (*const deliver)(struct served * from) = i & 2 ? dry_run_apply : promote;
		struct served *v1 = staging(a, "v1", edits_hook ? HOOKS : "{}");
		struct served *v2 = staging(a, "v2", edits_hook ? HOOKS : "{}");

		production(a, "{'sharedGateway':'team'}");
		deliver(v1);
		deliver(v2);
		served_put(s, "ConfigMap", edits_hook ? "hooks" : "own",
			edits_hook ? OWN_HOOK : OVERLAY);
		served_spec(s, edits_hook ? "{}" : "{'definition':{'overlays':['own']}}");
		sharing_settle(s);
		served_says(s, "Ready", "True");
		assert_loses(v1, false, edits_hook ? "ConfigMap \"hooks\"" : "ConfigMap \"own\"");
	}
}

static void an_api_that_was_promoted_without_hashes_passes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *v1 = staging(a, "v1", HOOKS), *v2 = staging(a, "v2", HOOKS);

	production(a, "{}");
	promote(v1);
	memory_put(&s->memory,
		"{\"apiVersion\":\"wso2.com/v1alpha1\",\"kind\":\"API\",\"metadata\":{\"namespace\":\"shop\","
		"\"name\":\"store\",\"annotations\":{\"" HASHES "\":null}}}");
	assert_null(meta_annotation(served_get(s, KIND_API, "store"), HASHES));
	sharing_settle(s);
	promote(v2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_promotion_moves_the_release_but_no_setting),
		cmocka_unit_test(promoting_again_writes_nothing),
		cmocka_unit_test(promoted_images_are_rolled_back),
		cmocka_unit_test(a_repeated_job_returns_to_the_image_that_it_found),
		cmocka_unit_test(an_image_that_the_target_has_built_too_is_no_rollback),
		cmocka_unit_test(the_target_keeps_the_names_of_its_config_maps),
		cmocka_unit_test(a_config_map_that_is_not_the_apis_alone_is_unchanged),
		cmocka_unit_test(a_member_is_promoted_without_a_pin),
		cmocka_unit_test(a_member_and_an_api_with_only_routes_can_be_the_source),
		cmocka_unit_test(an_unfit_target_is_refused_before_any_write),
		cmocka_unit_test(a_tier_that_the_target_lacks_is_refused),
		cmocka_unit_test(only_what_the_source_serves_is_promoted),
		cmocka_unit_test(a_release_that_the_operator_refuses_is_undone),
		cmocka_unit_test(a_later_run_does_not_claim_to_undo_a_refused_promotion),
		cmocka_unit_test(the_next_run_finishes_a_promotion_that_timed_out),
		cmocka_unit_test(a_dry_run_prints_objects_that_promote_when_they_are_applied),
		cmocka_unit_test(a_new_operation_needs_its_guard_until_the_target_has_the_rule),
		cmocka_unit_test(an_operation_of_a_refused_edit_is_still_new),
		cmocka_unit_test(an_operation_that_a_rollback_has_removed_is_new_again),
		cmocka_unit_test(a_served_operation_may_have_other_guards_in_the_source),
		cmocka_unit_test(a_served_operation_keeps_its_scope_when_its_tag_changes),
		cmocka_unit_test(a_guarded_operation_is_not_left_to_a_route),
		cmocka_unit_test(a_new_url_from_a_document_needs_the_flag),
		cmocka_unit_test(the_sandbox_of_the_target_is_a_new_url_for_its_other_calls),
		cmocka_unit_test(an_operation_may_move_to_a_backend_that_the_target_calls),
		cmocka_unit_test(a_backend_that_the_target_names_is_no_change),
		cmocka_unit_test(the_first_promotion_drops_no_overlay_or_hook_without_the_flag),
		cmocka_unit_test(hooks_are_compared_by_content_and_not_by_name),
		cmocka_unit_test(what_a_member_adds_or_edits_after_a_promotion_is_its_own),
		cmocka_unit_test(an_api_that_was_promoted_without_hashes_passes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
