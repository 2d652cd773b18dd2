#include "gateway/schema/decimal.h"
#include "gateway/schema/value.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static struct arena *a;
static uint64_t seed = 1;

static size_t below(size_t n)
{
	seed = seed * 6364136223846793005 + 1442695040888963407;
	return (seed >> 33) % n;
}

static struct value parsed(const char *text)
{
	struct value v;
	struct err err;

	if (!value_parse(a, span_of(text), &v, &err))
		fail_msg("%s %s", text, err.msg);
	return v;
}

static const char *error_of(const char *text)
{
	struct value v;
	struct err err;

	return value_parse(a, span_of(text), &v, &err) ? "" : arena_dup(a, err.msg);
}

static bool are_equal(const char *x, const char *y)
{
	const struct value p = parsed(x), q = parsed(y);
	int64_t steps = 1000000;

	if (!value_equal(&p, &q, &steps))
		return false;
	assert_true(value_hash(&p, &steps) == value_hash(&q, &steps));
	return true;
}

static void only_json_is_read(void **state UNUSED)
{
	static const char *const wrong[] = { "", " ", "{", "[1,]", "{\"a\":1,}", "{} {}", "{a:1}",
		"[1 2]", "{\"a\" 1}", "NaN", "tru", "01", "1.", ".5", "-", "+1", "1e", "1e+", "'a'",
		"\"a", "\"\\x\"", "\"\\u12\"", "\"\\", "\"\t\"", "\"\xff\"", "\"\xc0\x80\"",
		"\"\xed\xa0\x80\"", "\"\xe2\x82\"", "\f1", "[}", "{]" };
	struct value v;
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(wrong); i++)
		if (!str_starts(error_of(wrong[i]), "is not valid JSON: "))
			fail_msg("%s: %s", wrong[i], error_of(wrong[i]));
	assert_false(value_parse(a, (struct span){ "1\0", 2 }, &v, &err));
	assert_string_equal(
		error_of("[1 2]"), "is not valid JSON: expected a comma or ] at byte 4");
	assert_string_equal(error_of("{\"a\":"), "is not valid JSON: it ends too early");
	assert_true(are_equal("\xef\xbb\xbf [ -0.0e+0 ,\r\n\ttrue ] ", "[0,true]"));
}

static void strings_are_decoded(void **state UNUSED)
{
	assert_true(are_equal(
		"\"\\u0041\\u00e9\\u20ac\\ud83d\\ude00\\/ 12345678\"", "\"Aé€😀/ 12345678\""));
	assert_true(are_equal("\"\\b\\f\\n\\r\\t\\\"\\\\\"",
		"\"\\u0008\\u000C\\u000a\\u000d\\u0009\\u0022\\u005c\""));
	assert_true(are_equal("\"\\ud83dx\\ude00\"", "\"\\ufffdx\\ufffd\""));
	assert_int_equal(parsed("\"a\\u0000b\"").n, 3);
}

static const char *object_of(size_t n, const char *last)
{
	struct str s;

	str_init(&s, a, 1 << 20);
	str_addc(&s, '{');
	for (size_t i = 0; i < n; i++) /* names with the same hash */
		str_addf(&s, "\"prefixed%04zusuffixed\":0,", i);
	str_addf(&s, "\"%s\":0}", last);
	return s.ptr;
}

static void duplicate_members_are_refused_in_objects_of_any_size(void **state UNUSED)
{
	assert_string_equal(
		error_of("{\"a\":1,\"\\u0061\":2}"), "has a duplicate member at byte 8");
	assert_string_equal(error_of("{\"b\":{\"a\":1},\"a\":{\"b\":1},\"a\\u0000\":1}"), "");
	for (size_t n = 2; n < 2000; n *= 3) {
		assert_string_equal(error_of(object_of(n, "other")), "");
		assert_non_null(
			strstr(error_of(object_of(n, "prefixed0001suffixed")), "duplicate"));
	}
}

static const char *nested(size_t n)
{
	char *text = arena_alloc(a, 2 * n + 1);

	memset(text, '[', n);
	memset(text + n, ']', n);
	return text;
}

static void nesting_is_limited(void **state UNUSED)
{
	assert_string_equal(error_of(nested(VALUE_MAX_DEPTH + 1)), "");
	assert_string_equal(error_of(nested(500000)), "is nested deeper than 48 levels at byte 50");
}

static void value_generate(struct str *s, int depth)
{
	static const char *const scalars[] = { "0", "-1", "2.50", "1e3", "true", "false", "null",
		"\"\"", "\"plain text of some length\"", "\"\\\"é\\n\\u20ac\"" };
	const size_t kind = below(depth < 5 ? 4 : 2);

	if (kind < 2) {
		str_add(s, scalars[below(ARRAY_LEN(scalars))]);
		return;
	}
	str_addc(s, kind == 2 ? '[' : '{');
	for (size_t i = 0, n = below(5); i < n; i++) {
		str_add(s, i == 0 ? "" : below(2) ? "," : " , ");
		if (kind == 3)
			str_addf(s, "\"%zu\":", n - i);
		value_generate(s, depth + 1);
	}
	str_addc(s, kind == 2 ? ']' : '}');
}

static void generated_and_damaged_texts_are_read_as_lib_json_reads_them(void **state UNUSED)
{
	static const char damage[] = "[]{},:\"\\ 01-.e";

	for (int i = 0; i < 3000; i++) {
		const struct json *other;
		struct err err;
		struct str s;

		arena_reset(a);
		str_init(&s, a, 1 << 20);
		value_generate(&s, 0);
		if (i % 2)
			s.ptr[below(s.len)] = damage[below(sizeof(damage) - 1)];
		other = json_parse(a, s.ptr, s.len, &err);
		if (!utf8_ok(s.ptr, s.len))
			other = NULL;
		if (other ? !are_equal(s.ptr, json_canonical(a, other)) : !*error_of(s.ptr))
			fail_msg("%s", s.ptr);
	}
}

/* n / 1000, in one of several spellings. */
static struct decimal thousandths(int64_t n)
{
	const long long whole = llabs(n);
	const char *sign = n < 0 ? "-" : "";
	const char *texts[] = { arena_printf(a, "%s%llde-3", sign, whole),
		arena_printf(a, "%s%lld.%03lld00", sign, whole / 1000, whole % 1000),
		arena_printf(a, "%s0.%09lldE+6", sign, whole) };
	const struct span text = span_of(texts[below(3)]);

	assert_true(decimal_is_valid(text));
	return decimal_of(text);
}

static void decimals_calculate_as_integers_do(void **state UNUSED)
{
	for (int i = 0; i < 5000; i++) {
		const int64_t x = ((int64_t)below(400) - 200) * (below(2) ? 50 : 1);
		const int64_t y = ((int64_t)below(40) - 10) * (below(2) ? 25 : 1);
		const struct decimal p = thousandths(x), q = thousandths(y);

		assert_int_equal(decimal_compare(&p, &q), (x > y) - (x < y));
		assert_int_equal(decimal_is_integer(&p), x % 1000 == 0);
		assert_true(decimal_round(&p) == (double)x / 1000);
		if (y > 0)
			assert_int_equal(decimal_is_multiple(&p, &q), x % y == 0);
	}
}

static int start(void **state UNUSED)
{
	a = arena_new();
	return 0;
}

static int stop(void **state UNUSED)
{
	arena_free(a);
	return 0;
}

/* The arrays close after the last check of the room, and each takes a further place. */
static void a_text_may_have_a_million_values(void **state UNUSED)
{
	const size_t most = VALUE_MAX_COUNT - VALUE_MAX_DEPTH;

	for (size_t n = most; n <= VALUE_MAX_COUNT + 4; n += VALUE_MAX_DEPTH / 2 + 2) {
		AUTO(arena_auto) struct arena *own = arena_new();
		const size_t size = 2 * (n + VALUE_MAX_DEPTH) - 1;
		char *text = memset(arena_alloc(own, size), ']', size);
		struct value v;
		struct err err;

		memset(text, '[', VALUE_MAX_DEPTH);
		for (size_t i = 0; i < 2 * n - 1; i++)
			text[VALUE_MAX_DEPTH + i] = i % 2 ? ',' : '7';
		if (!value_parse(own, (struct span){ text, size }, &v, &err)) {
			assert_true(n > most && strstr(err.msg, "more than a million values"));
			continue;
		}
		for (int depth = 1; depth < VALUE_MAX_DEPTH; depth++)
			v = v.items[0];
		assert_true(n <= VALUE_MAX_COUNT && v.n == n);
		assert_true(span_is(value_span(&v.items[0]), "7"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_text_may_have_a_million_values),
		cmocka_unit_test(only_json_is_read),
		cmocka_unit_test(strings_are_decoded),
		cmocka_unit_test(duplicate_members_are_refused_in_objects_of_any_size),
		cmocka_unit_test(nesting_is_limited),
		cmocka_unit_test(generated_and_damaged_texts_are_read_as_lib_json_reads_them),
		cmocka_unit_test(decimals_calculate_as_integers_do),
	};

	return cmocka_run_group_tests(tests, start, stop);
}
