#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static struct claim_rule rule_of(struct arena *a, const char *name, const char *values)
{
	struct err err;
	struct loader l = { .a = a, .tmp = a, .err = &err };
	struct claim_rule rule = { 0 };

	assert_true(form_read(&l, &claim_rule_form,
		json_format(a, "{'claim':%s,'values':%j}", name, json_format(a, values)), &rule));
	return rule;
}

static struct token token_with(struct arena *a, const char *payload, const char *name)
{
	char *text = arena_dup(a, payload);
	struct token t = token_empty();
	struct str values;
	struct err err;

	for (char *quote; (quote = strchr(text, '\''));)
		*quote = '"';
	t.payload = json_parse_exact(a, text, strlen(text), &err);
	assert_non_null(t.payload);
	str_init(&values, a, 4096);
	claim_values_add(&values, &t, "before");
	claim_values_add(&values, &t, name);
	claim_values_add(&values, &t, "after");
	t.values = (struct texts){ values.ptr, values.len };
	return t;
}

static void a_claim_matches_differs_or_cannot_be_read(void **state)
{
	static const struct {
		const char *payload, *name;
		enum claim_match expected;
	} cases[] = {
		{ "{'c':'a'}", "c", CLAIM_MATCHES },
		{ "{'c':['x',null,'a']}", "c", CLAIM_MATCHES },
		{ "{'c':true}", "c", CLAIM_MATCHES },
		{ "{'c':9007199254740993}", "c", CLAIM_MATCHES },
		{ "{'c':9007199254740992}", "c", CLAIM_DIFFERS },
		{ "{'c':'A'}", "c", CLAIM_DIFFERS },
		{ "{'c':'x,a'}", "c", CLAIM_DIFFERS },
		{ "{'c':'x a'}", "c", CLAIM_DIFFERS },
		{ "{'c':[]}", "c", CLAIM_DIFFERS },
		{ "{'c':null}", "c.d", CLAIM_DIFFERS },
		{ "{'before':'a','after':'a'}", "c", CLAIM_DIFFERS },
		{ "{'before':'c','after':'a'}", "c", CLAIM_DIFFERS },
		{ "{'c':{'d':'a'}}", "c.d", CLAIM_MATCHES },
		{ "{'c.d':'x','c':{'d':'a'}}", "c.d", CLAIM_DIFFERS },
		{ "{'https://x.example/c':{'d.e':['a']}}", "https://x.example/c.d.e",
			CLAIM_MATCHES },
		{ "{'c':{'x':1},'c.d':{'e':'a'}}", "c.d.e", CLAIM_MATCHES },
		{ "{'c':{'a':1}}", "c", CLAIM_UNREADABLE },
		{ "{'c':1.5}", "c", CLAIM_UNREADABLE },
		{ "{'c':['a',['x']]}", "c", CLAIM_UNREADABLE },
		{ "{'c':[{'d':'a'}]}", "c.d", CLAIM_UNREADABLE },
		{ "{'_claim_names':{'groups':'src1'}}", "groups", CLAIM_UNREADABLE },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct claim_rule rule =
			rule_of(*state, cases[i].name, "['a','true','9007199254740993']");
		const struct token t = token_with(*state, cases[i].payload, cases[i].name);

		if (claim_rule_match(&rule, &t) != cases[i].expected)
			fail_msg("%s in %s", cases[i].name, cases[i].payload);
	}
}

static void an_object_meets_a_rule_by_its_members_that_are_objects(void **state)
{
	static const struct {
		const char *payload;
		bool is_met;
	} cases[] = {
		{ "{'c':{'a':{'7':'shop.example'}}}", true },
		{ "{'c':{'x':1.5,'y':{},'a':{}}}", true },
		{ "{'c':{'x':{'a':{}}}}", false },
		{ "{'c':{'a':false,'x':{}}}", false },
		{ "{'c':{'a':true}}", false },
		{ "{'c':{'a':[]}}", false },
		{ "{'c':{'x':'a'}}", false },
		{ "{'c':[{'a':{}}]}", false },
		{ "{'c':{}}", false },
	};
	struct claim_rule rule = rule_of(*state, "c", "['a']");

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct token t = token_with(*state, cases[i].payload, "c");

		if (!claim_rules_find_unmet(&(struct claim_rules){ &rule, 1 }, &t) !=
			cases[i].is_met)
			fail_msg("%s", cases[i].payload);
		/* Deny lists and rate limits do not read the members. */
		assert_int_equal(claim_rule_match(&rule, &t), CLAIM_UNREADABLE);
		assert_null(claim_value_next(&t, "c", NULL));
		assert_true(claim_has(&t, "c", NULL));
	}
}

static void a_claim_that_was_not_selected_cannot_be_read(void **state)
{
	const struct claim_rule rule = rule_of(*state, "c", "['a']");
	const struct token t = token_with(*state, "{'c':'a'}", "other");

	assert_int_equal(claim_rule_match(&rule, &t), CLAIM_UNREADABLE);
}

static void fewer_values_and_more_claims_are_stricter(void **state)
{
	struct claim_rule narrow[] = { rule_of(*state, "c", "['a']"),
		rule_of(*state, "d", "['a']") };
	struct claim_rule wide = rule_of(*state, "c", "['b','a']");
	const struct claim_rules none = { 0 }, either = { &wide, 1 }, one = { narrow, 1 },
				 both = { narrow, 2 };
	const struct claim_rules *const rising[] = { &none, &either, &one, &both };

	for (size_t i = 0; i < ARRAY_LEN(rising); i++)
		for (size_t k = 0; k < ARRAY_LEN(rising); k++)
			assert_int_equal(claim_rules_imply(rising[i], rising[k]), i >= k);
}

static void a_long_claim_leaves_room_for_the_expected_value(void **state)
{
	const struct claim_rule rule = rule_of(*state, "c", "['a']");
	const struct token t = token_with(*state, arena_printf(*state, "{'c':'%01000d'}", 1), "c");
	const char *text = claim_rule_explain(*state, &rule, &t);

	assert_true(strlen(text) < 256 && str_ends(text, "000..., expected \"a\""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_claim_matches_differs_or_cannot_be_read),
		WITH_ARENA(an_object_meets_a_rule_by_its_members_that_are_objects),
		WITH_ARENA(a_claim_that_was_not_selected_cannot_be_read),
		WITH_ARENA(fewer_values_and_more_claims_are_stricter),
		WITH_ARENA(a_long_claim_leaves_room_for_the_expected_value),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
