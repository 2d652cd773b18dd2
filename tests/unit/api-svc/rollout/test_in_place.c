/* Settings and mounted files reach running pods, and the status follows what the pods report. */
#include <time.h>

#include "api-svc/stage/reports.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "lib/x509/make.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define JWT(issuer) "{'type':'jwt','entries':[{'issuer':'" issuer "','jwksURL':'https://keys'}]}"
#define KEYS(password)                                                                             \
	"{'type':'apikey','entries':[{'key':'00','username':'u','password':'" password "'}]}"

static struct json *responses; /* by pod */

static bool pods_respond(struct world *w, struct err *err UNUSED)
{
	const struct vec reports = reports_read(w);
	struct json *asked = json_object(w->arena);

	vec_foreach (const struct report *, r, &reports)
		if (report_is_wanted(w, r))
			json_set(w->arena, asked, r->name,
				json_dup(w->arena, json_get(responses, r->name)));
	w->observed = json_format(w->arena, "{'reports':%j}", asked);
	return true;
}

static const char *entry(struct served *s, const char *name)
{
	const char *text = data_entry(s->arena, served_stage_secret(s), name, NULL);

	return text ? text : "";
}

static void pod_reports(struct served *s, const char *pod, const char *member, struct json *value)
{
	json_set(s->arena, json_sub(s->arena, json_sub(s->arena, responses, pod), "body"), member,
		value);
	served_reconcile_after(s, 1);
}

static void pod_takes(struct served *s, const char *pod)
{
	pod_reports(s, pod, "revision", json_string(s->arena, entry(s, "candidate.revision")));
}

static void pod_refuses(struct served *s, const char *pod, const char *revision)
{
	pod_reports(s, pod, "refused",
		json_format(s->arena, "{'revision':%s,'message':'no keys'}", entry(s, revision)));
}

static void pod_create(struct served *s, const char *name, const char *ready)
{
	struct arena *a = s->arena;

	memory_put(&s->memory,
		json_text(a,
			json_format(a,
				"{'apiVersion':'v1','kind':'Pod','metadata':{'namespace':'shop','name':%s,'labels':%j},'spec':%j,"
				"'status':{'podIP':'192.0.2.1','conditions':[{'type':'Ready','status':%s}]}}",
				name, json_path(served_template(s), "metadata", "labels", NULL),
				json_get(served_template(s), "spec"), ready)));
	json_set(a, responses, name,
		json_format(a, "{'body':{'revision':%s,'credentials':{},'files':{}}}",
			entry(s, "revision")));
}

static const char *pod_mark(struct served *s, const char *name)
{
	const char *mark = meta_annotation(served_get(s, KIND_POD, name), "apim.wso2.com/refresh");

	return mark ? mark : "";
}

static void security_set(struct served *s, const char *policy)
{
	const char *text = json_text(s->arena, json_format(s->arena, policy));

	served_put(s, "Secret", "staff-security",
		arena_printf(s->arena, "'data':{'security.json':'%s'}",
			base64_encode(s->arena, text, strlen(text))));
	served_reconcile_after(s, 1);
}

/* With the ready pod "a". */
static struct served *running(struct arena *a, const char *policy)
{
	static struct service service;
	struct served *s = served_new(a);

	service = *s->rt.service;
	service.observe = pods_respond;
	s->rt.service = &service;
	responses = json_object(a);
	served_configure(s, "revoked", "{}");
	served_configure(s, "mgw-deployment-configs",
		"{'mgwConfigMaps':'[{name: revoked, mountLocation: /etc/gateway/revoked}]'}");
	served_document(s, "v1", "security: [staff: []]");
	security_set(s, policy);
	served_settle(s);
	pod_create(s, "a", "True");
	served_says(s, "Ready", "True");
	return s;
}

static void edit(struct served *s, const char *spec)
{
	served_spec(s, spec);
	served_reconcile_after(s, 1);
}

static void an_edit_is_ready_when_every_ready_pod_serves_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));
	const struct json *template = served_template(s);
	const char *before = entry(s, "revision");

	pod_create(s, "b", "True");
	pod_create(s, "starting", "False");
	s->memory.published.n = 0;
	edit(s, "{'timeoutSeconds':5}");
	assert_string_not_equal(pod_mark(s, "starting"), "");
	pod_takes(s, "a");
	served_reconcile_after(s, 200);
	served_says(s, "Ready", "Unknown Progressing");
	assert_string_equal(json_str(served_status(s, "revision")), before);
	pod_takes(s, "b");
	served_says(s, "Ready", "True");
	assert_string_not_equal(entry(s, "revision"), before);
	assert_string_equal(json_str(served_status(s, "revision")), entry(s, "revision"));
	assert_string_equal(entry(s, "candidate"), "");
	assert_true(json_equal(template, served_template(s)));
	assert_int_equal(memory_published(&s->memory, "evt.deploy.progressing"), 1);
	assert_int_equal(memory_published(&s->memory, "evt.deploy.ready"), 1);
}

static void an_edit_patches_each_pod_once_and_leaves_no_requeue(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, KEYS("a"));
	const enum kind kinds[] = { KIND_POD, KIND_DEPLOYMENT, KIND_SERVICE };
	size_t before[ARRAY_LEN(kinds)];

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		before[i] = s->memory.store.history[kinds[i]].n;
	edit(s, "{'timeoutSeconds':5}");
	served_reconcile_after(s, 1);
	pod_takes(s, "a");
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		assert_int_equal(
			s->memory.store.history[kinds[i]].n - before[i], kinds[i] == KIND_POD);
	assert_null(served_status(s, "requeue"));
}

static void a_pod_that_missed_the_secret_is_annotated_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));
	const char *first;

	edit(s, "{'timeoutSeconds':5}");
	first = pod_mark(s, "a");
	served_reconcile_after(s, 2);
	assert_string_not_equal(pod_mark(s, "a"), first);
}

static void an_undo_waits_for_pods_that_took_the_edit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));

	pod_create(s, "b", "True");
	edit(s, "{'timeoutSeconds':5}");
	pod_takes(s, "a");
	edit(s, "{'timeoutSeconds':null}");
	served_reconcile_after(s, 1);
	served_says(s, "Ready", "Unknown");
	pod_takes(s, "a");
	served_says(s, "Ready", "True");
}

static void a_refused_stage_is_accepted_only_when_a_pod_takes_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));

	security_set(s, JWT("misspelt"));
	pod_refuses(s, "a", "candidate.revision");
	served_says(s, "Stalled", "True RevisionRefused");
	served_says(s, "Ready", "no keys");
	assert_int_equal(memory_published(&s->memory, "evt.deploy.degraded"), 1);
	json_set(a, responses, "a", json_format(a, "{'error':'timed out'}"));
	served_reconcile_after(s, 200);
	memory_delete(&s->memory, KIND_POD, "shop", "a");
	served_reconcile_after(s, 1);
	served_says(s, "Ready", "Unknown");
	assert_null(strstr(served_stage(s), "misspelt"));
	pod_create(s, "b", "True");
	pod_takes(s, "b");
	assert_non_null(strstr(served_stage(s), "misspelt"));
}

static void a_pod_that_cannot_be_asked_gets_time_if_another_confirms(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));
	const struct json *template = served_template(s);

	pod_create(s, "b", "True");
	json_set(a, responses, "a", json_format(a, "{'error':'timed out'}"));
	edit(s, "{'timeoutSeconds':5}");
	pod_takes(s, "b");
	served_reconcile_after(s, 98);
	served_says(s, "Ready", "to reach port 9797");
	served_reconcile_after(s, 1);
	served_says(s, "Ready", "True");
	assert_true(json_equal(template, served_template(s)));
}

static void each_edit_that_no_pod_can_confirm_replaces_the_pods_once(void **state UNUSED)
{
	static const char *const edits[] = { "{'timeoutSeconds':5}", "{'timeoutSeconds':6}",
		"{'timeoutSeconds':5}" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));

	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		const int64_t generation = meta_generation(served_get(s, KIND_DEPLOYMENT, "store"));
		const char *before = entry(s, "revision");

		json_set(a, responses, "a", json_format(a, "{'error':'timed out'}"));
		edit(s, edits[i]);
		served_reconcile_after(s, 100);
		served_says(s, "Ready", "the pods are replaced");
		served_reconcile_after(s, 5);
		served_says(s, "Ready", "Unknown");
		assert_string_equal(json_str(served_status(s, "revision")), before);

		memory_delete(&s->memory, KIND_POD, "shop", "a");
		pod_create(s, "a", "True");
		json_set(a, responses, "a", json_format(a, "{'error':'timed out'}"));
		served_settle(s);
		served_reconcile_after(s, 200);
		served_says(s, "Ready", "True");
		assert_string_not_equal(json_str(served_status(s, "revision")), before);
		assert_int_equal(
			meta_generation(served_get(s, KIND_DEPLOYMENT, "store")), generation + 1);
	}
}

static void rollout_begin(struct served *s)
{
	served_put(s, "Deployment", "store", "'status':{'updatedReplicas':0}");
	edit(s, "{'environmentVariables':['A=b']}");
	served_reconcile_after(s, 1);
}

static void old_pods_keep_their_stage_until_the_rollout_ends(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));
	const struct json *old = served_stage_secret(s);

	rollout_begin(s);
	edit(s, "{'timeoutSeconds':5}");
	assert_true(json_equal(old, served_get(s, KIND_SECRET, ref_of(old).name)));
	assert_string_equal(entry(s, "new-issuers"), "");
	served_settle(s);
	assert_null(served_get(s, KIND_SECRET, ref_of(old).name));
}

static void a_rollout_does_not_bring_in_a_refused_issuer(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));

	security_set(s, JWT("misspelt"));
	pod_refuses(s, "a", "candidate.revision");
	rollout_begin(s);
	assert_string_equal(entry(s, "new-issuers"), "misspelt\n");
	pod_create(s, "b", "False");
	pod_refuses(s, "b", "revision");
	served_says(s, "Stalled", "True RevisionRefused");
	security_set(s, JWT("corrected"));
	assert_non_null(strstr(served_stage(s), "corrected"));
	assert_string_equal(entry(s, "new-issuers"), "corrected\n");
	served_settle(s);
	assert_string_equal(entry(s, "new-issuers"), "");
}

static void pod_loads_credentials(struct served *s)
{
	pod_reports(s, "a", "credentials",
		json_format(s->arena, "{'staff.json':%s}",
			data_entry(s->arena, served_get(s, KIND_SECRET, "store-credentials-staff"),
				"version", NULL)));
}

static void a_password_is_awaited_until_the_pod_reports_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, KEYS("a"));

	pod_loads_credentials(s);
	pod_create(s, "unschedulable", "False");
	security_set(s, KEYS("b"));
	assert_string_not_equal(pod_mark(s, "a"), "");
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "True VolumesSyncing");
	pod_loads_credentials(s);
	served_says(s, "Reconciling", "absent");
	security_set(s, KEYS("c"));
	served_reconcile_after(s, 100);
	served_says(s, "Stalled",
		"pod a has not loaded the new contents of /etc/gateway/credentials/staff.json");
}

static void a_new_or_changed_file_is_awaited_until_the_pod_reports_it(void **state UNUSED)
{
	static const char *const lists[] = { "one", "two" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));

	for (size_t i = 0; i < ARRAY_LEN(lists); i++) {
		served_configure(s, "revoked", arena_printf(a, "{'list':'%s'}", lists[i]));
		served_settle(s);
		served_says(s, "Reconciling", "True VolumesSyncing");
		pod_reports(s, "a", "files",
			json_format(a, "{'/etc/gateway/revoked/list':%s}",
				arena_dupn(a, sha256_hex(a, lists[i], 3), 16)));
		served_says(s, "Reconciling", "absent");
	}
}

static void the_first_certificate_is_awaited_until_the_pod_reports_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));
	char *pem, *key;
	struct err err;

	assert_true(cert_make(a, "shop", "DNS:shop.example", &pem, &key, &err));
	s->memory.now_ms = 1000 * (int64_t)time(NULL);
	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_spec(s,
		"{'tlsSecretName':'tls','service':{'redirectHTTP':true,'acmeHosts':['shop.example']}}");
	served_settle(s);
	pod_create(s, "a", "True");
	served_put(s, "Secret", "tls",
		arena_printf(a, "'data':{'tls.crt':'%s','tls.key':'%s'}",
			base64_encode(a, pem, strlen(pem)), base64_encode(a, key, strlen(key))));
	served_settle(s);
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "True VolumesSyncing");
	assert_string_not_equal(pod_mark(s, "a"), "");
	pod_reports(s, "a", "files",
		json_format(a, "{'/etc/gateway/api-tls/tls.crt':%s}",
			arena_dupn(a, sha256_hex(a, pem, strlen(pem)), 16)));
	served_says(s, "Reconciling", "absent");
}

static void an_issuer_that_no_pod_can_confirm_is_tried_by_a_rollout(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = running(a, JWT("good"));
	const char *old = ref_of(served_stage_secret(s)).name;
	const char *good = entry(s, "conf");
	const struct json *template;

	json_set(a, responses, "a", json_format(a, "{'error':'connection reset'}"));
	security_set(s, JWT("misspelt"));
	served_reconcile_after(s, 100);
	assert_true(str_eq(entry(s, "conf"), good));
	served_says(s, "Ready", "service mesh");
	served_put(s, "Deployment", "store", "'status':{'updatedReplicas':0}");
	served_reconcile_after(s, 5);
	template = served_template(s);
	pod_create(s, "b", "False");
	json_set(a, responses, "b", json_format(a, "{'error':'connection reset'}"));
	served_reconcile_after(s, 200);
	assert_string_equal(entry(s, "new-issuers"), "misspelt\n");
	assert_string_equal(data_entry(a, served_get(s, KIND_SECRET, old), "conf", NULL), good);

	security_set(s, JWT("corrected"));
	served_settle(s);
	served_reconcile_after(s, 200);
	served_says(s, "Ready", "True");
	assert_non_null(strstr(served_stage(s), "corrected"));
	assert_true(json_equal(template, served_template(s)));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_edit_is_ready_when_every_ready_pod_serves_it),
		cmocka_unit_test(an_edit_patches_each_pod_once_and_leaves_no_requeue),
		cmocka_unit_test(a_pod_that_missed_the_secret_is_annotated_again),
		cmocka_unit_test(an_undo_waits_for_pods_that_took_the_edit),
		cmocka_unit_test(a_refused_stage_is_accepted_only_when_a_pod_takes_it),
		cmocka_unit_test(a_pod_that_cannot_be_asked_gets_time_if_another_confirms),
		cmocka_unit_test(each_edit_that_no_pod_can_confirm_replaces_the_pods_once),
		cmocka_unit_test(old_pods_keep_their_stage_until_the_rollout_ends),
		cmocka_unit_test(a_rollout_does_not_bring_in_a_refused_issuer),
		cmocka_unit_test(a_password_is_awaited_until_the_pod_reports_it),
		cmocka_unit_test(a_new_or_changed_file_is_awaited_until_the_pod_reports_it),
		cmocka_unit_test(the_first_certificate_is_awaited_until_the_pod_reports_it),
		cmocka_unit_test(an_issuer_that_no_pod_can_confirm_is_tried_by_a_rollout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
