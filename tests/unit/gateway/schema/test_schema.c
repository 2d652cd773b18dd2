/* Schemas in the form of a contract. tests/unit/compiler/schema has those of documents. */
#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static struct arena *a;
static struct err err;

/* JSON in these tests has single quotes. */
static const char *quoted(const char *text)
{
	char *copy = arena_dup(a, text);

	for (char *c = copy; (c = strchr(c, '\''));)
		*c = '"';
	return copy;
}

/* The first of the entries, which are separated by commas. */
static const struct schema *load(const char *entries)
{
	const char *text = arena_printf(a, "[%s]", quoted(entries));
	struct schema_set *set = schema_set_new(a);
	const struct schema *first = NULL;
	size_t entry;

	json_foreach (v, json_parse(a, text, strlen(text), &err)) {
		const struct schema *s = schema_set_add(set, v, &err);

		if (!s)
			return NULL;
		first = first ? first : s;
	}
	return schema_set_link(set, &entry, &err) ? first : NULL;
}

static const char *violations_with(const char *schema, const char *body, struct schema_options o)
{
	const struct schema *s = load(schema);
	struct violations list = { 0 };
	struct value v;
	bool ok;

	if (!s || !value_parse(a, span_of(quoted(body)), &v, &err))
		fail_msg("%s: %s", schema, err.msg);
	ok = schema_validate(a, s, &v, &o, &list) == SCHEMA_VALID;
	assert_int_equal(ok, list.n == 0);
	return violations_text(a, &list);
}

static const char *violations(const char *schema, const char *body)
{
	return violations_with(schema, body, (struct schema_options){ 0 });
}

static void each_keyword_accepts_and_refuses(void **state UNUSED)
{
	/* A schema, a valid value, an invalid one, and its violations. */
	static const char *const cases[][4] = {
		{ "{'type':'integer'}", "1.20e1", "1.0000000000000000001",
			"body: must be an integer" },
		{ "{'type':['number','array'],'nullable':true}", "null", "''",
			"body: must be a number or an array or null" },
		{ "{'enum':['a',2,{'x':[1],'y':null}]}", "{'y':null,'x':[1.0]}", "'b'",
			"body: must be 'a' or 2 or {'x':[1],'y':null}" },
		{ "{'enum':[1,2,3,4,5,6,7,8,9]}", "90e-1", "0",
			"body: must be 1 or 2 or 3 or 4 or 5 or 6 or 7 or 8 or 9" },
		{ "{'enumJson':['9007199254740993']}", "9007199254740993", "9007199254740992",
			"body: must be 9007199254740993" },
		{ "{'minimum':1,'exclusiveMaximum':2}", "1", "2", "body: must be less than 2" },
		{ "{'format':'int64'}", "9223372036854775807", "9223372036854775808",
			"body: must be at most 9223372036854775807" },
		{ "{'multipleOf':0.01}", "19.99", "19.995", "body: must be a multiple of 0.01" },
		{ "{'multipleOf':100}", "1e400", "100000000000001",
			"body: must be a multiple of 100" },
		{ "{'multipleOf':7}", "700000000000000000000000000000000000000000007",
			"700000000000000000000000000000000000000000008",
			"body: must be a multiple of 7" },
		{ "{'minLength':2}", "'éé'", "'😀'", "body: must have at least 2 characters" },
		{ "{'maxLength':2}", "'😀😀'", "'a\\u0000b'",
			"body: must have at most 2 characters" },
		{ "{'format':'date'}", "5", "'2023-02-31'",
			"body: must be a date such as 2024-12-31" },
		{ "{'items':[{'type':'null'}],'additionalItems':false}", "[null]", "[1,2]",
			"/0: must be null, /1: is not allowed" },
		{ "{'uniqueItems':true}", "[1,'1',true,[1],{'a':1}]", "[0,1,1.0]",
			"body: must have unique items: 1 and 2 are equal" },
		{ "{'uniqueItems':true}", "[0,1,2,3,4,5,6,[7,8],[8,7]]",
			"[0,1,2,3,4,5,6,{'a':1,'b':2},{'b':2,'a':1}]",
			"body: must have unique items: 7 and 8 are equal" },
		{ "{'contains':{'const':1},'minContains':2,'maxContains':3}", "[1,0,1]",
			"[1,1,1,1]", "body: must have at most 3 matching items" },
		{ "{'required':['a/b','c','c']}", "{'c':1,'a/b':1}", "{'c':1}",
			"/a~1b: is required" },
		{ "{'properties':{'a':true},'additionalProperties':false}", "{'a':1}",
			"{'b':1,'c':1}", "/b: is not allowed: use 'a', /c: is not allowed" },
		{ "{'patternProperties':{'^x':{'type':'null'}},'additionalProperties':{'const':1}}",
			"{'x1':null,'y':1}", "{'x':1,'y':2}", "/x: must be null, /y: must be 1" },
		{ "{'propertyNames':{'maxLength':1}}", "{'a':1}", "{'a':1,'bb':1}",
			"/bb: the name must have at most 1 character" },
		{ "{'dependencies':{'a':['b'],'c':{'maxProperties':1}}}", "{'a':1,'b':1}",
			"{'a':1,'c':1}",
			"/b: is required together with 'a', body: must have at most 1 member" },
		{ "{'if':{'minimum':5},'then':{'const':7},'else':{'not':{'const':1}}}", "7", "1",
			"body: must not be 1" },
		{ "{'oneOf':[{'minimum':0},{'maximum':5}]}", "9", "3",
			"body: must match exactly one of 2 alternatives but matches several" },
		{ "{'anyOf':[{'properties':{'a':{'const':1}}},{'properties':{'b':true}}],"
		  "'unevaluatedProperties':false}",
			"{'a':1,'b':1}", "{'a':2,'b':1}", "/a: is not allowed" },
		{ "{'$ref':1,'contains':{'const':5},'unevaluatedItems':false},{'items':[true]}",
			"[1,5,5]", "[1,5,2]", "/2: is not allowed" },
		/* As released toolkits wrote it. */
		{ "{'allOf':[{'$ref':'#/definitions/a'}],'definitions':{'a':{'type':'array','items':"
		  "{'$ref':'#/definitions/a'}}}}",
			"[[]]", "[[1]]", "/0/0: must be an array" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_string_equal(violations(cases[i][0], cases[i][1]), "");
		assert_string_equal(violations(cases[i][0], cases[i][2]), quoted(cases[i][3]));
	}
}

static void a_failed_choice_names_the_alternative_that_was_meant(void **state UNUSED)
{
	static const char optional[] = "{'anyOf':[{'type':'integer','minimum':1},{'type':'null'}]}";
	static const char tagged[] = "{'oneOf':[{'properties':{'k':{'const':1}},'required':['a']},"
				     "{'properties':{'k':{'const':2}},'required':['b']}]}";

	assert_string_equal(violations(optional, "0"), "body: must be at least 1");
	assert_string_equal(violations(optional, "'x'"), "body: must be an integer or null");
	assert_string_equal(violations(tagged, "{'k':2}"), "/b: is required");
	assert_string_equal(violations(tagged, "{}"),
		"body: must match one of 2 alternatives: /a is required; or /b is required");
}

static const char *repeated(const char *before, const char *item, size_t n, const char *after)
{
	struct str s;

	str_init(&s, a, 1 << 21);
	str_add(&s, before);
	while (n-- > 0)
		str_add(&s, item);
	str_add(&s, after);
	return s.ptr;
}

static void violations_are_few_and_short_and_echo_no_value(void **state UNUSED)
{
	const char *text = violations("{'items':{'type':'string'}}", repeated("[", "1,", 30, "1]"));

	assert_true(str_ends(text, "/19: must be a string"));
	assert_string_equal(violations("{'allOf':[{'required':['a']},{'required':['a']}]}", "{}"),
		"/a: is required");
	assert_string_equal(
		violations("{'pattern':'^x'}", "'secret'"), "body: must match the pattern ^x");
	assert_string_equal(
		violations("{'additionalProperties':false}", repeated("{'\\n", "é", 999, "':1}")),
		repeated("/?", "é", 31, "...: is not allowed"));
}

static void a_lenient_check_tolerates_what_released_gateways_did(void **state UNUSED)
{
	/* A schema, a value that only a strict check refuses, and one that both refuse. */
	static const char *const cases[][3] = {
		{ "{'type':'string','format':'email'}", "'x'", "1" },
		{ "{'format':'date'}", "'2023-02-31'", "'2023-02-32'" },
		{ "{'format':'date-time'}", "'2023-02-01 10:00:00Z'", "'2023-02-01T10:00:00'" },
		{ "{'format':'int64','allOf':[{'format':'uint8'}],'not':{'const':1}}", "1e19",
			"1" },
		{ "{'format':'int32'}", "2147483647.00000000001", "2147483648" },
		{ "{'multipleOf':0.1}", "0.30000000000000004", "0.35" },
		{ "{'enum':['a',0.1]}", "0.10000000000000001", "0.1000001" },
		{ "{'pattern':'^.$'}", "'\\r'", "'\\n'" },
		{ "{'properties':{'id':{'readOnly':true,'type':'integer'}}}", "{'id':1}",
			"{'id':''}" },
	};
	const struct schema_options lenient = { .is_lenient = true };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (!*violations(cases[i][0], cases[i][1]) ||
			*violations_with(cases[i][0], cases[i][1], lenient) ||
			!*violations_with(cases[i][0], cases[i][2], lenient))
			fail_msg("%s", cases[i][0]);
}

static void a_value_can_be_built_by_the_types_of_its_schema(void **state UNUSED)
{
	const struct schema *s =
		load("{'allOf':[{'$ref':1}]},{'type':'object','properties':{'seats':"
		     "{'anyOf':[{'type':'null'},{'type':'array','items':{'enum':[1,2]}}]}}}");
	const struct schema *seats = schema_member(s, span_of("seats"));
	struct violations list = { 0 };
	struct value_member member;
	struct value items[2];
	struct value v;

	assert_int_equal(schema_types(s), VALUE_OBJECT);
	assert_int_equal(schema_types(seats), VALUE_ARRAY | VALUE_NULL);
	assert_int_equal(schema_types(schema_item(seats, 0)), VALUE_NUMBER | VALUE_INTEGER);
	assert_null(schema_member(s, span_of("other")));
	assert_false(value_number(span_of("0x1"), &v) || value_string(span_of("\xff"), &v));
	assert_true(value_number(span_of("2"), &items[0]) &&
		    value_string(span_of("seats"), &member.name));
	items[1] = value_boolean(true);
	member.value = value_array(items, 2);
	v = value_object(&member, 1);
	assert_int_equal(
		schema_validate(a, s, &v, &(struct schema_options){ .place = "query f" }, &list),
		SCHEMA_INVALID);
	assert_int_equal(list.n, 1);
	assert_string_equal(list.at->place, "query f/seats/1");
	assert_string_equal(list.at->rule, "enum");
	v = value_null();
	assert_int_equal(
		schema_validate(a, seats, &v, &(struct schema_options){ 0 }, &list), SCHEMA_VALID);
}

static void a_schema_that_cannot_be_enforced_does_not_load(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "{'properties':{'a':{'minimal':1}}}", "properties: a: minimal: unknown keyword" },
		{ "{'type':'int'}", "type: expected the name of a type" },
		{ "{'maxLength':-1}", "maxLength: expected an integer of at least 0" },
		{ "{'multipleOf':0}", "multipleOf: expected a number above 0" },
		{ "{'format':'colour'}", "format: expected a format that is enforced" },
		{ "{'items':5}", "items: expected a schema" },
		{ "{'$ref':'http://x/y'}", "$ref: refers to a schema that does not exist" },
		{ "{'$ref':1}", "refers to a schema that does not exist" },
		{ "{'not':{'$ref':1}},{'anyOf':[true,{'$ref':0}]}",
			"refers to itself for the same value" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_null(load(cases[i][0]));
		assert_string_equal(err.msg, cases[i][1]);
	}
	assert_null(load(repeated(
		repeated("", "{'not':", SCHEMA_MAX_CHAIN, "{}"), "}", SCHEMA_MAX_CHAIN, "")));
}

/* Each would take hours, or the stack, without a bound. */
static void a_costly_value_is_refused(void **state UNUSED)
{
	static const char limit[] = "body: takes too many steps to validate";
	static const char tree[] =
		"{'anyOf':[{'items':{'$ref':0},'contains':false},{'items':{'$ref':0}}]}";
	const char *deep = repeated(repeated("", "[", 40, ""), "]", 40, "");

	assert_string_equal(violations(tree, deep), limit);
	assert_string_equal(
		violations("{'not':{'pattern':'^(a+)+$'}}", repeated("'", "a", 50, "!'")), limit);
	assert_string_equal(violations("{'$dynamicRef':{'a':{'$ref':0}}}", "1"), limit);
}

static void a_large_valid_value_is_within_the_limit(void **state UNUSED)
{
	struct str s;

	str_init(&s, a, 1 << 21);
	for (int i = 0; i < 150000; i++)
		str_addf(&s, "%c%d", i == 0 ? '[' : ',', i);
	str_addc(&s, ']');
	assert_string_equal(
		violations("{'uniqueItems':true,'items':{'format':'int32'}}", s.ptr), "");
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_keyword_accepts_and_refuses),
		cmocka_unit_test(a_failed_choice_names_the_alternative_that_was_meant),
		cmocka_unit_test(violations_are_few_and_short_and_echo_no_value),
		cmocka_unit_test(a_lenient_check_tolerates_what_released_gateways_did),
		cmocka_unit_test(a_value_can_be_built_by_the_types_of_its_schema),
		cmocka_unit_test(a_schema_that_cannot_be_enforced_does_not_load),
		cmocka_unit_test(a_costly_value_is_refused),
		cmocka_unit_test(a_large_valid_value_is_within_the_limit),
	};

	return cmocka_run_group_tests(tests, start, stop);
}
