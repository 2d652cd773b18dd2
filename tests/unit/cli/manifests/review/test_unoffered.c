/* `apictl check -A` lists the APIs whose new subscriptions will need approval. */
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "tests/support/review.h"
#include "tests/support/unit.h"

#define LISTED "warning ChangedByUpgrade: API shop/store: names neither security nor portal"

static void an_unoffered_api_is_listed_before_the_upgrade_of_a_portal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	review_assert_lacks(s, LISTED);
	served_configure(s, "portal", "{}");
	review_assert_has(s, LISTED);
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_VERSION "'}");
	review_assert_lacks(s, LISTED);
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	served_spec(s, "{'portal':{'approval':false}}");
	review_assert_lacks(s, LISTED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_unoffered_api_is_listed_before_the_upgrade_of_a_portal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
