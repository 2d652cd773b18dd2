/* The search for _method, with bodies as Rack and PHP read them, and with generated ones. */
#include <ctype.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/http/pair.h"
#include "gateway/core/override/search.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/unit.h"

#define FORM "application/x-www-form-urlencoded"
#define JSON "application/json"
#define PARTS "multipart/form-data; boundary=b1"
#define DISPOSITION "Content-Disposition: form-data; "
#define PART(headers, content) "--b1\r\n" headers "\r\n\r\n" content "\r\n"
#define NAMED(parameters) PART(DISPOSITION parameters, "DELETE") "--b1--\r\n"
#define BODY(text)                                                                                 \
	{                                                                                          \
		text, sizeof(text) - 1                                                             \
	}

enum {
	ALLOWED = METHOD_POST | METHOD_PUT | METHOD_PATCH,
	MAX_BODY_BYTES = 64 * 1024,
	SEEDS = 3000,
};

struct example {
	const char *type; /* NULL if the header is missing */
	struct span body;
};

static size_t number_below(unsigned int *seed, size_t n)
{
	return (size_t)rand_r(seed) % n;
}

/* Feeds the body in pieces of up to max_bytes. Returns how many bytes have passed before a refusal,
 * or SIZE_MAX if there is none. */
static size_t refusal_offset(struct example e, size_t max_bytes, unsigned int seed)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct pair header = { .name = span_of("content-type"), .value = span_of(e.type) };
	struct override_search *s =
		override_search_new(a, &(struct pairs){ &header, e.type != NULL }, ALLOWED);

	for (size_t at = 0; s && at < e.body.n;) {
		const size_t wanted = 1 + number_below(&seed, max_bytes);
		const struct span piece = { e.body.at + at,
			wanted < e.body.n - at ? wanted : e.body.n - at };

		if (!override_search_feed(s, piece, at + piece.n == e.body.n)) {
			assert_false(override_search_feed(s, span_of("&"), false));
			return at;
		}
		at += piece.n;
	}
	return SIZE_MAX;
}

static void example_check(struct example e, bool is_refused, unsigned int seed)
{
	static const size_t piece_sizes[] = { 1, 7, 100, MAX_BODY_BYTES };

	for (size_t i = 0; i < ARRAY_LEN(piece_sizes); i++)
		if ((refusal_offset(e, piece_sizes[i], seed) != SIZE_MAX) != is_refused)
			fail_msg("seed %u, type %s: expected %s for\n%.*s", seed,
				span_of(e.type).at, is_refused ? "a refusal" : "no refusal",
				(int)e.body.n, e.body.at);
}

static void each_spelling_that_a_framework_obeys_is_refused(void **state UNUSED)
{
	static const struct example examples[] = {
		{ FORM, BODY("_method=delete") },
		{ FORM, BODY("a=%&%5f%6Dethod=%44ELETE") },
		{ FORM, BODY("a=1& _method=GET") },
		{ FORM, BODY("a=1;_method=DELETE") },
		{ FORM, BODY("+.method=DELETE") },
		{ FORM, BODY("_method%00x=DELETE") },
		{ FORM, BODY("[[_method]=DELETE") },
		{ FORM, BODY("_METHOD=DELETE") },
		{ FORM, BODY("_method=PUT&_method=DELETE") },
		{ FORM, BODY("_method=PU") },
		{ FORM, BODY("_method=PURGE") },
		{ FORM, BODY("_method=opt%C4%B1ons") },
		{ NULL, BODY("_method=DELETE") },
		{ "", BODY("_method=DELETE") },
		{ "Application/X-WWW-Form-URLEncoded,text/plain", BODY("_method=DELETE") },
		{ "multipart/mixed", BODY("_method=DELETE") },
		{ JSON, BODY("{\"a\":[{\"b\":\"\\\"}\\\\\"}], \"_method\" : \"DELETE\"}") },
		{ JSON, BODY("{\"\\u005Fmetho\\u0064\":\"\\u0044ELETE\"}") },
		{ "application/vnd.api+json", BODY("{\"_method\":\"DELETE\"}") },
		{ "text/plain; a=/json", BODY("{\"_method\":\"DELETE\"}") },
		{ FORM "; a=+json", BODY("{\"_method\":\"DELETE\"}") },
		{ PARTS, BODY(NAMED("name=_method")) },
		{ PARTS, BODY(NAMED("NAME= ' .method'")) },
		{ PARTS, BODY(NAMED("name=\"a\"; name=\"[_method]\"")) },
		{ PARTS, BODY(NAMED("name=\"\\_m\\ethod\"")) },
		{ PARTS, BODY(NAMED("name=\"_met\r\nhod\"")) },
		{ PARTS, BODY(NAMED("name=\"_met\0 dropped\r\nhod\"")) },
		{ PARTS, BODY(NAMED("name=\"_met\x1b(Bhod\"")) },
		{ PARTS, BODY(NAMED("name*=utf-8''%5Fmethod")) },
		{ PARTS, BODY(NAMED("a=--b1; name=_method")) },
		{ PARTS, BODY(NAMED("a=1\n\n; name=_method")) },
		{ PARTS, BODY(PART("Content-ID: _method", "DELETE")) },
		{ PARTS, BODY(PART("\r\n" DISPOSITION "name=_method", "DELETE")) },
		{ PARTS, BODY("--b1\n" DISPOSITION "name=_method\n\nDELETE") },
		{ PARTS, BODY("--b1--\r\n" NAMED("name=_method")) },
		{ PARTS, BODY("--b1\r\n" DISPOSITION "name=a\r\n\r\n-" NAMED("name=_method")) },
		{ "multipart/related; boundary=\"b1,b2\"", BODY(NAMED("name=_method")) },
		{ "multipart/form-data; xboundary=b1; boundary=b2", BODY(NAMED("name=_method")) },
		{ "multipart/form-data; Boundary=b2; boundaryx=b1", BODY(NAMED("name=_method")) },
		{ "multipart/form-data; boundary=b2; boundary=b1", BODY(NAMED("name=_method")) },
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++)
		example_check(examples[i], true, 1);
}

static void similar_bodies_pass(void **state UNUSED)
{
	static const struct example examples[] = {
		{ FORM, BODY("_method=put&_method=MERGE&_method=&_method&_method=post\n") },
		{ FORM, BODY("method=GET&pay_method=GET&a[_method]=GET&_methods=GET&a=_method=GET") },
		{ FORM, BODY("a=%26_method%3DDELETE&%255Fmethod=DELETE&_method%3DDELETE") },
		{ "text/plain", BODY("_method=DELETE") },
		{ JSON, BODY("_method=DELETE") },
		{ JSON, BODY("[\"_method\",\"DELETE\",{\"_method\":\"DELETE\"}]") },
		{ JSON, BODY("{\"a\":\"_method\",\"_method\":null,\"b\":\"DELETE\",\"_m\":\"x\"}") },
		{ JSON, BODY("{\"a\":\"\\\",\\\"_method\\\":\\\"DELETE\",\"_method\":\"Put\"}") },
		{ PARTS, BODY(NAMED("name=\"a[_method]\"")) },
		{ PARTS, BODY(NAMED("name=a; filename=\"_method\"; filename*=utf-8''a")) },
		{ PARTS, BODY(NAMED("name=a; filename=\"\x1b$B$\"\x1b(B\"")) },
		{ PARTS, BODY(PART(
				 DISPOSITION "name=a", "&_method=GET& <input name=\"_method\">")) },
		{ PARTS, BODY("--b1\n" DISPOSITION "name=a; filename=a\n\n\0\1\2\n--b1--\n") },
		{ "multipart/form-data; boundary=b1Boundary; charset=utf-8",
			BODY("--b1Boundary\r\n" DISPOSITION
			     "name=a\r\n\r\n" NAMED("name=_method")) },
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++)
		example_check(examples[i], false, 1);
}

/* PHP would end this name after 5120 bytes, and read the rest as another header. */
static void a_name_that_php_cuts_short_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const int padding = 5120 - (int)strlen(DISPOSITION "name=_method");

	example_check((struct example){ PARTS,
			      span_of(arena_printf(a, NAMED("%*sname=_methodx: y"), padding, "")) },
		true, 1);
}

static void an_unclear_type_is_read_in_all_formats(void **state UNUSED)
{
	static const char *const bodies[] = { "_method=GET", "{\"_method\":\"GET\"}",
		NAMED("name=_method") };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct pair headers[] = { { .name = span_of("content_type"), .value = span_of("a/b") },
		{ .name = span_of("content-type"), .value = span_of("a/b") },
		{ .name = span_of("content-type"), .value = span_of("a/b") } };

	assert_null(override_search_new(a, &(struct pairs){ headers + 2, 1 }, ALLOWED));
	for (size_t i = 0; i < ARRAY_LEN(bodies); i++)
		for (size_t first = 0; first < 2; first++)
			assert_false(override_search_feed(
				override_search_new(
					a, &(struct pairs){ headers + first, first + 1 }, ALLOWED),
				span_of(bodies[i]), true));
}

/* ---- generated bodies ---- */

#define PICK(seed, list) (list)[number_below(seed, ARRAY_LEN(list))]

struct generator {
	unsigned int seed;
	struct str body;
	const char *boundary;
	size_t refused_end; /* the end of the first refused value, or 0 */
};

/* Returns text that resembles the field and the syntax around it, but contains no delimiter. */
static const char *noise_make(struct generator *g)
{
	static const char *const pieces[] = { "_method", "=", "&", ";", "DELETE", "\"", "\\", ":",
		"{", "}", "[", ",", "\r\n", "\r\n\r\n", "-", "--a", "%", "name=\"_method\"",
		DISPOSITION, "\xc3\xa9" };
	const char *text = "";

	for (size_t n = number_below(&g->seed, 12); n > 0; n--)
		text = arena_printf(g->body.arena, "%s%s", text, PICK(&g->seed, pieces));
	return text;
}

/* Adds the text, and escapes its punctuation and some of its letters. */
static void escaped_add(struct generator *g, const char *text, bool is_json)
{
	for (const unsigned char *c = (const unsigned char *)text; *c; c++) {
		const bool is_plain = isalpha(*c) || *c == '_' || (is_json && strchr("{}[,:", *c));

		if (is_plain && number_below(&g->seed, 4) > 0)
			str_addc(&g->body, (char)*c);
		else if (is_json && (*c == '"' || *c == '\\'))
			str_addf(&g->body, "\\%c", *c);
		else
			str_addf(&g->body, is_json ? "\\u%04x" : "%%%02X", *c);
	}
}

/* Each of these adds a field up to the end of its value. */
static void form_field_add(struct generator *g, const char *name, const char *value)
{
	str_add(&g->body, "&");
	escaped_add(g, name, false);
	str_add(&g->body, "=");
	escaped_add(g, value, false);
}

static void json_field_add(struct generator *g, const char *name, const char *value)
{
	str_add(&g->body, "\", \"nested\": [{\"_method\": \"DELETE\"}], \"");
	escaped_add(g, name, true);
	str_add(&g->body, "\" : \"");
	escaped_add(g, value, true);
}

static void part_add(struct generator *g, const char *name, const char *value)
{
	static const char *const further[] = { "", "Content-Type: text/plain; charset=utf-8\r\n" };

	str_addf(&g->body, "\r\n--%s\r\n%s" DISPOSITION "name=\"%s\"\r\n%s\r\n%s", g->boundary,
		PICK(&g->seed, further), name, PICK(&g->seed, further), value);
}

static void fields_add(
	struct generator *g, void (*add)(struct generator *g, const char *name, const char *value))
{
	static const char *const others[] = { "note", "method", "pay_method", "_methods",
		"a[_method]" };
	static const char *const allowed[] = { "", "post", "PUT", "Patch" };
	static const char *const refused[] = { "DELETE", "get", "Head", "OPTIONS", "purge" };

	for (size_t n = 1 + number_below(&g->seed, 5); n > 0; n--) {
		const size_t kind = number_below(&g->seed, 6);

		if (kind > 1)
			add(g, PICK(&g->seed, others), noise_make(g));
		else
			add(g, "_method",
				kind == 0 ? PICK(&g->seed, refused) : PICK(&g->seed, allowed));
		if (kind == 0 && g->refused_end == 0)
			g->refused_end = g->body.len;
	}
}

static void generated_bodies_are_refused_before_the_method_has_passed(void **state UNUSED)
{
	static const char *const boundaries[] = { "b1", "----WebKitFormBoundary7MA4", "--a--a-b" };

	for (unsigned int seed = 0; seed < SEEDS; seed++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct generator g = { .seed = seed };
		struct example e = { .type = FORM };

		str_init(&g.body, a, MAX_BODY_BYTES);
		if (seed % 3 == 0) {
			fields_add(&g, form_field_add);
		} else if (seed % 3 == 1) {
			e.type = JSON;
			str_add(&g.body, "{\"first\": \"");
			fields_add(&g, json_field_add);
			str_add(&g.body, "\"}");
		} else {
			g.boundary = PICK(&g.seed, boundaries);
			e.type = arena_printf(a, "multipart/form-data; boundary=%s", g.boundary);
			fields_add(&g, part_add);
			str_addf(&g.body, "\r\n--%s--\r\n", g.boundary);
		}
		e.body = span_of(g.body.ptr);
		example_check(e, g.refused_end > 0, seed);
		assert_true(g.refused_end == 0 || refusal_offset(e, 1, seed) < g.refused_end);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_spelling_that_a_framework_obeys_is_refused),
		cmocka_unit_test(similar_bodies_pass),
		cmocka_unit_test(a_name_that_php_cuts_short_is_refused),
		cmocka_unit_test(an_unclear_type_is_read_in_all_formats),
		cmocka_unit_test(generated_bodies_are_refused_before_the_method_has_passed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
