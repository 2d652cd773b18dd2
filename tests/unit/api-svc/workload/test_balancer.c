#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void service_set(struct served *s, const char *fields)
{
	served_spec(s, arena_printf(s->arena, "{'service':{%s}}", fields));
	served_settle(s);
}

static void a_tenant_chooses_among_the_allowed_classes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config",
		"{'operatorMode':'default','allowedLoadBalancerClasses':'lb.example/internal'}");
	service_set(s, "'loadBalancerClass':'lb.example/public'");
	served_says(s, "ResolvedRefs", "allowedLoadBalancerClasses");
	assert_null(served_get(s, KIND_SERVICE, "store"));
	service_set(s, "'loadBalancerClass':'lb.example/internal'");
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"),
		"\"loadBalancerClass\":\"lb.example/internal\"");
}

static void a_tenant_sets_ranges_unless_the_administrator_does(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	service_set(s, "'loadBalancerSourceRanges':['10.0.0.0/8','fd00::/8']");
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "[\"10.0.0.0/8\",\"fd00::/8\"]");
	served_configure(s, "controller-config",
		"{'serviceAnnotations':'service.beta.kubernetes.io/load-balancer-source-ranges: 10.0.0.0/8'}");
	service_set(s, "'loadBalancerSourceRanges':['0.0.0.0/0']");
	served_says(s, "ResolvedRefs", "administrator sets the ranges");
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "0.0.0.0/0");
}

static void invalid_and_ineffective_values_are_reported(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "'loadBalancerClass':'a b'", "Accepted", "loadBalancerClass: is \"a b\"" },
		{ "'loadBalancerSourceRanges':['10.0.0.1']", "Accepted", "not a CIDR range" },
		{ "'loadBalancerSourceRanges':['10.0.0.0/33']", "Accepted", "10.0.0.0/33" },
		{ "'loadBalancerSourceRanges':['']", "Accepted", "loadBalancerSourceRanges" },
		{ "'loadBalancerClass':'a'", "UnusedFields", "no load balancer" },
		{ "'loadBalancerSourceRanges':['10.0.0.0/8']", "UnusedFields",
			"spec.sourceRanges" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_settle(s);
		service_set(s, cases[i][0]);
		served_says(s, cases[i][1], cases[i][2]);
		served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "loadBalancer");
	}
}

/* Returns the member `key` of the manual's example for load balancers. */
static const struct json *example_read(struct arena *a, const char *key)
{
	struct err err;
	size_t n;
	const char *text = file_read(a, "docs/reference/api.md", JSON_MAX_TEXT, &n, &err);

	assert_non_null(text);
	text = strstr(text, "## The load balancer");
	assert_non_null(text);
	text = strstr(text, arena_printf(a, "\n%s:\n", key));
	assert_non_null(text);
	return json_get(yaml_parse(a, text, strcspn(text, "`"), NULL, &err), key);
}

static struct served *example_apply(struct arena *a, const struct json *config)
{
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_configure(s, "controller-config", json_text(a, config));
	served_spec(s, json_text(a, example_read(a, "spec")));
	served_settle(s);
	return s;
}

static void the_manuals_example_needs_exactly_the_settings_that_it_names(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *config = example_read(a, "config");
	const struct json *annotations =
		json_path(example_read(a, "spec"), "service", "annotations", NULL);
	const struct json *service = served_get(example_apply(a, config), KIND_SERVICE, "store");

	assert_non_null(service);
	assert_true(json_len(annotations) > 0);
	json_foreach (annotation, annotations)
		assert_string_equal(
			meta_annotation(service, json_key(annotation)), json_str(annotation));
	json_foreach (setting, config) {
		struct json *others = json_dup(a, config);
		struct served *s;

		json_remove(others, json_key(setting));
		s = example_apply(a, others);
		served_says(s, "ResolvedRefs", json_key(setting));
		assert_null(served_get(s, KIND_SERVICE, "store"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_tenant_chooses_among_the_allowed_classes),
		cmocka_unit_test(a_tenant_sets_ranges_unless_the_administrator_does),
		cmocka_unit_test(invalid_and_ineffective_values_are_reported),
		cmocka_unit_test(the_manuals_example_needs_exactly_the_settings_that_it_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
