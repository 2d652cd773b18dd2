#include "lib/json/json.h"
#include "portal/core/indexer.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static uint64_t changes_after_put(struct arena *a, struct indexer *x, const char *version)
{
	indexer_put(x,
		json_format(a, "{'kind':'Secret','metadata':{'name':'keys','resourceVersion':%s}}",
			version));
	return indexer_changes(x);
}

static void reading_an_object_again_is_no_change(void **state)
{
	struct indexer *x = indexer_new((struct indexer_options){ 0 });
	const uint64_t first = changes_after_put(*state, x, "1");

	indexer_list_begins(x);
	assert_int_equal(changes_after_put(*state, x, "1"), first);
	indexer_list_ends(x);
	assert_int_equal(indexer_count(x), 1);
	assert_true(changes_after_put(*state, x, "2") > first);
	indexer_free(x);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(reading_an_object_again_is_no_change),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
