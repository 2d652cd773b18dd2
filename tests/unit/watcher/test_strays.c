/* The index reports objects that were written for an API, and that its status does not record. */
#include "lib/json/json.h"
#include "lib/plan/stray.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"

#define CAUSE "Ingress old is not in the status"

/* Delivers a copy of the object that was written for API shop/store under the name "old". */
static void written_put(struct scene *s, struct ref ref)
{
	s->version++;
	struct json *object = json_of(s, ref.kind, "old", NULL);
	struct json *meta = json_sub(s->arena, object, "metadata");

	stray_annotate(s->arena, object, (struct ref){ KIND_API, "shop", "store" });
	json_set_str(s->arena, meta, "namespace", ref.ns);
	json_set_str(s->arena, meta, "name", ref.name);
	index_upsert(s->index, ref.kind, object, text(s, s->version));
}

static void ingress_put(struct scene *s)
{
	written_put(s, (struct ref){ KIND_INGRESS, "shop", "old" });
}

static void api_settles(struct scene *s)
{
	puts_api(s, &(struct api){ .generation = 1, .observed = 1 });
}

static void searches_pass(struct scene *s, int n)
{
	for (int i = 0; i < n; i++)
		passes(s, INDEX_STRAYS_MS);
}

static void stray_is_reported(struct scene *s)
{
	lists_end(s);
	api_settles(s);
	ingress_put(s);
	searches_pass(s, 1);
	is_quiet(s);
	searches_pass(s, 1);
	assert_true(names(wakes(s, CAUSE), KIND_INGRESS, "old"));
}

static void a_stray_is_reported_once(void **state)
{
	SCENE;

	stray_is_reported(s);
	searches_pass(s, 3);
	is_quiet(s);
}

static void a_stray_is_reported_again_after_a_new_status_or_a_resync(void **state)
{
	SCENE;

	stray_is_reported(s);
	api_settles(s);
	searches_pass(s, 1);
	wakes(s, CAUSE);
	index_compare_all(s->index);
	searches_pass(s, 1);
	wakes(s, CAUSE);
}

static void a_later_change_event_names_the_stray_too(void **state)
{
	SCENE;

	stray_is_reported(s);
	puts_api(s, &(struct api){ .generation = 2, .observed = 1 });
	assert_true(names(wakes(s, "generation 2"), KIND_INGRESS, "old"));
}

static void a_deleted_stray_is_forgotten(void **state)
{
	SCENE;

	stray_is_reported(s);
	deletes(s, KIND_INGRESS, "old");
	api_settles(s);
	searches_pass(s, 3);
	is_quiet(s);
}

static void a_child_whose_status_follows_is_no_stray(void **state)
{
	SCENE;

	lists_end(s);
	api_settles(s);
	ingress_put(s);
	searches_pass(s, 1);
	api_has(s, child(s, KIND_INGRESS, "old", NULL), NULL);
	searches_pass(s, 3);
	is_quiet(s);
}

static void a_renamed_copy_is_no_stray(void **state)
{
	SCENE;

	lists_end(s);
	api_settles(s);
	written_put(s, (struct ref){ KIND_INGRESS, "shop", "copy" });
	searches_pass(s, 3);
	is_quiet(s);
}

/* Knative passes the annotations of its Service to a Kubernetes Service of the same name. */
static void a_copy_of_another_kind_is_no_stray(void **state)
{
	SCENE;

	lists_end(s);
	api_settles(s);
	struct json *copy = json_of(s, KIND_INGRESS, "old", NULL);

	stray_annotate(s->arena, copy, (struct ref){ KIND_API, "shop", "store" });
	index_upsert(s->index, KIND_SERVICE, copy, text(s, s->version));
	searches_pass(s, 3);
	is_quiet(s);
}

static void only_the_operators_namespace_has_strays_of_other_namespaces(void **state)
{
	SCENE;

	lists_end(s);
	api_settles(s);
	written_put(s, (struct ref){ KIND_CONFIG_MAP, "market", "old" });
	searches_pass(s, 3);
	is_quiet(s);
	written_put(s, (struct ref){ KIND_CONFIG_MAP, "wso2-system", "old" });
	searches_pass(s, 2);
	wakes(s, "ConfigMap old is not in the status");
}

#define IN_A_SCENE(test) cmocka_unit_test_setup_teardown(test, index_begin, index_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		IN_A_SCENE(a_stray_is_reported_once),
		IN_A_SCENE(a_stray_is_reported_again_after_a_new_status_or_a_resync),
		IN_A_SCENE(a_later_change_event_names_the_stray_too),
		IN_A_SCENE(a_deleted_stray_is_forgotten),
		IN_A_SCENE(a_child_whose_status_follows_is_no_stray),
		IN_A_SCENE(a_renamed_copy_is_no_stray),
		IN_A_SCENE(a_copy_of_another_kind_is_no_stray),
		IN_A_SCENE(only_the_operators_namespace_has_strays_of_other_namespaces),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
