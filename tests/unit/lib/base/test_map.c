#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "tests/support/unit.h"

static void a_map_keeps_each_key_while_it_grows(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static char values[1000];
	struct map m = { 0 };

	assert_null(map_get(&m, span_of("")));
	for (size_t i = 0; i < sizeof(values); i++)
		map_set(a, &m, MAP_KEY(i), &values[i]);
	for (size_t i = 0; i < 2 * sizeof(values); i++)
		assert_ptr_equal(map_get(&m, MAP_KEY(i)), i < sizeof(values) ? &values[i] : NULL);
	map_set(a, &m, span_of(""), &values[1]);
	map_set(a, &m, span_of(""), &values[2]);
	assert_ptr_equal(map_get(&m, span_of("")), &values[2]);
	assert_int_equal(m.n, sizeof(values) + 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_map_keeps_each_key_while_it_grows),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
