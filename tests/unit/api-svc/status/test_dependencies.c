/* An API that is Ready, and has requested no further reconcile, records only what it still uses. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

enum {
	MAX_RECONCILES = 8,
};

static struct served *with_securities(struct arena *a)
{
	static const char policy[] = "{\"type\":\"apikey\",\"entries\":[{\"key\":\"00\"}]}";
	const char *data = arena_printf(
		a, "'data':{'security.json':'%s'}", base64_encode(a, policy, strlen(policy)));
	struct served *s = served_new(a);

	served_put(s, "Secret", "staff-security", data);
	served_put(s, "Secret", "partners-security", data);
	served_document(s, "v1", "security: [staff: []]");
	return s;
}

static bool is_at_rest(struct served *s)
{
	return status_is_settled(served_get(s, KIND_API, "store")) &&
	       json_get_int(served_status(s, "requeue"), "intervalSeconds", 0) != 1;
}

static void assert_is_dropped(struct served *s, const char *dependency)
{
	int reconciles = 0;

	served_assert_has(s, served_status(s, "dependencies"), dependency);
	do {
		assert_true(++reconciles < MAX_RECONCILES);
		served_reconcile(s);
		served_answer_build(s, "store");
	} while (!is_at_rest(s));
	served_assert_lacks(s, served_status(s, "dependencies"), dependency);
}

static void assert_edit_drops(
	struct served *s, const char *before, const char *after, const char *dependency)
{
	served_spec(s, before);
	served_settle(s);
	served_spec(s, after);
	assert_is_dropped(s, dependency);
}

static void a_deleted_route_leaves_no_dependency(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_edit_drops(served_new(a), "{'ingressHostname':'a.example'}",
		"{'ingressHostname':null}", "ingress-configs");
}

static void a_route_that_a_failed_attempt_deleted_leaves_no_dependency(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	struct ref route;

	served_spec(s, "{'ingressHostname':'a.example'}");
	served_settle(s);
	route = ref_of(served_get(s, KIND_INGRESS, "api-operator-ingress-store"));
	served_spec(s, "{'ingressHostname':null}");
	memory_delete(&s->memory, route.kind, route.ns, route.name);
	assert_is_dropped(s, "ingress-configs");
}

static void a_deleted_copy_of_credentials_leaves_no_dependency(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_edit_drops(with_securities(a), "{'security':['partners']}", "{'security':['staff']}",
		"partners-security");
}

static struct served *with_policy(struct arena *a)
{
	struct served *s = with_securities(a);

	memory_put(&s->memory,
		"{'kind':'APIPolicy','metadata':{'name':'company'},'spec':{'defaults':{'timeoutSeconds':9}}}");
	return s;
}

static void a_former_stage_leaves_no_dependency_under_a_policy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_edit_drops(
		with_policy(a), "{}", "{'security':['staff','partners']}", "default-security-jwt");
}

static void a_deleted_policy_leaves_no_dependency(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = with_policy(a);

	served_settle(s);
	memory_delete(&s->memory, KIND_API_POLICY, NULL, "company");
	assert_is_dropped(s, "default-security-jwt");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_deleted_route_leaves_no_dependency),
		cmocka_unit_test(a_route_that_a_failed_attempt_deleted_leaves_no_dependency),
		cmocka_unit_test(a_deleted_copy_of_credentials_leaves_no_dependency),
		cmocka_unit_test(a_former_stage_leaves_no_dependency_under_a_policy),
		cmocka_unit_test(a_deleted_policy_leaves_no_dependency),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
