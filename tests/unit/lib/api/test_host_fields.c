#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/api/host_fields.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static const char *gateway_errors(struct arena *a, const struct json *hosts, struct api *ret)
{
	struct findings f = { .arena = a };

	shared_gateway_decode(a, json_format(a, "{'spec':{'hosts':%j}}", hosts), ret, &f);
	return findings_fatal_text(&f);
}

static void assert_contains(const char *text, const char *part)
{
	if (!strstr(text, part))
		fail_msg("\"%s\" lacks \"%s\"", text, part);
}

static void a_gateways_hosts_are_normalised(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *hosts = json_format(a,
		"[{'name':'Acme.example.','redirectTo':'WWW.acme.example'},"
		"{'name':'www.acme.example','tlsSecretName':'www'},{'name':'*.acme.example'}]");
	struct api spec;

	assert_string_equal(gateway_errors(a, hosts, &spec), "");
	assert_string_equal(host_list_write(a, &spec.listed_hosts),
		"*.acme.example,acme.example>www.acme.example,www.acme.example=www");
}

static void a_wrong_entry_is_named_with_its_remedy(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "'a.example'", "spec.hosts: is a string, expected a list" },
		{ "['a.example']", "spec.hosts[0]: is a string, expected an object" },
		{ "[{}]", "spec.hosts[0].name: is missing" },
		{ "[{'name':'https://a.example'}]",
			"spec.hosts[0].name: is \"https://a.example\", expected a host name" },
		{ "[{'name':'192.0.2.1'}]", "expected a host name" },
		{ "[{'name':'a.example,b.example'}]", "expected a host name" },
		{ "[{'name':'a.example','tlsSecretName':'../x'}]",
			"spec.hosts[0].tlsSecretName: \"../x\" is not a valid object name" },
		{ "[{'name':'a.example'},{'name':'A.example.'}]",
			"spec.hosts[1].name: \"a.example\" is listed twice" },
		{ "[{'name':'a.example','redirectTo':'b.example/x'}]", "spec.hosts[0].redirectTo" },
		{ "[{'name':'a.example','redirectTo':'b.example'}]", "which is not listed" },
		{ "[{'name':'a.example','redirectTo':'a.example'}]", "has a redirectTo itself" },
		{ "[{'name':'a.example','redirectTo':'*.example'},{'name':'*.example'}]",
			"which is a wildcard" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_contains(gateway_errors(a, json_format(a, cases[i][0]), &(struct api){ 0 }),
			cases[i][1]);
}

static void a_gateway_has_at_most_100_hosts(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *hosts = json_array(a);

	for (int i = 0; i < 100; i++)
		json_add(hosts, json_format(a, "{'name':%s}", arena_printf(a, "h%d.example", i)));
	assert_string_equal(gateway_errors(a, hosts, &(struct api){ 0 }), "");
	json_add(hosts, json_format(a, "{'name':'last.example'}"));
	assert_contains(
		gateway_errors(a, hosts, &(struct api){ 0 }), "has 101 entries, the limit is 100");
}

static void an_api_needs_a_shared_gateway_for_hosts_and_wildcards(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "'hosts':['a.example']", "set spec.sharedGateway, or remove spec.hosts" },
		{ "'ingressHostname':'*.a.example'", "list it in spec.hosts of a SharedGateway" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *text =
			arena_printf(a, "{'spec':{'routes':[{'path':'/*'}],%s}}", cases[i][0]);
		struct findings f = { .arena = a };

		api_decode(a, json_format(a, text), &(struct api){ 0 }, &f);
		assert_contains(findings_fatal_text(&f), cases[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_gateways_hosts_are_normalised),
		cmocka_unit_test(a_wrong_entry_is_named_with_its_remedy),
		cmocka_unit_test(a_gateway_has_at_most_100_hosts),
		cmocka_unit_test(an_api_needs_a_shared_gateway_for_hosts_and_wildcards),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
