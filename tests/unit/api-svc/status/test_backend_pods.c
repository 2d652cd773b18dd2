#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define SELECTING "'spec':{'selector':{'app':'products'},'ports':[{'port':80}]}"

static void pod_becomes(struct served *s, const char *ready)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'EndpointSlice','metadata':{'namespace':'shop','name':'a','labels':{'" LABEL_SERVICE_NAME
			"':'products'}},"
			"'endpoints':[{'conditions':{'ready':%s}}]}",
			ready));
	served_reconcile(s);
}

static void a_whole_minute_without_a_ready_pod_is_a_problem(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_put(s, "Service", "products", SELECTING);
	served_settle(s);
	served_reconcile_after(s, 50);
	pod_becomes(s, "true");
	pod_becomes(s, "false");
	served_assert_has(s, served_status(s, "requeue"), "\"intervalSeconds\":60");
	served_reconcile_after(s, 59);
	assert_null(served_status(s, "problem"));
	served_reconcile_after(s, 1);
	served_says(s, "BackendUnavailable", "True NoReadyPods");
	served_assert_has(s, served_status(s, "problem"), "has had no ready pod");
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "absent");
	served_says(s, "Stalled", "absent");
	assert_null(served_status(s, "requeue"));
	pod_becomes(s, "true");
	served_says(s, "BackendUnavailable", "absent");
	assert_null(served_status(s, "problem"));
}

static void the_existing_service_of_a_target_endpoint_is_checked(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_put(s, "Service", "products", SELECTING);
	served_put(s, "TargetEndpoint", "products",
		"'spec':{'protocol':'http','port':80,'deploy':{}}");
	served_document(s, "v1", "x-wso2-production-endpoints: {urls: [products]}");
	served_settle(s);
	served_reconcile_after(s, 60);
	served_says(s, "BackendUnavailable", "True NoReadyPods");
}

static void a_service_that_needs_no_pods_is_not_reported(void **state UNUSED)
{
	static const char *const specs[] = { "'spec':{'ports':[{'port':80}]}",
		"'spec':{'type':'ExternalName','selector':{'app':'products'}}" };

	for (size_t i = 0; i < ARRAY_LEN(specs); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_put(s, "Service", "products", specs[i]);
		served_settle(s);
		served_reconcile_after(s, 60);
		served_says(s, "BackendUnavailable", "absent");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_whole_minute_without_a_ready_pod_is_a_problem),
		cmocka_unit_test(the_existing_service_of_a_target_endpoint_is_checked),
		cmocka_unit_test(a_service_that_needs_no_pods_is_not_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
