/* An edit of a mounted file is not reported as done while pods may have the old one. */
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void password_set(struct served *s, const char *password)
{
	struct arena *a = s->arena;
	const char *text = json_text(a,
		json_format(a, "{'type':%s,'entries':[{'key':'00','username':'u','password':%s}]}",
			security_type_name(SECURITY_APIKEY), password));

	served_put(s, "Secret", "keys-security",
		arena_printf(a, "'data':{'" SECURITY_POLICY_KEY "':'%s'}",
			base64_encode(a, text, strlen(text))));
	served_settle(s);
}

static void pod_create(struct served *s)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'p','creationTimestamp':'%s',"
			"'labels':{'app':'store','apim.wso2.com/gateway':'store'}}}",
			clock_rfc3339(s->arena, s->memory.now_ms)));
}

static struct served *running(struct arena *a, const char *more)
{
	struct served *s = served_new(a);

	served_document(s, "v1", more);
	password_set(s, "a");
	pod_create(s);
	served_reconcile_after(s, 10);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "absent");
	return s;
}

static void a_new_password_is_awaited_without_a_rollout(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "security: [keys: []]");
	const struct json *before = json_dup(a, served_template(s));

	password_set(s, "b");
	assert_true(json_equal(before, served_template(s)));
	served_says(s, "Ready", "True");
	served_reconcile_after(s, 99);
	served_says(s, "Reconciling", "True VolumesSyncing");
	assert_int_equal(json_get_int(served_status(s, "requeue"), "intervalSeconds", 0), 1);
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "absent");
	assert_null(served_status(s, "requeue"));
}

static void each_edit_starts_the_wait_again_and_never_stalls(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "security: [keys: []]");

	for (int i = 0; i < 6; i++) {
		password_set(s, i % 2 ? "a" : "b");
		served_reconcile_after(s, 90);
		served_says(s, "Reconciling", "True VolumesSyncing");
	}
}

static void new_pods_end_the_wait(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "security: [keys: []]");

	password_set(s, "b");
	pod_create(s);
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "True VolumesSyncing");
	pod_create(s);
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "absent");
}

static void a_refused_edit_does_not_end_the_wait(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "security: [keys: []]");

	served_spec(s, "{'environmentVariables':['wrong']}");
	password_set(s, "b");
	served_says(s, "Stalled", "True");
	served_spec(s, "{'environmentVariables':null}");
	served_settle(s);
	served_says(s, "Reconciling", "True VolumesSyncing");
}

static void the_first_authority_of_clients_is_awaited(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "x-wso2-mutual-ssl: optional");
	const char *pem = test_file(a, "tests/data/wso2am300.pem", NULL);

	served_put(s, "Secret", "gateway-clients",
		arena_printf(a, "'data':{'ca.crt':'%s'}", base64_encode(a, pem, strlen(pem))));
	served_settle(s);
	served_says(s, "Reconciling", "True VolumesSyncing");
}

static void a_folder_of_the_administrator_is_awaited(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "");

	served_configure(s, "revoked", "{'list':'one'}");
	served_configure(s, "mgw-deployment-configs",
		"{'mgwConfigMaps':'[{name: revoked, mountLocation: /etc/gateway/revoked}]'}");
	served_settle(s);
	served_says(s, "Reconciling", "absent");
	served_configure(s, "revoked", "{'list':'two'}");
	served_settle(s);
	served_says(s, "Reconciling", "True VolumesSyncing");
}

static void the_pods_of_the_same_edit_end_the_wait(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "security: [keys: []]");

	served_spec(s, "{'environmentVariables':['A=b']}");
	password_set(s, "b");
	pod_create(s);
	served_reconcile(s);
	served_says(s, "Reconciling", "absent");
}

static void a_volume_of_old_pods_counts_while_a_rollout_fails(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "security: [keys: []]");

	served_document(s, "v1", "");
	served_spec(s, "{'image':'reg:5000/gw/other:1'}");
	served_reconcile(s);
	served_put(s, "Deployment", "store",
		"'status':{'conditions':[{'type':'Progressing','reason':'ProgressDeadlineExceeded'}]}");
	served_reconcile_after(s, 200);
	served_says(s, "Ready", "False");
	served_document(s, "v1", "security: [keys: []]");
	served_spec(s, "{'image':null}");
	password_set(s, "b");
	served_says(s, "Reconciling", "True VolumesSyncing");
	served_document(s, "v1", "");
	served_settle(s);
	assert_null(json_path(
		served_status(s, "volumes"), "hashes", "Secret/store-credentials-keys", NULL));
}

static void an_invalid_edit_and_its_undoing_change_no_volume(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "");

	served_spec(s, "{'replicas':2}");
	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'" SECURITY_KEYS_SECRET
			"'},'data':{'key':'%s'}}",
			base64_encode(a, (char[32]){ 0 }, 32)));
	served_settle(s);
	assert_non_null(
		json_path(served_status(s, "volumes"), "hashes", "Secret/mgw-replicas", NULL));
	served_document(s, "v1", "x-apim-request-hook: absent.lua");
	served_settle(s);
	served_says(s, "Ready", "False");
	assert_null(json_get(served_status(s, "volumes"), "changedAt"));
}

static void an_immutable_object_of_the_pods_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, "x-wso2-mutual-ssl: optional");

	served_put(s, "ConfigMap", "mgw-deployment-configs",
		"'data':{'mgwConfigMaps':'[{name: mine, mountLocation: /mine}]'}");
	served_put(s, "ConfigMap", "mine", "'immutable':true");
	served_put(s, "Secret", "gateway-clients", "'immutable':true");
	served_put(s, "ConfigMap", "doc", "'immutable':true");
	served_settle(s);
	served_says(s, "UnusedFields", "ConfigMap \"mine\": is immutable");
	served_says(s, "UnusedFields", "Secret \"gateway-clients\": is immutable");
	assert_null(strstr(json_text(a, served_status(s, "conditions")), "\"doc"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_new_password_is_awaited_without_a_rollout),
		cmocka_unit_test(each_edit_starts_the_wait_again_and_never_stalls),
		cmocka_unit_test(new_pods_end_the_wait),
		cmocka_unit_test(a_refused_edit_does_not_end_the_wait),
		cmocka_unit_test(the_first_authority_of_clients_is_awaited),
		cmocka_unit_test(a_folder_of_the_administrator_is_awaited),
		cmocka_unit_test(the_pods_of_the_same_edit_end_the_wait),
		cmocka_unit_test(a_volume_of_old_pods_counts_while_a_rollout_fails),
		cmocka_unit_test(an_invalid_edit_and_its_undoing_change_no_volume),
		cmocka_unit_test(an_immutable_object_of_the_pods_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
