/* Gateways whose nodes know the registry by another host (registryHostOnNodes). */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void node_host_set(struct served *s)
{
	served_configure(
		s, "controller-config", "{'registryHostOnNodes':'reg:5000=localhost:5001'}");
}

static const char *image_at(struct served *s, const char *host, const char *digest)
{
	return arena_printf(s->arena, "%s/gw/shop.store@%s", host, digest);
}

static const char *current_digest(struct served *s)
{
	return arena_dup(s->arena, json_get_str(served_status(s, "image"), "digest"));
}

static void a_change_of_the_host_replaces_the_pods_without_a_build(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *request;
	const char *image;

	served_settle(s);
	request = json_text(a, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"));
	image = json_text(a, served_status(s, "image"));
	node_host_set(s);
	served_settle(s);
	served_says(s, "Ready", "True");
	served_assert_has(s, served_template(s), image_at(s, "localhost:5001", current_digest(s)));
	assert_string_equal(
		json_text(a, served_get(s, KIND_CONFIG_MAP, "store-dockerfile")), request);
	assert_string_equal(json_text(a, served_status(s, "image")), image);

	served_configure(s, "controller-config", "{'registryHostOnNodes':''}");
	served_settle(s);
	served_assert_has(s, served_template(s), image_at(s, "reg:5000", current_digest(s)));
}

static void an_earlier_image_can_be_pinned_under_either_host(void **state UNUSED)
{
	static const char *const pins[][2] = {
		{ "rollbackTo", "" },
		{ "image", "reg:5000/gw/shop.store@" },
		{ "image", "localhost:5001/gw/shop.store@" },
	};

	for (size_t i = 0; i < ARRAY_LEN(pins); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);
		const char *first;

		node_host_set(s);
		served_settle(s);
		first = current_digest(s);
		served_document(s, "v2", "");
		served_settle(s);
		served_spec(s, arena_printf(a, "{'%s':'%s%s'}", pins[i][0], pins[i][1], first));
		served_settle(s);
		served_says(s, "Ready", "True");
		served_says(s, "RolledBack", "True");
		served_assert_has(s, served_template(s), image_at(s, "localhost:5001", first));
	}
}

static void a_sidecar_is_pulled_from_the_host_on_nodes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	node_host_set(s);
	served_put(s, "TargetEndpoint", "products",
		"'spec':{'mode':'sidecar','ports':[{'name':'http','port':80,'targetPort':8080}],"
		"'deploy':{'name':'products','dockerImage':'reg:5000/products:1'}}");
	served_spec(s, "{'mode':'sidecar'}");
	served_document(s, "v1", "x-wso2-production-endpoints: {urls: [products]}");
	served_settle(s);
	served_assert_has(s, served_template(s), "localhost:5001/products:1");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_change_of_the_host_replaces_the_pods_without_a_build),
		cmocka_unit_test(an_earlier_image_can_be_pinned_under_either_host),
		cmocka_unit_test(a_sidecar_is_pulled_from_the_host_on_nodes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
