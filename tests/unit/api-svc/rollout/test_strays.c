/* api-svc deletes what an interrupted reconcile has left, once the watcher reports it. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/stray.h"
#include "lib/plan/world.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static const struct ref api = { KIND_API, "shop", "store" };
static const struct ref ingress = { KIND_INGRESS, "shop", "api-operator-ingress-store" };

static const struct json *get(struct served *s, struct ref ref)
{
	return store_get(&s->memory.store, ref);
}

/* The edit is reconciled, its status is lost, and the user undoes the edit. */
static struct served *edit_is_interrupted(struct served *s, const char *edit)
{
	served_settle(s);
	const struct json *before = get(s, api);

	served_spec(s, edit);
	served_reconcile(s);
	store_update(&s->memory.store, api, json_dup(s->arena, before), "kubectl");
	store_set_status(&s->memory.store, api, meta_uid(before),
		json_dup(s->arena, json_get(before, "status")), "api-svc");
	served_settle(s);
	return s;
}

static struct served *with_stray_ingress(struct arena *a)
{
	return edit_is_interrupted(served_new(a), "{'ingressHostname':'a.example'}");
}

static void stray_report(struct served *s, struct ref stray)
{
	struct msg m = {
		.ref = api, .cause = "test", .resource_version = meta_version(get(s, api))
	};

	assert_non_null(get(s, stray));
	vec_add(s->arena, &m.moved, &stray);
	assert_false(runtime_reconcile(&s->rt, s->arena, &m, 1).again);
}

/* Returns the record of a claim that names the API as its root, or NULL. */
static const struct json *claim_find(struct served *s)
{
	vec_foreach (const struct slot *, x, &s->memory.store.slots[KIND_CONFIG_MAP])
		if (json_path(x->json, "data", "since", NULL) &&
			ref_eq(stray_root(s->arena, KIND_CONFIG_MAP, x->json, "wso2-system"), api))
			return x->json;
	return NULL;
}

static void a_stray_ingress_is_deleted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_stray_ingress(a);

	assert_true(ref_eq(stray_root(a, KIND_INGRESS, get(s, ingress), "wso2-system"), api));
	stray_report(s, ingress);
	assert_null(get(s, ingress));
	served_says(s, "Ready", "True");
}

static void a_stray_claim_is_released(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_stray_ingress(a);

	assert_non_null(claim_find(s));
	stray_report(s, ref_of(claim_find(s)));
	assert_null(claim_find(s));
}

static void a_stray_copy_of_credentials_is_deleted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char policy[] = "{\"type\":\"apikey\",\"entries\":[{\"key\":\"00\"}]}";
	const struct ref copy = { KIND_SECRET, "shop", "store-credentials-partners" };
	struct served *s = served_new(a);
	const char *data = arena_printf(
		a, "'data':{'security.json':'%s'}", base64_encode(a, policy, strlen(policy)));

	served_put(s, "Secret", "staff-security", data);
	served_put(s, "Secret", "partners-security", data);
	served_document(s, "v1", "security: [staff: []]");
	stray_report(edit_is_interrupted(s, "{'security':['partners']}"), copy);
	assert_null(get(s, copy));
}

static void an_unrecorded_edit_of_annotations_is_noticed_and_undone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct ref service = { KIND_SERVICE, "shop", "store" };
	struct served *s = served_new(a);

	served_settle(s);
	const char *recorded = child_version(a, KIND_SERVICE, get(s, service));

	edit_is_interrupted(s, "{'service':{'annotations':{'example.com/internal':'false'}}}");
	served_assert_lacks(s, get(s, service), "example.com/internal");
	assert_string_equal(child_version(a, KIND_SERVICE, get(s, service)), recorded);
}

static void a_renamed_copy_of_a_child_stays(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct ref mine = { KIND_INGRESS, "shop", "mine" };
	struct served *s = with_stray_ingress(a);
	struct json *copy = json_dup(a, get(s, ingress));

	json_set_str(a, json_sub(a, copy, "metadata"), "name", mine.name);
	memory_put(&s->memory, json_text(a, copy));
	stray_report(s, mine);
	assert_non_null(get(s, mine));
}

static void an_object_of_another_controller_stays(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_stray_ingress(a);
	struct json *taken = json_dup(a, get(s, ingress));

	json_set(a, json_sub(a, taken, "metadata"), "ownerReferences",
		json_format(a, "[{'kind':'Release','name':'r','uid':'u','controller':true}]"));
	store_update(&s->memory.store, ingress, taken, "kubectl");
	stray_report(s, ingress);
	assert_non_null(get(s, ingress));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_stray_ingress_is_deleted),
		cmocka_unit_test(a_stray_claim_is_released),
		cmocka_unit_test(a_stray_copy_of_credentials_is_deleted),
		cmocka_unit_test(an_unrecorded_edit_of_annotations_is_noticed_and_undone),
		cmocka_unit_test(a_renamed_copy_of_a_child_stays),
		cmocka_unit_test(an_object_of_another_controller_stays),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
