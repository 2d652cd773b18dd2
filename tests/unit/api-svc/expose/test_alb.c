/* Ingresses for the AWS Load Balancer Controller, and a model of the order that it documents. */
#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define INGRESS "api-operator-ingress-store"
#define ORDER "alb.ingress.kubernetes.io/group.order"
#define BY_FIELD "{'ingressClassName':'alb'}"
#define BY_ANNOTATION "{'ingress.properties':'kubernetes.io/ingress.class: alb'}"
#define BY_OTHER_ANNOTATION "'ingress.properties':'alb.ingress.kubernetes.io/group.name: apis'"

static const char *const classes[] = { BY_FIELD, BY_ANNOTATION, "{" BY_OTHER_ANNOTATION "}",
	"{'ingressClassName':'internal'," BY_OTHER_ANNOTATION "}" };
static const char *const base_paths[] = { "", "/a", "/b", "/a/b", "/b/a", "/a/b/c", "/ab" };
static const char *const apis[] = { "billing", "store", "store-orders", "zoo" };

static struct served *served_with(struct arena *a, const char *ingress_configs)
{
	struct served *s = sharing_new(a);

	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	served_configure(s, "ingress-configs", ingress_configs);
	return s;
}

/* Gives the API one more document. */
static void document_add(
	struct served *s, const char *api, const char *base_path, struct json *names)
{
	struct arena *a = s->arena;
	const char *name = arena_printf(a, "%s-%zu", api, json_len(names));
	const char *text = arena_printf(a,
		"{openapi: 3.0.0, info: {title: %s, version: v1}, x-wso2-basePath: %s/, x-wso2-disable-security: true, "
		"x-wso2-production-endpoints: {urls: [\"http://products\"]}, paths: {/x: {get: {}}}}",
		name, base_path);

	served_put(s, "ConfigMap", name,
		arena_printf(a, "'data':{'a.yaml':%s}", json_text(a, json_string(a, text))));
	json_add_str(a, names, name);
	served_put(s, "API", api,
		arena_printf(a,
			"'spec':{'definition':{'configmapName':null,'swaggerConfigmapNames':%s}}",
			json_text(a, names)));
}

static long order_of(const struct json *ingress)
{
	const char *text = meta_annotation(ingress, ORDER);

	return text ? strtol(text, NULL, 10) : 0;
}

static bool prefix_matches(struct arena *a, const char *prefix, const char *path)
{
	return str_eq(prefix, "/") || str_starts(path, arena_printf(a, "%s/", prefix));
}

static bool ingress_matches(struct arena *a, const struct json *ingress, const char *path)
{
	json_foreach (rule, json_path(json_first(json_path(ingress, "spec", "rules", NULL)), "http",
				    "paths", NULL))
		if (prefix_matches(a, json_get_str(rule, "path"), path))
			return true;
	return false;
}

static bool ingress_precedes(const struct json *x, const struct json *y)
{
	return order_of(x) != order_of(y) ? order_of(x) < order_of(y)
					  : strcmp(ref_of(x).name, ref_of(y).name) < 0;
}

/* Returns the API that gets the call. The controller sorts a group's Ingresses by their order and
 * then by name, and the load balancer takes the first rule that matches. */
static const char *balancer_route(struct served *s, const char *path)
{
	const struct json *first = NULL;

	for (size_t i = 0; i < ARRAY_LEN(apis); i++)
		json_foreach (child,
			json_path(served_get(s, KIND_API, apis[i]), "status", "children", NULL)) {
			const struct json *ingress =
				served_get(s, KIND_INGRESS, json_get_str(child, "name"));

			if (ingress && ingress_matches(s->arena, ingress, path) &&
				(!first || ingress_precedes(ingress, first)))
				first = ingress;
		}
	return meta_label(first, "app");
}

static void the_longest_base_path_wins_among_any_apis(void **state UNUSED)
{
	for (unsigned int seed = 1; seed <= 8; seed++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_with(a, classes[seed % ARRAY_LEN(classes)]);
		struct json *documents[ARRAY_LEN(apis)];
		size_t owners[ARRAY_LEN(base_paths)];
		unsigned int random = seed;

		for (size_t i = 0; i < ARRAY_LEN(apis); i++)
			documents[i] = json_array(a);
		for (size_t i = 0; i < ARRAY_LEN(base_paths); i++) {
			owners[i] = (size_t)rand_r(&random) % ARRAY_LEN(apis);
			document_add(s, apis[owners[i]], base_paths[i], documents[owners[i]]);
		}
		for (int i = 0; i < 3; i++)
			sharing_step(s);
		for (size_t i = 0; i < ARRAY_LEN(base_paths); i++) {
			const char *api = balancer_route(s, arena_printf(a, "%s/x", base_paths[i]));

			if (!str_eq(api, apis[owners[i]]))
				fail_msg("seed %u: %s/x goes to %s instead of %s", seed,
					base_paths[i], api ? api : "no API", apis[owners[i]]);
		}
	}
}

static void a_further_depth_has_an_ingress_until_the_pods_no_longer_serve_it(void **state UNUSED)
{
	static const char further[] = "api-operator-ingress.depth-2-store";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with(a, BY_FIELD);
	struct json *documents = json_array(a);

	document_add(s, "store", "/a", documents);
	document_add(s, "store", "/b/c", documents);
	sharing_settle(s);
	assert_int_equal(order_of(served_get(s, KIND_INGRESS, INGRESS)), -1);
	assert_int_equal(order_of(served_get(s, KIND_INGRESS, further)), -2);
	sharing_hold_rollouts(true);
	document_add(s, "store", "", json_array(a));
	sharing_settle(s);
	assert_int_equal(order_of(served_get(s, KIND_INGRESS, INGRESS)), 0);
	assert_non_null(served_get(s, KIND_INGRESS, further));
	sharing_hold_rollouts(false);
	sharing_settle(s);
	assert_null(served_get(s, KIND_INGRESS, further));
}

static void the_order_counts_down_from_that_of_the_administrator(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s =
		served_with(a, "{'ingressClassName':'alb','ingress.properties':'" ORDER ": 100'}");

	sharing_settle(s);
	assert_int_equal(order_of(served_get(s, KIND_INGRESS, INGRESS)), 99);
}

static void the_class_name_replaces_the_annotation_and_other_classes_get_no_order(
	void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with(a, "{'ingressClassName':'contour'}");
	struct json *documents = json_array(a);
	const struct json *ingress;

	document_add(s, "store", "/a", documents);
	document_add(s, "store", "/b/c", documents);
	sharing_settle(s);
	ingress = served_get(s, KIND_INGRESS, INGRESS);
	served_assert_has(s, ingress, "\"ingressClassName\":\"contour\"");
	served_assert_has(s, ingress, "\"/b/c\"");
	served_assert_lacks(s, ingress, "ingress.class");
	served_assert_lacks(s, ingress, ORDER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_longest_base_path_wins_among_any_apis),
		cmocka_unit_test(a_further_depth_has_an_ingress_until_the_pods_no_longer_serve_it),
		cmocka_unit_test(the_order_counts_down_from_that_of_the_administrator),
		cmocka_unit_test(
			the_class_name_replaces_the_annotation_and_other_classes_get_no_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
