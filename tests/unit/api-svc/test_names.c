#include "api-svc/names.h"
#include "lib/api/name.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static void two_apis_of_one_document_have_their_own_text_of_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(names_processed(a, "store", "store-swagger"), "store-swagger-mgw");
	assert_string_equal(names_processed(a, "store", "store"), "store-mgw");
	assert_string_equal(names_processed(a, "shop", "store-swagger"), "shop-mgw-store-swagger");
	assert_string_equal(names_processed(a, "stor", "store-swagger"), "stor-mgw-store-swagger");
}

/* Kubernetes refuses containers with longer names, after the image was built. */
static void a_container_has_a_name_that_kubernetes_accepts(void **state UNUSED)
{
	static const char api[] = "an-online-store-with-a-name-as-long-as-that-of-a-service-may-be";
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_int_equal(strlen(api), 63);
	for (size_t n = 1; n <= strlen(api); n++) {
		char *name = arena_dupn(a, api, n);

		if (name[n - 1] == '-')
			continue;
		assert_true(name_is_label(names_gateway_container(a, name)));
		if (n <= 60)
			assert_string_equal(
				names_gateway_container(a, name), arena_printf(a, "mgw%s", name));
	}
	assert_string_not_equal(names_gateway_container(a, api),
		names_gateway_container(a, arena_dupn(a, api, 62)));
}

static const char *name_of_length(struct arena *a, char letter, size_t n)
{
	return memset(arena_alloc(a, n + 1), letter, n);
}

/* Checks the names and labels of an object or a pod template, as the API server would. */
static void assert_valid_names(const struct json *object)
{
	const struct ref ref = ref_of(object);

	if (ref.name && !(ref.kind == KIND_SERVICE ? name_is_service : name_is_subdomain)(ref.name))
		fail_msg("invalid name of a %s: %s", kind_info(ref.kind)->kind, ref.name);
	json_foreach (label, json_path(object, "metadata", "labels", NULL))
		assert_true(name_is_annotation(json_str(label)));
	json_foreach (container, json_path(object, "spec", "containers", NULL))
		assert_true(name_is_label(json_get_str(container, "name")));
	json_foreach (volume, json_path(object, "spec", "volumes", NULL))
		assert_true(name_is_label(json_get_str(volume, "name")));
	if (ref.kind == KIND_DEPLOYMENT)
		assert_valid_names(json_path(object, "spec", "template", NULL));
}

/* Adds an API whose document, mounted Secret and routes are all named after `other`. */
static void api_add(struct served *s, const char *name, const char *other)
{
	struct arena *a = s->arena;

	served_put(s, "ConfigMap", other,
		arena_printf(a, "'data':%s",
			json_text(a, json_get(served_get(s, KIND_CONFIG_MAP, "doc"), "data"))));
	served_put(s, "API", name,
		arena_printf(
			a, "'spec':{'definition':{'configmapName':'%s'},'replicas':1}", other));
	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'%s'},'data':{'k':'eA=='}}",
			other));
	served_configure(s, "mgw-deployment-configs",
		arena_printf(a, "{'mgwSecrets':'[{name: %s, mountLocation: /data}]'}", other));
	served_configure(s, "ingress-configs",
		arena_printf(
			a, "{'ingressResourceName':'%s','ingressHostName':'a.example'}", other));
	served_configure(s, "route-configs",
		arena_printf(a, "{'routeName':'%s','routeHost':'a.example'}", other));
}

/* The referenced names have a dot in every second place, so that cuts meet one. */
static void every_length_of_a_name_gives_valid_children(void **state UNUSED)
{
	for (size_t n = 1; n <= 63; n++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = sharing_new(a);
		const char *name = name_of_length(a, 'a', n), *gateway = name_of_length(a, 'g', n);
		char *other = arena_dup(a, name_of_length(a, 'd', 190 + n));

		for (size_t i = 1; i + 1 < strlen(other); i += 2)
			other[i] = '.';
		memory_delete(&s->memory, KIND_API, "shop", "store");
		memory_delete(&s->memory, KIND_SHARED_GATEWAY, "shop", "team");
		served_configure(s, "controller-config",
			n % 3 ? "{'operatorMode':'ingress'}" : "{'operatorMode':'route'}");
		api_add(s, name, other);
		served_put(s, "SharedGateway", gateway, "'spec':{}");
		for (int step = 0; step < 4; step++)
			sharing_step(s);
		sharing_says(s, KIND_API, name, "Ready", "True");
		served_put(
			s, "API", name, arena_printf(a, "'spec':{'sharedGateway':'%s'}", gateway));
		sharing_step(s);
		sharing_step(s);
		assert_true(s->memory.store.history[n % 3 ? KIND_INGRESS : KIND_ROUTE].n > 0);
		for (size_t kind = 0; kind < KIND_COUNT; kind++)
			vec_foreach (const struct change *, c, &s->memory.store.history[kind])
				assert_valid_names(c->after);
	}
}

static void a_security_whose_copy_can_have_no_name_is_refused(void **state UNUSED)
{
	const size_t longest = 253 - strlen("store-credentials-");

	for (size_t n = longest; n <= longest + 1; n++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = sharing_new(a);
		const char *name = name_of_length(a, 's', n);

		sharing_put_security(s, name, SHARING_KEYS("p"));
		served_document(s, "v1", arena_printf(a, "security: [%s: []]", name));
		sharing_settle(s);
		vec_foreach (const struct change *, c, &s->memory.store.history[KIND_SECRET])
			assert_valid_names(c->after);
		served_says(s, "Ready", n == longest ? "True" : "at most 235 characters");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(two_apis_of_one_document_have_their_own_text_of_it),
		cmocka_unit_test(a_container_has_a_name_that_kubernetes_accepts),
		cmocka_unit_test(every_length_of_a_name_gives_valid_children),
		cmocka_unit_test(a_security_whose_copy_can_have_no_name_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
