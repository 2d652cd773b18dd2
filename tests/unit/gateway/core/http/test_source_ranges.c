#include "gateway/core/http/source_ranges.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static struct contract_words words_of(struct arena *a, const char *list)
{
	struct contract_words ret = { arena_alloc(a, (strlen(list) + 1) * sizeof(char *)), 0 };

	for (struct span rest = span_of(list), item; *list && span_next(&rest, ',', &item);)
		ret.at[ret.n++] = arena_dupn(a, item.at, item.n);
	return ret;
}

static const struct source_ranges *ranges(struct arena *a, const char *allow, const char *deny)
{
	struct source_ranges *s = arena_alloc(a, sizeof(*s));
	struct err err;

	s->allow.texts = words_of(a, allow);
	s->deny.texts = words_of(a, deny);
	if (!source_ranges_index(a, s, &err))
		fail_msg("%s", err.msg);
	return s;
}

static void an_address_passes_if_it_is_allowed_and_not_denied(void **state)
{
	static const struct {
		const char *allow, *deny, *address;
		bool passes;
	} cases[] = {
		{ "10.0.0.0/8", "", "10.0.0.0", true },
		{ "10.0.0.0/8", "", "10.255.255.255", true },
		{ "10.0.0.0/8", "", "9.255.255.255", false },
		{ "10.0.0.0/8", "", "11.0.0.0", false },
		{ "10.0.0.0/24,10.0.0.0/8,10.5.0.0/16", "", "10.200.0.1", true },
		{ "10.9.0.1", "10.0.0.0/8", "10.9.0.1", false },
		{ "", "10.9.0.0/16", "192.0.2.1", true },
		{ "", "10.9.0.0/16", "::ffff:10.9.0.1", false },
		{ "", "::ffff:10.9.0.0/112", "10.9.0.1", false },
		{ "", "10.9.0.0/16", "unix:", false },
		{ "::/0", "", "10.0.0.1", false },
		{ "0.0.0.0/0", "", "::1", false },
		{ "0.0.0.0/0,::/0", "", "::1", true },
		{ "2001:db8::/64", "", "2001:db8::ffff:ffff:ffff:ffff", true },
		{ "2001:db8::/64", "", "2001:db8:0:1::", false },
		{ "2001:db8::/127", "", "2001:db8::1", true },
		{ "2001:db8::/127", "", "2001:db8::2", false },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (source_ranges_admit(ranges(*state, cases[i].allow, cases[i].deny),
			    span_of(cases[i].address)) != cases[i].passes)
			fail_msg("case %zu: %s", i, cases[i].address);
}

static void each_of_a_thousand_ranges_is_found_and_no_gap(void **state)
{
	const struct source_ranges *s;
	struct str list;

	str_init(&list, *state, 100000);
	for (int i = 0; i < 1000; i++)
		str_addf(&list, "%s10.%d.%d.0/25", i ? "," : "", i * 37 % 1000 / 250, i * 37 % 250);
	s = ranges(*state, list.ptr, "");
	for (int i = 0; i < 2000; i++)
		assert_int_equal(
			source_ranges_admit(s, span_of(arena_printf(*state, "10.%d.%d.%d", i / 500,
						       i / 2 % 250, 127 + i % 2))),
			i % 2 == 0);
}

static void a_malformed_range_names_its_remedy(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "10.1.2.3/8", "write 10.0.0.0/8 for the network" },
		{ "2001:db8::1/32", "write 2001:db8::/32 for the network" },
		{ "10.0.0.0/33", "write 0 to 32" },
		{ "::/129", "write 0 to 128" },
		{ "10.0.0.0/", "write 0 to 32" },
		{ "10.0.0.0/-8", "write 0 to 32" },
		{ "10.0.0.0/8/8", "write 0 to 32" },
		{ "10.0.0/8", "is not an address range" },
		{ "", "is not an address range" },
	};
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (source_range_check(cases[i][0], &err) || !strstr(err.msg, cases[i][1]))
			fail_msg("%s", cases[i][0]);
}

static void lists_are_compared_by_their_addresses(void **state)
{
	struct arena *a = *state;
	const struct source_ranges *whole = ranges(a, "10.0.0.0/8", "");
	const struct source_ranges *halves = ranges(a, "10.128.0.0/9,10.0.0.0/9", "11.0.0.0/8");
	const struct source_ranges *holed = ranges(a, "10.0.0.0/8", "10.9.0.7");

	assert_true(source_ranges_contain(whole, halves) && source_ranges_contain(halves, whole));
	assert_true(source_ranges_contain(whole, holed) && source_ranges_contain(NULL, whole));
	assert_false(source_ranges_contain(holed, whole));
	assert_false(source_ranges_contain(ranges(a, "10.0.0.0/9", ""), whole));
	assert_false(source_ranges_contain(ranges(a, "0.0.0.0/0", ""), NULL));
	assert_false(source_ranges_contain(ranges(a, "::/0", ""), NULL));
	assert_true(source_ranges_contain(ranges(a, "0.0.0.0/0,::/0", ""), NULL));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(an_address_passes_if_it_is_allowed_and_not_denied),
		WITH_ARENA(each_of_a_thousand_ranges_is_found_and_no_gap),
		cmocka_unit_test(a_malformed_range_names_its_remedy),
		WITH_ARENA(lists_are_compared_by_their_addresses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
