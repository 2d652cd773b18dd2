/* Which API holds a base path of the shared host, through upgrades, deletions and restores. */
#include "api-svc/expose/claim_records.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/world.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define SYSTEM "wso2-system"
#define INGRESS "api-operator-ingress-store"

enum {
	ORDERS = 12,
	HOUR_S = 60 * 60,
};

/* Each team has one API, named store. They claim their paths in this order, against the alphabet.
 */
static const struct {
	const char *ns, *path;
} teams[] = { { "e", "pay" }, { "d", "shop/cart" }, { "c", "shop" }, { "b", "pay" },
	{ "a", "pay/refund" } };

static void time_passes(struct served *s, int64_t seconds)
{
	s->memory.now_ms += 1000 * seconds;
	s->memory.store.now_us = s->memory.now_ms * 1000;
}

static void reconcile(struct served *s, const char *ns)
{
	const struct msg wake = { .ref = { KIND_API, ns, "store" }, .cause = "test" };
	AUTO(arena_auto) struct arena *a = arena_new();

	time_passes(s, 10);
	assert_false(runtime_reconcile(&s->rt, a, &wake, 1).again);
}

static void put(struct served *s, const struct json *object)
{
	const struct ref ref = ref_of(object);
	struct err err;

	time_passes(s, 10);
	if (memory_get(&s->memory, ref.kind, ref.ns, ref.name))
		memory_put(&s->memory, json_text(s->arena, object));
	else
		assert_true(
			s->rt.kube.create(s->rt.kube.self, s->arena, object, "test", NULL, &err));
}

static void api_put(struct served *s, const char *ns, const char *path)
{
	put(s, json_format(s->arena,
		       "{'kind':'ConfigMap','metadata':{'namespace':%s,'name':'doc'},'data':{'a.yaml':%s}}",
		       ns, served_text(s, path, "")));
	put(s, json_format(s->arena,
		       "{'kind':'API','metadata':{'namespace':%s,'name':'store'},"
		       "'spec':{'definition':{'configmapName':'doc'},'image':'registry.example/store:1'}}",
		       ns));
}

static const struct json *ingress(struct served *s, const char *ns)
{
	return memory_get(&s->memory, KIND_INGRESS, ns, INGRESS);
}

static struct served *cluster_new(struct arena *a)
{
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config",
		"{'operatorMode':'ingress','imagesWithCredentials':'registry.example/store'}");
	return s;
}

static struct served *cluster_with_teams(struct arena *a)
{
	struct served *s = cluster_new(a);

	for (size_t i = 0; i < ARRAY_LEN(teams); i++) {
		api_put(s, teams[i].ns, teams[i].path);
		reconcile(s, teams[i].ns);
	}
	return s;
}

/* Reconciles the teams that have an API, the latest first, and returns those with an Ingress. */
static const char *holders(struct served *s)
{
	const char *found = "";

	for (size_t i = 2 * ARRAY_LEN(teams); i-- > 0;)
		if (memory_get(&s->memory, KIND_API, teams[i % ARRAY_LEN(teams)].ns, "store"))
			reconcile(s, teams[i % ARRAY_LEN(teams)].ns);
	for (size_t i = 0; i < ARRAY_LEN(teams); i++)
		if (ingress(s, teams[i].ns))
			found = arena_printf(s->arena, "%s%s", found, teams[i].ns);
	return found;
}

/* Returns the namespace's objects as a backup tool restores them. */
static struct vec backup(struct served *s, const char *ns)
{
	static const char *const lost[] = { "uid", "resourceVersion", "generation",
		"creationTimestamp", "ownerReferences" };
	struct vec objects = { 0 };

	for (enum kind k = KIND_API; k < KIND_COUNT; k++)
		vec_foreach (const struct slot *, slot, &s->memory.store.slots[k]) {
			if (!slot->json || !str_eq(slot->ref.ns, ns) || k == KIND_EVENT)
				continue;
			struct json *copy = json_dup(s->arena, slot->json);

			json_remove(copy, "status");
			for (size_t i = 0; i < ARRAY_LEN(lost); i++)
				json_remove(json_sub(s->arena, copy, "metadata"), lost[i]);
			vec_add(s->arena, &objects, copy);
		}
	return objects;
}

static void restore(struct served *s, struct vec objects)
{
	vec_foreach (const struct json *, o, &objects)
		put(s, o);
}

/* Deletes the namespace's objects whose names have the prefix, and returns their number. */
static size_t objects_delete(struct served *s, const char *ns, const char *prefix)
{
	const struct vec objects = backup(s, ns);
	size_t n = 0;

	vec_foreach (const struct json *, o, &objects)
		if (str_starts(ref_of(o).name, prefix)) {
			memory_delete(&s->memory, ref_of(o).kind, ns, ref_of(o).name);
			n++;
		}
	return n;
}

/* Returns a new cluster, a day later, with only the operator's namespace restored. */
static struct served *successor(struct arena *a, struct served *before)
{
	struct served *s = cluster_new(a);

	time_passes(s, (int64_t)24 * HOUR_S);
	restore(s, backup(before, SYSTEM));
	return s;
}

static void a_restore_in_any_order_keeps_the_holders(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *outer = arena_new();
	struct served *before = cluster_with_teams(outer);

	assert_string_equal(holders(before), "edc");
	for (unsigned int order = 0; order < ORDERS; order++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = successor(a, before);
		struct vec left = { 0 };
		unsigned int seed = order;

		for (size_t i = 0; i < ARRAY_LEN(teams); i++) {
			const struct vec objects = backup(before, teams[i].ns);

			vec_foreach (struct json *, o, &objects)
				vec_add(a, &left, o);
		}
		while (left.n > 0) {
			const size_t i = (size_t)rand_r(&seed) % left.n;
			const struct ref ref = ref_of(left.at[i]);

			if (!memory_get(&s->memory, ref.kind, ref.ns, ref.name))
				put(s, left.at[i]);
			left.at[i] = left.at[--left.n];
			if (order % 2 == 1 && memory_get(&s->memory, KIND_API, ref.ns, "store"))
				reconcile(s, ref.ns);
			if (ingress(s, "a") || ingress(s, "b"))
				fail_msg("in order %u, a refused API got an Ingress", order);
		}
		assert_string_equal(holders(s), "edc");
	}
}

static void a_holder_that_is_not_restored_loses_its_path_after_an_hour(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = successor(a, cluster_with_teams(a));

	api_put(s, "b", "pay");
	assert_string_equal(holders(s), "");
	served_assert_has(s, memory_get(&s->memory, KIND_API, "b", "store"), "/pay is reserved");
	time_passes(s, HOUR_S);
	assert_string_equal(holders(s), "b");
}

static void a_restored_namespace_evicts_no_holder(void **state UNUSED)
{
	enum {
		DELETION_IS_SEEN = 1,
		ONLY_NESTED_RIVAL = 2,
		DOCUMENT_IS_LOST = 4,
		VARIANTS = 8
	};

	for (unsigned int variant = 0; variant < VARIANTS; variant++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = cluster_with_teams(a);
		const struct vec saved = backup(s, "e");

		if (variant & ONLY_NESTED_RIVAL)
			(void)objects_delete(s, "b", "");
		(void)objects_delete(s, "e", "");
		if (variant & DELETION_IS_SEEN)
			reconcile(s, "e");
		assert_string_equal(holders(s), variant & ONLY_NESTED_RIVAL ? "dca" : "dcba");
		restore(s, saved);
		if (variant & DOCUMENT_IS_LOST)
			(void)objects_delete(s, "e", "doc");
		assert_string_equal(holders(s), variant & ONLY_NESTED_RIVAL ? "edca" : "dcba");
	}
}

static void a_label_on_an_old_ingress_makes_no_claim_older(void **state UNUSED)
{
	static const char *const paths[] = { "shop", "shop/cart", "shop/cart/items" };

	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = cluster_new(a);
		const struct claim c = { KIND_INGRESS, "mgw.ingress.wso2.com",
			arena_printf(a, "/%s", paths[i]) };

		api_put(s, "a", "other");
		reconcile(s, "a");
		api_put(s, "d", "shop/cart");
		reconcile(s, "d");
		put(s, json_format(a,
			       "{'kind':'Ingress','metadata':{'namespace':'a','name':'" INGRESS "',"
			       "'labels':{%s:'true'},'annotations':{%s:'1971-01-01T00:00:00Z'}}}",
			       claim_label(a, c), claim_label(a, c)));
		api_put(s, "a", paths[i]);
		assert_string_equal(holders(s), i == 0 ? "da" : "d");
	}
}

static void an_upgrade_records_the_holders_of_an_earlier_release(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = cluster_with_teams(a);

	(void)objects_delete(s, SYSTEM, "claim-");
	for (size_t i = 0; i < ARRAY_LEN(teams); i++) {
		const struct json *api = memory_get(&s->memory, KIND_API, teams[i].ns, "store");
		struct json *status = json_dup(a, json_get(api, "status"));

		json_remove(status, "dependencies");
		store_set_status(&s->memory.store, ref_of(api), meta_uid(api), status, "test");
	}
	(void)objects_delete(s, "e", "doc");
	assert_string_equal(holders(s), "edc");
	assert_int_equal(objects_delete(s, SYSTEM, "claim-"), 3);
}

static void an_orphaned_route_keeps_its_claim(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = cluster_with_teams(a);

	store_restore(&s->memory.store, (struct ref){ KIND_API, "d", "store" });
	memory_delete(&s->memory, KIND_API, "d", "store");
	reconcile(s, "d");
	api_put(s, "d", "shop/cart");
	assert_string_equal(holders(s), "edc");
}

static void records_end_with_their_path_route_or_api(void **state UNUSED)
{
	static const char *const modes[] = { "ingress", "route", "istio" };

	for (size_t i = 0; i < ARRAY_LEN(modes); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = cluster_new(a);

		served_configure(
			s, "controller-config", arena_printf(a, "{'operatorMode':'%s'}", modes[i]));
		served_settle(s);
		served_document(s, "v2", "");
		served_settle(s);
		assert_int_equal(objects_delete(s, SYSTEM, "claim-"), 1);
		served_settle(s);
		api_put(s, "a", "other");
		reconcile(s, "a");
		served_assert_has(s, memory_get(&s->memory, KIND_API, "a", "store"), "claim-");
		(void)objects_delete(s, "a", "");
		reconcile(s, "a");
		served_configure(s, "controller-config", "{'operatorMode':'clusterIP'}");
		served_settle(s);
		assert_int_equal(objects_delete(s, SYSTEM, "claim-"), 0);
	}
}

static const char *nesting_warning(struct served *s, const char *ns)
{
	reconcile(s, ns);
	return json_get_str(
		status_condition(memory_get(&s->memory, KIND_API, ns, "store"), "BasePathNested"),
		"message");
}

static void only_istio_gets_a_warning_about_a_nested_base_path(void **state UNUSED)
{
	static const char *const modes[] = { "ingress", "route", "istio" };

	for (size_t i = 0; i < ARRAY_LEN(modes); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = cluster_new(a);

		served_configure(s, "controller-config",
			arena_printf(
				a, "{'operatorMode':'%s','tenantIsolation':'false'}", modes[i]));
		api_put(s, "a", "shop");
		api_put(s, "b", "shop/cart/items");
		api_put(s, "c", "shopping");
		assert_null(nesting_warning(s, "a"));
		assert_null(nesting_warning(s, "c"));
		const char *warning = nesting_warning(s, "b");

		assert_int_equal(warning != NULL, str_eq(modes[i], "istio"));
		assert_true(
			!warning || strstr(warning, "/shop of API \"store\" of namespace \"a\""));
		assert_null(nesting_warning(s, "a"));
		(void)objects_delete(s, "a", "");
		reconcile(s, "a");
		assert_null(nesting_warning(s, "b"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_restore_in_any_order_keeps_the_holders),
		cmocka_unit_test(a_holder_that_is_not_restored_loses_its_path_after_an_hour),
		cmocka_unit_test(a_restored_namespace_evicts_no_holder),
		cmocka_unit_test(a_label_on_an_old_ingress_makes_no_claim_older),
		cmocka_unit_test(an_upgrade_records_the_holders_of_an_earlier_release),
		cmocka_unit_test(an_orphaned_route_keeps_its_claim),
		cmocka_unit_test(only_istio_gets_a_warning_about_a_nested_base_path),
		cmocka_unit_test(records_end_with_their_path_route_or_api),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
