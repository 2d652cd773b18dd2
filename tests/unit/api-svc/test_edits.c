/* Every field of an API is edited, and has the effect that its table names. */
#include "lib/api/build.h"
#include "lib/api/field.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/x509/make.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

/* The field, its new value, and a spec that comes before. %s is the first digest. */
static const char *const edits[][3] = {
	{ "definition.configmapName", "'other'" },
	{ "definition.swaggerConfigmapNames", "['doc','other']" },
	{ "definition.fromService", "'app'",
		"{'definition':{'configmapName':'other'},'basePath':'/s','publishedVersion':'v1','security':['staff']}" },
	{ "definition.overlays", "['fixes']" },
	{ "definition.endpointCertificates", "['ca']" },
	{ "definition.hooks", "['other-hooks']" },
	{ "definition.type", "'swagger'" },
	{ "definition.interceptors.ballerina", "['x']" },
	{ "definition.interceptors.java", "['x']" },
	{ "interceptorConfName", "'x'" },
	{ "basePath", "'/other'" },
	{ "publishedVersion", "'1'" },
	{ "backends", "[{'url':'http://a'},{'targetEndpoint':'pets','weight':9}]" },
	{ "ejection", "{'failures':3}" },
	{ "circuitBreaker", "{'seconds':3}" },
	{ "sessionAffinity", "{'cookie':'route'}" },
	{ "security", "['staff']" },
	{ "authHeader", "{'scheme':'token'}" },
	{ "tokenFrom", "{'cookie':'session'}" },
	{ "authorization", "{'url':'http://opa:8181/v1/data/allow'}" },
	{ "rateLimits", "['10kPerMin']" },
	{ "validation", "{'requests':'report'}" },
	{ "cost", "{'format':'llm'}" },
	{ "sourceRanges", "{'allow':['10.0.0.0/8']}" },
	{ "headers", "{'request':{'set':{'X-Team':'shop'}}}" },
	{ "cors", "{'allowOrigins':['*']}" },
	{ "responseCache", "{'maxSeconds':60}" },
	{ "errors", "'problem'" },
	{ "errorBody", "'{}'" },
	{ "timeoutSeconds", "5" },
	{ "retries", "1" },
	{ "retryOn", "[503]", "{'retries':1}" },
	{ "maxBodySize", "'1Mi'" },
	{ "mcp", "{'enabled':true}" },
	{ "routes", "[{'path':'/docs/*','open':true}]" },
	{ "operations", "[{'match':'GET /x','hidden':true}]" },
	{ "mode", "'sidecar'" },
	{ "version", "'v9'", "{'definition':{'swaggerConfigmapNames':['doc','other']}}" },
	{ "image", "'other:1'" },
	{ "imageStageVersion", "3", "{'image':'other:1'}" },
	{ "rollbackTo", "%s", "{'definition':{'configmapName':'other'}}" },
	{ "override", "true" },
	{ "updateTimeStamp", "'2026-01-01T00:00:00Z'" },
	{ "ingressHostname", "'api.example'" },
	{ "httpRoute.parentRef.name", "'public'" },
	{ "httpRoute.parentRef.namespace", "'edge'",
		"{'httpRoute':{'parentRef':{'name':'public'}}}" },
	{ "httpRoute.parentRef.sectionName", "'https'" },
	{ "httpRoute.hostnames", "['api.example']" },
	{ "backendSecrets", "['login']" },
	{ "sharedGateway", "''", "{'sharedGateway':'team','backendSecrets':['login']}" },
	{ "replicas", "2" },
	{ "environmentVariables", "['A=b']" },
	{ "tlsSecretName", "'tls'" },
	{ "resources.requests.cpu", "1" },
	{ "resources.requests.memory", "'64Mi'" },
	{ "resources.limits.cpu", "'500m'" },
	{ "resources.limits.memory", "'64Mi'" },
	{ "autoscaling.maxReplicas", "1" },
	{ "autoscaling.cpuPercent", "80" },
	{ "placement.nodeSelector", "{'a':'b'}" },
	{ "placement.affinity", "{'nodeAffinity':{}}" },
	{ "placement.tolerations", "[{'key':'edge'}]" },
	{ "placement.spreadOver", "['zone']" },
	{ "disruptionBudget.maxUnavailable", "1" },
	{ "drainSeconds", "300" },
	{ "service.type", "'ClusterIP'" },
	{ "service.port", "443" },
	{ "service.annotations", "{'a':'b'}" },
	{ "service.dualStack", "true" },
	{ "service.loadBalancerClass", "'example.com/internal'" },
	{ "service.loadBalancerSourceRanges", "['10.0.0.0/8']" },
	{ "service.redirectHTTP", "true" },
	{ "service.acmeHosts", "['shop.example']", "{'service':{'redirectHTTP':true}}" },
	{ "portal.state", "'BLOCKED'" },
	{ "portal.visibility", "'public'" },
	{ "portal.roles", "['b']", "{'portal':{'visibility':'roles','roles':['a']}}" },
	{ "portal.approval", "true" },
	{ "portal.plans", "[{'name':'Gold'}]" },
	{ "portal.scopeGroups", "{'admin':['hr']}",
		"{'operations':[{'match':'later','optional':true,'scopes':['admin']}]}" },
	{ "portal.successor", "'store-v2'" },
	{ "portal.sunset", "'2030-01-01'" },
	{ "portal.category", "'Shop'" },
	{ "apiEndPoint", "'x'" },
};

static struct served *with_all_inputs(struct arena *a)
{
	static const char hook[] = "x-apim-request-hook: a.lua";
	const char *pem = test_file(a, "tests/data/wso2am300.pem", NULL);
	struct served *s = served_new(a);
	char *certificate, *key;
	struct err err;

	assert_true(cert_make(a, "store", "DNS:store", &certificate, &key, &err));
	served_put(s, "Secret", "tls",
		arena_printf(a, "'data':{'tls.crt':'%s','tls.key':'%s'}",
			base64_encode(a, certificate, strlen(certificate)),
			base64_encode(a, key, strlen(key))));
	served_configure(s, "controller-config", "{'toleratedTaints':'edge'}");
	served_configure(s, "portal", "{}");
	served_installation_key(s, 'k');
	served_put(s, "Secret", "login",
		"'data':{'api':'c3RvcmU=','backends':'aHR0cDovL2I=','username':'eA==','password':'eA=='}");
	served_put(s, "Secret", "ca",
		arena_printf(
			a, "'data':{'certificate.crt':'%s'}", base64_encode(a, pem, strlen(pem))));
	served_put(s, "ConfigMap", "other",
		arena_printf(a, "'data':{'b.yaml':%s}",
			json_text(a, json_string(a, served_text(s, "v2", hook)))));
	served_put(s, "ConfigMap", "store-fetched",
		arena_printf(a, "'data':{'openapi.json':%s}",
			json_text(a, json_string(a, served_text(s, "v3", hook)))));
	served_put(s, "ConfigMap", "fixes",
		"'data':{'a.yaml':'{overlay: 1.1.0, actions: [{target: $.paths, update: {/new: {get: {}}}}]}'}");
	served_put(s, "ConfigMap", "hooks", "'data':{'a.lua':'local a = 1'}");
	served_put(s, "ConfigMap", "other-hooks", "'data':{'a.lua':'local a = 2'}");
	served_put(s, "TargetEndpoint", "pets",
		"'spec':{'protocol':'https','deploy':{'dockerImage':'pets:1'}},"
		"'status':{'observedGeneration':1,'conditions':[{'type':'Programmed','status':'True'}]}");
	served_document(
		s, "v1", "x-apim-request-hook: a.lua\nx-wso2-production-endpoints: {urls: [pets]}");
	served_spec(s, "{'definition':{'hooks':['hooks']}}");
	served_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

/* A list whose element e changes with effect e. */
static struct json *outcome_of(struct served *s)
{
	struct json *applied = json_object(s->arena);
	struct build_result r;

	assert_true(build_result_read(
		s->arena, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"), &r));
	json_foreach (child, served_status(s, "children"))
		if (!str_eq(json_get_str(child, "kind"), "ConfigMap"))
			json_set_str(s->arena, applied, json_get_str(child, "applied"), "");
	return json_format(s->arena, "[0,%j,%s,%j,[%s,%s],%j]", applied, served_stage(s),
		served_template(s), r.image, r.force,
		json_get(status_condition(served_get(s, KIND_API, "store"), "Accepted"), "status"));
}

static int effect_of(const char *const edit[3])
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_all_inputs(a);
	struct json *spec =
		json_format(a, edit[1], json_get_str(served_status(s, "image"), "digest"));
	char *path = arena_printf(a, ".%s", edit[0]);
	const struct json *before;
	int effect = EFFECT_REFUSAL;

	s->memory.unserved = KIND_ISTIO_GATEWAY; /* with Istio, the first route adds a variable */
	for (char *dot; (dot = strrchr(path, '.')); *dot = '\0')
		spec = json_format(a, "{%s:%j}", dot + 1, spec);
	if (str_starts(edit[0], "service."))
		served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_spec(s, edit[2] ? edit[2] : "{}");
	served_settle(s);
	before = outcome_of(s);
	if (json_path(spec, "definition", "fromService", NULL))
		served_spec(s, "{'definition':{'configmapName':''}}");
	served_spec(s, json_text(a, spec));
	served_settle(s);
	while (effect > 0 && json_equal(json_at(before, effect), json_at(outcome_of(s), effect)))
		effect--;
	return effect;
}

static void each_field_has_the_effect_of_its_row(void **state UNUSED)
{
	size_t i = 0;

	for (const struct spec_field *row = api_fields; row->field.key; row++) {
		const char *const *edit = (const char *const[3]){ row->field.key, "true" };

		/* This field needs a running SharedGateway: see shared/test_hosts.c. */
		if (str_eq(row->field.key, "hosts"))
			continue;
		if (i < ARRAY_LEN(edits) && str_eq(edits[i][0], row->field.key))
			edit = edits[i++];
		else if (row->field.type != FIELD_BOOL)
			fail_msg("add an edit of %s to this test", row->field.key);
		if (effect_of(edit) != (int)row->effect)
			fail_msg("%s has effect %d, expected %d", edit[0], effect_of(edit),
				row->effect);
	}
}

static void the_administrators_maximum_holds(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "controller-config", "{'resourceMaxMemory':'1Gi'}");
	served_spec(s,
		"{'replicas':200,'autoscaling':{'maxReplicas':300},'resources':{'requests':{'memory':'8Gi'},'limits':{'cpu':0}}}");
	served_settle(s);
	assert_int_equal(json_get_int(json_get(served_get(s, KIND_DEPLOYMENT, "store"), "spec"),
				 "replicas", 0),
		5);
	assert_int_equal(json_get_int(json_get(served_get(s, KIND_HPA, "store-hpa"), "spec"),
				 "maxReplicas", 0),
		5);
	assert_non_null(strstr(json_canonical(a, served_template(s)),
		"\"limits\":{\"cpu\":\"2000m\",\"memory\":\"1Gi\"}"));
	served_says(s, "UnusedFields", "is 8Gi, but resourceMaxMemory");
	served_spec(s, "{'placement':{'tolerations':[{'operator':'Exists'}]}}");
	served_reconcile(s);
	served_says(s, "Accepted", "is not listed in toleratedTaints");
	served_spec(s, "{'resources':{'requests':{'memory':'1m'},'limits':{'memory':'128m'}}}");
	served_reconcile(s);
	served_says(s, "Accepted", "is 128m, but a gateway needs at least 16Mi");
}

static void ten_images_are_kept_and_run_without_the_present_document(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const struct json *oldest;
	size_t saved = 0;

	for (int i = 1; i <= 12; i++) {
		served_document(s, arena_printf(a, "v%d", i), "");
		served_settle(s);
	}
	vec_foreach (const struct slot *, x, &s->memory.store.slots[KIND_CONFIG_MAP])
		saved += x->json && str_starts(x->ref.name, "store-history-");
	assert_int_equal(saved, 10);
	oldest = json_at(served_status(s, "history"), 9);
	memory_delete(&s->memory, KIND_CONFIG_MAP, "shop", "doc");
	served_spec(s, arena_printf(a, "{'rollbackTo':'%.19s','ingressHostname':'api.example'}",
			       json_get_str(oldest, "digest")));
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_non_null(strstr(json_text(a, served_template(s)), json_get_str(oldest, "digest")));
	assert_non_null(strstr(
		json_text(a, served_get(s, KIND_INGRESS, "api-operator-ingress-store")), "\"/v3"));
}

static void only_an_own_former_image_is_a_rollback(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *ref, *digest;

	served_settle(s);
	ref = arena_dup(a, json_get_str(served_status(s, "image"), "ref"));
	digest = arena_dup(a, json_get_str(served_status(s, "image"), "digest"));
	served_spec(s, arena_printf(a, "{'image':'staging%s@%s'}", strrchr(ref, ':'), digest));
	served_settle(s);
	assert_null(status_condition(served_get(s, KIND_API, "store"), "RolledBack"));
	assert_non_null(strstr(json_text(a, served_template(s)), "documents-sha256"));
	served_document(s, "v2", "");
	served_spec(s, arena_printf(a, "{'image':'%s@%s'}", ref, digest));
	served_settle(s);
	served_says(s, "RolledBack", "until you remove spec.image");
	served_assert_has(s, served_template(s),
		json_get_str(json_first(served_status(s, "history")), "documentsHash"));
}

static void a_tls_secret_that_cannot_be_used_is_named(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_all_inputs(a);

	served_spec(s, "{'tlsSecretName':'absent'}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "kubectl create secret tls absent");
	served_spec(s, "{'tlsSecretName':'ca'}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "tls.crt and tls.key");
}

static void trusted_proxies_follow_the_mode_unless_they_are_set(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "{'operatorMode':'default'}", NULL },
		{ "{'operatorMode':'clusterIP'}", "PROXIES\",\"value\":\"1" },
		{ "{'operatorMode':'clusterIP','trustedProxies':'0'}", NULL },
		{ "{'operatorMode':'default','trustedProxies':'2'}", "PROXIES\",\"value\":\"2" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_all_inputs(a);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		served_configure(s, "controller-config", cases[i][0]);
		served_settle(s);
		assert_int_equal(cases[i][1] != NULL,
			strstr(json_text(a, served_template(s)),
				cases[i][1] ? cases[i][1] : "PROXIES") != NULL);
	}
}

static void a_broken_security_is_not_replaced_by_the_default(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_all_inputs(a);

	served_put(s, "Security", "api-key", "'spec':{'type':'apiKey'}");
	served_put(s, "ConfigMap", "other",
		"'data':{'b.yaml':'{openapi: 3.0.0, info: {title: B, version: v1}, "
		"x-wso2-production-endpoints: pets, paths: {/b: {get: {security: [api_key: []]}}}, "
		"components: {securitySchemes: {api_key: {type: apiKey}}}}'}");
	served_spec(s, "{'definition':{'configmapName':'other'}}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "describe security api-key");
}

static void a_deleted_security_is_not_replaced_by_the_default(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_all_inputs(a);

	served_put(s, "Secret", "staff-security", "'data':{}");
	served_spec(s, "{'definition':{'configmapName':'other'}}");
	served_put(s, "ConfigMap", "other",
		"'data':{'b.yaml':'{openapi: 3.0.0, info: {title: B, version: v1}, "
		"x-wso2-production-endpoints: pets, paths: {/b: {get: {security: [staff: []]}}}, "
		"components: {securitySchemes: {staff: {type: oauth2}}}}'}");
	served_settle(s);
	memory_delete(&s->memory, KIND_SECRET, "shop", "staff-security");
	served_settle(s);
	served_says(s, "ResolvedRefs", "Security \"staff\" not found");
}

static void a_rollback_stalls_while_the_documents_differ(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *first;

	served_settle(s);
	served_document(s, "v1", "# the same image");
	served_settle(s);
	first = arena_dup(a, json_get_str(served_status(s, "image"), "digest"));
	served_document(s, "v2", "");
	served_settle(s);
	served_spec(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Stalled", "wait until you run apictl rollback store -n shop --end");
	assert_non_null(strstr(json_text(a, served_template(s)), first));
	served_document(s, "v1", "# the same image");
	served_settle(s);
	served_says(s, "RolledBack", "True");
	served_says(s, "Stalled", "absent");
}

static void a_missing_tier_is_late_and_then_stalls(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_document(s, "v1", "x-wso2-throttling-tier: absent");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "True PolicyNotFound");
	s->memory.now_ms += 301000;
	served_reconcile(s);
	served_says(s, "Stalled", "True PolicyNotFound");
	served_reconcile(s);
	served_says(s, "Reconciling", "absent");
}

static void a_backend_from_a_variable_changes_the_revision(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *before;

	served_settle(s);
	before = arena_dup(a, json_str(served_status(s, "revision")));
	served_spec(s, "{'environmentVariables':['t_v1_prod_endpoint_0=http://other']}");
	served_settle(s);
	assert_string_not_equal(json_str(served_status(s, "revision")), before);
}

static void a_backend_without_its_service_shows_on_the_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_put(s, "TargetEndpoint", "pets",
		"'spec':{'port':80,'deploy':{}},'status':{'conditions':[{'type':'Programmed','status':'True'},"
		"{'type':'BackendsReady','status':'False','message':'Service pets not found'}]}");
	served_document(s, "v1", "x-wso2-production-endpoints: {urls: [pets]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "Service pets not found");
}

static void a_promoted_image_has_the_title_and_version_of_its_document(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_spec(s, arena_printf(a, "{'image':'staging%s'}",
			       strrchr(json_get_str(served_status(s, "image"), "ref"), ':')));
	served_settle(s);
	assert_true(str_starts(json_get_str(served_status(s, "image"), "ref"), "staging:"));
	assert_true(str_eq(json_get_str(served_status(s, "image"), "title"), "t"));
	assert_true(str_eq(json_get_str(served_status(s, "image"), "version"), "v1"));
}

static void mounts_that_are_refused_stall_the_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_put(s, "ConfigMap", "mgw-deployment-configs", "'data':{'mgwConfigMaps':'[oops'}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Stalled", "True InvalidConfiguration");
}

static void no_pod_joins_a_service_that_has_the_name_of_the_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_put(s, "Service", "store", "'spec':{'selector':{'app':'store'}}");
	served_settle(s);
	served_says(s, "Programmed", "False Rejected");
	assert_null(served_template(s));
	/* The same apply may prune the Service. */
	served_says(s, "Reconciling", "True Rejected");
	served_reconcile_after(s, 15);
	served_says(s, "Stalled", "True Rejected");
}

static void more_replicas_are_awaited_beside_ready(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_spec(s, "{'replicas':4}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "True TooFewReplicas: 1 of at least 4 pods");
	served_put(s, "Deployment", "store",
		"'status':{'conditions':[{'type':'Progressing','reason':'NewReplicaSetAvailable'},"
		"{'type':'ReplicaFailure','message':'exceeded quota: q'}]}");
	s->memory.now_ms += 301000;
	served_reconcile(s);
	served_says(s, "Stalled", "exceeded quota: q");
	served_put(s, "Deployment", "store",
		"'status':{'replicas':4,'updatedReplicas':4,'availableReplicas':4}");
	served_reconcile(s);
	served_says(s, "Stalled", "absent");
	served_says(s, "Reconciling", "absent");
}

static void a_paused_deployment_is_named_as_the_cause(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_put(s, "Deployment", "store",
		"'status':{'conditions':[{'type':'Progressing','reason':'DeploymentPaused'}]}");
	served_reconcile(s);
	served_says(s, "Ready", "kubectl rollout resume");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_field_has_the_effect_of_its_row),
		cmocka_unit_test(the_administrators_maximum_holds),
		cmocka_unit_test(ten_images_are_kept_and_run_without_the_present_document),
		cmocka_unit_test(only_an_own_former_image_is_a_rollback),
		cmocka_unit_test(a_tls_secret_that_cannot_be_used_is_named),
		cmocka_unit_test(trusted_proxies_follow_the_mode_unless_they_are_set),
		cmocka_unit_test(a_broken_security_is_not_replaced_by_the_default),
		cmocka_unit_test(a_deleted_security_is_not_replaced_by_the_default),
		cmocka_unit_test(a_rollback_stalls_while_the_documents_differ),
		cmocka_unit_test(a_missing_tier_is_late_and_then_stalls),
		cmocka_unit_test(a_backend_from_a_variable_changes_the_revision),
		cmocka_unit_test(a_backend_without_its_service_shows_on_the_api),
		cmocka_unit_test(a_promoted_image_has_the_title_and_version_of_its_document),
		cmocka_unit_test(mounts_that_are_refused_stall_the_api),
		cmocka_unit_test(no_pod_joins_a_service_that_has_the_name_of_the_api),
		cmocka_unit_test(more_replicas_are_awaited_beside_ready),
		cmocka_unit_test(a_paused_deployment_is_named_as_the_cause),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
