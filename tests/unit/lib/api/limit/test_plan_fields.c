/* The fields burst and countTogether of a plan. */
#include "lib/api/finding.h"
#include "lib/api/limit/ratelimiting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/unit.h"

#define PLAN "'type':'subscription','timeUnit':'month',"

/* Returns the first error, or "". */
static const char *decode(
	struct arena *a, const char *name, const char *spec, struct rate_limiting *ret)
{
	struct findings f;

	findings_init(&f, a);
	rate_limiting_decode(a,
		json_format(a,
			arena_printf(a,
				"{'metadata':{'name':'%s'},'spec':{'requestCount':{'limit':9},%s}}",
				name, spec)),
		ret, &f);
	return findings_fatal(&f) ? findings_fatal_text(&f) : "";
}

static void both_fields_reach_the_gateway_and_the_portal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct policies written = { 0 }, from_yaml, from_json;
	struct rate_limiting l;
	struct err err;

	assert_string_equal(
		decode(a, "pro",
			PLAN
			"'countTogether':true,'burst':{'limit':20,'timeUnit':'Min','unitTime':59}",
			&l),
		"");
	policies_put(a, &written, l.list, &l.policy);
	const char *yaml = policies_yaml(a, &written);

	assert_true(
		policies_read(a, yaml_parse(a, yaml, strlen(yaml), NULL, &err), &from_yaml, &err));
	assert_true(policies_read(a, policies_json(a, &from_yaml), &from_json, &err));
	assert_string_equal(
		json_text(a, policy_limit_json(a, policies_get(&from_json, l.list, "pro"))),
		"{\"count\":9,\"seconds\":2592000,\"months\":1,\"shared\":true,\"burst\":{\"count\":20,\"seconds\":3540}}");
}

static void each_mistake_is_named(void **state UNUSED)
{
	static const struct {
		const char *name, *spec, *error;
	} cases[] = {
		{ "pro", PLAN "'burst':{'limit':1,'timeUnit':'hour'}",
			"spec.burst.timeUnit: is \"hour\", expected sec or min" },
		{ "pro", PLAN "'burst':{'limit':1,'timeUnit':'s'}", "expected sec or min" },
		{ "pro", PLAN "'burst':{'limit':1,'timeUnit':'min','unitTime':60}",
			"use at most 59" },
		{ "pro", PLAN "'burst':{'limit':0,'timeUnit':'sec'}", "spec.burst.limit" },
		{ "pro", PLAN "'burst':{'timeUnit':'sec'}", "spec.burst.limit" },
		{ "pro", PLAN "'burst':{'limit':1}", "spec.burst.timeUnit" },
		{ "pro", PLAN "'burst':20", "spec.burst" },
		{ "pro", "'timeUnit':'day','burst':{'limit':1,'timeUnit':'sec'}",
			"spec.burst: needs type subscription" },
		{ "pro",
			"'type':'subscription','timeUnit':'min','unitTime':59,'countTogether':true",
			"but the period is 59 min" },
		{ "pro", "'type':'application','timeUnit':'day','countTogether':true",
			"needs type advance or subscription" },
		{ "default", PLAN "'countTogether':true", "is not allowed for \"default\"" },
		{ "unauthenticated", PLAN "'countTogether':true",
			"is not allowed for \"unauthenticated\"" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct rate_limiting l;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *error = decode(a, cases[i].name, cases[i].spec, &l);

		if (!strstr(error, cases[i].error))
			fail_msg("%s: \"%s\"", cases[i].spec, error);
	}
	assert_string_equal(
		decode(a, "pro",
			"'type':'subscription','timeUnit':'min','unitTime':60,'countTogether':true",
			&l),
		"");
	assert_string_equal(decode(a, "default", PLAN "'countTogether':false", &l), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(both_fields_reach_the_gateway_and_the_portal),
		cmocka_unit_test(each_mistake_is_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
