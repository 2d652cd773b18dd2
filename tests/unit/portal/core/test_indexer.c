#include "lib/base/arena.h"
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

static struct vec tags_list(struct arena *a, const struct json *object)
{
	struct vec tags = { 0 };

	vec_add(a, &tags, arena_dup(a, json_get_str(object, "first")));
	vec_add(a, &tags, arena_dup(a, json_get_str(object, "second")));
	return tags;
}

static void tagged_put(
	struct arena *a, struct indexer *x, const char *name, const char *first, const char *second)
{
	indexer_put(x, json_format(a,
			       "{'kind':'Secret','first':%s,'second':%s,"
			       "'metadata':{'namespace':'shop','name':%s,'resourceVersion':'1'}}",
			       first, second, name));
}

static void each_cached_object_counts_once_for_a_tag(void **state)
{
	struct indexer *x = indexer_new((struct indexer_options){ .tags = tags_list });

	tagged_put(*state, x, "both", "orders", "stock");
	tagged_put(*state, x, "twice", "orders", "orders");
	tagged_put(*state, x, "other", "stock", "prices");
	tagged_put(*state, x, "removed", "stock", "bills");
	indexer_remove(x, "shop", "removed");
	const struct map by_tag = indexer_group_by_tag(x, *state);

	assert_int_equal(indexer_count_tagged(&by_tag, "orders", NULL), 2);
	assert_int_equal(indexer_count_tagged(&by_tag, "prices", NULL), 1);
	assert_int_equal(indexer_count_tagged(&by_tag, "bills", NULL), 0);
	assert_int_equal(indexer_count_tagged(&by_tag, "orders", "stock"), 3);
	assert_int_equal(indexer_count_tagged(&by_tag, "bills", "stock"), 2);
	indexer_free(x);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(reading_an_object_again_is_no_change),
		WITH_ARENA(each_cached_object_counts_once_for_a_tag),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
