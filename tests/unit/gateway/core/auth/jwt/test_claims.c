#include "gateway/core/auth/jwt/claims.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static struct token token_with(struct arena *a, const struct json *payload, const char *name)
{
	struct token t = token_empty();

	t.payload = payload;
	claims_select(
		a, &(struct contract){ .claims = { (const char *[]){ "other", name }, 2 } }, &t);
	return t;
}

static void a_claim_of_any_type_becomes_a_text(void **state)
{
	static const char *const cases[][3] = {
		{ "{'other':'x','c':'bob'}", "c", "bob" },
		{ "{'other':'c'}", "c", "" },
		{ "{'c':42}", "c", "42" },
		{ "{'c':false}", "c", "false" },
		{ "{'c':null}", "c", "" },
		{ "{'c':[]}", "c", "" },
		{ "{'c':['a','b',3]}", "c", "a,b,3" },
		{ "{'c':['a','x,admin']}", "c", "a,\"x,admin\"" },
		{ "{'c':{'d':1}}", "c", "{\"d\":1}" },
		{ "{'realm':{'roles':['a']}}", "realm.roles", "a" },
		{ "{'realm':'text'}", "realm.roles", "" },
		{ "{'https://shop.example/tenant':'t'}", "https://shop.example/tenant", "t" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct token t =
			token_with(*state, json_format(*state, cases[i][0]), cases[i][1]);

		assert_string_equal(claim_text(&t, cases[i][1]).at, cases[i][2]);
	}
}

static void a_claim_that_a_header_would_change_is_left_out(void **state)
{
	const char *const cases[][2] = { { "Zoë B", "Zoë B" }, { "a\r\nX: 1", "" }, { "a\n", "" },
		{ "a\t", "" }, { " a", "" }, { "a ", "" }, { "a\x7f", "" },
		{ arena_printf(*state, "%08001d", 1), "" } };
	const struct header_rules rules = { .from_claims = &(struct answer_header){ "X-C", "c" },
		.n_from_claims = 1 };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct token t =
			token_with(*state, json_format(*state, "{'c':%s}", cases[i][0]), "c");

		assert_string_equal(header_rules_claims(*state, &rules, &t)[0].at, cases[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_claim_of_any_type_becomes_a_text),
		WITH_ARENA(a_claim_that_a_header_would_change_is_left_out),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
