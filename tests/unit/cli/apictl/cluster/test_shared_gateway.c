/* apictl's commands for a SharedGateway and its members. */
#include "tests/unit/cli/apictl/cluster/fixture.h"

static const char *gateway_of(struct fixture *f)
{
	return json_str(json_path(memory_get(&f->memory, KIND_API, "shop", "online-store"), "spec",
		"sharedGateway", NULL));
}

static void update_moves_an_api_and_refuses_fields_of_pods(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 0);

	add_store(f);
	args.shared_gateway = "common";
	assert_true(run(f, update_run, &args));
	args.shared_gateway = NULL;
	args.base_path = "/store";
	assert_true(run(f, update_run, &args));
	assert_string_equal(gateway_of(f), "common");
	assert_true(run(f, get_run, &(struct args){ .name = NULL }));
	assert_non_null(strstr(f->output, " shared "));

	args.replicas = 2;
	assert_false(run(f, update_run, &args));
	assert_non_null(strstr(f->err.msg, "spec.replicas: cannot be set for a member"));
}

static void the_status_of_a_member_refers_to_its_gateway(void **state)
{
	struct fixture *f = *state;

	memory_put(&f->memory,
		"{'kind':'API','metadata':{'namespace':'shop','name':'orders'},'spec':{'sharedGateway':'common'},"
		"'status':{'observedGeneration':1,'sharedGateway':'common','conditions':["
		"{'type':'Reconciling','status':'True','reason':'Moving','message':'until noon'},"
		"{'type':'Programmed','status':'False','reason':'SharedGatewayNotReady','message':'no pod'}]}}");
	assert_false(run(f, status_run, &(struct args){ .name = "orders" }));
	assert_non_null(strstr(f->output, "gateway           sharedgateway/common\n"));
	assert_non_null(strstr(f->output, "moving      yes   until noon\n"));
	assert_true(str_ends(f->err.msg, "see apictl status sharedgateway/common -n shop"));
}

static void a_tunnel_to_a_member_with_hosts_needs_a_header(void **state)
{
	static const char *const rows[][2] = { { "", " 9095:https" },
		{ ",'hosts':['a.test']",
			" 9095:https, and send the header \"Host: orders.shop.svc\"" } };
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		memory_put(&f->memory,
			arena_printf(f->arena,
				"{'kind':'API','metadata':{'namespace':'shop','name':'orders'},'spec':{'sharedGateway':'common'%s},"
				"'status':{'observedGeneration':%zu,'conditions':[{'type':'Exposed','status':'False','reason':'AddressPending'}]}}",
				rows[i][0], i + 1));
		assert_false(run(f, status_run, &(struct args){ .name = "orders" }));
		assert_true(str_ends(f->err.msg, rows[i][1]));
	}
}

static void status_and_wait_accept_a_shared_gateway(void **state)
{
	const struct args args = { .name = "sharedgateway/common" };
	struct fixture *f = *state;

	assert_false(run(f, wait_run, &args));
	assert_string_equal(f->err.msg, "sharedgateways.wso2.com \"common\" not found");
	memory_put(&f->memory,
		"{'kind':'SharedGateway','metadata':{'namespace':'shop','name':'common'},'spec':{'replicas':1},"
		"'status':{'observedGeneration':1,'endpoint':'192.0.2.7','usedPercent':{'memory':85},"
		"'members':[{'name':'orders','basePaths':['/o']},{'name':'new'},"
		"{'name':'old','basePaths':['/p'],'message':'no room'},{'name':'twin','message':'the path is taken'}],"
		"'conditions':[{'type':'Ready','status':'True'},{'type':'Exposed','status':'True'},"
		"{'type':'Programmed','status':'True','message':'rolled out'}]}}");
	assert_true(run(f, wait_run, &args));
	assert_string_equal(f->output, "sharedgateway.wso2.com/common is ready\n");
	assert_true(run(f, status_run, &args));
	assert_string_equal(f->output,
		"deployed    yes   rolled out\n"
		"reachable   yes   192.0.2.7\n"
		"used              85% of the limit for memory\n"
		"member      yes   orders\n"
		"member      no    new: it is refused or not built yet; see its own status\n"
		"member      yes   old: its last change is refused: no room\n"
		"member      no    twin: the path is taken\n");
	memory_put(&f->memory,
		"{'kind':'Service','metadata':{'namespace':'shop','name':'common'},"
		"'spec':{'ports':[{'name':'http','port':9090},{'name':'https','port':8443}]}}");
	assert_true(run(f, status_run, &args));
	assert_non_null(strstr(f->output, "192.0.2.7\nport              8443\n"));
	assert_false(run(f, status_run, &(struct args){ .name = "common" }));
	assert_true(str_ends(f->err.msg, "see apictl status sharedgateway/common -n shop"));

	memory_put(&f->memory,
		"{'kind':'SharedGateway','metadata':{'namespace':'shop','name':'common'},'spec':{'replicas':2}}");
	assert_false(run(f, wait_run, &args));
	assert_true(str_starts(
		f->err.msg, "sharedgateway \"common\" is not ready after 0 s (NotReconciled)"));
}

static bool wait_ends_during(struct fixture *f, const char *reason)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'API','metadata':{'namespace':'shop','name':'orders'},'spec':{'sharedGateway':'common'},"
			"'status':{'observedGeneration':1,'conditions':[{'type':'Ready','status':'True'},"
			"{'type':'Reconciling','status':'True','reason':'%s','message':'until noon'}]}}",
			reason));
	return run(f, wait_run, &(struct args){ .name = "orders" });
}

static void wait_returns_when_the_new_gateway_serves(void **state)
{
	assert_false(wait_ends_during(*state, "VolumesSyncing"));
	assert_true(wait_ends_during(*state, "Moving"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			update_moves_an_api_and_refuses_fields_of_pods, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			the_status_of_a_member_refers_to_its_gateway, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			a_tunnel_to_a_member_with_hosts_needs_a_header, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			status_and_wait_accept_a_shared_gateway, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			wait_returns_when_the_new_gateway_serves, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
