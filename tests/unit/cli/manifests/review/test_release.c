/* `apictl check -A` sends an installation that is too old through the previous release. */
#include "api-svc/image/pinned.h"
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "lib/json/json.h"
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
	served_configure(s, "operator-status", "{'OperatorVersion':'0.9.0'}");
	review_assert_has(s, TOO_OLD);
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	review_assert_lacks(s, TOO_OLD);
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_VERSION "'}");
	review_assert_lacks(s, TOO_OLD);
}

static void runtime_annotation_remove(struct served *s, const char *name)
{
	struct json *deployment = json_dup(s->arena, served_get(s, KIND_DEPLOYMENT, name));

	json_remove(json_sub(s->arena, json_sub(s->arena, deployment, "metadata"), "annotations"),
		ANNOTATION_RUNTIME);
	store_update(&s->memory.store, ref_of(deployment), deployment, "test");
}

static void a_gateway_is_listed_until_the_previous_release_has_rolled_it_out(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	sharing_settle(s);
	review_assert_lacks(s, "UpgradeNotSupported");
	runtime_annotation_remove(s, "store");
	review_assert_has(s, "error UpgradeNotSupported: API shop/store: its pods are older");
}

static void so_is_a_shared_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	review_assert_lacks(s, "UpgradeNotSupported");
	runtime_annotation_remove(s, "team");
	review_assert_has(
		s, "error UpgradeNotSupported: SharedGateway shop/team: its pods are older");
}

static void so_is_an_api_whose_image_has_no_documents(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	served_settle(s);
	served_put(s, "API", "store",
		"'status':{'conditions':[{'type':'Programmed','status':'False','reason':'ImageWithoutDocuments'}]}");
	review_assert_has(s, "error UpgradeNotSupported: API shop/store");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_previous_release_is_upgraded_directly),
		cmocka_unit_test(a_gateway_is_listed_until_the_previous_release_has_rolled_it_out),
		cmocka_unit_test(so_is_a_shared_gateway),
		cmocka_unit_test(so_is_an_api_whose_image_has_no_documents),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
