/* APIs are reconciled when Istio is installed, although none of their inputs has changed. */
#include "tests/support/index.h"
#include "tests/support/unit.h"

static void apis_are_reconciled_once_when_the_kinds_of_istio_appear(void **state)
{
	SCENE;

	index_free(s->index);
	s->index =
		index_new(&s->clock, KIND_BIT(KIND_API) | KIND_BIT(KIND_ISTIO_GATEWAY), "system");
	index_lead(s->index, true);
	puts_api(s, &(struct api){ .name = "store", .generation = 1, .observed = 1 });
	lists_end(s);
	for (int i = 0; i < 2; i++) {
		index_list_ended(s->index, KIND_ISTIO_GATEWAY, "");
		is_quiet(s);
	}
	index_list_ended(s->index, KIND_ISTIO_GATEWAY, "900");
	assert_non_null(told(s));
	index_list_ended(s->index, KIND_ISTIO_GATEWAY, "901");
	is_quiet(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			apis_are_reconciled_once_when_the_kinds_of_istio_appear, index_begin,
			index_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
