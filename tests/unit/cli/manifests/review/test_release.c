/* `apictl check -A` sends an installation that is too old through the previous release. */
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "tests/support/review.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define TOO_OLD "error UpgradeNotSupported: ConfigMap wso2-system/operator-status: "

static void only_the_previous_release_is_upgraded_directly(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "operator-status", "{'ConfigurationValid':'True'}");
	review_assert_has(s, TOO_OLD "the operator is older than " APIM_PREVIOUS_VERSION);
	served_configure(s, "operator-status", "{'OperatorVersion':'0.10.0'}");
	review_assert_has(s, TOO_OLD);
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	review_assert_lacks(s, TOO_OLD);
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_VERSION "'}");
	review_assert_lacks(s, TOO_OLD);
}

#define OLD_PODS "error UpgradeNotSupported: API shop/store: its pods may be older"

/* The gateways of served.h have the runtime image g:1. */
static void previous_release_install(struct served *s, const char *runtime)
{
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Deployment','metadata':{'namespace':'wso2-system','name':'api-svc'},"
			"'spec':{'template':{'spec':{'containers':[{'name':'api-svc','env':["
			"{'name':'TOOLKIT_IMAGE','value':'t:1'},{'name':'RUNTIME_IMAGE','value':'%s'}]}]}}}}",
			runtime));
}

static void a_gateway_is_listed_until_it_has_the_operators_runtime(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	previous_release_install(s, "g:1");
	review_assert_lacks(s, "UpgradeNotSupported");
	previous_release_install(s, "g:2");
	review_assert_has(s, OLD_PODS);
	served_configure(s, "controller-config", "{'mgwRuntimeImg':'g:1'}");
	review_assert_lacks(s, "UpgradeNotSupported");
}

static void so_is_one_whose_rollout_has_left_older_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	previous_release_install(s, "g:1");
	served_put(s, "Deployment", "store", "'status':{'replicas':2,'updatedReplicas':1}");
	review_assert_has(s, OLD_PODS);
	served_put(s, "Deployment", "store", "'status':{'replicas':1,'observedGeneration':0}");
	review_assert_has(s, OLD_PODS);
}

static void so_is_a_shared_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	previous_release_install(s, "g:1");
	review_assert_lacks(s, "UpgradeNotSupported");
	previous_release_install(s, "g:2");
	review_assert_has(
		s, "error UpgradeNotSupported: SharedGateway shop/team: its pods may be older");
}

static void so_is_an_api_whose_image_has_no_documents(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	previous_release_install(s, "g:1");
	served_settle(s);
	served_put(s, "API", "store",
		"'status':{'conditions':[{'type':'Programmed','status':'False','reason':'ImageWithoutDocuments'}]}");
	review_assert_has(s, OLD_PODS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_previous_release_is_upgraded_directly),
		cmocka_unit_test(a_gateway_is_listed_until_it_has_the_operators_runtime),
		cmocka_unit_test(so_is_one_whose_rollout_has_left_older_pods),
		cmocka_unit_test(so_is_a_shared_gateway),
		cmocka_unit_test(so_is_an_api_whose_image_has_no_documents),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
