/* `apictl check -A` sends an installation that is too old through the previous release. */
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "tests/support/review.h"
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_previous_release_is_upgraded_directly),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
