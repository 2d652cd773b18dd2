/* From the schemas of a document to the result for a body. */
#include "compiler/toolkit.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define REF(name) "{$ref: '#/components/schemas/" name "'}"
#define HEAD                                                                                       \
	"info: {title: T, version: '1'}\nx-wso2-basePath: /t\nx-wso2-disable-security: true\n"     \
	"x-wso2-production-endpoints: {urls: ['http://b']}\n"

static struct arena *a;
static struct toolkit_diagnostics diagnostics;
static const struct contract *contract;

static const char *text_compile(const char *text)
{
	const struct toolkit_document d = { .name = "a.yaml", .text = text, .n = strlen(text) };
	struct toolkit_inputs in = { .documents = &d, .n_documents = 1 };

	in.settings = toolkit_settings_default();
	in.settings.validate_requests = true;
	diagnostics = (struct toolkit_diagnostics){ 0 };
	contract = toolkit_compile(a, &in, &diagnostics);
	if (contract)
		contract = a_contract(a, toolkit_contract_text(a, contract));
	return contract ? toolkit_contract_text(a, contract) : NULL;
}

/* The body has the schema Root. The components begin in line 8. */
static const char *document(const char *version, const char *schemas)
{
	return arena_printf(a,
		"openapi: %s\n" HEAD
		"paths: {/x: {post: {requestBody: {content: {application/json: "
		"{schema: " REF("Root") "}}}}}}\ncomponents: {schemas: {\n%s}}",
		version, schemas);
}

static const char *first_diagnostic(void)
{
	return diagnostics.list.n > 0 ? toolkit_diagnostic_text(a, diagnostics.list.at[0]) : "";
}

static void given(const char *version, const char *schemas)
{
	if (!text_compile(document(version, schemas)))
		fail_msg("%s", first_diagnostic());
}

static const char *quoted(const char *text)
{
	char *copy = arena_dup(a, text);

	for (char *c = copy; (c = strchr(c, '\''));)
		*c = '"';
	return copy;
}

static struct body_result result(const char *body, enum validation_level level, bool is_response)
{
	const size_t i = contract->apis->paths->operations->request->types->schema;

	return body_validate(a,
		&(struct body_check){ .schema = contract->schemas[i].compiled,
			.format = MEDIA_JSON,
			.level = level,
			.is_response = is_response },
		span_of(quoted(body)));
}

static void expect(const char *body, const char *violations)
{
	const struct body_result r = result(body, VALIDATION_ENFORCE, false);

	assert_string_equal(violations_text(a, &r.violations), quoted(violations));
	assert_int_equal(r.refusal != REFUSAL_NONE, *violations != '\0');
}

static bool is_only_reported(const char *body)
{
	const struct body_result r = result(body, VALIDATION_COMPATIBLE, false);

	return !r.refusal && r.violations.n > 0;
}

static void each_version_has_its_own_keywords(void **state UNUSED)
{
	given("3.0.3", "Root: {items: {$ref: '#/components/schemas/N', maximum: 0}},"
		       "N: {type: number, nullable: true, minimum: 1, exclusiveMinimum: true}");
	expect("[null,2,1,0]", "/2: must be greater than 1, /3: must be greater than 1");
	given("3.1.0",
		"Root: {prefixItems: [" REF("No") "], items: {const: 1, enum: [1, 2]}}, No: false");
	expect("[0,1,2]", "/0: is not allowed, /2: must be 1");
	given("3.1.0",
		"Root: {dependentRequired: {a: [b]}, dependentSchemas: {a: {required: [c]}}}");
	expect("{'a':1}", "/c: is required, /b: is required together with 'a'");
}

static void keywords_beside_a_reference_count_in_3_1(void **state UNUSED)
{
	given("3.1.0",
		"Root: {$ref: '#/components/schemas/Base', required: [id]}, Base: {type: object}");
	expect("{}", "/id: is required");
	assert_true(is_only_reported("{}"));
	assert_false(is_only_reported("[]"));
}

static void numbers_of_a_document_keep_their_digits(void **state UNUSED)
{
	given("3.1.0", "Root: {prefixItems: [{maximum: 18446744073709551615},"
		       "{minimum: 0.10000000000000000001}, {enum: [[9007199254740993]]}]}");
	expect("[18446744073709551615,0.10000000000000000001,[9007199254740993]]", "");
	expect("[18446744073709551616,0.1,[9007199254740992]]",
		"/0: must be at most 18446744073709551615, /1: must be at least 0.10000000000000000001, "
		"/2: must be [9007199254740993]");
}

static void references_follow_ids_and_anchors(void **state UNUSED)
{
	given("3.1.0",
		"Other: {$anchor: n, const: 0},"
		"Root: {prefixItems: [{$ref: '#n'}, {$ref: 'https://x.example/a/b'}], $defs: {n: {$anchor: n, const: 1}}},"
		"B: {$id: 'https://x.example/a/b', $ref: '../c#/$defs/two'},"
		"C: {$id: 'https://x.example/c', $defs: {two: {$ref: '#/$defs/2'}, '2': {const: 2}}}");
	expect("[0,0]", "/0: must be 1, /1: must be 2");
	assert_string_equal(first_diagnostic(), "");
	given("3.1.0", "Root: {items: {$ref: '#/$defs/own'}, $defs: {own: false}}");
	expect("[0]", "/0: is not allowed");
	given("3.1.0",
		"Root: {$id: names, $ref: list, $defs: {t: {$dynamicAnchor: T, type: string}}},"
		"List: {$id: list, items: {$dynamicRef: '#T'}, $defs: {t: {$dynamicAnchor: T}}}");
	expect("['a',1]", "/1: must be a string");
}

static void read_only_holds_through_any_composition(void **state UNUSED)
{
	static const char *const roots[] = {
		"{allOf: [" REF("Stored") ", {required: [id]}]}",
		"{required: [id], properties: {id: {description: d, allOf: [" REF("Id") "]}}}",
		"{required: [id], properties: {id: {anyOf: [" REF("Id") ", {type: 'null'}]}}}",
		"{required: [id], anyOf: [" REF("Stored") ", {properties: {id: " REF("Id") "}}]}",
		"{allOf: [" REF("Stored") "], oneOf: [{required: [id]}, {required: [other]}]}",
	};

	for (size_t i = 0; i < ARRAY_LEN(roots); i++) {
		given("3.1.0", arena_printf(a,
				       "Root: %s, Id: {readOnly: true},"
				       "Stored: {properties: {id: " REF("Id") "}}",
				       roots[i]));
		expect("{}", "");
		expect("{'other':1}", "");
		assert_true(is_only_reported("{'id':1}"));
		assert_true(result("{}", VALIDATION_COMPATIBLE, true).refusal);
	}
	given("3.0.3",
		"Root: {allOf: [{properties: {a: {items: {properties: {id: {readOnly: true}}}}}},"
		"{properties: {a: {items: {required: [id]}}, b: {required: [id]}}}]}");
	expect("{'a':[{},{'id':1}],'b':{}}",
		"/a/1/id: is read-only: leave it out, /b/id: is required");
	given("3.0.3", "Root: {properties: {id: {readOnly: true}}, not: {required: [id]}}");
	expect("{}", "");
	given("3.0.3",
		"Root: {allOf: [{properties: {pin: {writeOnly: true}}}, {required: [pin]}]}");
	expect("{}", "/pin: is required");
	assert_false(result("{}", VALIDATION_ENFORCE, true).refusal);
	assert_true(result("{'pin':1}", VALIDATION_ENFORCE, true).refusal);
}

static void a_discriminator_selects_the_alternative(void **state UNUSED)
{
	given("3.0.3",
		"Root: {oneOf: [" REF("Cat") "," REF("Dog") "," REF(
			"Eel") "],"
			       "discriminator: {propertyName: kind, mapping: {dog: Dog}}},"
			       "Cat: {properties: {lives: {type: integer}}}, Dog: {},"
			       "Eel: {required: [volts], properties: {kind: {enum: [eel]}}}");
	expect("{'kind':'Cat','lives':9}", "");
	expect("{'kind':'Cat','lives':'many'}", "/lives: must be an integer");
	expect("{'kind':'eel'}", "/volts: is required");
	expect("{'kind':'ant'}", "/kind: must be 'Cat' or 'dog' or 'eel'");
	expect("{}", "");
	assert_true(is_only_reported("{'kind':'Cat','lives':'many'}"));
	assert_int_equal(result("{'kind':'dog'}", VALIDATION_COMPATIBLE, false).violations.n, 0);
	/* Nothing selects the second alternative, so both are tried. */
	given("3.0.3",
		"Root: {oneOf: [" REF("A") ", {required: [b]}], discriminator: {propertyName: k}},"
					   "A: {required: [a]}");
	expect("{'k':'x','b':1}", "");
}

/* clang-format off */
static void a_value_names_each_alternative_that_allows_it(void **state UNUSED)
{
	given("3.1.0",
		"Root: {oneOf: [" REF("Easy") "," REF("Item") "], discriminator: {propertyName: type}},"
		"Item: {type: object, oneOf: [" REF("Input") "," REF("Call") "], discriminator: {propertyName: type}},"
		"Easy: {required: [text], properties: {type: {enum: [message]}}},"
		"Input: {required: [parts], properties: {type: {const: message}}},"
		"Call: {required: [type, name], properties: {type: {enum: [call]}}}");
	expect("{'type':'message','text':1}", "");
	expect("{'type':'message','text':1,'parts':1}", "");
	expect("{'text':1,'parts':1}", "");
	expect("{'type':'call','name':1}", "");
	expect("{'type':'call','text':1}", "/name: is required");
	expect("{'type':'Item','text':1}", "/type: must be 'call' or 'message'");
}

static void an_enum_for_all_alternatives_does_not_name_them_all(void **state UNUSED)
{
	static const char *const components[] = {
		"Base: {properties: {kind: {enum: [Card, Cash]}}},"
		"Card: {allOf: [" REF("Base") ", {required: [digits]}]}, Cash: {allOf: [" REF("Base") "]}",
		"Base: {properties: {kind: {enum: [Card, Coin]}}},"
		"Card: {required: [digits], properties: {kind: {const: Card}}}, Cash: {allOf: [" REF("Base") "]}",
		"Card: {required: [digits], properties: {kind: {enum: [Card, Cash]}}},"
		"Cash: {properties: {kind: {enum: [Card, Cash]}}}",
	};

	for (size_t i = 0; i < ARRAY_LEN(components); i++) {
		given("3.1.0", arena_printf(a,
			"Root: {oneOf: [" REF("Card") "," REF("Cash") "], discriminator: {propertyName: kind}}, %s",
			components[i]));
		expect("{'kind':'Card','digits':1}", "");
		expect("{'kind':'Card'}", "/digits: is required");
	}
}

static void a_nested_union_keeps_its_other_discriminator(void **state UNUSED)
{
	given("3.1.0",
		"Root: {oneOf: [" REF("Message") "," REF("Root") "], discriminator: {propertyName: type}},"
		"Message: {oneOf: [" REF("User") "," REF("Tool") "], discriminator: {propertyName: role}},"
		"User: {required: [text], properties: {type: {const: message}}},"
		"Tool: {required: [name], properties: {type: {const: message}}}");
	expect("{'type':'message','role':'User','text':1}", "");
	expect("{'type':'message','role':'Tool','text':1}", "/name: is required");
}
/* clang-format on */

static void a_default_mapping_takes_other_values_and_none(void **state UNUSED)
{
	given("3.1.0",
		"Root: {oneOf: [" REF("Cat") "," REF(
			"Other") "],"
				 "discriminator: {propertyName: kind, defaultMapping: Other}},"
				 "Cat: {required: [lives]}, Other: {required: [legs]}");
	expect("{'kind':'Cat','legs':4}", "/lives: is required");
	expect("{'kind':'ant','legs':6}", "");
	expect("{'kind':'ant','lives':1}", "/legs: is required");
	expect("{'lives':1}", "/legs: is required");
}

static void a_discriminator_selects_a_schema_that_extends_its_own(void **state UNUSED)
{
	static const char *const alternatives[] = { "",
		"oneOf: [" REF("Cat") "," REF("Lion") "]," };

	for (size_t i = 0; i < ARRAY_LEN(alternatives); i++) {
		given("3.0.3",
			arena_printf(a,
				"Root: {%s required: [name], discriminator: {propertyName: kind}},"
				"Cat: {allOf: [" REF(
					"Root") ", {required: [lives]}]},"
						"Lion: {allOf: [" REF(
							"Cat") ", {required: [mane]}]}",
				alternatives[i]));
		expect("{'kind':'Cat','name':1,'lives':1}", "");
		expect("{'kind':'Lion'}",
			"/name: is required, /lives: is required, /mane: is required");
	}
	given("3.0.3",
		"Root: {discriminator: {propertyName: kind}}, Cat: {allOf: [" REF("Root") "]}");
	expect("{}", "/kind: is required");
	given("3.0.3", "Root: {discriminator: {propertyName: kind}}, Cat: {allOf: [" REF(
			       "Root") "], type: cat}");
	assert_non_null(strstr(first_diagnostic(), "warning: components.schemas.Cat.type: "));
}

static void an_error_names_the_line_and_the_value(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "type: String", "Root.type: is 'String', expected string, number, " },
		{ "maxLength: -1", "Root.maxLength: is -1, expected an integer of at least 0" },
		{ "multipleOf: 0", "Root.multipleOf: is 0, expected a number above 0" },
		{ "required: [1]", "Root.required: is [1], expected a list of names" },
		{ "pattern: '(a'",
			"Root.pattern: is not a valid regular expression: missing closing" },
		{ "patternProperties: {'[': {}}",
			"Root.patternProperties.[: is not a valid regular" },
		{ "allOf: []", "Root.allOf: is empty" },
		{ "not: {$ref: 'https://x.example/a'}",
			"Root.not.$ref: 'https://x.example/a' does not" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *text;

		assert_null(text_compile(
			document("3.1.0", arena_printf(a, "Root: {\n%s}", cases[i][0]))));
		text = toolkit_diagnostic_text(a, diagnostics.list.at[diagnostics.list.n - 1]);
		if (!str_starts(text, arena_printf(a, "a.yaml:9: components.schemas.%s",
					      quoted(cases[i][1]))))
			fail_msg("%s", text);
	}
	assert_null(text_compile(document("3.1.0", "Root: {anyOf: [" REF("Root") "]}")));
	assert_true(str_starts(
		first_diagnostic(), "a.yaml:8: components.schemas.Root: refers to itself"));
}

static void a_schema_is_in_the_contract_once_in_any_order_of_the_document(void **state UNUSED)
{
	const char *texts[2];

	for (int k = 0; k < 2; k++) {
		struct str paths, schemas;

		str_init(&paths, a, 1 << 20);
		str_init(&schemas, a, 1 << 20);
		for (int n = 0; n < 50; n++) {
			const int i = k ? 49 - n : n;

			str_addf(&paths,
				"/p%d: {post: {requestBody: {content: {application/json: {schema: "
				"{items: " REF("S%d") "}}}}}},",
				i, i / 2);
			str_addf(&schemas,
				"S%d: {properties: {%c: " REF("S%d") ", %c: " REF("S%d") "}},", i,
				'a' + k, (i + 1 + k) % 50, 'b' - k, (i + 2 - k) % 50);
		}
		texts[k] = text_compile(arena_printf(a,
			"openapi: 3.0.3\n" HEAD "paths: {%s}\ncomponents: {schemas: {%s}}",
			paths.ptr, schemas.ptr));
		assert_non_null(texts[k]);
		assert_int_equal(contract->n_schemas, 50 + 25);
	}
	assert_string_equal(texts[0], texts[1]);
}

static void json_has_the_same_limit_of_values_as_yaml(void **state UNUSED)
{
	struct str s;

	str_init(&s, a, 1 << 22);
	str_add(&s, "{\"a\":\"\\ud83d\\ude00\",\"b\":[0");
	for (int i = 0; i < 750000; i++)
		str_addn(&s, ",0", 2);
	str_add(&s, "]}");
	assert_null(text_compile(s.ptr));
	assert_non_null(strstr(first_diagnostic(), "more than 750,000 values"));
}

/* Item i of the list is `before`, i and `after`. */
static const char *large_compile(const char *keyword, const char *before, const char *after, int n)
{
	struct str s;

	str_init(&s, a, 1 << 22);
	str_addf(&s, "Root: {%s: {", keyword);
	for (int i = 0; i < n; i++)
		str_addf(&s, "%s%d%s,", before, i, after);
	str_add(&s, "}}");
	return text_compile(document("3.1.0", s.ptr));
}

static void schemas_that_need_too_much_time_or_memory_are_refused(void **state UNUSED)
{
	assert_null(large_compile("properties", "p", ": true", 50001));
	assert_non_null(strstr(first_diagnostic(), "Root.properties: has more than 50000 entries"));
	assert_null(large_compile("patternProperties", "'(\\S|", "){1,200}': true", 2000));
	assert_non_null(strstr(first_diagnostic(), "need more than 32 MiB"));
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
		cmocka_unit_test(each_version_has_its_own_keywords),
		cmocka_unit_test(keywords_beside_a_reference_count_in_3_1),
		cmocka_unit_test(numbers_of_a_document_keep_their_digits),
		cmocka_unit_test(references_follow_ids_and_anchors),
		cmocka_unit_test(read_only_holds_through_any_composition),
		cmocka_unit_test(a_discriminator_selects_the_alternative),
		cmocka_unit_test(a_discriminator_selects_a_schema_that_extends_its_own),
		cmocka_unit_test(a_value_names_each_alternative_that_allows_it),
		cmocka_unit_test(an_enum_for_all_alternatives_does_not_name_them_all),
		cmocka_unit_test(a_nested_union_keeps_its_other_discriminator),
		cmocka_unit_test(a_default_mapping_takes_other_values_and_none),
		cmocka_unit_test(an_error_names_the_line_and_the_value),
		cmocka_unit_test(a_schema_is_in_the_contract_once_in_any_order_of_the_document),
		cmocka_unit_test(json_has_the_same_limit_of_values_as_yaml),
		cmocka_unit_test(schemas_that_need_too_much_time_or_memory_are_refused),
	};

	return cmocka_run_group_tests(tests, start, stop);
}
