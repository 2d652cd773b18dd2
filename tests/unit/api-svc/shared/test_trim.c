/* Random edits of a Security are trimmed for a full gateway. */
#include <stdlib.h>

#include "api-svc/shared/trim.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static const struct json *policy_draw(struct arena *a, unsigned int *seed)
{
	static const char *const keys[] = { "['a']", "['b']", "['a','b']", "['b','c']" };
	static const char *const scopes[] = { "read", "admin" };
	struct json *consumers =
		json_format(a, "[{'name':'steady','keySha256':['s'],'scopes':[]}]");

	for (int i = 0; i < 8; i++) {
		const int draw = rand_r(seed) % 12;

		if (draw < 8)
			json_add(consumers,
				json_format(a, "{'name':%s,'keySha256':%j,'scopes':[%s]}",
					arena_printf(a, "c%d", i), json_format(a, keys[draw % 4]),
					scopes[draw / 4]));
	}
	return json_format(a, "{'consumers':%j,'deny':[%d]}", consumers, rand_r(seed) % 10);
}

/* Returns whether the policy admits the key with this consumer's name and scopes. */
static bool policy_admits(
	const struct json *policy, const struct json *consumer, const struct json *key)
{
	json_foreach (c, json_get(policy, "consumers"))
		if (str_eq(json_get_str(c, "name"), json_get_str(consumer, "name")))
			return json_has_str(json_get(c, "keySha256"), json_str(key)) &&
			       json_equal(json_get(c, "scopes"), json_get(consumer, "scopes"));
	return false;
}

static void edit_check(unsigned int seed)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const size_t spare = seed % 7;
	const struct json *packed = policy_draw(a, &seed);
	const struct json *wanted = policy_draw(a, &seed);
	const size_t packed_bytes = strlen(json_text(a, packed));
	const char *text = trim_additions(a, json_text(a, wanted), json_text(a, packed), spare);
	struct err err;
	const struct json *trimmed = json_parse(a, text, strlen(text), &err);

	assert_in_range(strlen(text), 1, packed_bytes + spare);
	assert_true(json_equal(json_get(trimmed, "deny"), json_get(wanted, "deny")));
	if (strlen(json_text(a, wanted)) <= packed_bytes)
		assert_true(json_equal(trimmed, wanted));
	json_foreach (c, json_get(trimmed, "consumers"))
		json_foreach (key, json_get(c, "keySha256"))
			assert_true(policy_admits(wanted, c, key));
	json_foreach (c, json_get(wanted, "consumers"))
		json_foreach (key, json_get(c, "keySha256"))
			assert_true(
				!policy_admits(packed, c, key) || policy_admits(trimmed, c, key));
}

static void an_edit_fits_and_keeps_its_removals_and_unchanged_callers(void **state UNUSED)
{
	for (unsigned int seed = 1; seed <= 500; seed++)
		edit_check(seed);
}

static void a_replaced_user_is_removed_from_a_file_that_stays_valid(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *packed = json_text(a, json_format(a, "{'entries':[{'username':'a'}]}"));
	const char *wanted =
		json_text(a, json_format(a, "{'entries':[{'username':'b'},{'username':'c'}]}"));

	assert_string_equal(
		trim_additions(a, wanted, packed, 0), "{\"entries\":[{\"username\":\"b\"}]}");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_edit_fits_and_keeps_its_removals_and_unchanged_callers),
		cmocka_unit_test(a_replaced_user_is_removed_from_a_file_that_stays_valid),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
