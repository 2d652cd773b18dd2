#include "gateway/core/validate/style.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define INTEGER "{'type':'integer'}"
#define STRING "{'type':'string'}"
#define INTEGERS "{'type':'array','items':" INTEGER "}"
#define STRINGS "{'type':'array','items':" STRING "}"
#define POINT "{'type':'object','properties':{'x':" INTEGER ",'y':" INTEGER "}}"

static struct arena *a;

/* JSON in these tests has single quotes. */
static const char *swapped(const char *text, char from, char to)
{
	char *copy = arena_dup(a, text);

	for (char *c = copy; (c = strchr(c, from));)
		*c = to;
	return copy;
}

static const struct schema *schema_of(const char *text)
{
	struct schema_set *set = schema_set_new(a);
	struct err err = { .msg = "" };
	const struct json *entry = json_parse(a, swapped(text, '\'', '"'), strlen(text), &err);
	const struct schema *s = entry ? schema_set_add(set, entry, &err) : NULL;
	size_t number;

	if (!s || !schema_set_link(set, &number, &err))
		fail_msg("%s: %s", text, err.msg);
	return s;
}

static void value_write(struct str *s, const struct value *v)
{
	const bool is_object = v->type == VALUE_OBJECT;

	if (v->type == VALUE_STRING || v->type == VALUE_NUMBER) {
		str_addf(s, v->type == VALUE_STRING ? "'%.*s'" : "%.*s", (int)v->n, v->text);
		return;
	}
	if (v->type == VALUE_NULL || v->type == VALUE_BOOLEAN) {
		str_add(s, v->type == VALUE_NULL ? "null" : v->n ? "true" : "false");
		return;
	}
	str_addc(s, is_object ? '{' : '[');
	for (size_t i = 0; i < v->n; i++) {
		str_add(s, i > 0 ? "," : "");
		if (is_object)
			str_addf(s, "%.*s:", (int)v->members[i].name.n, v->members[i].name.text);
		value_write(s, is_object ? &v->members[i].value : &v->items[i]);
	}
	str_addc(s, is_object ? '}' : ']');
}

static struct decoder decoder_new(enum escaping escaping)
{
	return (struct decoder){ .a = a,
		.steps = SCHEMA_MAX_STEPS,
		.escaping = escaping,
		.place = "p",
		.violations = arena_alloc(a, sizeof(struct violations)) };
}

/* The value of the field "p", from a query or else from a segment of a path. */
static enum field_state decode(
	struct decoder *d, const struct style_field *f, const char *text, struct value *ret)
{
	struct pairs pairs;

	if (f->style == STYLE_SIMPLE || f->style == STYLE_LABEL || f->style == STYLE_MATRIX) {
		d->escaping = ESCAPING_PATH;
		return segment_decode(d, span_of(text), f, ret) ? FIELD_FOUND : FIELD_MALFORMED;
	}
	assert_true(pairs_parse(a, span_of(text), ESCAPING_FORM, &pairs));
	field_claim(d, pairs, f);
	return field_decode(d, pairs, f, ret);
}

/* The value, or else its violations. */
static const char *outcome(struct decoder *d, const struct schema *s, const struct value *v)
{
	struct str text;

	if (v)
		decoder_validate(d, s, v, d->place);
	else
		decoder_report(d, d->place);
	if (!v || d->violations->n > 0)
		return swapped(violations_text(a, d->violations), '"', '\'');
	str_init(&text, a, 10000);
	value_write(&text, v);
	return text.ptr;
}

struct example {
	enum parameter_style style;
	bool explode;
	const char *schema;
	const char *text;
	const char *outcome;
};

static void examples_check(const struct example *all, size_t n)
{
	for (const struct example *e = all; e < all + n; e++) {
		const struct style_field f = { span_of("p"), e->style, e->explode,
			.schema = schema_of(e->schema) };
		struct decoder d = decoder_new(ESCAPING_FORM);
		struct value v;
		const enum field_state state = decode(&d, &f, e->text, &v);
		const char *got =
			state == FIELD_ABSENT
				? "absent"
				: outcome(&d, f.schema, state == FIELD_MALFORMED ? NULL : &v);

		if (state == FIELD_MISSPELT)
			got = arena_printf(a, "misspelt %s", got);
		if (!str_eq(got, e->outcome))
			fail_msg("%s as %s: %s, expected %s", e->text, e->schema, got, e->outcome);
	}
}

static void each_style_is_read_as_openapi_writes_it(void **state UNUSED)
{
	static const struct example all[] = {
		{ STYLE_SIMPLE, false, STRING, "a,b+c%20d", "'a,b+c d'" },
		{ STYLE_SIMPLE, true, INTEGERS, "3,4", "[3,4]" },
		{ STYLE_SIMPLE, false, POINT, "x,3,y,4", "{x:3,y:4}" },
		{ STYLE_SIMPLE, true, POINT, "x=3,y=4", "{x:3,y:4}" },
		{ STYLE_LABEL, false, "{'type':'number'}", ".3.5", "3.5" },
		{ STYLE_LABEL, false, INTEGERS, ".3,4", "[3,4]" },
		{ STYLE_LABEL, false, INTEGERS, ".3.4", "[3,4]" },
		{ STYLE_LABEL, true, INTEGERS, ".3.4", "[3,4]" },
		{ STYLE_LABEL, true, POINT, ".x=3.y=4", "{x:3,y:4}" },
		{ STYLE_MATRIX, false, STRING, ";p", "''" },
		{ STYLE_MATRIX, false, INTEGERS, ";p=3,4", "[3,4]" },
		{ STYLE_MATRIX, true, INTEGERS, ";p=3;p=4", "[3,4]" },
		{ STYLE_MATRIX, false, POINT, ";p=x,3,y,4", "{x:3,y:4}" },
		{ STYLE_MATRIX, true, POINT, ";x=3;y=4", "{x:3,y:4}" },
		{ STYLE_FORM, true, STRING, "q=1&p=a+b%2B", "'a b+'" },
		{ STYLE_FORM, true, INTEGERS, "p=3&q=1&p=4", "[3,4]" },
		{ STYLE_FORM, false, STRINGS, "p=a%2Cb,c", "['a,b','c']" },
		{ STYLE_FORM, false, INTEGERS, "p=3%2C4", "[3,4]" },
		{ STYLE_FORM, false, INTEGERS, "p=", "[]" },
		{ STYLE_FORM, true, POINT, "x=3&other=1&y=4", "{x:3,y:4}" },
		{ STYLE_FORM, true, POINT, "p=1", "absent" },
		{ STYLE_FORM, true, "{'type':'object','additionalProperties':" INTEGER "}",
			"a=1&b=2", "{a:1,b:2}" },
		{ STYLE_SPACE_DELIMITED, false, INTEGERS, "p=3%204+5", "[3,4,5]" },
		{ STYLE_PIPE_DELIMITED, false, INTEGERS, "p=3|4%7C5", "[3,4,5]" },
		{ STYLE_PIPE_DELIMITED, true, INTEGERS, "p=3&p=4", "[3,4]" },
		{ STYLE_TAB_DELIMITED, false, INTEGERS, "p=3%094", "[3,4]" },
		{ STYLE_DEEP_OBJECT, true, POINT, "p[x]=3&p%5By%5D=4", "{x:3,y:4}" },
		{ STYLE_DEEP_OBJECT, true,
			"{'properties':{'all':{'type':'array','items':" POINT "},'n':" INTEGERS
			"}}",
			"p[all][0][x]=1&p[n][]=5&p[all][1][x]=2&p[all][0][y]=3&p[n][]=6",
			"{all:[{x:1,y:3},{x:2}],n:[5,6]}" },
		{ STYLE_JSON, false, POINT, "p=%7B%22x%22:3%7D", "{x:3}" },
	};

	examples_check(all, ARRAY_LEN(all));
}

static void the_schema_decides_the_type(void **state UNUSED)
{
	static const struct example all[] = {
		{ STYLE_FORM, true, STRING, "p=5", "'5'" },
		{ STYLE_FORM, true, INTEGER, "p=05", "5" },
		{ STYLE_FORM, true, INTEGER, "p=1e3", "p: must be an integer" },
		{ STYLE_FORM, true, INTEGER, "p=", "p: must be an integer" },
		{ STYLE_FORM, true, "{'type':'boolean'}", "p=false", "false" },
		{ STYLE_FORM, true, "{'type':'boolean'}", "p=yes", "p: must be a boolean" },
		{ STYLE_FORM, true, "{'enum':[1,'2']}", "p=2", "'2'" },
		{ STYLE_FORM, true, "{'type':'integer','nullable':true}", "p=", "null" },
		{ STYLE_FORM, true, "{'type':'string','nullable':true,'minLength':1}",
			"p=", "p: must have at least 1 character" },
		{ STYLE_FORM, true, "{'anyOf':[" INTEGER "," INTEGERS "]}", "p=1&p=2", "[1,2]" },
		{ STYLE_FORM, false, "{'anyOf':[" INTEGER "," INTEGERS "]}", "p=1,2", "[1,2]" },
		{ STYLE_FORM, false, "{'items':" INTEGER "}", "p=1,x", "p/1: must be an integer" },
	};

	examples_check(all, ARRAY_LEN(all));
}

static void another_style_is_a_violation(void **state UNUSED)
{
	static const struct example all[] = {
		{ STYLE_FORM, true, INTEGERS, "p=3,4", "p/0: must be an integer" },
		{ STYLE_FORM, true, INTEGERS, "p=[3,4]", "p/0: must be an integer" },
		{ STYLE_FORM, false, POINT, "p=x,3,y", "p: must have a value after each name" },
		{ STYLE_FORM, true, STRING, "p=100%", "p: must have two hex digits after each %" },
		{ STYLE_FORM, true, STRING, "p=%ff", "p: must be UTF-8" },
		{ STYLE_LABEL, false, INTEGER, "3", "p: must begin with a dot" },
		{ STYLE_MATRIX, false, INTEGER, "3", "p: must be written as ;p=value" },
		{ STYLE_MATRIX, false, INTEGER, ";p=3;q=4", "p: must be written as ;p=value" },
		{ STYLE_DEEP_OBJECT, true, POINT, "p=3", "p: must be an object" },
		{ STYLE_DEEP_OBJECT, true, POINT, "p[x=3", "p: must have its keys in brackets" },
	};

	examples_check(all, ARRAY_LEN(all));
}

static void no_second_value_passes_unchecked(void **state UNUSED)
{
	static const struct example all[] = {
		{ STYLE_FORM, true, INTEGER, "p=1&p=x", "p: must be sent once" },
		{ STYLE_FORM, true, INTEGER, "p=1&%70=x", "p: must be sent once" },
		{ STYLE_FORM, true, INTEGER, "p=1&P=x", "p: must be sent once" },
		{ STYLE_FORM, true, INTEGER, "p=1&+p%00q=x", "p: must be sent once" },
		{ STYLE_FORM, true, INTEGER, "p=1&q=2;p=x", "p: must be sent once" },
		{ STYLE_FORM, true, INTEGER, "p=1&p[]=x",
			"p: must not be sent both with and without brackets" },
		{ STYLE_FORM, true, STRING, "p[$ne]=x", "misspelt p: must be a string" },
		{ STYLE_FORM, true, INTEGER, "P=1", "misspelt 1" },
		{ STYLE_FORM, true, INTEGERS, "p=1&P=x", "p/1: must be an integer" },
		{ STYLE_FORM, false, INTEGERS, "p=1,2&p=3", "p: must be sent once" },
		{ STYLE_FORM, false, POINT, "p=x,1,x,2", "p: must have each name once" },
		{ STYLE_FORM, true, POINT, "x=1&x=2", "p/x: must be sent once" },
		{ STYLE_FORM, true, POINT, "y=1&X=a", "p/x: must be an integer" },
		{ STYLE_DEEP_OBJECT, true, POINT, "p[x]=1&p[x]=2", "p: must be sent once" },
		{ STYLE_MATRIX, false, INTEGER, ";p=1;p=2", "p: must be sent once" },
		{ STYLE_JSON, false, INTEGER, "p=1&p=2", "p: must be sent once" },
	};

	examples_check(all, ARRAY_LEN(all));
}

static const char *form_outcome(const char *text, int64_t steps)
{
	const struct style_field piped = { span_of("ids"), .style = STYLE_PIPE_DELIMITED };
	const struct schema *s =
		schema_of("{'additionalProperties':false,'properties':{'n':" INTEGER
			  ",'ids':" INTEGERS ",'tags':" STRINGS ",'at':" POINT "}}");
	struct decoder d = decoder_new(ESCAPING_FORM);
	struct value v;

	d.place = "";
	d.steps = steps;
	return outcome(&d, s, form_decode(&d, span_of(text), s, &piped, 1, &v) ? &v : NULL);
}

static void a_form_is_an_object(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "", "{}" },
		{ "n=1&ids=1|2&tags=a", "{n:1,ids:[1,2],tags:['a']}" },
		{ "tags[]=a&tags[]=b", "{tags:['a','b']}" },
		{ "at[x]=1", "{at:{x:1}}" },
		{ "at={\"x\":1}", "{at:{x:1}}" },
		{ "x=1&y=2", "{at:{x:1,y:2}}" },
		{ "n=1&n=2&ids=1&ids=2", "/n: must be sent once, /ids: must be sent once" },
		{ "z=1", "/z: is not allowed: use 'n' or 'ids' or 'tags' or 'at'" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_string_equal(form_outcome(cases[i][0], SCHEMA_MAX_STEPS), cases[i][1]);
}

static void the_work_for_a_form_is_bounded(void **state UNUSED)
{
	struct str s;

	str_init(&s, a, 1 << 20);
	for (int i = 1; i < PAIRS_MAX; i++)
		str_addf(&s, "k%d=1&", i);
	assert_string_equal(form_outcome(s.ptr, 200000), "body: takes too many steps to validate");
	str_add(&s, "a&b");
	assert_string_equal(form_outcome(s.ptr, 200000), "body: must have at most 10000 fields");
}

/* ---- serialize, then decode ---- */

static uint64_t seed;

static size_t random_below(size_t n)
{
	seed = seed * 6364136223846793005 + 1442695040888963407;
	return (size_t)(seed >> 33) % n;
}

/* Strings have every delimiter but the one that the style cannot escape. */
static const char *text_make(bool is_number, char unescapable)
{
	static const char *const pieces[] = { "a", "B", "7", ",", ".", ";", "=", "&", "|", " ", "%",
		"+", "[", "]", "/", "?", "é", "😀", "true" };
	const char *text = "";

	if (is_number)
		return arena_printf(a, "%d", (int)random_below(2000) - 1000);
	for (size_t n = 1 + random_below(4); n > 0; n--) {
		const char *piece = pieces[random_below(ARRAY_LEN(pieces))];

		text = arena_printf(a, "%s%s", text, *piece == unescapable ? "_" : piece);
	}
	return text;
}

static const char *escaped(const char *text)
{
	struct str s;

	str_init(&s, a, 1000);
	for (; *text; text++)
		str_addf(&s, strchr("aB7-_true0123456789", *text) ? "%c" : "%%%02X",
			(unsigned char)*text);
	return s.ptr;
}

enum shape {
	SCALAR,
	ARRAY,
	OBJECT,
};

/* As in RFC 6570, appendix A. */
struct expansion {
	enum parameter_style style;
	bool explode;
	const char *first;
	const char *separator;
	bool is_named;
	char unescapable;
};

static void part_write(struct str *s, const struct expansion *e, enum shape shape, size_t i)
{
	const char name = (char)('x' + i);

	str_add(s, i == 0 ? e->first : e->separator);
	if (e->style == STYLE_DEEP_OBJECT)
		str_addf(s, shape == OBJECT ? "p[%c]=" : shape == ARRAY ? "p[]=" : "p=", name);
	else if (shape == OBJECT && e->explode)
		str_addf(s, "%c=", name);
	else if (e->is_named && (i == 0 || e->explode))
		str_add(s, "p=");
	if (shape == OBJECT && !e->explode)
		str_addf(s, "%c%s", name, e->separator);
}

static void round_trip(const struct expansion *e, enum shape shape, bool is_number)
{
	const char *part = is_number ? INTEGER : STRING;
	const char *schemas[] = { part, arena_printf(a, "{'type':'array','items':%s}", part),
		arena_printf(a, "{'type':'object','properties':{'x':%s,'y':%s,'z':%s}}", part, part,
			part) };
	const size_t n = shape == SCALAR ? 1 : 1 + random_below(3);
	struct str sent, value;

	str_init(&sent, a, 10000);
	str_init(&value, a, 10000);
	for (size_t i = 0; i < n; i++) {
		const char *text = text_make(is_number, e->unescapable);

		part_write(&sent, e, shape, i);
		str_add(&sent, escaped(text));
		str_add(&value, i > 0 ? "," : shape == ARRAY ? "[" : shape == OBJECT ? "{" : "");
		if (shape == OBJECT)
			str_addf(&value, "%c:", (char)('x' + i));
		str_addf(&value, is_number ? "%s" : "'%s'", text);
	}
	str_add(&value, shape == ARRAY ? "]" : shape == OBJECT ? "}" : "");
	examples_check(
		&(struct example){ e->style, e->explode, schemas[shape], sent.ptr, value.ptr }, 1);
}

static void a_serialized_value_decodes_to_itself(void **state UNUSED)
{
	static const struct expansion all[] = {
		{ STYLE_SIMPLE, false, "", ",", false, 0 },
		{ STYLE_SIMPLE, true, "", ",", false, 0 },
		{ STYLE_LABEL, false, ".", ",", false, 0 },
		{ STYLE_LABEL, true, ".", ".", false, 0 },
		{ STYLE_MATRIX, false, ";", ",", true, 0 },
		{ STYLE_MATRIX, true, ";", ";", true, 0 },
		{ STYLE_FORM, false, "", ",", true, 0 },
		{ STYLE_FORM, true, "", "&", true, 0 },
		{ STYLE_SPACE_DELIMITED, false, "", "%20", true, ' ' },
		{ STYLE_PIPE_DELIMITED, false, "", "%7C", true, '|' },
		{ STYLE_DEEP_OBJECT, true, "", "&", true, 0 },
	};

	seed = 35;
	for (size_t i = 0; i < 5000; i++) {
		round_trip(&all[i % ARRAY_LEN(all)], (enum shape)random_below(3),
			random_below(3) == 0);
		arena_reset(a);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_style_is_read_as_openapi_writes_it),
		cmocka_unit_test(the_schema_decides_the_type),
		cmocka_unit_test(another_style_is_a_violation),
		cmocka_unit_test(no_second_value_passes_unchecked),
		cmocka_unit_test(a_form_is_an_object),
		cmocka_unit_test(the_work_for_a_form_is_bounded),
		cmocka_unit_test(a_serialized_value_decodes_to_itself),
	};
	AUTO(arena_auto) struct arena *own = a = arena_new();

	return cmocka_run_group_tests(tests, NULL, NULL);
}
