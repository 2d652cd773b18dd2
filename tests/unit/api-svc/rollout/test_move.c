/* An API moves between gateways, and its Service always selects pods that serve it. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static void move_to(struct served *s, const char *gateway)
{
	served_spec(s, arena_printf(s->arena, "{'sharedGateway':'%s'}", gateway));
	sharing_settle_under_calls(s);
}

static void move_complete(struct served *s)
{
	s->memory.now_ms += 130000;
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "absent");
	assert_null(served_status(s, "movedAt"));
}

static void access_withdraw(struct served *s)
{
	sharing_put_security(s, "login", SHARING_JWT("mallory"));
	sharing_put_security(s, "keys", SHARING_KEYS("second"));
	sharing_put_policy(s, "{'overrides':{'sourceRanges':{'allow':['10.9.0.0/16']}}}");
	served_reconcile(s);
	served_says(s, "PolicyApplied", "Unknown");
	sharing_settle_under_calls(s);
	served_says(s, "PolicyApplied", "True");
}

static void an_api_gives_up_its_own_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	served_configure(
		s, "controller-config", "{'operatorMode':'default','networkPolicies':'true'}");
	sharing_settle(s);
	const char *stage = ref_of(served_stage_secret(s)).name;
	const char *uid = meta_uid(served_get(s, KIND_SERVICE, "store"));

	move_to(s, "team");
	move_complete(s);
	assert_null(served_template(s));
	assert_null(served_get(s, KIND_HPA, "store-hpa"));
	assert_null(served_get(s, KIND_NETWORK_POLICY, "store-mgw"));
	assert_null(served_get(s, KIND_SECRET, stage));
	assert_string_equal(meta_uid(served_get(s, KIND_SERVICE, "store")), uid);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"type\":\"ClusterIP\"");
}

/* A replica that was paused during the move applies its outdated plan, and then fails. */
static void a_retry_deletes_an_autoscaler_that_returned_after_the_move(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct msg retry = { .ref = { KIND_API, "shop", "store" }, .cause = "test" };
	struct served *s = sharing_new(a);

	sharing_settle(s);
	const char *autoscaler = json_text(a, served_get(s, KIND_HPA, "store-hpa"));

	move_to(s, "team");
	move_complete(s);
	memory_put(&s->memory, autoscaler);
	assert_non_null(served_get(s, KIND_HPA, "store-hpa"));
	assert_false(runtime_reconcile(&s->rt, a, &retry, 2).again);
	assert_null(served_get(s, KIND_HPA, "store-hpa"));
}

static void a_member_leaves_after_the_idle_connections_of_its_clients(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_put(s, "SharedGateway", "other", "'spec':{'replicas':1}");
	move_to(s, "other");
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "Moving");
	s->memory.now_ms += 120000;
	sharing_step(s);
	assert_non_null(sharing_file(s, "team", "store_leaving"));
	assert_null(sharing_file(s, "other", "store_leaving"));
	move_complete(s);
	assert_null(sharing_file(s, "team", "store_conf"));
	move_to(s, "");
	move_complete(s);
	assert_null(sharing_file(s, "other", "store_conf"));
	assert_null(served_status(s, "sharedGateway"));
	assert_null(served_status(s, "sharedGateways"));
}

static void a_gateway_with_two_proxies_keeps_a_member_for_its_longer_keep_alive(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_put(s, "SharedGateway", "team",
		"'spec':{'environmentVariables':['GATEWAY_TRUSTED_PROXIES=2']}");
	sharing_settle(s);
	move_to(s, "");
	s->memory.now_ms += 600000;
	sharing_step(s);
	assert_non_null(sharing_file(s, "team", "store_conf"));
	s->memory.now_ms += 30000;
	sharing_settle(s);
	assert_null(sharing_file(s, "team", "store_conf"));
}

static void a_move_can_be_undone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	move_to(s, "");
	move_to(s, "team");
	move_complete(s);
	assert_null(sharing_file(s, "team", "store_leaving"));
	assert_null(served_template(s));
}

static void own_pods_lose_access_while_the_gateway_refuses_the_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	sharing_add_member(s, "first", "/v1");
	sharing_settle(s);
	sharing_protect(s);
	served_spec(s, "{'service':{'loadBalancerSourceRanges':['10.0.0.0/8']}}");
	sharing_settle(s);
	served_spec(s, "{'service':{'loadBalancerSourceRanges':[]}}");
	move_to(s, "team");
	served_says(s, "Ready", "False BasePathTaken");
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "10.0.0.0/8");
	access_withdraw(s);
	assert_non_null(strstr(served_stage(s), "10.9.0.0/16"));
	assert_non_null(strstr(
		data_entry(a, served_get(s, KIND_SECRET, "store-deny-lists"), "login.json", NULL),
		"mallory"));
}

static void shared_pods_lose_access_while_the_own_pods_do_not_start(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_protect(s);
	sharing_settle(s);
	sharing_hold_rollouts(true);
	move_to(s, "");
	access_withdraw(s);
	sharing_assert_file(s, "team", "store_conf", "10.9.0.0/16");
	sharing_assert_file(s, "team", "store_login.json", "mallory");
	sharing_assert_file(s, "team", "store_keys.json", "second");
	assert_non_null(strstr(served_stage(s), "10.9.0.0/16"));
}

static void a_restore_keeps_the_gateway_that_still_serves(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	move_to(s, "absent");
	store_restore(&s->memory.store, (struct ref){ KIND_API, "shop", "store" });
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	sharing_settle_under_calls(s);
	move_to(s, "");
	move_complete(s);
	assert_null(sharing_file(s, "team", "store_conf"));
}

static void a_restore_does_not_forget_the_former_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	move_to(s, "");
	store_restore(&s->memory.store, (struct ref){ KIND_API, "shop", "store" });
	sharing_settle_under_calls(s);
	assert_non_null(sharing_file(s, "team", "store_conf"));
	move_complete(s);
	assert_null(served_get(s, KIND_SECRET, "store.member-of.team"));
}

static void an_api_does_not_return_to_a_gateway_without_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	move_to(s, "");
	memory_delete(&s->memory, KIND_POD, "shop", "team");
	move_to(s, "team");
	served_says(s, "Ready", "Unknown SharedGatewayNotReady");
}

static void a_member_remembers_an_operator_mode_that_is_not_configured(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	memory_delete(&s->memory, KIND_CONFIG_MAP, "wso2-system", "controller-config");
	served_configure(s, "controller-config", "{'dockerRegistry':'http://reg:5000/gw'}");
	served_spec(s, "{'sharedGateway':'team'}");
	sharing_settle(s);
	move_to(s, "");
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"type\":\"LoadBalancer\"");
}

static void an_api_keeps_its_pods_until_a_shared_pod_confirms_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	sharing_settle(s);
	sharing_block_reports(true);
	move_to(s, "team");
	s->memory.now_ms += 600000;
	sharing_settle_under_calls(s);
	assert_non_null(served_template(s));
	assert_null(served_status(s, "sharedGateway"));
	served_says(s, "Programmed", "to reach port 9797");
	sharing_block_reports(false);
	sharing_step(s);
	move_complete(s);
	assert_null(served_template(s));
}

static void a_deleted_gateway_has_no_clients_to_wait_for(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	memory_delete(&s->memory, KIND_SHARED_GATEWAY, "shop", "team");
	served_spec(s, "{'sharedGateway':''}");
	sharing_settle(s);
	sharing_settle(s);
	served_says(s, "Reconciling", "absent");
	assert_null(served_get(s, KIND_SECRET, "store.member-of.team"));
}

/* Returns a member of a gateway with this spec.service, in the default mode. */
static struct served *member_behind(struct arena *a, const char *service)
{
	struct served *s = sharing_new(a);

	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_put(s, "SharedGateway", "team", arena_printf(a, "'spec':{'service':%s}", service));
	served_spec(s, "{'sharedGateway':'team'}");
	sharing_protect(s);
	sharing_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

static void service_has_type(struct served *s, const char *type)
{
	assert_string_equal(
		json_str(json_path(served_get(s, KIND_SERVICE, "store"), "spec", "type", NULL)),
		type);
}

static void a_member_leaves_a_restricted_gateway_only_with_a_service_type(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "{'type':'ClusterIP'}", "has no load balancer", "ClusterIP" },
		{ "{'loadBalancerSourceRanges':['10.0.0.0/8']}", "SourceRanges", "LoadBalancer" },
		{ "{'loadBalancerClass':'internal'}", "loadBalancerClass", "ClusterIP" },
		{ "{'type':'LoadBalancer','annotations':{'scheme':'internal'}}", "annotations",
			"LoadBalancer" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = member_behind(a, cases[i][0]);

		move_to(s, "");
		served_says(s, "Accepted", "False InvalidField: spec.service.type");
		served_says(s, "Accepted", cases[i][1]);
		store_restore(&s->memory.store, (struct ref){ KIND_API, "shop", "store" });
		s->memory.now_ms += 3600000;
		sharing_settle_under_calls(s);
		assert_null(served_template(s));
		service_has_type(s, "ClusterIP");
		served_spec(s, arena_printf(a, "{'service':{'type':'%s'}}", cases[i][2]));
		sharing_settle_under_calls(s);
		move_complete(s);
		service_has_type(s, cases[i][2]);
	}
}

static void a_member_whose_move_is_refused_still_loses_access(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = member_behind(a, "{'type':'ClusterIP'}");

	move_to(s, "");
	access_withdraw(s);
	served_says(s, "Accepted", "spec.service.type");
	sharing_assert_file(s, "team", "store_conf", "10.9.0.0/16");
	sharing_assert_file(s, "team", "store_login.json", "mallory");
	sharing_assert_file(s, "team", "store_keys.json", "second");
}

static void a_deleted_gateway_counts_as_restricted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = member_behind(a, "{}");

	memory_delete(&s->memory, KIND_SHARED_GATEWAY, "shop", "team");
	served_spec(s, "{'sharedGateway':''}");
	for (int i = 0; i < 2; i++) {
		sharing_settle(s);
		served_says(s, "Accepted", "\"team\", which no longer exists");
		service_has_type(s, "ClusterIP");
		memory_delete(&s->memory, KIND_SECRET, "shop", "store.member-of.team");
	}
	served_spec(s, "{'service':{'type':'LoadBalancer'}}");
	sharing_settle(s);
	service_has_type(s, "LoadBalancer");
}

static void a_move_that_opens_nothing_needs_no_service_type(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "{'port':443}", "{'sharedGateway':''}", "LoadBalancer" },
		{ "{'type':'ClusterIP'}", "{'sharedGateway':'','httpRoute':{}}", "ClusterIP" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = member_behind(a, cases[i][0]);

		served_spec(s, cases[i][1]);
		sharing_settle_under_calls(s);
		served_says(s, "Ready", "True");
		assert_null(served_status(s, "sharedGateway"));
		service_has_type(s, cases[i][2]);
	}
}

/* Moves the open member to its own pods and protects it. Returns its former offer. */
static const char *open_member_leave(struct served *s)
{
	struct json *offer = json_dup(s->arena, served_get(s, KIND_SECRET, "store.member-of.team"));

	json_remove(json_sub(s->arena, offer, "metadata"), "resourceVersion");
	json_remove(json_sub(s->arena, offer, "metadata"), "uid");
	sharing_protect(s);
	move_to(s, "");
	move_complete(s);
	return json_text(s->arena, offer);
}

static void a_forgotten_offer_is_never_served(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	const char *offer = open_member_leave(s);

	s->memory.now_ms += 3600000;
	sharing_step(s);
	memory_put(&s->memory, offer);
	served_spec(s, "{'sharedGateway':'team','replicas':2}");
	for (int i = 0; i < 4; i++) {
		sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
		assert_null(sharing_file(s, "team", "store_conf"));
		served_reconcile_after(s, 1);
	}
	served_says(s, "Accepted", "False");
	assert_null(served_get(s, KIND_SECRET, "store.member-of.team"));
	served_spec(s, "{'replicas':1}");
	sharing_settle_under_calls(s);
	sharing_assert_file(s, "team", "store_conf", "https://keys");
}

static void an_offer_that_appears_after_the_move_is_deleted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	memory_put(&s->memory, open_member_leave(s));
	served_reconcile_after(s, 600);
	assert_null(served_get(s, KIND_SECRET, "store.member-of.team"));
}

static void a_member_without_a_record_keeps_its_offers(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_put(s, "SharedGateway", "other", "'spec':{'replicas':1}");
	move_to(s, "other");
	served_spec(s, SHARING_TYPO);
	memory_delete(&s->memory, KIND_SECRET, "shop", "store-deny-lists");
	sharing_settle_under_calls(s);
	served_assert_has(s, served_get(s, KIND_SECRET, "store-deny-lists"), "other");
	assert_non_null(served_get(s, KIND_SECRET, "store.member-of.other"));
	assert_non_null(sharing_file(s, "team", "store_conf"));
}

static void the_end_of_a_move_hides_no_pending_password(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_put(s, "SharedGateway", "other", "'spec':{'replicas':1}");
	sharing_protect(s);
	move_to(s, "other");
	served_says(s, "Reconciling", "Moving");
	sharing_assert_file(s, "other", "store_revision", json_str(served_status(s, "revision")));
	sharing_put_security(s, "keys", SHARING_KEYS("second"));
	served_reconcile(s);
	served_says(s, "Reconciling", "VolumesSyncing");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_api_gives_up_its_own_pods),
		cmocka_unit_test(a_retry_deletes_an_autoscaler_that_returned_after_the_move),
		cmocka_unit_test(a_member_leaves_after_the_idle_connections_of_its_clients),
		cmocka_unit_test(
			a_gateway_with_two_proxies_keeps_a_member_for_its_longer_keep_alive),
		cmocka_unit_test(a_move_can_be_undone),
		cmocka_unit_test(own_pods_lose_access_while_the_gateway_refuses_the_api),
		cmocka_unit_test(shared_pods_lose_access_while_the_own_pods_do_not_start),
		cmocka_unit_test(a_restore_keeps_the_gateway_that_still_serves),
		cmocka_unit_test(a_restore_does_not_forget_the_former_gateway),
		cmocka_unit_test(an_api_does_not_return_to_a_gateway_without_pods),
		cmocka_unit_test(a_member_remembers_an_operator_mode_that_is_not_configured),
		cmocka_unit_test(an_api_keeps_its_pods_until_a_shared_pod_confirms_it),
		cmocka_unit_test(a_deleted_gateway_has_no_clients_to_wait_for),
		cmocka_unit_test(a_member_leaves_a_restricted_gateway_only_with_a_service_type),
		cmocka_unit_test(a_member_whose_move_is_refused_still_loses_access),
		cmocka_unit_test(a_deleted_gateway_counts_as_restricted),
		cmocka_unit_test(a_move_that_opens_nothing_needs_no_service_type),
		cmocka_unit_test(a_forgotten_offer_is_never_served),
		cmocka_unit_test(an_offer_that_appears_after_the_move_is_deleted),
		cmocka_unit_test(a_member_without_a_record_keeps_its_offers),
		cmocka_unit_test(the_end_of_a_move_hides_no_pending_password),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
