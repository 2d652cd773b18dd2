/* Members join, change and leave a SharedGateway without disturbing each other. */
#include "api-svc/names.h"
#include "api-svc/shared/packs.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/conditions.h"
#include "lib/plan/world.h"
#include "lib/svc/cache.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static void a_member_is_packed_after_its_build_and_accepted_after_a_pod_serves_it(
	void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	served_spec(s, "{'sharedGateway':'team'}");
	sharing_step(s);
	assert_null(sharing_file(s, "team", "store_candidate"));
	sharing_step(s);
	served_says(s, "Ready", "Unknown");
	assert_null(sharing_file(s, "team", "store_conf"));
	served_assert_has(s, served_get(s, KIND_POD, "team"), "apim.wso2.com/refresh");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "absent");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "True");
	sharing_assert_file(s, "team", "store_revision", json_str(served_status(s, "revision")));
	assert_null(sharing_file(s, "team", "store_candidate"));
	assert_null(served_template(s));
	assert_null(served_get(s, KIND_HPA, "store-hpa"));
	assert_non_null(served_get(s, KIND_HPA, "team-hpa"));
	/* The Job verifies the same hash. */
	served_assert_has(s, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"),
		sharing_file(s, "team", "store_documents.sha256"));
}

static void a_member_has_a_cluster_ip_and_the_address_of_its_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_put(
		s, "Service", "team", "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.7'}]}}");
	sharing_settle(s);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"type\":\"ClusterIP\"");
	served_assert_has(s, served_get(s, KIND_SERVICE, "team"), "\"type\":\"LoadBalancer\"");
	served_assert_has(s, served_status(s, "urls"), "https://192.0.2.7:9095/v1");
}

/* An unchanged status means that no dependency has changed, so the watcher requests nothing. */
static void others_change_neither_a_member_nor_the_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	const struct json *api = served_get(s, KIND_API, "store");
	const struct json *deployment = served_get(s, KIND_DEPLOYMENT, "team");

	sharing_add_member(s, "pets", "/pets");
	sharing_settle_under_calls(s);
	sharing_add_member(s, "pets", "/v1");
	sharing_settle_under_calls(s);
	served_put(s, "API", "pets", "'spec':" SHARING_TYPO);
	sharing_settle_under_calls(s);
	sharing_assert_file(s, "team", "pets_base-paths", "/pets\n");
	memory_delete(&s->memory, KIND_API, "shop", "pets");
	sharing_settle_under_calls(s);
	assert_null(sharing_file(s, "team", "pets_conf"));
	assert_true(json_equal(api, served_get(s, KIND_API, "store")));
	assert_true(json_equal(deployment, served_get(s, KIND_DEPLOYMENT, "team")));
	assert_null(served_status(s, "requeue"));
	s->memory.writes = 0;
	sharing_settle(s);
	assert_int_equal(s->memory.writes, 0);
}

static void an_edited_document_is_tried_beside_the_accepted_one(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	const char *bundle = arena_printf(
		a, "store_bundle.%s", sharing_file(s, "team", "store_documents.sha256"));

	served_document(s, "v2", "");
	sharing_step(s);
	sharing_step(s);
	assert_non_null(sharing_file(s, "team", bundle));
	sharing_assert_file(s, "team", "store_base-paths", "/v1\n");
	sharing_assert_file(s, "team", "store_candidate.base-paths", "/v2\n");
	sharing_settle_under_calls(s);
	assert_null(sharing_file(s, "team", bundle));
	sharing_assert_file(s, "team", "store_base-paths", "/v2\n");
}

static void the_earlier_member_keeps_its_base_path(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	static const char *const overlapping[] = { "/v1", "/v1/below", "/V1", "/" };

	sharing_add_member(s, "beside", "/v10");
	for (size_t i = 0; i < ARRAY_LEN(overlapping); i++) {
		sharing_add_member(s, "late", overlapping[i]);
		sharing_settle_under_calls(s);
		sharing_says(s, KIND_API, "late", "Ready", "False BasePathTaken");
		assert_null(sharing_file(s, "team", "late_candidate"));
	}
	sharing_says(s, KIND_API, "beside", "Ready", "True");
	sharing_add_member(s, "late", "/v1");
	served_spec(s, "{'basePath':'/v10'}");
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "overlaps /v10 of API \"beside\"");
	memory_delete(&s->memory, KIND_API, "shop", "beside");
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
	sharing_says(s, KIND_API, "late", "Ready", "True");
}

/* Lets a member offer the base path /new, without a reconcile of the gateway. */
static void contested_path_offer(struct served *s, const char *name)
{
	served_put(s, "API", name, "'spec':{'basePath':'/new'}");
	sharing_reconcile(s, KIND_API, name);
	served_answer_build(s, name);
	sharing_reconcile(s, KIND_API, name);
}

static void object_put_back(struct served *s, const struct json *earlier)
{
	store_update(&s->memory.store, ref_of(earlier), json_dup(s->arena, earlier), "test");
}

static const struct json *pack_of(struct served *s, const char *name)
{
	for (int i = 0; i < RELEASE_PACKS; i++) {
		const struct json *pack =
			served_get(s, KIND_SECRET, arena_printf(s->arena, "team.release-%d", i));

		if (json_path(pack, "data", arena_printf(s->arena, "%s_revision", name), NULL))
			return json_dup(s->arena, pack);
	}
	fail_msg("no pack has %s", name);
	return NULL;
}

/* Two replicas of api-svc have each admitted one member's candidate, in different packs. Only the
 * winner's replica has written the status. */
static void assert_status_decides(const char *winner, const char *loser, const char *kept_path)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_member(s, "younger", "/v2");
	sharing_settle(s);
	const struct json *gateway = json_dup(a, served_get(s, KIND_SHARED_GATEWAY, "team"));
	const char *offer_name = names_member(a, loser, "team");
	const struct json *old_offer = json_dup(a, served_get(s, KIND_SECRET, offer_name));

	contested_path_offer(s, loser);
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	const struct json *offer = json_dup(a, served_get(s, KIND_SECRET, offer_name));
	const struct json *pack = pack_of(s, loser);

	assert_false(ref_eq(ref_of(pack), ref_of(pack_of(s, winner))));
	object_put_back(s, gateway);
	object_put_back(s, old_offer);
	contested_path_offer(s, winner);
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	object_put_back(s, offer);
	object_put_back(s, pack);

	sharing_reconcile(s, KIND_API, loser);
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	sharing_settle(s);
	sharing_says(s, KIND_API, winner, "Ready", "True");
	sharing_says(s, KIND_API, loser, "Ready", "False BasePathTaken");
	sharing_assert_file(s, "team", arena_printf(a, "%s_base-paths", loser), kept_path);
}

static void the_status_decides_a_path_that_two_replicas_have_packed(void **state UNUSED)
{
	assert_status_decides("store", "younger", "/v2");
	assert_status_decides("younger", "store", "/v1");
}

static void members_report_a_deleted_gateway_and_return_with_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_member(s, "late", "/v1");
	memory_delete(&s->memory, KIND_SHARED_GATEWAY, "shop", "team");
	sharing_settle(s);
	served_says(s, "Ready", "False SharedGatewayNotFound");
	served_says(s, "Programmed", "SharedGateway \"team\" does not exist");
	served_says(s, "Exposed", "no address until SharedGateway \"team\" serves it");
	served_put(s, "SharedGateway", "team", "'spec':{'replicas':1}");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	sharing_says(s, KIND_API, "late", "Ready", "False BasePathTaken");
}

static void a_deleted_secret_does_not_remove_its_member(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	memory_delete(&s->memory, KIND_SECRET, "shop", "store.member-of.team");
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	assert_non_null(sharing_file(s, "team", "store_conf"));
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
}

static void only_secrets_that_the_member_controls_are_packed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_member(s, "pets", "/pets");
	served_put(s, "Secret", "pets.member-of.team",
		"'data':{'conf':'e30=','revision':'eA==','documents.sha256':'eA==','bundle.x':'eA=='}");
	memory_delete(&s->memory, KIND_SECRET, "shop", "store-deny-lists");
	served_put(s, "Secret", "store-deny-lists", "'data':{'payroll.json':'e30='}");
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	assert_null(sharing_file(s, "team", "pets_conf"));
	assert_null(sharing_file(s, "team", "store_payroll.json"));
}

static void a_restore_interrupts_no_member(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_protect(s);
	sharing_settle(s);
	served_spec(s, SHARING_TYPO);
	store_restore(&s->memory.store, (struct ref){ KIND_API, "shop", "store" });
	store_restore(&s->memory.store, (struct ref){ KIND_SHARED_GATEWAY, "shop", "team" });
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	sharing_assert_file(s, "team", "store_keys.json", "first");
	sharing_put_security(s, "keys", SHARING_KEYS("second"));
	sharing_settle_under_calls(s);
	sharing_assert_file(s, "team", "store_keys.json", "second");
	served_spec(s, "{'operations':[]}");
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
	assert_non_null(meta_controller(served_get(s, KIND_SECRET, "store.member-of.team")));
	assert_non_null(meta_controller(served_get(s, KIND_DEPLOYMENT, "team")));
}

/* Returns whether the reconcile has succeeded. */
static bool gateway_try_reconcile(struct served *s)
{
	const struct msg wake = { .ref = { KIND_SHARED_GATEWAY, "shop", "team" }, .cause = "test" };

	return !runtime_reconcile(&s->rt, s->arena, &wake, 1).again;
}

/* Restores the namespace, and leaves an earlier copy of one of the gateway's inputs in the cache.
 */
static void assert_member_outlasts_cached(enum kind kind, const char *name)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	struct object earlier = { .ref = { kind, "shop", name } };

	sharing_protect(s);
	sharing_settle(s);
	s->rt.cache = object_cache_new();
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	assert_true(object_cache_get(s->rt.cache, a, &earlier,
		(struct object_cache_hint){ .now_ms = s->memory.now_ms }));
	store_restore(&s->memory.store, (struct ref){ KIND_API, "shop", "store" });
	s->memory.now_ms += OBJECT_CACHE_NEW_MS + 1;
	served_reconcile(s);
	/* The second replica finds the packs with the new uid, but still no status. */
	for (int replica = 0; replica < 2; replica++) {
		store_restore(
			&s->memory.store, (struct ref){ KIND_SHARED_GATEWAY, "shop", "team" });
		object_cache_put(s->rt.cache, a, &earlier, 0, s->memory.now_ms);
		assert_true(gateway_try_reconcile(s) || gateway_try_reconcile(s));
		sharing_assert_file(s, "team", "store_keys.json", "first");
	}
	object_cache_free(s->rt.cache);
}

static void inputs_cached_before_a_restore_remove_no_member(void **state UNUSED)
{
	assert_member_outlasts_cached(KIND_SECRET, "store.member-of.team");
	assert_member_outlasts_cached(KIND_SECRET, "store-deny-lists");
	assert_member_outlasts_cached(KIND_API, ALL_NAMES);
}

/* A replica has read the gateway and paused, while another one has packed an edit. */
static void inputs_cached_for_an_outdated_status_undo_no_edit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	struct object_cache *cache = object_cache_new();

	sharing_protect(s);
	sharing_settle(s);
	s->rt.cache = cache;
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	const struct json *earlier = json_dup(a, served_get(s, KIND_SHARED_GATEWAY, "team"));

	s->rt.cache = NULL;
	served_spec(s, "{'timeoutSeconds':77}");
	sharing_put_security(s, "keys", SHARING_KEYS("second"));
	sharing_settle(s);
	const char *revision = sharing_file(s, "team", "store_revision");

	object_put_back(s, earlier);
	for (int i = 0; i < RELEASE_PACKS; i++) {
		object_cache_forget(cache, a,
			(struct ref){ KIND_SECRET, "shop", arena_printf(a, "team.release-%d", i) });
		object_cache_forget(cache, a,
			(struct ref){ KIND_SECRET, "shop", arena_printf(a, "team.access-%d", i) });
	}
	s->rt.cache = cache;
	assert_false(gateway_try_reconcile(s));
	sharing_assert_file(s, "team", "store_keys.json", "second");
	assert_true(gateway_try_reconcile(s));
	object_cache_free(cache);
	sharing_assert_file(s, "team", "store_revision", revision);
	sharing_assert_file(s, "team", "store_keys.json", "second");
}

static void access_and_policies_are_packed_while_member_and_gateway_are_invalid(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_protect(s);
	sharing_settle(s);
	served_spec(s, SHARING_TYPO);
	served_put(s, "SharedGateway", "team", "'spec':{'tlsSecretName':'absent'}");
	sharing_settle(s);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "False SecretNotFound");
	sharing_put_security(s, "login", SHARING_JWT("mallory"));
	sharing_put_security(s, "keys", SHARING_KEYS("second"));
	sharing_put_policy(s, "{'overrides':{'sourceRanges':{'allow':['10.9.0.0/16']}}}");
	sharing_settle_under_calls(s);
	sharing_assert_file(s, "team", "store_login.json", "mallory");
	sharing_assert_file(s, "team", "store_keys.json", "second");
	sharing_assert_file(s, "team", "store_conf", "10.9.0.0/16");
	served_says(s, "PolicyApplied", "True");
}

static void a_member_is_reconciling_until_the_pods_have_its_new_password(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_protect(s);
	sharing_settle(s);
	sharing_put_security(s, "keys", SHARING_KEYS("second"));
	served_reconcile_after(s, 1);
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "VolumesSyncing");
	sharing_settle(s);
	served_says(s, "Reconciling", "absent");
	served_spec(s, "{'security':['login']}");
	sharing_settle(s);
	assert_null(sharing_file(s, "team", "store_keys.json"));
	assert_null(served_get(s, KIND_SECRET, "store-credentials-keys"));
}

static void a_security_that_does_not_fit_loses_its_file(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_protect(s);
	sharing_settle(s);
	sharing_put_security(
		s, "keys", arena_printf(a, SHARING_KEYS("%s"), sharing_noise(s, "", 1045000)));
	sharing_step(s);
	served_reconcile(s);
	assert_null(sharing_file(s, "team", "store_keys.json"));
	sharing_assert_file(s, "team", "store_login.json", "eve");
	served_says(s, "AccessEnforced", "False SharedGatewayFull: Security \"keys\"");
	served_says(s, "Ready", "False SharedGatewayFull");
	sharing_put_security(s, "keys", SHARING_KEYS("short"));
	sharing_settle(s);
	sharing_assert_file(s, "team", "store_keys.json", "short");
	served_says(s, "AccessEnforced", "absent");
}

static void member_resize(struct served *s, const char *name, size_t bytes)
{
	served_put(s, "API", name,
		arena_printf(s->arena, "'spec':{'environmentVariables':['x_basic_password=%s']}",
			sharing_noise(s, "", bytes)));
}

static void a_full_gateway_refuses_the_last_member(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	for (int i = 1; i <= 9; i++) {
		sharing_add_member(s, arena_printf(a, "m%d", i), arena_printf(a, "/m%d", i));
		member_resize(s, arena_printf(a, "m%d", i), 270000);
	}
	for (int i = 0; i < 3; i++)
		sharing_step(s);
	sharing_says(s, KIND_API, "m8", "Ready", "True");
	sharing_says(s, KIND_API, "m9", "Ready", "False SharedGatewayFull");
	/* The releases take 2.9 MB in base64, and a reconcile must not copy them. */
	assert_in_range(sharing_reconcile(s, KIND_SHARED_GATEWAY, "team"), 1, 2000000);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "True");
}

static void a_backend_password_is_copied_only_for_the_api_that_it_names(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_put(s, "Secret", "backend",
		"'data':{'api':'cGV0cw==','backends':'aHR0cDovL3Byb2R1Y3Rz','username':'eA==','password':'b25l'}");
	served_spec(s, "{'backendSecrets':['backend']}");
	sharing_settle(s);
	served_says(s, "ResolvedRefs", "RefNotPermitted");
	assert_null(sharing_file(s, "team", "store_environment"));
	served_put(s, "Secret", "backend", "'data':{'api':'c3RvcmU='}");
	sharing_settle(s);
	sharing_assert_file(s, "team", "store_environment", "\"one\"");
	const char *before = sharing_file(s, "team", "store_revision");

	served_put(s, "Secret", "backend", "'data':{'password':'dHdv'}");
	sharing_settle(s);
	sharing_assert_file(s, "team", "store_environment", "\"two\"");
	assert_string_not_equal(sharing_file(s, "team", "store_revision"), before);
}

static void a_policy_closes_an_open_member_whose_document_is_gone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_put_security(s, "default-security-jwt", SHARING_JWT("eve"));
	memory_delete(&s->memory, KIND_CONFIG_MAP, "shop", "doc");
	sharing_put_policy(s, "{'openOperations':[]}");
	sharing_settle(s);
	sharing_assert_file(s, "team", "store_conf", "https://keys");
	sharing_assert_file(s, "team", "store_default-security-jwt.json", "eve");
}

static void a_member_stops_serving_during_its_foreground_deletion(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	struct json *api = json_dup(a, served_get(s, KIND_API, "store"));

	json_set_str(a, json_sub(a, api, "metadata"), "deletionTimestamp", "2026-01-01T00:00:00Z");
	store_slot(&s->memory.store, ref_of(api))->json = api;
	memory_delete(&s->memory, KIND_SECRET, "shop", "store.member-of.team");
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	assert_null(sharing_file(s, "team", "store_conf"));
}

static void a_refused_member_has_no_address(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_member(s, "late", "/v1");
	sharing_settle(s);
	sharing_says(s, KIND_API, "late", "Exposed", "Unknown NotStarted");
	served_assert_has(s, served_get(s, KIND_API, "late"), "\"endpoint\":\"<pending>\"");
	sharing_add_member(s, "late", "/late");
	sharing_settle(s);
	sharing_add_member(s, "late", "/v1");
	sharing_settle(s);
	sharing_says(s, KIND_API, "late", "Exposed", "True");
}

static void the_advice_to_restart_pods_names_the_shared_ones(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_protect(s);
	sharing_settle(s);
	sharing_block_reports(true);
	sharing_put_security(s, "keys", SHARING_KEYS("second"));
	sharing_settle(s);
	served_says(s, "Reconciling", "restart deployment -n shop team");
}

static struct served *member_with_unconfirmed_edit(struct arena *a)
{
	struct served *s = sharing_with_member(a);
	const char *revision = json_str(served_status(s, "revision"));
	const int64_t generation = meta_generation(served_get(s, KIND_DEPLOYMENT, "team"));

	served_says(s, "EditConfirmed", "absent");
	sharing_block_reports(true);
	served_spec(s, "{'timeoutSeconds':5}");
	sharing_settle(s);
	served_says(s, "Ready", "Unknown");
	s->memory.now_ms += 100000;
	sharing_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "absent");
	served_says(s, "EditConfirmed", "False GatewayUnreachable");
	assert_string_not_equal(sharing_file(s, "team", "store_revision"), revision);
	assert_int_equal(meta_generation(served_get(s, KIND_DEPLOYMENT, "team")), generation);
	return s;
}

static void an_unconfirmed_edit_warns_until_a_pod_confirms_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = member_with_unconfirmed_edit(a);

	assert_true(condition_rule(KIND_API, "EditConfirmed", NULL)->flags & SHOW_WARNING);
	assert_non_null(served_status(s, "requeue"));
	sharing_block_reports(false);
	sharing_settle(s);
	served_says(s, "EditConfirmed", "absent");
	served_says(s, "Ready", "True");
	assert_null(served_status(s, "requeue"));
}

static void the_refusal_of_an_unconfirmed_edit_appears_once_a_pod_responds(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = member_with_unconfirmed_edit(a);

	sharing_block_reports(false);
	sharing_set_report(s, "team",
		arena_printf(a,
			"{'revision':'old','files':{},'refused':{'revision':'%s','message':'no keys'}}",
			sharing_file(s, "team", "store_revision")));
	sharing_settle(s);
	served_says(s, "Ready", "False RevisionRefused");
}

static void new_members_leave_room_for_an_edit_of_the_largest_one(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	member_resize(s, "store", 380000);
	sharing_settle(s);
	/* Both names have hashes that select the same pack. */
	sharing_add_member(s, "offers", "/offers");
	member_resize(s, "offers", 120000);
	sharing_settle(s);
	member_resize(s, "store", 381000);
	sharing_settle(s);
	served_says(s, "Ready", "True");
	sharing_says(s, KIND_API, "offers", "Ready", "True");
}

static void the_root_overlaps_every_base_path(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_spec(s, "{'basePath':'/','httpRoute':{}}");
	sharing_settle(s);
	sharing_add_member(s, "late", "/late");
	sharing_settle(s);
	assert_non_null(served_get(s, KIND_HTTP_ROUTE, "store"));
	sharing_says(s, KIND_API, "late", "Programmed", "lies below / of API");
}

static void a_full_pack_takes_an_edit_that_does_not_grow(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_member(s, "offers", "/offers");
	sharing_settle(s);
	member_resize(s, "store", 380000);
	member_resize(s, "offers", 380000);
	sharing_settle(s);
	served_variable(s, arena_printf(a, "x_basic_password=new%s", sharing_noise(s, "", 379900)));
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
	sharing_assert_file(s, "team", "store_environment", "\"new");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(
			a_member_is_packed_after_its_build_and_accepted_after_a_pod_serves_it),
		cmocka_unit_test(a_member_has_a_cluster_ip_and_the_address_of_its_gateway),
		cmocka_unit_test(others_change_neither_a_member_nor_the_pods),
		cmocka_unit_test(an_edited_document_is_tried_beside_the_accepted_one),
		cmocka_unit_test(the_earlier_member_keeps_its_base_path),
		cmocka_unit_test(the_status_decides_a_path_that_two_replicas_have_packed),
		cmocka_unit_test(members_report_a_deleted_gateway_and_return_with_it),
		cmocka_unit_test(a_deleted_secret_does_not_remove_its_member),
		cmocka_unit_test(only_secrets_that_the_member_controls_are_packed),
		cmocka_unit_test(a_restore_interrupts_no_member),
		cmocka_unit_test(inputs_cached_before_a_restore_remove_no_member),
		cmocka_unit_test(inputs_cached_for_an_outdated_status_undo_no_edit),
		cmocka_unit_test(
			access_and_policies_are_packed_while_member_and_gateway_are_invalid),
		cmocka_unit_test(a_member_is_reconciling_until_the_pods_have_its_new_password),
		cmocka_unit_test(a_security_that_does_not_fit_loses_its_file),
		cmocka_unit_test(a_full_gateway_refuses_the_last_member),
		cmocka_unit_test(a_backend_password_is_copied_only_for_the_api_that_it_names),
		cmocka_unit_test(a_policy_closes_an_open_member_whose_document_is_gone),
		cmocka_unit_test(a_member_stops_serving_during_its_foreground_deletion),
		cmocka_unit_test(a_refused_member_has_no_address),
		cmocka_unit_test(the_advice_to_restart_pods_names_the_shared_ones),
		cmocka_unit_test(an_unconfirmed_edit_warns_until_a_pod_confirms_it),
		cmocka_unit_test(the_refusal_of_an_unconfirmed_edit_appears_once_a_pod_responds),
		cmocka_unit_test(new_members_leave_room_for_an_edit_of_the_largest_one),
		cmocka_unit_test(the_root_overlaps_every_base_path),
		cmocka_unit_test(a_full_pack_takes_an_edit_that_does_not_grow),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
