/* Services of other workloads that select the gateway's pods by the label "app". */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void put_pod(struct served *s, const char *name, const char *labels)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'%s','labels':%s}}",
			name, labels));
}

static void put_backend(struct served *s)
{
	put_pod(s, "backend-1", "{'app':'store','tier':'backend'}");
	served_put(s, "Service", "backend", "'spec':{'selector':{'app':'store'}}");
}

static void no_gateway_starts_inside_the_service_of_a_backend(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	put_backend(s);
	served_settle(s);
	served_says(s, "Ready", "False ServiceConflict: Service \"backend\"");
	assert_null(served_template(s));
	assert_non_null(served_status(s, "requeue"));
	served_put(s, "Service", "backend", "'spec':{'selector':{'tier':'backend'}}");
	served_settle(s);
	served_says(s, "Ready", "True");
}

static void a_running_gateway_stays_and_reports_the_service(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *before;

	served_settle(s);
	before = json_canonical(a, served_template(s));
	put_backend(s);
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Stalled", "True ServiceConflict");
	assert_string_equal(json_canonical(a, served_template(s)), before);
	served_put(s, "Service", "backend", "'spec':{'selector':{'tier':'backend'}}");
	served_settle(s);
	served_says(s, "Stalled", "absent");
}

static void a_second_service_for_the_gateway_is_no_conflict(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	put_pod(s, "store-1", "{'app':'store','apim.wso2.com/gateway':'store'}");
	served_put(s, "Service", "node-port", "'spec':{'selector':{'app':'store'}}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "Stalled", "absent");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_gateway_starts_inside_the_service_of_a_backend),
		cmocka_unit_test(a_running_gateway_stays_and_reports_the_service),
		cmocka_unit_test(a_second_service_for_the_gateway_is_no_conflict),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
