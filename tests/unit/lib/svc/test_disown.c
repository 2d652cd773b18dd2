/* The owner references that earlier releases wrote on documents are removed, and no others. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

static struct memory memory;
static void (*meanwhile)(void); /* between reading and writing */

static void nothing(void)
{
}

static void document_is_created_anew(void)
{
	memory_delete(&memory, KIND_CONFIG_MAP, "shop", "doc");
	memory_put(&memory, "{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'doc'}}");
}

static void document_is_deleted(void)
{
	memory_delete(&memory, KIND_CONFIG_MAP, "shop", "doc");
}

static void needs(const struct world *w, struct needs *n)
{
	need_input(n, KIND_CONFIG_MAP, w->root_ref.ns, "doc");
}

static bool reconcile(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'doc','uid':%s}}",
			meta_uid(world_get(w, KIND_CONFIG_MAP, w->root_ref.ns, "doc"))),
		PLAN_FOREIGN | PLAN_DISOWNED);
	meanwhile();
	return true;
}

static const struct service api_svc = {
	.name = "api-svc", .about = "test", .needs = needs, .reconcile = reconcile
};

static bool reconcile_again(struct arena *a, const char *root, void (*happens)(void))
{
	struct msg wake = { .ref = { KIND_SECURITY, "shop", root }, .cause = "test" };
	struct runtime rt = { .service = &api_svc,
		.kube = memory_kube(&memory),
		.bus = memory_bus(&memory),
		.clock = memory_clock(&memory),
		.system_ns = "wso2-system",
		.instance = "api-svc-0" };

	meanwhile = happens;
	return runtime_reconcile(&rt, a, &wake, 1).again;
}

static const struct json *document(void)
{
	return memory_get(&memory, KIND_CONFIG_MAP, "shop", "doc");
}

/* Names of the document's owners, each followed by a space. */
static const char *owners(struct arena *a)
{
	char *names = arena_dup(a, "");

	json_foreach (o, json_path(document(), "metadata", "ownerReferences", NULL))
		names = arena_printf(a, "%s%s ", names, json_get_str(o, "name"));
	return names;
}

/* As earlier releases did with manager api-svc-<uid>, and others do with their own. */
static void add_owner(struct arena *a, const char *manager, const char *name, const char *uid)
{
	struct kube_apply x = { .manager = manager };
	struct err err = { .code = ERR_NONE };

	x.body = json_format(a,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'doc','namespace':'shop',"
		"'ownerReferences':[{'apiVersion':'wso2.com/v1alpha1','kind':'Security','name':%s,'uid':%s}]}}",
		name, uid);
	assert_true(memory.kube.apply(memory.kube.self, a, &x, 1, &err));
}

static void add_root_as_owner(struct arena *a, const char *root)
{
	const char *uid;

	memory_put(&memory,
		arena_printf(a, "{'kind':'Security','metadata':{'namespace':'shop','name':'%s'}}",
			root));
	uid = meta_uid(memory_get(&memory, KIND_SECURITY, "shop", root));
	add_owner(a, arena_printf(a, "api-svc-%s", uid), root, uid);
}

static void set_up(struct arena *a)
{
	log_open("test", LOG_ERROR);
	memory_init(&memory, a);
	memory_put(&memory, "{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'doc'},"
			    "'data':{'a.yaml':'text'}}");
	add_root_as_owner(a, "first");
	add_root_as_owner(a, "second");
	add_owner(a, "somebody", "third", "uid-3");
	assert_string_equal(owners(a), "first second third ");
}

static void a_root_removes_its_own_reference_alone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	set_up(a);
	assert_false(reconcile_again(a, "first", nothing));
	assert_string_equal(owners(a), "second third ");
	assert_string_equal(json_str(json_path(document(), "data", "a.yaml", NULL)), "text");
	assert_false(reconcile_again(a, "second", nothing));
	assert_string_equal(owners(a), "third ");
}

static void a_reference_that_somebody_else_applied_too_stays(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *version;

	set_up(a);
	add_owner(a, "gitops", "first",
		meta_uid(memory_get(&memory, KIND_SECURITY, "shop", "first")));
	assert_false(reconcile_again(a, "first", nothing));
	assert_string_equal(owners(a), "first second third ");
	version = meta_version(document());
	assert_false(reconcile_again(a, "first", nothing));
	assert_string_equal(meta_version(document()), version);
}

static void a_document_that_was_replaced_or_deleted_is_not_touched(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	set_up(a);
	assert_true(reconcile_again(a, "first", document_is_created_anew));
	assert_null(json_get(document(), "data"));
	set_up(a);
	assert_true(reconcile_again(a, "first", document_is_deleted));
	assert_null(document());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_root_removes_its_own_reference_alone),
		cmocka_unit_test(a_reference_that_somebody_else_applied_too_stays),
		cmocka_unit_test(a_document_that_was_replaced_or_deleted_is_not_touched),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
