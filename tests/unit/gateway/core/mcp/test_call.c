#include "gateway/core/mcp/text.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"
#include "tests/unit/gateway/core/mcp/shop.h"

struct row {
	const char *tool;
	const char *arguments; /* with ' for " */
	const char *expected;  /* "target|header|cookies|body", or the violations */
};

static const char *call_text(struct core *core, struct arena *a, const struct row *row)
{
	char *body = arena_printf(a,
		"{'jsonrpc':'2.0','id':1,'method':'tools/call','params':{'name':'%s','arguments':%s}}",
		row->tool, row->arguments);
	const struct mcp_call *c;
	struct verdict v;

	for (char *at = strchr(body, '\''); at; at = strchr(at, '\''))
		*at = '"';
	v = shop_decide(core, a, span_of(body));
	if (v.kind != VERDICT_TOOL_CALL)
		return v.description;
	c = &v.mcp->call;
	return arena_printf(a, "%s|%s|%s|%s", c->target.at,
		str_eq(c->headers[0].name, "n") ? c->headers[0].value : "", c->cookies.at,
		c->body.at);
}

static void rows_check(struct arena *a, const struct row *rows, size_t n)
{
	struct core *core = core_new(shop_contract(a), NULL);

	for (size_t i = 0; i < n; i++)
		assert_string_equal(call_text(core, a, &rows[i]), rows[i].expected);
	core_free(core);
}

static void each_style_is_written_as_openapi_defines_it(void **state)
{
	static const struct row rows[] = {
		{ "simple", "{'v':'a b?'}", "/s/p/a%20b%3F|||" },
		{ "simple", "{'v':[1,true]}", "/s/p/1,true|||" },
		{ "simple", "{'v':{'R':1,'G':2}}", "/s/p/R,1,G,2|||" },
		{ "label", "{'v':{'R':1,'G':2}}", "/s/l/.R=1.G=2|||" },
		{ "matrix", "{'v':['a','b']}", "/s/m/;v=a;v=b|||" },
		{ "matrix", "{'v':{'R':1}}", "/s/m/;R=1|||" },
		{ "query", "{'n':null,'form':[]}", "/s/q|||" },
		{ "query", "{'n':1e400,'form':['a+','&']}", "/s/q?form=a%2B&form=%26&n=1e400|||" },
		{ "query", "{'form':{'R':1},'csv':['a','b'],'pipes':[1,2]}",
			"/s/q?R=1&csv=a,b&pipes=1%7C2|||" },
		{ "query", "{'deep':{'a':{'b':1}}}", "/s/q?deep%5Ba%5D%5Bb%5D=1|||" },
		{ "query", "{'form':[5.0,-1.25e3,0.0,0.5]}",
			"/s/q?form=5&form=-1250&form=0&form=0.5|||" },
		{ "query", "{'json':{'a':[null]}}", "/s/q?json=%7B%22a%22%3A%5Bnull%5D%7D|||" },
		{ "query", "{'header_n':['a b',2],'c':['x;','y']}", "/s/q|a b,2|c=x%3B; c=y|" },
		{ "json", "{'body':{'a':'\\u0000\\n\\\\é','b':0.10}}",
			"/s/json|||{\"a\":\"\\u0000\\n\\\\é\",\"b\":0.10}" },
		{ "form", "{'body':{'a':'&','b':[1,2],'c':[{'d':1}]}}",
			"/s/form|||a=%26&b=1&b=2&c%5B0%5D%5Bd%5D=1" },
		{ "text", "{'body':'a\\nb'}", "/s/text|||a\nb" },
	};

	rows_check(*state, rows, ARRAY_LEN(rows));
}

#define ELSEWHERE "v: must be a plain identifier; this call would lead to another path"
#define TAKEN "form: has a member with the name of another parameter; remove it"

static void no_argument_leaves_its_place(void **state)
{
	static const struct row rows[] = {
		{ "simple", "{'v':'..'}", ELSEWHERE },
		{ "simple", "{'v':'me'}", ELSEWHERE },
		{ "simple", "{'v':'me;'}", ELSEWHERE },
		{ "label", "{'v':'.'}", ELSEWHERE },
		{ "simple", "{'v':'../q'}", "v: must not contain \"/\"" },
		{ "simple", "{'v':[]}", "v: must not be empty" },
		{ "simple", "{}", "v: is required" },
		{ "simple", "{'v':[[1]]}", "v: can contain only strings, numbers and booleans" },
		{ "query", "{'n':{'admin':1}}", "n: must not be an object" },
		{ "query", "{'n':[1,2]}", "n: must not be an array" },
		{ "query", "{'form':{'key':1}}", TAKEN },
		{ "query", "{'form':{'N[]':1}}", TAKEN },
		{ "query", "{'csv':['a,b']}", "csv: cannot have \",\" within an item" },
		{ "query", "{'deep':{'a][b':1}}",
			"deep: cannot have brackets in the name of a member" },
		{ "query", "{'header_n':'a\\r\\nb: c'}",
			"header_n: must be one line of text, without blanks at its ends" },
		{ "query", "{'key':1,'a\\nb':1}",
			"key: is not an argument of this tool, arguments: is not an argument of this tool" },
		{ "form", "{'body':'a=1'}", "body: must be an object" },
	};

	rows_check(*state, rows, ARRAY_LEN(rows));
}

static void a_text_of_any_length_survives_its_quotes(void **state)
{
	char text[1100];

	for (size_t i = 0; i < sizeof(text); i++)
		text[i] = (char)(i * 7 % 40);
	for (size_t n = 0; n < sizeof(text); n++) {
		struct value v;
		struct err err;
		struct str s;

		str_init(&s, *state, 8 * sizeof(text));
		json_add_quoted(&s, (struct span){ text, n });
		assert_true(value_parse(*state, (struct span){ s.ptr, s.len }, &v, &err));
		assert_int_equal(v.n, n);
		assert_memory_equal(v.text, text, n);
	}
}

static void the_loader_refuses_an_argument_for_a_credential(void **state)
{
	char *text = toolkit_contract_text(*state, shop_contract(*state));
	char *name = strstr(text, "\"name\":\"csv\"");
	struct err err;

	assert_non_null(name);
	memcpy(name + strlen("\"name\":\""), (const char[]){ 'K', 'e', 'y' }, 3);
	assert_null(contract_load(*state, text, strlen(text), &err));
	assert_non_null(strstr(err.msg, "no credential"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(each_style_is_written_as_openapi_defines_it),
		WITH_ARENA(no_argument_leaves_its_place),
		WITH_ARENA(a_text_of_any_length_survives_its_quotes),
		WITH_ARENA(the_loader_refuses_an_argument_for_a_credential),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
