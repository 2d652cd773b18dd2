#include "gateway/core/validate/multipart.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define TYPE "multipart/form-data; boundary=\"a+a\""
#define HEAD "--a+a\r\nContent-Disposition: form-data; name=x"
#define END "\r\n--a+a--"

enum {
	MAX_FORM = 8000,
};

static struct arena *a;
static const struct schema *any;
static uint64_t seed = 1;

static size_t below(size_t n)
{
	seed = seed * 6364136223846793005 + 1442695040888963407;
	return (seed >> 33) % n;
}

static struct multipart *reader(const char *type)
{
	static const struct contract_media media = { .type = "multipart/form-data" };

	return multipart_new(a, span_of(type), &media, any, MAX_FORM);
}

/* The form, or the failure. */
static const char *result_of(const struct multipart_status *s)
{
	return s->failure.text ? s->failure.text : arena_dupn(a, s->form.at, s->form.n);
}

static const char *read_in_pieces(const char *type, const char *body, size_t max_piece)
{
	struct multipart *m = reader(type);

	for (struct span rest = span_of(body); rest.n > 0;) {
		const size_t n = 1 + below(max_piece < rest.n ? max_piece : rest.n);

		(void)multipart_read(m, (struct span){ arena_dupn(a, rest.at, n), n }, false);
		rest = span_from(rest, n);
	}
	return result_of(multipart_read(m, span_of(""), true));
}

static void each_body_has_one_result_in_any_pieces(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "--a+a--\r\n", "" },
		{ "preamble\r\n" HEAD "\r\n\r\n1" END "\r\nepilogue", "x=1&" },
		{ HEAD "\r\n\r\n" END, "x=&" },
		{ HEAD "\r\n" END, "x=&" },
		{ HEAD "\r\n\r\n1 --a+a\r\n--a+" END, "x=1 --a%2Ba\r\n--a%2B&" },
		{ "--a+a \t\r\ncontent-disposition:FORM-DATA;NAME=\"x;\"\r\nX-Y: z\r\n\r\n1" END,
			"x%3B=1&" },
		{ HEAD "; filename=\"a\\\"; name=y\"; filename*=utf-8''a\r\n\r\n123456" END,
			"x=baaa&" },
		{ HEAD "\r\n\r\n1", "must end with its closing boundary" },
		{ HEAD "\r\n\r\n1\r\n--a+a\r\n", "must end with its closing boundary" },
		{ HEAD "\r\n\r\n1\n--a+a--", "must have CR LF before each boundary" },
		{ HEAD "\r\n\r\n1\r--a+a--", "must have CR LF before each boundary" },
		{ HEAD "\r\n\r\n1\r\n--a+ab\r\n" END, "must not have its boundary inside a part" },
		{ HEAD "\r\n\r\n1" END "\r\n" HEAD, "must end at its closing boundary" },
		{ HEAD "\n\n1" END, "must end its lines with CR LF" },
		{ HEAD "\r\n ; name=y\r\n\r\n1" END, "has a malformed header in a part" },
		{ HEAD "\r\nContent-Disposition: form-data; name=y\r\n\r\n1" END,
			"must not repeat a header in a part" },
		{ HEAD "; name=y\r\n\r\n1" END,
			"must have Content-Disposition: form-data with one name in each part" },
		{ HEAD "; name*=utf-8''y\r\n\r\n1" END,
			"must have Content-Disposition: form-data with one name in each part" },
		{ "--a+a\r\n\r\n1" END, "must have a Content-Disposition in each part" },
		{ HEAD "\r\nContent-Transfer-Encoding: base64\r\n\r\n1" END,
			"must not have a Content-Transfer-Encoding" },
		{ HEAD "\r\nContent-Type: text/plain; charset=utf-16\r\n\r\n1" END,
			"must have the charset utf-8" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		for (size_t max_piece = 1; max_piece < 200; max_piece *= 3)
			assert_string_equal(
				read_in_pieces(TYPE, cases[i][0], max_piece), cases[i][1]);
}

static void an_ambiguous_boundary_is_refused(void **state UNUSED)
{
	static const char *const parameters[] = { "", "; boundary=", "; boundary=a; boundary=b",
		"; x=\"boundary=b\"; boundary=a", "; boundary=a,b", "; boundary=\"a",
		"; boundary=\"\\a\"", "; boundary*0=a", "; boundary =a" };

	assert_string_equal(
		read_in_pieces("a/b; charset=x;; BOUNDARY=boundary ", "--boundary--", 5), "");
	for (size_t i = 0; i < ARRAY_LEN(parameters); i++)
		assert_string_equal(
			read_in_pieces(arena_printf(a, "a/b%s", parameters[i]), "--a--", 5),
			"must have one boundary of at most 70 characters");
}

static void random_fields_are_read_as_they_were_written(void **state UNUSED)
{
	static const char *const atoms[] = { "\r", "\n", "\r\n", "-", "--", "a", "+", "x--a+a", "&",
		"%", "=" };

	for (int round = 0; round < 500; round++) {
		const char *value = "";
		struct pairs pairs;
		struct span read;

		for (size_t n = below(12); n > 0; n--)
			value = arena_printf(a, "%s%s", value, atoms[below(ARRAY_LEN(atoms))]);
		if (str_starts(value, "--a+a") || strstr(value, "\n--a+a") ||
			strstr(value, "\r--a+a"))
			continue;
		read = span_of(read_in_pieces(TYPE,
			arena_printf(a, HEAD "\r\n\r\n%s\r\n" HEAD "\r\n\r\n%s" END, value, value),
			1 + below(80)));
		assert_true(pairs_parse(a, read, ESCAPING_FORM, &pairs));
		assert_int_equal(pairs.n, 2);
		assert_true(text_unescape(a, pairs.at[round % 2].value, ESCAPING_FORM, &read));
		assert_true(span_is(read, value));
	}
}

/* Reads the piece until the reader fails, or 20,000 times. */
static const struct multipart_status *read_repeatedly(const char *head, const char *piece)
{
	struct multipart *m = reader(TYPE);
	const struct multipart_status *s = multipart_read(m, span_of(head), false);

	for (int i = 0; i < 20000 && !s->failure.text; i++)
		s = multipart_read(m, span_of(piece), false);
	return s;
}

static void only_a_file_may_go_on_without_end(void **state UNUSED)
{
	const size_t used = arena_used(a);

	assert_null(read_repeatedly(HEAD "; filename=a\r\n\r\n", "0123456789")->failure.text);
	assert_in_range(arena_used(a) - used, 0, 4096);
	assert_true(read_repeatedly(HEAD "\r\n\r\n", "x")->is_too_large);
	assert_string_equal(result_of(read_repeatedly("", "x")), "must begin with its boundary");
	assert_string_equal(
		result_of(read_repeatedly("--a+a--", "x")), "must end at its closing boundary");
	assert_string_equal(result_of(read_repeatedly(HEAD, "\r\nA: b")),
		"must have at most 8192 bytes of headers in a part");
	assert_string_equal(result_of(read_repeatedly("", HEAD "\r\n\r\n\r\n")),
		"must have at most 1000 parts");
}

static int start(void **state UNUSED)
{
	struct schema_set *set;
	struct err err;
	size_t entry;

	a = arena_new();
	set = schema_set_new(a);
	any = schema_set_add(set, json_object(a), &err);
	return !any || !schema_set_link(set, &entry, &err);
}

static int stop(void **state UNUSED)
{
	arena_free(a);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_body_has_one_result_in_any_pieces),
		cmocka_unit_test(an_ambiguous_boundary_is_refused),
		cmocka_unit_test(random_fields_are_read_as_they_were_written),
		cmocka_unit_test(only_a_file_may_go_on_without_end),
	};

	return cmocka_run_group_tests(tests, start, stop);
}
