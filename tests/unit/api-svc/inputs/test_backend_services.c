/* The status names a backend whose Service or port is missing. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/svc/cache.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void backend_set(struct served *s, const char *url)
{
	served_document(s, "v1",
		arena_printf(s->arena, "x-wso2-production-endpoints: {urls: [\"%s\"]}", url));
	served_settle(s);
}

static void service_put(struct served *s, const char *ns, const char *name, const char *spec)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Service','metadata':{'namespace':'%s','name':'%s'},'spec':%s}",
			ns, name, spec));
}

static struct served *served_with_services(struct arena *a)
{
	struct served *s = served_new(a);

	service_put(s, "shop", "orders",
		"{'ports':[{'port':80,'targetPort':8000},{'port':443},{'port':53,'protocol':'UDP'}]}");
	service_put(s, "shop", "headless", "{'clusterIP':'None'}");
	service_put(s, "shop", "alias", "{'type':'ExternalName','externalName':'example.com'}");
	service_put(s, "depot", "stock", "{'ports':[{'port':80}]}");
	served_configure(s, "mgw-deployment-configs",
		"{'hostAliases':'[{ip: 192.0.2.1, hostnames: [mainframe]}]'}");
	return s;
}

static const char *problem(struct served *s)
{
	const char *text = json_str(served_status(s, "problem"));

	return text ? text : "";
}

static void only_a_missing_service_or_port_is_a_problem(void **state UNUSED)
{
	static const struct {
		const char *url;
		const char *problem; /* NULL: none */
	} cases[] = {
		{ "http://orderz",
			"orderz:80: Service \"orderz\" not found in namespace \"shop\"" },
		{ "http://orderz.shop", "Service \"orderz\" not found" },
		{ "http://orders:8000/v1", "Service \"orders\" has no port 8000, only 80, 443;" },
		{ "http://ORDERS.shop.svc:53", "has no port 53" },
		{ "http://stok.depot", "Service \"stok\" not found in namespace \"depot\"" },
		{ "https://stock.depot.svc.cluster.local.", "has no port 443" },
		{ "http://stock.depo.svc", "not found in namespace \"depo\"" },
		{ "http://store:8000",
			"\"store\" is the gateway's own, because it has the API's name" },
		{ "http://store:9090", NULL },
		{ "https://orders", NULL },
		{ "http://stock.depot.svc.cluster.local", NULL },
		{ "http://headless:8000", NULL },
		{ "http://pod-0.headless:8000", NULL },
		{ "http://pod-0.headless.shop.svc:8000", NULL },
		{ "http://alias:8000", NULL },
		{ "http://stok.depot.svc.clusterset.local", NULL },
		{ "https://example.com", NULL },
		{ "https://api.example.com", NULL },
		{ "http://intranet.", NULL },
		{ "http://mainframe", NULL },
		{ "http://localhost:8000", NULL },
		{ "http://10.0.0.1", NULL },
		{ "http://[fd00::1]", NULL },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_with_services(a);

		backend_set(s, cases[i].url);
		if (cases[i].problem ? !strstr(problem(s), cases[i].problem) : *problem(s) != '\0')
			fail_msg("the problem of %s is \"%s\"", cases[i].url, problem(s));
		served_says(s, "Ready", "True");
		served_says(s, "Reconciling", "absent");
		served_says(s, "Stalled", "absent");
		assert_null(served_status(s, "requeue"));
	}
}

static void the_problem_follows_the_service_without_a_rollout(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	backend_set(s, "http://orders");
	const struct json *deployment = json_dup(a, served_get(s, KIND_DEPLOYMENT, "store"));

	served_reconcile_after(s, 3600);
	served_says(s, "BackendsReady", "False ServiceNotFound");
	served_says(s, "Stalled", "absent");
	served_assert_has(s, served_status(s, "dependencies"),
		"{\"kind\":\"Service\",\"name\":\"orders\",\"namespace\":\"shop\"");
	service_put(s, "shop", "orders", "{'ports':[{'port':80}]}");
	served_reconcile(s);
	served_says(s, "BackendsReady", "absent");
	assert_string_equal(problem(s), "");
	assert_true(json_equal(deployment, served_get(s, KIND_DEPLOYMENT, "store")));
}

static void it_is_named_before_the_image_is_built(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_document(s, "v1", "x-wso2-production-endpoints: {urls: [\"http://orderz\"]}");
	served_reconcile(s);
	assert_int_equal(json_get_int(served_status(s, "requeue"), "intervalSeconds", 0), 5);
	served_reconcile_after(s, 5);
	served_says(s, "Built", "Unknown");
	assert_non_null(strstr(problem(s), "\"orderz\" not found"));
}

static void a_variable_replaces_the_url(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_services(a);

	served_document(s, "v1",
		"x-wso2-production-endpoints: \"#/x-wso2-endpoints/main\"\n"
		"x-wso2-endpoints: [{main: {urls: [\"http://placeholder\"]}}]");
	served_variable(s, "main_prod_endpoint_0=http://orders:81");
	assert_non_null(strstr(problem(s), "has no port 81"));
	served_variable(s, "main_prod_endpoint_0=http://$(HOST)");
	served_says(s, "Ready", "True");
	assert_string_equal(problem(s), "");
}

static void backends_of_the_api_are_checked_unless_they_are_drained(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_services(a);

	served_spec(s, "{'backends':[{'url':'http://orders'},{'url':'http://next','weight':1}]}");
	served_settle(s);
	assert_non_null(strstr(problem(s), "Service \"next\" not found"));
	served_spec(s, "{'backends':[{'url':'http://orders'},{'url':'http://next','weight':0}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_string_equal(problem(s), "");
}

static void a_backends_service_with_the_name_of_the_api_is_left_alone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	service_put(s, "shop", "store", "{'ports':[{'port':8000}]}");
	backend_set(s, "http://store:8000");
	assert_non_null(strstr(problem(s), "operator: give API \"store\" another name, or delete"));
	served_says(s, "BackendsReady", "rename the API, such as to \"store-api\"");
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "9095");
	assert_null(served_get(s, KIND_DEPLOYMENT, "store"));
}

/* Until a new API is rolled out, and for one more reconcile. */
static unsigned int calls_count(const char *url)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_services(a);
	unsigned int calls;

	s->rt.cache = object_cache_new();
	backend_set(s, url);
	served_reconcile(s);
	calls = s->memory.calls;
	object_cache_free(s->rt.cache);
	return calls;
}

static void a_service_is_read_once(void **state UNUSED)
{
	const unsigned int unchecked = calls_count("http://10.0.0.1");

	assert_in_range(calls_count("http://orders"), unchecked, unchecked + 1);
	assert_in_range(calls_count("http://stock.depot"), unchecked, unchecked + 1);
}

static bool list_denies_depot(
	void *self, struct arena *a, const struct kube_query *q, struct vec *ret, struct err *err)
{
	if (str_eq(q->ns, "depot"))
		return err_set(err, ERR_DENIED, "services is forbidden");
	return memory_kube(self).list(self, a, q, ret, err);
}

static bool get_denies_depot(
	void *self, struct arena *a, struct object *objects, size_t n, struct err *err)
{
	for (size_t i = 0; i < n; i++)
		if (str_eq(objects[i].ref.ns, "depot"))
			return err_set(err, ERR_DENIED, "services is forbidden");
	return memory_kube(self).get(self, a, objects, n, err);
}

static void a_namespace_that_may_not_be_read_is_not_checked(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_services(a);

	s->rt.kube.get = get_denies_depot;
	s->rt.kube.list = list_denies_depot;
	backend_set(s, "http://stok.depot.svc");
	served_says(s, "Ready", "True");
	assert_string_equal(problem(s), "");
	served_assert_lacks(s, served_status(s, "dependencies"), "depot");
}

static void an_isolated_tenant_learns_nothing_about_another_namespace(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	service_put(s, "depot", "stock", "{'ports':[{'port':80}]}");
	backend_set(s, "http://stock.depot:81");
	served_says(s, "Ready", "True");
	served_assert_lacks(s, json_get(served_get(s, KIND_API, "store"), "status"), "depot");
}

static void the_backends_of_a_rule_are_checked_like_those_of_the_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_services(a);

	backend_set(s, "http://orders");
	served_spec(s, "{'operations':[{'match':'*','backends':[{'url':'http://orderz'}]}]}");
	served_settle(s);
	assert_non_null(strstr(problem(s), "Service \"orderz\" not found"));
	served_spec(
		s, "{'operations':[{'match':'*','backends':[{'targetEndpoint':'stock.depot'}]}]}");
	served_settle(s);
	assert_non_null(strstr(problem(s), "create a ReferenceGrant"));
}

static void an_api_that_drops_a_breaker_is_ready_with_a_warning(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_services(a);

	served_document(s, "v1",
		"x-wso2-production-endpoints: {urls: [old], advanceEndpointConfig: {circuitBreaker: {}}}");
	served_spec(s, "{'backends':[{'url':'http://orders'}]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_non_null(strstr(
		json_text(a, served_status(s, "conditions")), "circuitBreaker: does not apply"));
}

static void a_service_that_hides_its_pods_from_affinity_is_named(void **state UNUSED)
{
	static const char *const others[] = { "http://headless:8000", "http://alias",
		"https://example.com" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_services(a);

	backend_set(s, "http://orders");
	served_says(s, "UnusedFields", "absent");
	served_spec(s, "{'sessionAffinity':{'cookie':'route'}}");
	served_settle(s);
	served_says(s, "UnusedFields", "Service \"orders\" hides its pods");
	served_says(s, "UnusedFields", "clusterIP: None");
	for (size_t i = 0; i < ARRAY_LEN(others); i++) {
		backend_set(s, others[i]);
		served_says(s, "UnusedFields", "absent");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_backends_of_a_rule_are_checked_like_those_of_the_api),
		cmocka_unit_test(an_api_that_drops_a_breaker_is_ready_with_a_warning),
		cmocka_unit_test(a_service_that_hides_its_pods_from_affinity_is_named),
		cmocka_unit_test(only_a_missing_service_or_port_is_a_problem),
		cmocka_unit_test(the_problem_follows_the_service_without_a_rollout),
		cmocka_unit_test(it_is_named_before_the_image_is_built),
		cmocka_unit_test(a_variable_replaces_the_url),
		cmocka_unit_test(backends_of_the_api_are_checked_unless_they_are_drained),
		cmocka_unit_test(a_backends_service_with_the_name_of_the_api_is_left_alone),
		cmocka_unit_test(a_service_is_read_once),
		cmocka_unit_test(a_namespace_that_may_not_be_read_is_not_checked),
		cmocka_unit_test(an_isolated_tenant_learns_nothing_about_another_namespace),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
