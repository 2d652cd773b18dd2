/* `apictl check -A` lists a missing ConfigMap of the configuration, which gets the strict values.
 */
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "tests/support/review.h"
#include "tests/support/unit.h"

#define FINDING "error ChangedByUpgrade: ConfigMap wso2-system/apim-config: is missing"

static struct served *without_config_map(struct arena *a)
{
	struct served *s = served_new(a);

	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	memory_delete(&s->memory, KIND_CONFIG_MAP, "wso2-system", "apim-config");
	return s;
}

static void it_is_listed_until_it_is_created(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = without_config_map(a);

	review_assert_has(s, FINDING);
	served_settle(s);
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "9090");
	served_configure(s, "apim-config", "{}");
	review_assert_lacks(s, FINDING);
	served_settle(s);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "9090");
}

static void it_is_not_listed_while_its_last_values_are_kept(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = without_config_map(a);

	served_configure(s, "operator-status", "{'apim-config.logLevel':'WARN'}");
	review_assert_lacks(s, FINDING);
}

static void a_cluster_of_this_version_has_no_upgrade_ahead(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = without_config_map(a);

	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_VERSION "'}");
	review_assert_lacks(s, FINDING);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_is_listed_until_it_is_created),
		cmocka_unit_test(it_is_not_listed_while_its_last_values_are_kept),
		cmocka_unit_test(a_cluster_of_this_version_has_no_upgrade_ahead),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
