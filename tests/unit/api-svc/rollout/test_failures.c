/* What an API says when its gateway does not run. tests/e2e/resilience/67-failures.sh has the same
 * on a cluster. */
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static struct served *with_pod(struct arena *a, const char *hash, const char *container)
{
	struct served *s = served_new(a);

	served_settle(s);
	served_put(s, "Deployment", "store",
		"'status':{'availableReplicas':0,'conditions':[{'type':'Progressing','reason':'ReplicaSetUpdated',"
		"'message':'ReplicaSet store-new is progressing.'}]}");
	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'p','labels':{'app':'store',"
			"'apim.wso2.com/gateway':'store','pod-template-hash':'%s'}},'status':{'containerStatuses':[{'name':'mgwstore',%s}]}}",
			hash, container));
	served_reconcile(s);
	return s;
}

#define CRASH                                                                                      \
	"'lastState':{'terminated':{'exitCode':3,'message':'gateway: starting\\none\\ntwo\\n'}}"

static void a_crash_is_shown_with_its_last_lines(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_pod(a, "new", CRASH);

	served_says(s, "Reconciling", "True ContainerFailed");
	assert_string_equal(json_str(served_status(s, "problem")),
		"container mgwstore exits with code 3: one two; see kubectl logs -n shop p -c mgwstore");
	served_put(s, "Service", "products", "'spec':{'ports':[{'port':80}]}");
	served_settle(s);
	assert_null(served_status(s, "problem"));
	assert_null(served_status(s, "requeue"));
}

static void a_crash_stalls_after_five_minutes_even_without_a_deadline(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_pod(a, "new", CRASH);

	served_reconcile_after(s, 290);
	served_says(s, "Stalled", "absent");
	served_reconcile_after(s, 10);
	served_says(s, "Stalled", "True ContainerFailed");
}

static void a_pod_of_the_former_rollout_is_not_blamed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	served_says(with_pod(a, "old", CRASH), "Ready", "Unknown Progressing");
}

static void the_registry_is_asked_for_an_image_that_cannot_be_pulled(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_pod(
		a, "new", "'state':{'waiting':{'reason':'ErrImagePull','message':'not found'}}");
	struct build_request request;

	served_says(s, "Ready", "False ImagePullFailed: the image cannot be pulled: not found");
	assert_true(build_request_read(
		a, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"), &request));
	assert_string_equal(request.unpulled, json_get_str(served_status(s, "image"), "digest"));
}

static void the_end_of_a_certificate_is_announced_each_day(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *pem = test_file(a, "tests/data/wso2am300.pem", NULL);
	int requeues = 0;

	served_put(s, "Secret", "ca",
		arena_printf(
			a, "'data':{'certificate.crt':'%s'}", base64_encode(a, pem, strlen(pem))));
	served_spec(s, "{'definition':{'endpointCertificates':['ca']}}");
	served_settle(s);
	served_says(s, "CertificatesValid", "absent");
	for (; served_status(s, "requeue") && requeues < 100; requeues++) {
		s->memory.now_ms +=
			1000 * json_get_int(served_status(s, "requeue"), "intervalSeconds", 0);
		served_reconcile(s);
		served_says(s, "CertificatesValid",
			requeues < 30 ? arena_printf(a, "expires within %d day", 30 - requeues)
				      : "False CertificateExpired");
	}
	assert_int_equal(requeues, 31);
}

/* The Deployment reports the end of a rollout, and a pod with that hash was deleted just now. */
static struct served *with_terminating_pod(struct arena *a, const char *hash)
{
	struct served *s = with_pod(a, hash, "'state':{'running':{'startedAt':'x'}}");

	memory_put(&s->memory, arena_printf(a,
				       "{'kind':'Pod','metadata':{'namespace':'shop','name':'p',"
				       "'deletionTimestamp':'%s','deletionGracePeriodSeconds':40}}",
				       clock_rfc3339(a, s->memory.now_ms + 40000)));
	memory_put(&s->memory,
		"{'kind':'Deployment','metadata':{'namespace':'shop','name':'store','generation':1},"
		"'status':{'availableReplicas':1,'conditions':[{'type':'Progressing',"
		"'reason':'NewReplicaSetAvailable','message':'ReplicaSet store-new has progressed.'}]}}");
	served_reconcile(s);
	return s;
}

static void a_rollout_ends_when_old_pods_have_stopped(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_terminating_pod(a, "old");

	served_says(s, "Ready", "Unknown Progressing");
	assert_int_equal(json_get_int(served_status(s, "requeue"), "intervalSeconds", 0), 1);
	served_reconcile_after(s, 2);
	served_says(s, "Ready", "True");
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "True Draining");
	served_put(s, "Pod", "p",
		"'status':{'containerStatuses':[{'name':'sidecar','state':{'running':{'startedAt':'x'}}},"
		"{'name':'mgwstore','state':{'terminated':{'exitCode':0}}}]}");
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "absent");
	assert_null(served_status(s, "requeue"));
	assert_string_equal(
		json_text(a, served_status(s, "urls")), "[\"https://store.shop.svc:9095/v1\"]");
}

static void a_pod_of_a_lost_node_delays_nothing(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_terminating_pod(a, "old");

	served_reconcile_after(s, 41);
	served_says(s, "Reconciling", "absent");
}

static void a_missing_object_is_late_before_the_api_is_stalled(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'definition':{'endpointCertificates':['ca']}}");
	served_reconcile(s);
	served_says(s, "Ready", "False SecretNotFound");
	served_reconcile_after(s, 200);
	served_says(s, "Reconciling", "True SecretNotFound");
	served_says(s, "Stalled", "absent");
	served_reconcile_after(
		s, json_get_int(served_status(s, "requeue"), "intervalSeconds", 0) - 200);
	served_says(s, "Stalled", "True SecretNotFound");
	served_reconcile_after(s, 1);
	served_says(s, "Stalled", "True SecretNotFound");
	served_spec(s, "{'definition':{'configmapName':'next'}}");
	served_reconcile(s);
	served_reconcile_after(s, 299);
	served_says(s, "Reconciling", "True DefinitionNotFound");
}

static void a_broken_default_security_is_not_replaced_by_the_operators(void **state UNUSED)
{
	static const char policy[] = "{\"type\": \"jwt\", \"entries\": [{\"issuer\": \"i\", "
				     "\"jwksURL\": \"https://keys.example\"}]}";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system',"
			"'name':'default-security-jwt-security'},'data':{'security.json':'%s'}}",
			base64_encode(a, policy, strlen(policy))));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_put(s, "Security", "default-security-jwt", "'spec':{'type':'JWT'}");
	served_reconcile(s);
	served_says(s, "Ready", "False SecurityNotReady");
}

static void an_image_with_other_documents_stalls_at_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_pod(a, "new", "'lastState':{'terminated':{'exitCode':78}}");

	served_spec(s, "{'image':'reg:5000/gw/test.store:1'}");
	served_reconcile(s);
	served_reconcile(s);
	served_says(s, "Stalled", "True ImageMismatch: image reg:5000/gw/test.store:1 has other");
}

static void the_deadline_of_the_former_rollout_is_not_blamed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_put(s, "Deployment", "store",
		arena_printf(a,
			"'status':{'conditions':[{'type':'Progressing','reason':'ProgressDeadlineExceeded','lastUpdateTime':'%s'}]}",
			clock_rfc3339(a, s->memory.now_ms)));
	served_reconcile_after(s, 60);
	served_says(s, "Stalled", "True Unavailable");
	served_spec(s, "{'environmentVariables':['A=b']}");
	served_reconcile_after(s, 1);
	served_put(s, "Deployment", "store", "'status':{'observedGeneration':99}");
	served_reconcile_after(s, 1);
	served_says(s, "Ready", "Unknown Progressing");
	served_reconcile_after(s, 10);
	served_says(s, "Stalled", "True Unavailable");
}

/* It may have older mounted files than its successor. */
static void a_deleted_pod_of_this_rollout_is_awaited_while_ready(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_terminating_pod(a, "new");

	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "True Draining");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_crash_is_shown_with_its_last_lines),
		cmocka_unit_test(a_crash_stalls_after_five_minutes_even_without_a_deadline),
		cmocka_unit_test(a_pod_of_the_former_rollout_is_not_blamed),
		cmocka_unit_test(the_registry_is_asked_for_an_image_that_cannot_be_pulled),
		cmocka_unit_test(the_end_of_a_certificate_is_announced_each_day),
		cmocka_unit_test(a_rollout_ends_when_old_pods_have_stopped),
		cmocka_unit_test(a_pod_of_a_lost_node_delays_nothing),
		cmocka_unit_test(a_missing_object_is_late_before_the_api_is_stalled),
		cmocka_unit_test(a_broken_default_security_is_not_replaced_by_the_operators),
		cmocka_unit_test(an_image_with_other_documents_stalls_at_once),
		cmocka_unit_test(the_deadline_of_the_former_rollout_is_not_blamed),
		cmocka_unit_test(a_deleted_pod_of_this_rollout_is_awaited_while_ready),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
