/* The comparison of schemas that refer to each other, and its limits. */
#include "compiler/diff/diff.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/unit.h"

#define REF "{$ref: '#/components/schemas/@'}"
#define ROOT "{$ref: '#/components/schemas/Root'}"

enum {
	ENOUGH_BYTES = 64 * 1024 * 1024,
};

struct graph {
	const char *links; /* members of each schema; the first @ is the next schema, and others are
			      random */
	unsigned int n;
	unsigned int seed;
};

/* Returns a document in which only the schema with the number `changed` lacks a pattern. */
static struct toolkit_document document_make(struct arena *a, struct graph g, unsigned int changed)
{
	struct str s;

	str_init(&s, a, ENOUGH_BYTES);
	str_add(&s,
		"openapi: 3.1.0\ninfo: {title: t, version: v1}\nservers: [url: 'http://t/t']\n"
		"paths: {/a: {get: {responses: {200: {content: {application/json: {schema: {$ref: '#/components/schemas/S0'}}}}}}}}\n"
		"components:\n schemas:\n");
	for (unsigned int i = 0; i < g.n; i++) {
		unsigned int target = i + 1;

		str_addf(&s, "  S%u: {%s", i, i == changed ? "" : "pattern: a, ");
		for (const char *c = g.links; *c && i + 1 < g.n; c++) {
			if (*c != '@') {
				str_addc(&s, *c);
				continue;
			}
			str_addf(&s, "S%u", target);
			target = (unsigned int)rand_r(&g.seed) % g.n;
		}
		str_add(&s, "}\n");
	}
	return (struct toolkit_document){ .name = "doc", .text = s.ptr, .n = s.len };
}

/* Asserts that the change has one finding with that code, or none if the code is NULL. */
static void change_gives(struct graph g, unsigned int changed, size_t max_bytes, const char *code)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_document old = document_make(a, g, g.n),
				      fresh = document_make(a, g, changed);
	struct toolkit_diagnostics found = { 0 };

	toolkit_diff_release(a, &(struct toolkit_inputs){ .documents = &old, .n_documents = 1 },
		&(struct toolkit_inputs){ .documents = &fresh, .n_documents = 1 }, max_bytes,
		&found);
	assert_int_equal(found.list.n, code != NULL);
	vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
		assert_string_equal(d->code, code);
}

static void a_change_of_any_schema_in_a_graph_is_found(void **state UNUSED)
{
	for (unsigned int seed = 0; seed <= 80; seed++)
		change_gives((struct graph){ "properties: {a: {items: " REF "}, b: " REF
					     "}, additionalProperties: " REF,
				     80, seed },
			seed, ENOUGH_BYTES, seed < 80 ? "ConstraintChanged" : NULL);
}

static void a_change_at_the_end_of_a_long_chain_is_found(void **state UNUSED)
{
	static const char *const links[] = { "properties: {next: " REF "}", "not: " REF,
		"items: {anyOf: [" REF ", {type: 'null'}]}" };

	for (size_t i = 0; i < ARRAY_LEN(links); i++)
		change_gives((struct graph){ links[i], .n = 1000 }, 999, ENOUGH_BYTES,
			"ConstraintChanged");
}

static void each_limit_is_reported(void **state UNUSED)
{
	change_gives(
		(struct graph){ "anyOf: [" REF "]", .n = 200 }, 199, ENOUGH_BYTES, "NotCompared");
	change_gives(
		(struct graph){ "allOf: [" REF "]", .n = 200 }, 199, ENOUGH_BYTES, "NotCompared");
	change_gives((struct graph){ "items: " REF, .n = 1000 }, 999, 100000, "NotCompared");
	/* A comparison that was cut short must not count as a difference. */
	change_gives((struct graph){ "not: " REF, .n = 1000 }, 1000, 100000, "NotCompared");
}

/* A schema with many members, each of which has a component. Every @ is the member's number. */
struct fan {
	const char *before;
	const char *member;
	const char *after;
	const char *component;
};

static void numbered_add(struct str *s, const char *text, unsigned int i)
{
	for (const char *c = text; *c; c++)
		if (*c == '@')
			str_addf(s, "S%u", i);
		else
			str_addc(s, *c);
}

static struct toolkit_document fan_make(
	struct arena *a, struct fan fan, unsigned int n, const char *last)
{
	struct str s;

	str_init(&s, a, ENOUGH_BYTES);
	str_add(&s, "openapi: 3.1.0\ninfo: {title: t, version: v1}\nservers: [url: 'http://t/t']\n"
		    "paths: {/a: {put: {requestBody: {content: {application/json: {schema: " ROOT
		    "}}}}}}\n"
		    "components:\n schemas:\n  Root: ");
	str_add(&s, fan.before);
	for (unsigned int i = 0; i < n; i++)
		numbered_add(&s, fan.member, i);
	str_add(&s, fan.after);
	for (unsigned int i = 0; i < n; i++) {
		str_addf(&s, "\n  S%u: {%s", i, i + 1 == n ? last : "");
		numbered_add(&s, fan.component, i);
		str_addc(&s, '}');
	}
	return (struct toolkit_document){ .name = "doc", .text = s.ptr, .n = s.len };
}

static void a_budget_in_proportion_to_a_wide_schema_is_enough(void **state UNUSED)
{
	static const struct fan fans[] = {
		{ "{discriminator: {propertyName: k}, oneOf: [", REF ",", "]}", "type: object" },
		{ "{discriminator: {propertyName: k}, oneOf: [", REF ",", "]}",
			"allOf: [" ROOT "]" },
		{ "{discriminator: {propertyName: k}, properties: {k: {enum: [", "@,", "]}}}",
			"allOf: [" ROOT ", {properties: {k: {enum: [@]}}}]" },
		{ "{oneOf: [", REF ",", "]}", "required: [k], properties: {k: {const: @}}" },
		{ "{oneOf: [", REF ",", "]}", "properties: {@: {}}" },
		{ "{properties: {", "@: " REF ",", "}}", "type: string" },
	};
	const unsigned int n = 2000;
	const size_t bytes_per_member = 8192;

	for (size_t i = 0; i < ARRAY_LEN(fans); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_document old = fan_make(a, fans[i], n, "");
		const struct toolkit_document fresh = fan_make(a, fans[i], n, "pattern: a, ");
		struct toolkit_diagnostics found = { 0 };

		toolkit_diff_release(a, &(struct toolkit_inputs){ .documents = &old },
			&(struct toolkit_inputs){ .documents = &fresh }, n * bytes_per_member,
			&found);
		vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
			if (d->severity == TOOLKIT_ERROR && !str_eq(d->code, "ConstraintChanged"))
				fail_msg("schema %zu: %s", i, toolkit_diagnostic_text(a, d));
		assert_true(found.errors > 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_change_of_any_schema_in_a_graph_is_found),
		cmocka_unit_test(a_change_at_the_end_of_a_long_chain_is_found),
		cmocka_unit_test(each_limit_is_reported),
		cmocka_unit_test(a_budget_in_proportion_to_a_wide_schema_is_enough),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
