/* The hosts of a SharedGateway and of its members. */
#include "api-svc/inputs/gateways.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define WWW "{'name':'www.example'}"
#define API "{'name':'api.example'}"
#define APPS "{'name':'*.apps.example'}"
#define BARE "{'name':'example','redirectTo':'www.example'}"

static void list_set(struct served *s, const char *entries)
{
	served_put(s, "SharedGateway", "team",
		arena_printf(s->arena, "'spec':{'hosts':[%s]}", entries));
}

static void hosts_set(struct served *s, const char *api, const char *hosts)
{
	served_put(s, "API", api, arena_printf(s->arena, "'spec':{'hosts':%s}", hosts));
}

/* Returns a gateway with a load balancer, whose member "store" has these hosts. */
static struct served *company_new(struct arena *a, const char *hosts)
{
	struct served *s = sharing_new(a);

	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_put(s, "SharedGateway", "team", "'spec':{'service':{'port':443}}");
	list_set(s, WWW "," API "," APPS "," BARE);
	served_spec(s, "{'sharedGateway':'team'}");
	hosts_set(s, "store", hosts);
	sharing_settle(s);
	served_put(
		s, "Service", "team", "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.7'}]}}");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

static const char *template_text(struct served *s)
{
	return json_canonical(s->arena,
		json_path(served_get(s, KIND_DEPLOYMENT, "team"), "spec", "template", NULL));
}

static void assert_served_at(struct served *s, const char *hosts)
{
	assert_null(sharing_file(s, "team", "store_candidate"));
	assert_string_equal(sharing_file(s, "team", "store_base-paths"),
		arena_printf(s->arena, "/v1\n%s", hosts));
}

static void assert_url(struct served *s, const char *url)
{
	assert_string_equal(json_str(served_status(s, "url")), url);
}

static void members_conflict_only_at_a_common_host(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "['api.example']", "True" },
		{ "['*.apps.example']", "True" },
		{ "['api.example','WWW.example.']", "False BasePathTaken" },
		{ "null", "False BasePathTaken" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = company_new(a, "['www.example']");

		sharing_add_member(s, "orders", "/v1");
		hosts_set(s, "orders", cases[i][0]);
		sharing_settle(s);
		sharing_says(s, KIND_API, "orders", "Programmed", cases[i][1]);
		served_says(s, "Ready", "True");
	}
}

static void a_host_is_free_once_its_member_has_left_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = company_new(a, "null");

	sharing_add_member(s, "orders", "/v1");
	hosts_set(s, "orders", "['api.example']");
	hosts_set(s, "store", "['www.example']");
	sharing_settle_under_calls(s);
	sharing_says(s, KIND_API, "orders", "Ready", "True");
	hosts_set(s, "store", "['api.example']");
	sharing_settle_under_calls(s);
	served_says(s, "Programmed", "False BasePathTaken");
	sharing_assert_file(s, "team", "store_base-paths", "www.example");
	assert_url(s, "https://www.example/v1");
}

static void only_another_list_replaces_the_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = company_new(a, "['www.example']");
	const char *before = template_text(s);

	hosts_set(s, "store", "['api.example','*.apps.example']");
	list_set(s, BARE "," APPS "," API "," WWW);
	sharing_settle_under_calls(s);
	assert_served_at(s, "api.example\n*.apps.example\n");
	assert_string_equal(template_text(s), before);
	list_set(s, APPS "," API);
	sharing_settle(s);
	assert_non_null(strstr(template_text(s), "\"*.apps.example,api.example\""));
	served_put(s, "SharedGateway", "team",
		"'spec':{'environmentVariables':['GATEWAY_HOST_NAMES=a']}");
	sharing_settle(s);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Accepted", "is set by the operator");
}

static void a_new_host_waits_until_all_pods_list_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = company_new(a, "['www.example']");

	sharing_hold_rollouts(true);
	list_set(s, WWW ",{'name':'shop.example'}");
	hosts_set(s, "store", "['shop.example']");
	sharing_add_member(s, "orders", "/orders");
	hosts_set(s, "orders", "['shop.example']");
	for (int step = 0; step < 8; step++) {
		sharing_step(s);
		served_says(s, "ResolvedRefs", "True");
		assert_served_at(s, "www.example\n");
	}
	served_says(s, "Programmed", "all pods of SharedGateway \"team\" list shop.example");
	sharing_says(s, KIND_API, "orders", "Programmed", "list shop.example");
	assert_url(s, "https://www.example/v1");

	sharing_put_policy(s, "{'overrides':{'sourceRanges':{'allow':['10.0.0.0/8']}}}");
	sharing_settle(s);
	sharing_assert_file(s, "team", "store_conf", "10.0.0.0/8");
	sharing_assert_file(s, "team", "store_conf", "www.example");

	sharing_add_pod(s, "old", false, "{}");
	sharing_hold_rollouts(false);
	sharing_settle(s);
	assert_served_at(s, "www.example\n");
	memory_delete(&s->memory, KIND_POD, "shop", "old");
	sharing_settle(s);
	assert_served_at(s, "shop.example\n");
	assert_url(s, "https://shop.example/v1");
	sharing_says(s, KIND_API, "orders", "Ready", "True");
}

/* The first reconcile has created the Deployment, but neither the Service nor the status. */
static void a_new_host_waits_for_the_pods_of_an_unrecorded_deployment(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = company_new(a, "['www.example']");
	struct json *gateway = json_dup(a, served_get(s, KIND_SHARED_GATEWAY, "team"));

	json_remove(gateway, "status");
	store_update(&s->memory.store, ref_of(gateway), gateway, "test");
	memory_delete(&s->memory, KIND_SERVICE, "shop", "team");
	list_set(s, WWW ",{'name':'shop.example'}");
	hosts_set(s, "store", "['shop.example']");
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	const char *text =
		data_entry(a, served_get(s, KIND_SECRET, "team.state"), GATEWAY_STATE_KEY, NULL);

	assert_non_null(strstr(text, "\"hosts\":[\"www.example\"]"));
	served_reconcile(s);
	served_says(s, "Programmed", "all pods of SharedGateway \"team\" list shop.example");
	sharing_settle(s);
	assert_served_at(s, "shop.example\n");
}

static void an_edit_with_a_wrong_host_keeps_the_previous_version(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "{'hosts':['wwww.example']}", "ResolvedRefs",
			"False HostNotFound: spec.hosts: SharedGateway \"team\" does not list wwww.example" },
		{ "{'hosts':['www.example','a.apps.example']}", "ResolvedRefs", "does not list" },
		{ "{'hosts':['example']}", "ResolvedRefs", "redirects example to www.example" },
		{ "{'hosts':['www.example:443']}", "Accepted", "expected a host name" },
		{ "{'hosts':[]}", "Accepted", "False" },
		{ "{'sharedGateway':null}", "Accepted", "or remove spec.hosts" },
		{ "{'sharedGateway':'other'}", "ResolvedRefs", "\"other\" does not list" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = company_new(a, "['www.example']");

		served_put(s, "SharedGateway", "other", "'spec':{'replicas':1}");
		served_spec(s, cases[i][0]);
		sharing_settle_under_calls(s);
		served_says(s, cases[i][1], cases[i][2]);
		assert_served_at(s, "www.example\n");
		assert_url(s, "https://www.example/v1");
	}
}

static void a_member_reports_a_dropped_host_and_still_takes_edits(void **state UNUSED)
{
	static const char *const lists[] = { API,
		API ",{'name':'www.example','redirectTo':'api.example'}" };

	for (size_t i = 0; i < ARRAY_LEN(lists); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = company_new(a, "['www.example','api.example']");

		list_set(s, lists[i]);
		served_spec(s, "{'timeoutSeconds':77}");
		sharing_settle_under_calls(s);
		served_says(s, "HostsServed", "False HostNotFound");
		served_says(s, "Ready", "True");
		sharing_assert_file(s, "team", "store_conf", "77");
		assert_url(s, "https://api.example/v1");
		list_set(s, API "," WWW);
		sharing_settle(s);
		served_says(s, "HostsServed", "absent");
		assert_url(s, "https://www.example/v1");
	}
}

static void a_list_that_the_gateway_refuses_changes_no_member(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = company_new(a, "['www.example']");
	const char *before = template_text(s);

	list_set(s, API "," API);
	sharing_settle(s);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Accepted", "is listed twice");
	assert_string_equal(template_text(s), before);
	served_says(s, "HostsServed", "absent");
	assert_url(s, "https://www.example/v1");
}

static void a_member_leaves_its_gateway_and_its_hosts_in_one_edit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = company_new(a, "['www.example']");

	sharing_hold_rollouts(true);
	served_spec(s, "{'sharedGateway':null,'hosts':null}");
	sharing_settle_under_calls(s);
	assert_served_at(s, "www.example\n");
	sharing_hold_rollouts(false);
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
	assert_null(served_status(s, "sharedGateway"));
	assert_null(served_status(s, "certificateHost"));
}

static void a_host_that_allowed_hosts_refuses_affects_only_itself(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = company_new(a, "['www.example','api.example']");

	served_configure(s, "controller-config", "{'tenantIsolation':'true'}");
	sharing_settle(s);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "HostsServed", "absent");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "True");

	served_put(s, "SharedGateway", "team",
		"'spec':{'service':{'redirectHTTP':true,'acmeHosts':['www.example','api.example']}}");
	served_configure(s, "controller-config",
		"{'allowedHosts':'shop: [example, api.example, www.example/v1, \\\"*.apps.example\\\"]'}");
	sharing_add_member(s, "orders", "/orders");
	hosts_set(s, "orders", "['www.example','api.example']");
	sharing_settle(s);
	assert_non_null(
		strstr(template_text(s), "\"*.apps.example,api.example,example>www.example\""));
	assert_null(strstr(template_text(s), "www.example=team-acme"));
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "True");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "HostsServed", "not serve www.example; ask");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "CertificatesValid", "False RefNotPermitted");
	served_says(s, "HostsServed", "False RefNotPermitted");
	assert_url(s, "https://api.example/v1");
	sharing_says(s, KIND_API, "orders", "Ready", "True");

	hosts_set(s, "store", "['api.example']");
	sharing_settle(s);
	hosts_set(s, "store", "['www.example']");
	sharing_settle(s);
	served_says(s, "ResolvedRefs", "False RefNotPermitted");
	assert_served_at(s, "api.example\n");

	served_configure(s, "controller-config", "{'allowedHosts':'shop: [example, a.example]'}");
	sharing_settle(s);
	sharing_says(
		s, KIND_API, "orders", "HostsServed", "not serve www.example, api.example; ask");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "HostsServed", "add them to allowedHosts");
}

static void urls_have_the_first_exact_host(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "['*.apps.example','API.example','www.example']", "https://api.example/v1" },
		{ "['*.apps.example']", "https://store.shop.svc/v1" },
		{ "null", "https://www.example/v1" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = company_new(a, cases[i][0]);

		assert_url(s, cases[i][1]);
		assert_string_equal(json_str(served_status(s, "endpoint")), "192.0.2.7");
	}
}

static bool event_has(struct served *s, const char *subject, const char *text)
{
	vec_foreach (const struct bus_message *, m, &s->memory.published)
		if (str_eq(m->subject, subject) && memmem(m->data, m->n, text, strlen(text)))
			return true;
	return false;
}

static void events_have_the_present_host(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = company_new(a, "['www.example']");

	hosts_set(s, "store", "['api.example','www.example']");
	sharing_settle(s);
	assert_true(event_has(s, "evt.deploy.ready.shop.store", "[\"https://api.example/v1\"]"));
	s->memory.published.n = 0;
	list_set(s, WWW);
	sharing_settle(s);
	assert_true(event_has(s, "evt.deploy.exposed.shop.store", "[\"https://www.example/v1\"]"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(members_conflict_only_at_a_common_host),
		cmocka_unit_test(a_host_is_free_once_its_member_has_left_it),
		cmocka_unit_test(only_another_list_replaces_the_pods),
		cmocka_unit_test(a_new_host_waits_until_all_pods_list_it),
		cmocka_unit_test(a_new_host_waits_for_the_pods_of_an_unrecorded_deployment),
		cmocka_unit_test(an_edit_with_a_wrong_host_keeps_the_previous_version),
		cmocka_unit_test(a_member_reports_a_dropped_host_and_still_takes_edits),
		cmocka_unit_test(a_list_that_the_gateway_refuses_changes_no_member),
		cmocka_unit_test(a_member_leaves_its_gateway_and_its_hosts_in_one_edit),
		cmocka_unit_test(a_host_that_allowed_hosts_refuses_affects_only_itself),
		cmocka_unit_test(urls_have_the_first_exact_host),
		cmocka_unit_test(events_have_the_present_host),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
