/* inheritedLabels of controller-config. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void api_label(struct served *s, const char *labels)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'API','metadata':{'namespace':'shop','name':'store','labels':%s}}",
			labels));
	served_settle(s);
}

static void nothing_is_inherited_by_default(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	api_label(s, "{'team':'blue'}");
	served_assert_lacks(s, served_get(s, KIND_DEPLOYMENT, "store"), "blue");
	assert_null(served_status(s, "observedLabels"));
}

static void all_children_and_pods_inherit_the_listed_labels(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_installation_key(s, 'k');
	served_configure(s, "controller-config", "{'inheritedLabels':'team, absent'}");
	api_label(s, "{'team':'blue','unlisted':'x'}");
	for (enum kind kind = KIND_CONFIG_MAP; kind < KIND_POD; kind++)
		vec_foreach (const struct slot *, x, &s->memory.store.slots[kind])
			if (meta_label(x->json, "app.kubernetes.io/part-of")) {
				served_assert_has(
					s, json_get(x->json, "metadata"), "\"team\":\"blue\"");
				served_assert_lacks(s, x->json, "unlisted");
			}
	api_label(s, "{'team':'green'}");
	served_assert_has(s, served_template(s), "\"team\":\"green\"");
	served_assert_lacks(s, json_get(served_get(s, KIND_SERVICE, "store"), "spec"), "team");
	served_assert_has(s, served_get(s, KIND_SERVICE, "mgw-replicas"), "\"team\":\"blue\"");
	served_configure(s, "controller-config", "{'inheritedLabels':''}");
	served_settle(s);
	served_assert_lacks(s, served_get(s, KIND_DEPLOYMENT, "store"), "green");
}

static void the_labels_of_operator_and_administrator_win(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "controller-config",
		"{'inheritedLabels':'app,zone,team,apim.wso2.com/replica','gatewayPod':'labels: {zone: edge}'}");
	api_label(s, "{'app':'mine','zone':'mine','apim.wso2.com/replica':'mine','team':'blue'}");
	served_assert_has(s, served_template(s), "blue");
	served_assert_lacks(s, served_template(s), "mine");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nothing_is_inherited_by_default),
		cmocka_unit_test(all_children_and_pods_inherit_the_listed_labels),
		cmocka_unit_test(the_labels_of_operator_and_administrator_win),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
