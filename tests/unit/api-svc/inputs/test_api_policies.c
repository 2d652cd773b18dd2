/* APIPolicies on their way to the stage and the status. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/world.h"
#include "lib/svc/cache.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define PROBLEM "{'overrides':{'errors':'problem'}}"

static void policy_put(struct served *s, const char *spec)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'APIPolicy','metadata':{'name':'company'},'spec':%s}", spec));
}

static struct served *running(struct arena *a)
{
	struct served *s = served_new(a);

	served_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

/* The candidate, if there is one. */
static const char *newest_stage(struct served *s)
{
	const char *candidate = data_entry(s->arena, served_stage_secret(s), "candidate", NULL);

	return candidate ? candidate : served_stage(s);
}

static void has_no_condition(struct served *s)
{
	assert_null(status_condition(served_get(s, KIND_API, "store"), "PolicyApplied"));
}

static void a_policy_applies_without_a_build_or_a_rollout(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a);
	const struct json *template = json_dup(a, served_template(s));
	const char *before = served_stage(s);

	policy_put(s, PROBLEM);
	served_reconcile(s);
	served_says(s, "PolicyApplied", "Unknown Progressing");
	served_settle(s);
	served_says(s, "PolicyApplied", "True Applied: APIPolicy \"company\" makes 1 change;");
	assert_string_equal(json_canonical(a, served_status(s, "policies")),
		"[{\"changes\":[\"errors: problem\"],\"mode\":\"enforce\",\"name\":\"company\"}]");
	assert_true(json_equal(template, served_template(s)));
	memory_delete(&s->memory, KIND_API_POLICY, NULL, "company");
	served_settle(s);
	assert_string_equal(served_stage(s), before);
	has_no_condition(s);
}

static void an_api_reports_that_its_sign_in_service_is_gone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	policy_put(s, "{'defaults':{'authorization':{'url':'http://login','protocol':'forward'}}}");
	served_spec(s, "{'operations':[{'match':'*','signIn':true}]}");
	served_settle(s);
	served_says(s, "DocumentWarnings", "absent");
	served_assert_has(s, served_status(s, "summary"), "\"openOperations\":0");
	assert_non_null(strstr(served_stage(s), "//login"));
	memory_delete(&s->memory, KIND_API_POLICY, NULL, "company");
	served_settle(s);
	served_says(s, "DocumentWarnings", "True NoSignInService");
	assert_null(strstr(served_stage(s), "//login"));
}

/* An API server with the CRDs of an earlier release refuses unknown fields. */
static void the_status_has_no_new_field_without_a_policy_for_the_namespace(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a);

	policy_put(s, "{'namespaces':['team-*'],'overrides':{'errors':'wrong'}}");
	served_settle(s);
	served_says(s, "Ready", "True");
	has_no_condition(s);
	assert_null(served_status(s, "policies"));
	assert_null(served_status(s, "policyHash"));
}

static void a_default_yields_to_the_switch_of_the_cluster(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "apim-config", "{'enableRequestValidation':'true'}");
	policy_put(s, "{'defaults':{'errors':'problem','validation':{'requests':'report'}}}");
	served_settle(s);
	served_says(s, "PolicyApplied", "makes 1 change;");
	served_assert_has(s, served_status(s, "policies"), "the default report does not apply");
	assert_null(strstr(served_stage(s), "\"validation\""));
}

static void mode_report_changes_only_the_status(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a);
	const struct json *before = served_stage_secret(s);

	policy_put(s, "{'mode':'report','openOperations':[]}");
	served_reconcile(s);
	served_says(
		s, "PolicyApplied", "True ReportOnly: APIPolicy \"company\" would make 1 change");
	served_assert_has(s, served_status(s, "policies"), "GET /x: needs credentials");
	policy_put(s, "{'defaults':{'retries':99}}");
	served_reconcile(s);
	served_assert_has(s, served_status(s, "policies"), "spec.defaults.retries: is 99");
	served_says(s, "Ready", "True");
	assert_true(json_equal(before, served_stage_secret(s)));
}

static void without_pods_a_policy_waits_for_a_valid_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a);

	policy_put(s, PROBLEM);
	served_settle(s);
	served_spec(s, "{'retries':99}");
	served_settle(s);
	served_says(s, "PolicyApplied", "True Applied");
	policy_put(s, "{'overrides':{'compression':true}}");
	served_settle(s);
	served_says(s, "PolicyApplied", "False InvalidField: the gateway keeps its last settings");
	assert_null(strstr(newest_stage(s), "compression"));
	served_spec(s, "{'retries':1}");
	served_settle(s);
	served_says(s, "PolicyApplied", "True Applied");
	assert_non_null(strstr(served_stage(s), "compression"));
}

static void an_invalid_policy_holds_back_every_edit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a);
	const struct json *before = served_stage_secret(s);

	policy_put(s, "{'openOperations':['status']}");
	served_spec(s, "{'retries':1}");
	served_settle(s);
	served_says(
		s, "ResolvedRefs", "only an administrator can correct it: spec.openOperations[0]");
	served_says(s, "PolicyApplied", "False InvalidApiPolicy");
	assert_true(json_equal(before, served_stage_secret(s)));
}

static void a_policy_applies_to_any_pinned_image(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	policy_put(s, PROBLEM);
	served_spec(s, "{'image':'other:1'}");
	served_settle(s);
	served_says(s, "PolicyApplied", "True Applied");
	assert_non_null(strstr(served_stage(s), "\"problem\""));
}

static void a_rollback_keeps_the_present_policy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a);
	const char *first = arena_dup(a, json_get_str(served_status(s, "image"), "digest"));

	served_document(s, "v2", "x-apim-errors: problem");
	policy_put(s, PROBLEM);
	served_settle(s);
	assert_null(strstr(served_stage(s), "company"));
	served_spec(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
	served_settle(s);
	served_says(s, "RolledBack", "True");
	assert_non_null(strstr(served_stage(s), "company"));
}

static unsigned int policy_lists;
static struct kube_ops uncounted;

static bool list_counted(
	void *self, struct arena *a, const struct kube_query *q, struct vec *ret, struct err *err)
{
	policy_lists += q->kind == KIND_API_POLICY;
	return uncounted.list(self, a, q, ret, err);
}

static void policies_are_listed_once_and_then_only_after_a_change(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	struct ref all = { KIND_API_POLICY, "wso2-system", ALL_NAMES };
	struct msg msg = { .ref = { KIND_API, "shop", "store" }, .cause = "test" };

	s->rt.cache = object_cache_new();
	uncounted = s->rt.kube;
	s->rt.kube.list = list_counted;
	for (int i = 0; i < 3; i++)
		served_reconcile_after(s, 3600);
	assert_int_equal(policy_lists, 1);
	policy_put(s, PROBLEM);
	vec_add(a, &msg.moved, &all);
	assert_false(runtime_reconcile(&s->rt, a, &msg, 1).again);
	served_reconcile_after(s, 3600);
	assert_int_equal(policy_lists, 2);
	served_assert_has(s, served_status(s, "policies"), "company");
	object_cache_free(s->rt.cache);
}

static void an_exempt_namespace_loses_the_policy(void **state)
{
	struct served *s = running(*state);
	const char *before = served_stage(s);

	policy_put(s, PROBLEM);
	policy_put(s, "{'namespaces':['s*'],'exceptNamespaces':['shop-*']}");
	served_settle(s);
	served_says(s, "PolicyApplied", "True Applied");
	policy_put(s, "{'exceptNamespaces':['Shop']}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "spec.exceptNamespaces: has \"Shop\"");
	policy_put(s, "{'exceptNamespaces':['lab','*op']}");
	served_settle(s);
	has_no_condition(s);
	assert_string_equal(served_stage(s), before);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_policy_applies_without_a_build_or_a_rollout),
		cmocka_unit_test(the_status_has_no_new_field_without_a_policy_for_the_namespace),
		cmocka_unit_test(an_api_reports_that_its_sign_in_service_is_gone),
		cmocka_unit_test(a_default_yields_to_the_switch_of_the_cluster),
		cmocka_unit_test(mode_report_changes_only_the_status),
		cmocka_unit_test(without_pods_a_policy_waits_for_a_valid_api),
		cmocka_unit_test(an_invalid_policy_holds_back_every_edit),
		cmocka_unit_test(a_policy_applies_to_any_pinned_image),
		cmocka_unit_test(a_rollback_keeps_the_present_policy),
		cmocka_unit_test(policies_are_listed_once_and_then_only_after_a_change),
		WITH_ARENA(an_exempt_namespace_loses_the_policy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
