#include "api-svc/follow/follow.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define DOCUMENT(members) "{openapi: 3.0.0, info: {title: t, version: v1}, " members "}"
#define FIRST DOCUMENT("paths: {/x: {get: {}}}, x-order: {a: 1, b: 2}")

static struct {
	const struct json *response;
	const char *url;
	int requests;
	int changes;
} pods;

static bool observe(struct world *w, struct err *err UNUSED)
{
	struct source source;

	if (follow_fetch_is_due(w, &source)) {
		w->observed = json_format(w->arena, "{'document':%j}", pods.response);
		pods.url = source.url;
		pods.requests++;
	}
	return true;
}

static void pod_put(struct served *s, const char *name, const char *owner, const char *more)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'%s','labels':{'app':'app'},"
			"'ownerReferences':[{'controller':true,'uid':'%s'}]},"
			"'spec':{'containers':[{'ports':[{'name':'web','containerPort':8080}]}]},"
			"'status':{'podIP':'192.0.2.1','conditions':[{'type':'Ready','status':'True'}]}}",
			name, owner));
	if (more)
		served_put(s, "Pod", name, more);
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'EndpointSlice','metadata':{'namespace':'shop','name':'app-1',"
			"'labels':{'" LABEL_SERVICE_NAME "':'app'}},'endpoints':[%d]}",
			++pods.changes));
}

static void service_put(struct served *s, const char *annotation, const char *spec)
{
	memory_delete(&s->memory, KIND_SERVICE, "shop", "app");
	memory_put(&s->memory,
		json_text(s->arena,
			json_prune(json_format(s->arena,
				"{'kind':'Service','metadata':{'namespace':'shop','name':'app',"
				"'annotations':{'apim.wso2.com/openapi':%s}},'spec':%j}",
				annotation,
				json_format(s->arena,
					spec ? spec
					     : "{'selector':{'app':'app'},'ports':[{'port':8000,'targetPort':'web'}]}")))));
}

static void release(struct served *s, const char *document)
{
	pods.response = json_format(s->arena, "{'status':200,'body':%s}", document);
	pod_put(s, "one", arena_printf(s->arena, "set-%d", pods.changes), NULL);
	served_reconcile(s);
	served_settle(s);
}

static struct served *served_following(struct arena *a, const char *document)
{
	static const char policy[] =
		"{\"type\":\"basic\",\"entries\":[{\"username\":\"u\",\"password\":\"p\"}]}";
	struct service *service = arena_alloc(a, sizeof(*service));
	struct served *s = served_new(a);

	*service = *s->rt.service;
	service->observe = observe;
	s->rt.service = service;
	pods.requests = 0;
	served_put(s, "Secret", "staff-security",
		arena_printf(a, "'data':{'security.json':'%s'}",
			base64_encode(a, policy, strlen(policy))));
	served_spec(s,
		"{'definition':{'configmapName':'','fromService':'app'},'basePath':'/s','publishedVersion':'v1','security':['staff']}");
	service_put(s, "/doc", NULL);
	release(s, document);
	return s;
}

static const char *digest(struct served *s)
{
	return json_get_str(served_status(s, "image"), "digest");
}

static void a_pod_is_asked_once_for_each_revision(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);
	const char *first = digest(s);

	served_says(s, "Ready", "True");
	assert_string_equal(pods.url, "http://192.0.2.1:8080/doc");
	assert_non_null(strstr(served_stage(s), "http://app:8000"));
	pods.response =
		json_format(a, "{'status':200,'body':%s}", DOCUMENT("paths: {/y: {get: {}}}"));
	pod_put(s, "two", "next", NULL);
	served_settle(s);
	served_says(s, "DocumentFetched", "Unknown MixedRevisions");
	assert_int_equal(pods.requests, 1);
	pod_put(s, "one", "old", "'status':{'conditions':[]}");
	served_reconcile(s);
	served_says(s, "Reconciling", "is being stored");
	pod_put(s, "three", "next", NULL);
	served_settle(s);
	served_says(s, "DocumentFetched", "True");
	assert_int_equal(pods.requests, 2);
	assert_string_not_equal(digest(s), first);
	assert_int_equal(memory_published(&s->memory, "evt.api.problem"), 0);
}

static void an_equal_document_builds_nothing(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);
	const unsigned int builds = memory_published(&s->memory, "build.request");

	release(s,
		DOCUMENT(
			"x-order: {b: 2, a: 1}, servers: [{url: 'http://a/b'}], paths: {/x: {servers: [], get: {servers: []}}}"));
	served_says(s, "DocumentFetched", "True");
	assert_int_equal(pods.requests, 2);
	assert_int_equal(memory_published(&s->memory, "build.request"), builds);
}

static void a_document_opens_no_operation(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a,
		DOCUMENT("security: [], paths: {/x: {get: {security: []}, put: {security: [{}]}, "
			 "post: {responses: {200: {headers: {x-scope: {}}}}}}}"));

	served_assert_has(
		s, served_status(s, "summary"), "\"openOperations\":0,\"security\":\"staff\"");
}

static void a_refused_document_leaves_the_last_one(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "hunter2: [*hunter2", "is not an OpenAPI document" },
		{ "{openapi: hunter2}", "is not an OpenAPI document" },
		{ "", "is not an OpenAPI document" },
		{ DOCUMENT("paths: {'/{': {get: {}}}"), "Service \"app\": paths./{" },
		{ DOCUMENT("paths: {/x: {get: {}}}, x-wso2-cors: {}"), "set spec.cors" },
		{ DOCUMENT("paths: {/x: {get: {x-auth-type: None}}}"), "with an overlay" },
		{ DOCUMENT(
			  "paths: {/x: {$ref: '#/headers'}}, headers: {get: {x-wso2-disable-security: true}}"),
			"set open in a rule" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);
	const char *first = digest(s);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		release(s, cases[i][0]);
		served_says(s, "Stalled", cases[i][1]);
		served_says(s, "Ready", "True");
		served_assert_lacks(s, served_get(s, KIND_API, "store"), "hunter2");
		assert_string_equal(digest(s), first);
	}
	served_spec(s, "{'retries':3}");
	served_settle(s);
	assert_non_null(strstr(served_stage(s), "\"retries\":3"));
	release(s, FIRST);
	assert_int_equal(memory_published(&s->memory, "evt.api.problem"), 1);
	assert_int_equal(memory_published(&s->memory, "evt.api.resolved"), 1);
}

static void a_release_that_a_route_would_cover_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);
	const char *first = digest(s);

	served_spec(s, "{'routes':[{'path':'/docs/*','open':true}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	release(s, DOCUMENT("paths: {/x: {get: {}}, /docs/private: {get: {}}}"));
	assert_string_equal(digest(s), first);
	assert_non_null(strstr(served_stage(s), "/docs/*"));
	assert_non_null(strstr(json_text(a, served_status(s, "conditions")),
		"spec.routes[0]: /docs/* covers the documented path /docs/private"));
	served_says(s, "Ready", "True");
}

static void an_overlay_corrects_a_first_document(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, DOCUMENT("paths: {/x: {get: {security: 1}}}"));

	served_says(s, "Accepted", "False InvalidDefinition: GET /doc");
	served_put(s, "ConfigMap", "fixes",
		"'data':{'a.yaml':'{overlay: 1.1.0, actions: [{target: $..security, remove: true}]}'}");
	served_spec(s, "{'definition':{'overlays':['fixes']}}");
	served_reconcile(s);
	served_settle(s);
	served_says(s, "Ready", "True");
}

static void only_pods_of_a_consenting_service_are_asked(void **state UNUSED)
{
	static const char two[] =
		"{'selector':{'app':'app'},'ports':[{'port':8000},{'port':81,'targetPort':82}]}";
	static const char *const cases[][3] = {
		{ NULL, NULL, "offers no document" },
		{ "@other.example/doc", NULL, "write a path" },
		{ "/a b", NULL, "write a path" },
		{ ":22/doc", NULL, "write a path" },
		{ "/doc", two, "with several ports" },
		{ "/doc", "{'ports':[{'port':8000}]}", "has no selector" },
		{ "/doc", "{'selector':{'app':'app','b':'c'},'ports':[{'port':8000}]}",
			"has no ready pod" },
		{ "/doc", "{'selector':{'app':'app'},'ports':[{'port':8000,'targetPort':'x'}]}",
			"which no ready pod has" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		service_put(s, cases[i][0], cases[i][1]);
		release(s, FIRST);
		served_says(s, "DocumentFetched", cases[i][2]);
		served_says(s, "Ready", "True");
		assert_non_null(strstr(served_stage(s), "http://app:8000"));
	}
	service_put(s, ":81/doc", two);
	pod_put(s, "one", "host", "'spec':{'hostNetwork':true}");
	served_reconcile(s);
	served_says(s, "DocumentFetched", "host's network");
	assert_int_equal(pods.requests, 1);
	pod_put(s, "one", "own", "'spec':{'hostNetwork':false}");
	served_reconcile(s);
	assert_string_equal(pods.url, "http://192.0.2.1:82/doc");
}

static void only_a_failed_fetch_is_repeated(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);

	assert_null(served_status(s, "requeue"));
	pods.response = json_format(a, "{'error':'timed out','timedOut':true}");
	pod_put(s, "one", "next", NULL);
	served_reconcile(s);
	served_says(s, "DocumentFetched", "timed out; NetworkPolicies and a service mesh");
	served_assert_has(s, served_status(s, "requeue"), "\"intervalSeconds\":5");
}

static void a_rollback_holds_releases_back(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);
	const char *first = digest(s);

	release(s, DOCUMENT("paths: {/y: {get: {}}}"));
	served_spec(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
	release(s, DOCUMENT("paths: {/z: {get: {}}}"));
	assert_string_equal(digest(s), first);
	assert_non_null(strstr(served_stage(s), "http://app:8000"));
	served_spec(s, "{'rollbackTo':''}");
	served_settle(s);
	served_assert_has(s, served_get(s, KIND_CONFIG_MAP, "store-fetched"), "/z");
}

static void many_releases_leave_no_more_objects(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);
	size_t n = 0;

	for (int i = 0; i < 15; i++)
		release(s, arena_printf(a, DOCUMENT("paths: {/r%d: {get: {}}}"), i));
	vec_foreach (const struct slot *, x, &s->memory.store.slots[KIND_CONFIG_MAP])
		n += x->json && str_starts(x->ref.name, "store-");
	assert_int_equal(n, 13); /* the history, the document, its copy and the Dockerfile */
}

static void wrong_fields_are_named(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "{'publishedVersion':''}", "spec.publishedVersion: is required" },
		{ "{'definition':{'configmapName':'doc'}}", "cannot be set together" },
		{ "{'definition':{'fromService':'app.other'}}", "in the API's namespace" },
		{ "{'definition':{'fromService':'store'}}", "rename the API" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct served *s = served_following(a, FIRST);

		served_spec(s, cases[i][0]);
		served_reconcile(s);
		served_says(s, "Accepted", cases[i][1]);
	}
}

static void only_pods_with_the_named_port_count(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);

	pod_put(s, "worker", "workers",
		"'spec':{'containers':[{}],'initContainers':[{'ports':[{'name':'web','containerPort':1}]}]}");
	release(s, FIRST);
	served_says(s, "DocumentFetched", "True Fetched");
	pod_put(s, "one", "proxied",
		"'spec':{'containers':[{}],'initContainers':[{'restartPolicy':'Always','ports':[{'name':'web','containerPort':81}]}]}");
	served_reconcile(s);
	assert_string_equal(pods.url, "http://192.0.2.1:81/doc");
}

static void the_remedy_for_a_failed_fetch_fits_its_cause(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "{'status':401}", "status 401; api-svc sends no credentials" },
		{ "{'status':404}", "status 404; enable the document" },
		{ "{'status':302}", "status 302; redirects are not followed" },
		{ "{'status':400}", "status 400; the port must serve plain HTTP" },
		{ "{'status':500}", "status 500; see the log" },
		{ "{'error':'empty reply'}", "empty reply; the port must serve plain HTTP" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);

	pod_put(s, "one", "next", NULL);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		pods.response = json_format(a, cases[i][0]);
		served_reconcile(s);
		served_says(s, "DocumentFetched", cases[i][1]);
	}
}

#define WITH_Y DOCUMENT("paths: {/x: {get: {}}, /y: {get: {}}}")
#define ONLY_Y DOCUMENT("paths: {/y: {get: {}}}")

static void each_breaking_release_is_reported_once(void **state UNUSED)
{
	static const struct {
		const char *document;
		bool breaks;
	} releases[] = {
		{ WITH_Y, false },
		{ WITH_Y, false },
		{ FIRST, false }, /* a rollback, although it removes /y */
		{ ONLY_Y, true },
		{ FIRST, false },
		{ ONLY_Y, true }, /* the second attempt */
		{ ONLY_Y, false },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);
	unsigned int events = 0;

	for (size_t i = 0; i < ARRAY_LEN(releases); i++) {
		release(s, releases[i].document);
		pod_put(s, "starting", "other", "'status':{'conditions':[]}");
		served_reconcile(s);
		served_says(s, "Ready", "True");
		assert_null(served_status(s, "problem"));
		if (releases[i].breaks)
			served_says(s, "BreakingChanges",
				"True BreakingRelease: the last release of the service breaks callers: paths./x.get: was removed");
		else
			served_assert_lacks(s, served_status(s, "conditions"), "BreakingChanges");
		events += releases[i].breaks;
		assert_int_equal(memory_published(&s->memory, "evt.api.breaking"), events);
	}
}

static void releases_are_compared_under_the_rules_of_the_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);

	served_spec(s,
		"{'operations':[{'match':'GET /x','optional':true,'hidden':true},{'match':'GET /y','open':true}]}");
	release(s, ONLY_Y);
	served_says(s, "Ready", "True");
	served_assert_lacks(s, served_status(s, "conditions"), "BreakingChanges");
	release(s, "{swagger: '2.0', info: {title: t, version: v1}, paths: {/y: {get: {}}}}");
	served_says(s, "Ready", "True");
	served_says(s, "BreakingChanges", "Unknown NotCompared");
	assert_int_equal(memory_published(&s->memory, "evt.api.breaking"), 0);
}

static void a_dropped_path_prefix_is_a_warning(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "http://app:8000/shop/", "[{url: \"http://app:8000/shop\"}]" },
		{ "http://app:8000/", "True Fetched" },
		{ "http://app:8000", "True Fetched" },
		{ "/s", "True Fetched" },
		{ "/shop", "True PathPrefixDropped" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		release(s, arena_printf(a, DOCUMENT("servers: [url: '%s'], paths: {/x: {get: {}}}"),
				   cases[i][0]));
		served_says(s, "DocumentFetched", cases[i][1]);
		served_says(s, "Ready", "True");
	}
	served_spec(s, "{'backends':[{'url':'http://app:8000/shop'}]}");
	served_settle(s);
	served_says(s, "DocumentFetched", "True Fetched");
}

#define USERS(members) DOCUMENT("paths: {/x: {get: {}}, '/users/{id}': {get: {" members "}}}")
#define ADMIN_RULE "{'match':'tag:admin','optional':true,'claims':{'roles':['admin']}}"

static void a_renamed_tag_is_refused_until_a_rule_covers_it(void **state UNUSED)
{
	static const char *const remedies[] = {
		ADMIN_RULE ",{'match':'tag:Admin','claims':{'roles':['admin']}}",
		ADMIN_RULE ",{'match':'GET /users/{id}','claims':{}}",
		"{'match':'GET /users/{id}','claims':{}}," ADMIN_RULE,
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(remedies); i++) {
		struct served *s = served_following(a, USERS("tags: [admin]"));

		served_spec(s, "{'operations':[" ADMIN_RULE "]}");
		release(s, USERS("tags: [Admin]"));
		served_says(s, "DocumentFetched",
			"False InvalidDefinition: GET /doc of Service \"app\": GET /users/{id}: would admit callers with other claims, "
			"because the rule for \"tag:admin\" no longer matches it; at the end of spec.operations, add a rule for the "
			"new tag \"Admin\", or accept the change with a rule that sets claims for \"GET /users/{id}\"");
		served_says(s, "Stalled", "True");
		served_assert_lacks(s, served_get(s, KIND_CONFIG_MAP, "store-fetched"), "Admin");
		served_spec(s, arena_printf(a, "{'operations':[%s]}", remedies[i]));
		served_reconcile(s);
		served_settle(s);
		served_says(s, "DocumentFetched", "True Fetched");
	}
}

static void guards_are_checked_where_documents_are_not_compared(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, USERS(""));

	served_spec(s, "{'operations':[{'match':'tag:admin','optional':true,'hidden':true}]}");
	release(s, USERS("tags: [admin]"));
	release(s, USERS("")); /* a rollback */
	served_says(s, "Stalled", "would no longer be hidden");
	served_says(s, "Ready", "True");
	release(s,
		"{swagger: '2.0', info: {title: t, version: v1}, paths: {'/users/{name}/': {get: {}}}}");
	served_says(s, "Stalled", "GET /users/{name}: would no longer be hidden");
}

static void an_overlay_loses_no_operation_either(void **state UNUSED)
{
	static const char *const actions[] = { "remove: true", "update: {x-apim-hidden: true}" };
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(actions); i++) {
		struct served *s = served_following(a, USERS("deprecated: true"));

		served_spec(s, "{'definition':{'overlays':['fixes']}}");
		release(s, USERS(""));
		served_says(s, "DocumentFetched", "while an overlay is missing");
		served_put(s, "ConfigMap", "fixes",
			arena_printf(a,
				"'data':{'a.yaml':'{overlay: 1.1.0, actions: [{target: \\\"$.paths.*[?@.deprecated]\\\", x-optional: true, %s}]}'}",
				actions[i]));
		served_reconcile(s);
		served_says(s, "DocumentFetched", "would no longer be hidden");
	}
}

static void a_release_keeps_the_hook_scope_and_tier_of_an_overlay(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "x-apim-request-hook", "local x = 1", "would lose its request hook" },
		{ "security", "[oauth: [admin]]", "would lose a required scope" },
		{ "x-wso2-throttling-tier", "10kPerMin", "would lose its throttling tier" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct served *s = served_following(a, USERS("deprecated: true"));
		const char *start = arena_printf(a,
			"'data':{'a.yaml':'{overlay: 1.1.0, actions: [{target: \\\"$.paths.*[?@.deprecated]\\\", x-optional: true, update: {%s: %s}}",
			cases[i][0], cases[i][1]);

		served_spec(s, "{'definition':{'overlays':['fixes']}}");
		served_put(s, "ConfigMap", "fixes", arena_printf(a, "%s]}'}", start));
		release(s, USERS(""));
		served_says(s, "DocumentFetched", cases[i][2]);
		served_put(s, "ConfigMap", "fixes",
			arena_printf(a,
				"%s, {target: \\\"$.paths.*.get[\\u0027%s\\u0027]\\\", remove: true}]}'}",
				start, cases[i][0]));
		served_reconcile(s);
		served_settle(s);
		served_says(s, "DocumentFetched", "True Fetched");
	}
}

static void an_action_that_fits_only_the_new_document_disables_no_other(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, USERS("deprecated: true"));

	served_spec(s, "{'definition':{'overlays':['fixes']}}");
	served_put(s, "ConfigMap", "fixes",
		"'data':{'a.yaml':'{overlay: 1.1.0, actions: [{target: $.info.title, copy: $..summary},"
		" {target: \\\"$.paths.*[?@.deprecated]\\\", remove: true}]}'}");
	release(s, USERS("summary: Users"));
	served_says(s, "DocumentFetched", "would no longer be hidden");
}

static void a_scope_that_the_document_drops_is_only_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, USERS("security: [oauth: [admin]]"));

	release(s, USERS("security: [oauth: []]"));
	served_says(s, "DocumentFetched", "True Fetched");
	served_says(s, "BreakingChanges", "needs other credentials or scopes");
}

static struct {
	const struct service *service;
	jmp_buf restart;
	int count;
} crashes;

static void comparison_crash(const void *arg UNUSED, struct json *body UNUSED)
{
	crashes.count++;
	longjmp(crashes.restart, 1);
}

/* Works like api-svc, except that no comparison returns. */
static bool reconcile_crashing(const struct world *w, struct plan *p, struct err *err)
{
	const bool ok = crashes.service->reconcile(w, p, err);

	vec_foreach (struct plan_apply *, apply, &p->applies)
		if (apply->amendment.run)
			apply->amendment.run = comparison_crash;
	return ok;
}

static void release_until_crash(struct served *s, const char *document)
{
	if (setjmp(crashes.restart) == 0)
		release(s, document);
}

static void a_comparison_that_kills_the_process_is_not_repeated(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_following(a, FIRST);
	struct service crashing = *s->rt.service;
	const char *first = digest(s);

	crashes.service = s->rt.service;
	crashing.reconcile = reconcile_crashing;
	s->rt.service = &crashing;
	release_until_crash(s, ONLY_Y);
	assert_int_equal(crashes.count, 1);
	s->rt.service = crashes.service;
	served_settle(s);
	assert_string_not_equal(digest(s), first);
	served_says(s, "DocumentFetched", "is being compared");
	served_assert_lacks(s, served_status(s, "conditions"), "BreakingChanges");
	served_reconcile_after(s, 30);
	served_says(s, "DocumentFetched", "True Fetched");
	served_says(s, "BreakingChanges", "the comparison was interrupted");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_pod_is_asked_once_for_each_revision),
		cmocka_unit_test(an_equal_document_builds_nothing),
		cmocka_unit_test(a_document_opens_no_operation),
		cmocka_unit_test(a_refused_document_leaves_the_last_one),
		cmocka_unit_test(a_release_that_a_route_would_cover_is_refused),
		cmocka_unit_test(an_overlay_corrects_a_first_document),
		cmocka_unit_test(only_pods_of_a_consenting_service_are_asked),
		cmocka_unit_test(only_a_failed_fetch_is_repeated),
		cmocka_unit_test(a_rollback_holds_releases_back),
		cmocka_unit_test(many_releases_leave_no_more_objects),
		cmocka_unit_test(wrong_fields_are_named),
		cmocka_unit_test(only_pods_with_the_named_port_count),
		cmocka_unit_test(the_remedy_for_a_failed_fetch_fits_its_cause),
		cmocka_unit_test(each_breaking_release_is_reported_once),
		cmocka_unit_test(releases_are_compared_under_the_rules_of_the_api),
		cmocka_unit_test(a_dropped_path_prefix_is_a_warning),
		cmocka_unit_test(a_renamed_tag_is_refused_until_a_rule_covers_it),
		cmocka_unit_test(guards_are_checked_where_documents_are_not_compared),
		cmocka_unit_test(an_overlay_loses_no_operation_either),
		cmocka_unit_test(a_release_keeps_the_hook_scope_and_tier_of_an_overlay),
		cmocka_unit_test(an_action_that_fits_only_the_new_document_disables_no_other),
		cmocka_unit_test(a_scope_that_the_document_drops_is_only_reported),
		cmocka_unit_test(a_comparison_that_kills_the_process_is_not_repeated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
