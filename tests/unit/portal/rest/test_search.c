/* Searching APIs as people and clients do. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "portal/core/catalog.h"
#include "portal/rest/search.h"
#include "tests/support/unit.h"

static bool every(const void *arg, const struct entry *e)
{
	return !str_eq(arg, e->title);
}

static struct entry entries[] = {
	{ .title = "Online-Store", .version = "v1.0.0", .provider = "admin", .context = "/store" },
	{ .title = "Online-Store", .version = "v2", .provider = "ann", .context = "/store/v2" },
	{ .title = "Pizza Shack", .version = "1.0", .provider = "admin", .context = "/pizza" },
	{ .title = "Pizza", .version = "1.0", .provider = "admin", .context = "/p" },
	{ .title = "-", .version = "1.0", .provider = "admin", .context = "/minus" },
};

/* The numbers of the entries that are found, as "01". */
static void finds(const char *query, const char *expected)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct vec all = { .n = 0 };
	struct vec found;
	char numbers[ARRAY_LEN(entries) + 1] = "";

	for (size_t i = 0; i < ARRAY_LEN(entries); i++)
		vec_add(a, &all, &entries[i]);
	found = search(a, &all, query, every, "hidden");
	for (size_t i = 0; i < found.n; i++)
		numbers[i] = (char)('0' + ((struct entry *)found.at[i] - entries));
	if (!str_eq(numbers, expected))
		fail_msg("%s: found \"%s\", expected \"%s\"", query, numbers, expected);
}

static void values_are_compared_whole_and_without_case(void **state)
{
	(void)state;
	finds("name:\"online-store\" version:\"v1.0.0\" provider:\"admin\"", "0");
	finds("name:ONLINE-STORE version:v2", "1");
	finds("name:\"Online\"", "");
	finds("name:\"Pizza\" version:\"\" provider:\"\"", "3");
	finds("provider:\"admin@carbon.super\" name:Pizza", "3");
	finds("version:1.0", "234");
	finds("status:CREATED context:/p", "3");
	finds("", "01234");
}

static void title_with_blanks_needs_no_quotes(void **state)
{
	(void)state;
	finds("name:Pizza Shack version:1.0", "2");
	finds("name:\"Pizza Shack\"", "2");
}

static void word_is_part_of_the_name_and_star_any_text(void **state)
{
	(void)state;
	finds("pizza", "23");
	finds("izza sh", "2");
	finds("name:pizza*", "23");
	finds("name:*o*r* version:v*", "01");
	finds("name:*x*", "");
	finds("name:Pizz?", "");
	finds("name:[P]izza", "");
	finds("name:\\Pizza", "");
}

static void punctuation_is_ignored_when_nothing_else_matches(void **state)
{
	(void)state;
	finds("name:\"OnlineStore\" version:\"v1.0.0\"", "0");
	finds("name:\"online_store\" version:\"v2\"", "1");
	finds("name:pizzashack", "2");
	finds("name:\"_\"", "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(values_are_compared_whole_and_without_case),
		cmocka_unit_test(title_with_blanks_needs_no_quotes),
		cmocka_unit_test(word_is_part_of_the_name_and_star_any_text),
		cmocka_unit_test(punctuation_is_ignored_when_nothing_else_matches),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
