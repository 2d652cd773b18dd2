#include "gateway/schema/pattern.h"
#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "tests/support/unit.h"

enum outcome {
	NO,
	YES,
	TOO_COSTLY,
};

static enum outcome search(const char *pattern, const char *text, bool is_strict)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct pattern_memory m = { 0 };
	int64_t steps = SCHEMA_MAX_STEPS;
	struct err err;
	const struct pattern *p = pattern_compile(a, pattern, &err);
	bool matches;

	if (!p)
		fail_msg("%s: %s", pattern, err.msg);
	matches = pattern_matches(p, span_of(text), is_strict, &m, &steps);
	pattern_memory_fini(&m);
	return steps < 0 ? TOO_COSTLY : matches ? YES : NO;
}

static void patterns_mean_what_ecma_262_says(void **state UNUSED)
{
	/* A pattern, a text that it matches, and one that it does not. */
	static const char *const cases[][3] = {
		{ "b+", "abbc", "ac" },
		{ "^a$", "a", "a\n" },
		{ "^.$", "😀", "\r" },
		{ "^\\d\\w$", "1_", "١é" },
		{ "^\\s[\\s]$", "\xc2\xa0\xef\xbb\xbf", " \xc2\x85" },
		{ "^\\S[\\S]$", "é\xc2\x85", "a\xe2\x80\x83" },
		{ "^\\v\\cJ$", "\v\n", "\n\n" },
		{ "^\\u0020\\u{1F600}\\ud83d\\ude00$", " 😀😀", " 😀" },
		{ "^[\\u0020-\\uD7FF\\uD800\\uDC00-\\uDBFF\\uDFFF]+$", "a😀", "\t" },
		{ "^\\p{Letter}\\P{gc=Number}\\p{Script=Greek}$", "é-π", "é1π" },
		{ "^(?!^[-+.]*$)[+-]?0*\\d*\\.?\\d*$", "12.50", "." },
		{ "^(?=.*\\d)(?=.*[a-z]).{4,}?(?<!x)$", "ab1c", "ab1x" },
		{ "^(?<q>['\"])a\\k<q>\\1$", "'a''", "'a\"'" },
		{ "^[\\w-.]+[a-\\d]$", "a-b.c-", "a/b-" },
		{ "^[^]|[]", "\n", "" },
		{ "^[[(|*][.-.][:x:]$", "[.:", "(,x" },
		{ "^a{,2}b{2}\\{1\\}$", "a{,2}bb{1}", "aabb{1}" },
		{ "^([a-z0-9]|[A-Z]|[_.]-){1,1000}$", "aZ_-", "aZ_" },
		/* Other dialects, which RE2 accepted in released gateways. */
		{ "(?is)\\Aa.[[:digit:]]\\pL\\x{41}\\Q.*\\E\\z", "A\n1éa.*", "A\n1éa." },
		{ "^(?P<n>a)[]b]$", "a]", "ac" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const bool is_strict = i + 1 < ARRAY_LEN(cases);

		if (search(cases[i][0], cases[i][1], is_strict) != YES ||
			search(cases[i][0], cases[i][2], is_strict) != NO)
			fail_msg("%s", cases[i][0]);
	}
	assert_int_equal(search("^.\\S$", "\r\xc2\xa0", false), YES);
}

static void a_malformed_pattern_is_refused(void **state UNUSED)
{
	static const char *const wrong[] = { "(", ")", "[a", "*a", "a{2,1}", "\\", "\\p{Nothing}",
		"\\p", "\\u12", "\\c", "(?<=a+)b", "\\C" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(wrong); i++)
		if (pattern_compile(a, wrong[i], &err))
			fail_msg("%s", wrong[i]);
}

static void a_search_ends_when_its_steps_are_used_up(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const size_t n = 1000000;
	char *text = memset(arena_alloc(a, n + 2), 'a', n);

	assert_int_equal(search("^(?:[a-z]{4})*(?:[a-z]{2}==)?$", text, true), YES);
	assert_int_equal(search("^(a|b)*$", text, true), YES);
	text[n] = '!';
	assert_int_equal(search("^(a+)+$", text + n - 40, true), TOO_COSTLY);
	assert_int_equal(search("^(a|a){40}$", text + n - 40, true), TOO_COSTLY);
	/* Quadratic, without any backtracking that PCRE2's own limit would count. */
	assert_int_equal(search("(?=[a-z]+\\d)a", text, true), TOO_COSTLY);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(patterns_mean_what_ecma_262_says),
		cmocka_unit_test(a_malformed_pattern_is_refused),
		cmocka_unit_test(a_search_ends_when_its_steps_are_used_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
