/* A SharedGateway's pods follow the same rules as those of an API. */
#include "api-svc/inputs/gateways.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static const struct json *template_of(struct served *s)
{
	return json_path(served_get(s, KIND_DEPLOYMENT, "team"), "spec", "template", NULL);
}

static const char *settled_id(struct served *s)
{
	return arena_printf(s->arena, "%.16s", sharing_file(s, "team", "settled"));
}

static void an_upgrade_awaits_no_build_and_is_settled_after_its_rollout(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	const char *revision = sharing_file(s, "team", "store_revision");

	served_assert_has(s, template_of(s), settled_id(s));
	s->rt.env = json_format(a, "{'TOOLKIT_IMAGE':'t:2','RUNTIME_IMAGE':'g:2'}");
	sharing_hold_rollouts(true);
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	served_assert_has(s, template_of(s), "\"g:2\"");
	sharing_settle_under_calls(s);
	served_assert_lacks(s, template_of(s), settled_id(s));
	served_says(s, "Ready", "True");
	sharing_hold_rollouts(false);
	sharing_settle_under_calls(s);
	served_assert_has(s, template_of(s), settled_id(s));
	sharing_assert_file(s, "team", "store_revision", revision);
}

static void the_rules_for_tenants_apply(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_configure(
		s, "controller-config", "{'tenantIsolation':'true','networkPolicies':'true'}");
	sharing_settle(s);
	assert_non_null(served_get(s, KIND_NETWORK_POLICY, "team-mgw"));
	assert_null(served_get(s, KIND_NETWORK_POLICY, "store-mgw"));
	served_put(s, "SharedGateway", "team",
		"'spec':{'environmentVariables':['GATEWAY_TRUST_DIR=/x']}");
	sharing_step(s);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Accepted",
		"tenantIsolation refuses GATEWAY_TRUST_DIR");
}

static void a_policy_is_not_applied_while_the_pods_have_too_few_counters(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_configure(s, "controller-config", "{'tenantIsolation':'true'}");
	served_put(s, "SharedGateway", "team",
		"'spec':{'environmentVariables':['GATEWAY_LIMIT_COUNTERS=16']}");
	sharing_settle(s);
	sharing_hold_rollouts(true);
	memory_put(&s->memory,
		"{'kind':'RateLimiting','metadata':{'namespace':'wso2-system','name':'all'},"
		"'spec':{'type':'advance','timeUnit':'min','unitTime':1,'requestCount':{'limit':5}}}");
	sharing_put_policy(s, "{'overrides':{'rateLimits':['all']}}");
	sharing_settle(s);
	served_assert_has(s, template_of(s), "65536");
	served_says(s, "PolicyApplied", "too few counters");
	sharing_hold_rollouts(false);
	sharing_settle(s);
	served_says(s, "PolicyApplied", "True");
}

static void pods_and_packs_inherit_labels(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_configure(s, "controller-config", "{'inheritedLabels':'owner'}");
	memory_put(&s->memory,
		"{'kind':'SharedGateway','metadata':{'namespace':'shop','name':'team','labels':{'owner':'sales'}}}");
	sharing_step(s);
	served_assert_has(s, template_of(s), "\"owner\":\"sales\"");
	served_assert_has(s, served_get(s, KIND_SECRET, "team.access-0"), "\"owner\":\"sales\"");
}

static void the_later_of_two_namesakes_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_put(s, "SharedGateway", "store", "'spec':{'replicas':1}");
	served_put(s, "API", "team", "'spec':{'definition':{'configmapName':'doc'}}");
	sharing_settle_under_calls(s);
	sharing_says(s, KIND_SHARED_GATEWAY, "store", "Accepted", "False NameConflict");
	sharing_says(s, KIND_API, "team", "Accepted", "False NameConflict");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "True");
	served_says(s, "Ready", "True");
}

static void a_foreign_deployment_does_not_make_the_gateway_available(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	served_put(s, "Deployment", "team",
		"'spec':{'selector':{'matchLabels':{'app':'theirs'}}},'status':{'availableReplicas':1}");
	for (int attempt = 0; attempt < 3; attempt++)
		sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "already exists");
	assert_non_null(strstr(
		data_entry(a, served_get(s, KIND_SECRET, "team.state"), GATEWAY_STATE_KEY, NULL),
		"\"available\":false"));
}

static void pods_keep_the_signing_key_for_an_invalid_member(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_put(s, "Secret", "gateway-backend-jwt",
		arena_printf(
			a, "'data':{'tls.key':'%s'}", test_key_private_base64(a, test_key(0))));
	served_configure(s, "apim-config", "{'enabledJwtGenerator':'true'}");
	sharing_settle(s);
	const char *revision = sharing_file(s, "team", "store_revision");

	served_spec(s, SHARING_TYPO);
	served_configure(s, "apim-config", "{'enabledJwtGenerator':'false'}");
	sharing_settle(s);
	sharing_assert_file(s, "team", "store_revision", revision);
	served_assert_has(s, template_of(s), "backend-jwt.key");
	assert_int_equal(meta_generation(served_get(s, KIND_DEPLOYMENT, "team")), 1);
}

static bool new_pod_refuses(struct world *w, struct err *err UNUSED)
{
	w->observed = json_format(w->arena,
		"{'reports':{'team':{'body':{'members':{'newcomer':{'refused':{'message':'other'}},"
		"'store':{'refused':{'message':'too little memory'}}}}}}}");
	return true;
}

static void a_stopped_rollout_names_the_member(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	struct service service = *s->rt.service;

	sharing_hold_rollouts(true);
	served_put(s, "SharedGateway", "team", "'spec':{'resources':{'limits':{'memory':'32Mi'}}}");
	sharing_step(s);
	service.observe = new_pod_refuses;
	s->rt.service = &service;
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready",
		"cannot load API \"store\": too little memory");
}

static void a_pod_of_a_stopped_rollout_vetoes_no_edit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_spec(s, "{'timeoutSeconds':7}");
	sharing_step(s);
	const char *edit = sharing_file(s, "team", "store_candidate.revision");
	const char *refusal =
		arena_printf(a, "{'refused':{'revision':'%s','message':'full'}}", edit);

	sharing_add_pod(s, "new", true, refusal);
	sharing_step(s);
	served_says(s, "Ready", "False RevisionRefused");
	sharing_add_pod(s, "new", false, refusal);
	sharing_step(s);
	served_says(s, "Ready", "True");
	sharing_assert_file(s, "team", "store_revision", edit);
}

static void a_member_that_a_ready_pod_cannot_load_is_not_ready(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_pod(s, "small", true, "{'gateway':{'memoryPercent':140,'unserved':['store']}}");
	sharing_settle(s);
	served_says(s, "Ready", "False RevisionRefused: pod small");
	served_assert_has(s, served_get(s, KIND_SHARED_GATEWAY, "team"), "\"memory\":140");
	memory_delete(&s->memory, KIND_POD, "shop", "small");
	sharing_settle(s);
	served_says(s, "Ready", "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_upgrade_awaits_no_build_and_is_settled_after_its_rollout),
		cmocka_unit_test(the_rules_for_tenants_apply),
		cmocka_unit_test(a_policy_is_not_applied_while_the_pods_have_too_few_counters),
		cmocka_unit_test(pods_and_packs_inherit_labels),
		cmocka_unit_test(the_later_of_two_namesakes_is_refused),
		cmocka_unit_test(a_foreign_deployment_does_not_make_the_gateway_available),
		cmocka_unit_test(pods_keep_the_signing_key_for_an_invalid_member),
		cmocka_unit_test(a_stopped_rollout_names_the_member),
		cmocka_unit_test(a_pod_of_a_stopped_rollout_vetoes_no_edit),
		cmocka_unit_test(a_member_that_a_ready_pod_cannot_load_is_not_ready),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
