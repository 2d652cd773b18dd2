/* A change of an APIPolicy reaches pods that cannot get the API's new stage. The pod in these tests
 * compiles each candidate with the document of its image, as a gateway does. */
#include "api-svc/names.h"
#include "api-svc/stage/reports.h"
#include "compiler/bundle.h"
#include "compiler/conf.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define SYSTEM "wso2-system"
#define STRICT "{'openOperations':[],'overrides':{'security':['login'],'rateLimits':['all']}}"
#define TYPO "{'operations':[{'match':'typo','open':true}]}"

enum {
	REFUSED_TIMEOUT_MS = 13000, /* stands for a setting that only a gateway can refuse */
	RECONCILES = 8,		    /* enough for an edit, an update, and the edit again */
};

static struct pod_state {
	const char *secret;
	struct json *response;
	const struct contract *contract;
} pod;

static bool pod_respond(struct world *w, struct err *err UNUSED)
{
	const struct vec reports = reports_read(w);

	if (reports.n > 0 && report_is_wanted(w, reports.at[0]))
		w->observed = json_format(w->arena, "{'reports':{'a':%j}}", pod.response);
	return true;
}

static const char *entry(struct served *s, const char *name)
{
	return data_entry(s->arena, served_get(s, KIND_SECRET, pod.secret), name, NULL);
}

/* Returns NULL if the pod refuses the stage. */
static const struct contract *pod_compile(struct served *s, const char *stage)
{
	const char *text = served_text(s, "v1", "");
	const struct toolkit_document d = { .name = "doc", .text = text, .n = strlen(text) };
	struct toolkit_inputs in = { .documents = &d, .n_documents = 1 };
	const struct contract *c;
	struct err err;

	assert_true(stage_read(s->arena, stage, strlen(stage), &in, &err));
	c = toolkit_compile(s->arena, &in, &(struct toolkit_diagnostics){ 0 });
	return c && c->apis->paths->operations->timeout_ms != REFUSED_TIMEOUT_MS ? c : NULL;
}

static void pod_load(struct served *s)
{
	const bool is_open = entry(s, "candidate") != NULL;
	const char *revision = entry(s, is_open ? "candidate.revision" : "revision");
	const struct contract *c = pod_compile(s, entry(s, is_open ? "candidate" : "conf"));
	struct arena *a = s->arena;

	if (c) {
		pod.contract = c;
		pod.response = json_format(
			a, "{'body':{'revision':%s,'credentials':{},'files':{}}}", revision);
	} else {
		json_set(a, json_sub(a, pod.response, "body"), "refused",
			json_format(a, "{'revision':%s,'message':'no'}", revision));
	}
}

/* Lets api-svc and the pod take turns, and checks that the Secret then stays unchanged. */
static void converge(struct served *s)
{
	const struct json *settled = NULL;

	for (int i = 0; i < 2 * RECONCILES; i++) {
		served_reconcile_after(s, 1);
		pod_load(s);
		if (i == RECONCILES)
			settled = served_get(s, KIND_SECRET, pod.secret);
	}
	assert_true(json_equal(settled, served_get(s, KIND_SECRET, pod.secret)));
}

static void policy_put(struct served *s, const char *spec)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'APIPolicy','metadata':{'name':'company'},'spec':%s}", spec));
}

static void limit_put(struct served *s, int count)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'RateLimiting','metadata':{'namespace':'" SYSTEM "','name':'all'},"
			"'spec':{'type':'advance','timeUnit':'min','unitTime':1,'requestCount':{'limit':%d}}}",
			count));
}

static void issuer_put(struct served *s, const char *ns, const char *name)
{
	struct arena *a = s->arena;
	const char *text = json_text(a,
		json_format(a, "{'type':'jwt','entries':[{'issuer':%s,'jwksURL':'https://keys'}]}",
			name));

	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Secret','metadata':{'namespace':'%s','name':'%s-security'},'data':{'security.json':'%s'}}",
			ns, name, base64_encode(a, text, strlen(text))));
}

static struct served *cluster_new(struct arena *a)
{
	static struct service service;
	struct served *s = served_isolated(a);

	service = *s->rt.service;
	service.observe = pod_respond;
	s->rt.service = &service;
	issuer_put(s, SYSTEM, "login");
	issuer_put(s, SYSTEM, "default-security-jwt");
	issuer_put(s, "shop", "staff");
	limit_put(s, 100);
	return s;
}

/* Rolls the API out to one ready pod. */
static void api_start(struct served *s, const char *spec)
{
	struct arena *a = s->arena;

	served_spec(s, spec);
	served_settle(s);
	pod = (struct pod_state){ .secret = ref_of(served_stage_secret(s)).name };
	pod_load(s);
	memory_put(&s->memory,
		json_text(a,
			json_format(a,
				"{'apiVersion':'v1','kind':'Pod','metadata':{'namespace':'shop','name':'a','labels':%j},'spec':%j,"
				"'status':{'podIP':'192.0.2.1','conditions':[{'type':'Ready','status':'True'}]}}",
				json_path(served_template(s), "metadata", "labels", NULL),
				json_get(served_template(s), "spec"))));
}

/* Returns an open API with one ready pod. */
static struct served *running(struct arena *a, const char *spec)
{
	struct served *s = cluster_new(a);

	api_start(s, spec);
	return s;
}

static bool gateway_is_open(void)
{
	return !pod.contract->apis->paths->operations->secured;
}

static void policies_reach_the_pods_whatever_holds_back_an_edit(void **state)
{
	static const char *const edits[] = {
		TYPO,
		"{'definition':{'configmapName':'gone'}}",
		"{'rateLimits':['missing']}",
		"{'rollbackTo':'unknown'}",
		"{'definition':{'configmapName':'never-built'}}",
		"{'placement':{'nodeSelector':{'no':'node'}}}",
		"{'timeoutSeconds':13}",
	};

	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		struct served *s = running(*state, "{'retries':1}");

		served_put(s, "ConfigMap", "never-built",
			arena_printf(*state, "'data':{'a.yaml':%s}",
				json_text(*state, json_string(*state, served_text(s, "v2", "")))));
		served_spec(s, edits[i]);
		served_spec(s, "{'retries':2}");
		if (strstr(edits[i], "placement"))
			served_put(s, "Deployment", "store", "'status':{'replicas':2}");
		converge(s);
		policy_put(s, STRICT);
		converge(s);
		if (gateway_is_open())
			fail_msg("the policy does not apply after %s", edits[i]);
		assert_string_equal(pod.contract->issuers->issuer, "login");
		served_assert_has(
			s, served_get(s, KIND_SECRET, "store-deny-lists"), "policy_login");
		served_says(s, "PolicyApplied", "True Applied");

		limit_put(s, 50);
		converge(s);
		assert_int_equal(pod.contract->apis->rate_limits.at->limit->count, 50);
		if (!strstr(entry(s, "conf"), "\"retries\":1"))
			fail_msg("a part of the edit applies after %s", edits[i]);
		served_says(s, "PolicyApplied", "True Applied");
	}
}

static void an_invalid_edit_alone_changes_no_stage(void **state)
{
	struct served *s = running(*state, "{}");
	const struct json *before;

	policy_put(s, "{'openOperations':['GET /x'],'defaults':{'security':['login']}}");
	converge(s);
	before = served_stage_secret(s);
	served_spec(s, TYPO);
	converge(s);
	assert_true(json_equal(before, served_stage_secret(s)));
	served_says(s, "PolicyApplied", "True Applied");
}

static void a_closed_operation_gets_its_security_until_the_policy_is_deleted(void **state)
{
	static const char *const cases[][3] = {
		{ "{}", "{}", "default-security-jwt" },
		{ "{}", "{'defaults':{'security':['login']}}", "login" },
		{ "{'security':['staff']}", "{'defaults':{'security':['login']}}", "staff" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct served *s = running(*state, cases[i][0]);

		served_spec(s, "{'definition':{'configmapName':'gone'}}");
		policy_put(s, "{'openOperations':[]}");
		policy_put(s, cases[i][1]);
		converge(s);
		assert_int_equal(pod.contract->n_issuers, 1);
		assert_string_equal(pod.contract->issuers->issuer, cases[i][2]);
		memory_delete(&s->memory, KIND_API_POLICY, NULL, "company");
		converge(s);
		assert_true(gateway_is_open());
		served_spec(s, "{'definition':{'configmapName':'doc'}}");
		converge(s);
		served_says(s, "Ready", "True");
	}
}

static void a_lifted_override_does_not_fall_to_the_default_security(void **state)
{
	struct served *s = running(*state, "{}");

	policy_put(s, STRICT);
	converge(s);
	served_spec(s, TYPO);
	memory_delete(&s->memory, KIND_API_POLICY, NULL, "company");
	policy_put(s, "{'openOperations':[]}");
	converge(s);
	assert_string_equal(pod.contract->issuers->issuer, "login");
	served_says(s, "PolicyApplied", "False");
}

static void a_lifted_override_restores_the_security_of_a_rule(void **state)
{
	struct served *s = cluster_new(*state);

	issuer_put(s, "shop", "partner");
	policy_put(s, STRICT);
	api_start(s,
		"{'security':['staff'],'operations':[{'match':'*','open':false,'security':['partner']}]}");
	converge(s);
	assert_string_equal(pod.contract->issuers->issuer, "login");
	served_spec(s, TYPO);
	memory_delete(&s->memory, KIND_API_POLICY, NULL, "company");
	policy_put(s, "{'openOperations':[]}");
	converge(s);
	assert_string_equal(
		pod.contract->issuers[*pod.contract->apis->paths->operations->issuers].issuer,
		"partner");
}

static void a_followed_service_keeps_the_default_security_after_a_broken_edit(void **state)
{
	static const char *const edits[] = {
		"{'definition':{'fromService':'not.a.service'}}",
		"{'definition':{'fromService':'','configmapName':'gone'}}",
	};

	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		struct served *s = cluster_new(*state);

		served_put(s, "ConfigMap", "store-fetched",
			"'data':{'openapi.json':'{openapi: 3.0.0, info: {title: T, version: v1}, paths: {/x: {get: {}}}}'}");
		policy_put(s, "{'openOperations':[],'defaults':{'security':['login']}}");
		api_start(s,
			"{'definition':{'configmapName':'','fromService':'app'},'basePath':'/s','publishedVersion':'v1',"
			"'backends':[{'url':'http://app'}]}");
		served_spec(s, edits[i]);
		policy_put(s, "{'overrides':{'rateLimits':['all']}}");
		converge(s);
		served_says(s, "PolicyApplied", "True Applied");
		assert_int_equal(pod.contract->apis->rate_limits.at->limit->count, 100);
		assert_string_equal(pod.contract->issuers->issuer, "login");
	}
}

static void a_closed_operation_gets_the_security_of_the_accepted_stage(void **state)
{
	static const char *const cases[][3] = {
		{ "{'security':['staff']}", "{'security':['missing'],'rateLimits':['missing']}",
			"staff" },
		{ "{}", "{'security':['staff'],'timeoutSeconds':13}", "default-security-jwt" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct served *s = running(*state, cases[i][0]);

		served_spec(s, cases[i][1]);
		policy_put(s, "{'openOperations':[]}");
		converge(s);
		assert_false(gateway_is_open());
		assert_string_equal(pod.contract->issuers->issuer, cases[i][2]);
	}
}

static void an_unready_default_of_the_team_does_not_hold_back_a_policy(void **state)
{
	static const char *const earlier[] = { "{'openOperations':[]}",
		"{'openOperations':['GET /x']}" };

	for (size_t i = 0; i < ARRAY_LEN(earlier); i++) {
		struct served *s = running(*state, "{}");

		policy_put(s, "{'defaults':{'security':['login']}}");
		policy_put(s, earlier[i]);
		converge(s);
		served_put(s, "Security", "default-security-jwt", "'spec':{'type':'JWT'}");
		policy_put(s, "{'openOperations':[],'overrides':{'rateLimits':['all']}}");
		converge(s);
		served_says(s, "PolicyApplied", "True Applied");
		assert_int_equal(pod.contract->apis->rate_limits.at->limit->count, 100);
		assert_string_equal(pod.contract->issuers->issuer, "login");
	}
}

static void a_closed_operation_forwards_only_the_tokens_of_an_own_default(void **state)
{
	static const struct {
		const char *spec;
		const char *ns; /* of the default Security */
		bool forwards;
	} cases[] = {
		{ "{'forwardToken':true}", "shop", true },
		{ "{'forwardToken':true}", SYSTEM, false },
		{ "{}", "shop", false },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct served *s = running(*state, cases[i].spec);

		issuer_put(s, cases[i].ns, "default-security-jwt");
		served_spec(s, "{'definition':{'configmapName':'gone'},'forwardToken':false}");
		policy_put(s, "{'openOperations':[]}");
		converge(s);
		assert_false(gateway_is_open());
		assert_int_equal(pod.contract->apis->forwarded.n, cases[i].forwards);
	}
}

static void an_update_that_no_pod_confirms_is_never_accepted(void **state)
{
	struct served *s = running(*state, "{}");

	pod.response = json_format(*state, "{'error':'timeout'}");
	served_spec(s, TYPO);
	policy_put(s, STRICT);
	for (int i = 0; i < 3; i++)
		served_reconcile_after(s, 200);
	assert_non_null(strstr(entry(s, "candidate"), "company"));
	assert_null(strstr(entry(s, "conf"), "company"));
	served_says(s, "PolicyApplied", "False");
}

static void a_pod_with_too_few_counters_does_not_count_as_complying(void **state)
{
	struct served *s = running(*state, "{'environmentVariables':['GATEWAY_LIMIT_COUNTERS=1']}");

	served_spec(s, TYPO);
	policy_put(s, STRICT);
	converge(s);
	assert_false(gateway_is_open());
	served_says(s, "PolicyApplied", "False");
}

static void a_refused_write_of_another_object_does_not_hold_back_a_policy(void **state)
{
	struct served *s = running(*state, "{}");

	/* An author may edit ConfigMaps, and so can give one of the API's to another owner. */
	memory_put(&s->memory,
		arena_printf(*state,
			"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'%s','ownerReferences':"
			"[{'kind':'API','name':'other','uid':'other','controller':true}]}}",
			names_dockerfile(*state, "store")));
	converge(s);
	served_says(s, "Programmed", "False");
	policy_put(s, STRICT);
	converge(s);
	assert_false(gateway_is_open());
	limit_put(s, 50);
	converge(s);
	assert_int_equal(pod.contract->apis->rate_limits.at->limit->count, 50);
}

static void a_conflict_that_never_ends_does_not_hold_back_a_policy(void **state)
{
	const struct msg msg = { .ref = { KIND_API, "shop", "store" }, .cause = "test" };
	struct served *s = running(*state, "{}");

	memory_put(&s->memory,
		arena_printf(*state,
			"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'%s','annotations':{'%s':'999'}},'data':{'Dockerfile':''}}",
			names_dockerfile(*state, "store"), ANNOTATION_GENERATION));
	policy_put(s, STRICT);
	for (unsigned int attempt = 1; attempt <= RECONCILES; attempt++)
		assert_true(runtime_reconcile(&s->rt, *state, &msg, attempt).again);
	pod_load(s);
	assert_false(gateway_is_open());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(policies_reach_the_pods_whatever_holds_back_an_edit),
		WITH_ARENA(an_invalid_edit_alone_changes_no_stage),
		WITH_ARENA(a_closed_operation_gets_its_security_until_the_policy_is_deleted),
		WITH_ARENA(a_lifted_override_does_not_fall_to_the_default_security),
		WITH_ARENA(a_lifted_override_restores_the_security_of_a_rule),
		WITH_ARENA(a_followed_service_keeps_the_default_security_after_a_broken_edit),
		WITH_ARENA(a_closed_operation_gets_the_security_of_the_accepted_stage),
		WITH_ARENA(an_unready_default_of_the_team_does_not_hold_back_a_policy),
		WITH_ARENA(a_closed_operation_forwards_only_the_tokens_of_an_own_default),
		WITH_ARENA(an_update_that_no_pod_confirms_is_never_accepted),
		WITH_ARENA(a_pod_with_too_few_counters_does_not_count_as_complying),
		WITH_ARENA(a_refused_write_of_another_object_does_not_hold_back_a_policy),
		WITH_ARENA(a_conflict_that_never_ends_does_not_hold_back_a_policy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
