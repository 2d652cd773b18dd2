#include "compiler/bundle.h"
#include "compiler/merge/configmap.h"
#include "compiler/merge/merge.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

// NOLINTBEGIN(bugprone-suspicious-missing-comma): documents are joined from literals

#define HEAD "openapi: 3.1.0\ninfo: {title: T, version: 1.10}\nx-wso2-basePath: /t\n"
#define OPEN HEAD "x-wso2-production-endpoints: 'http://b'\nx-wso2-disable-security: true\n"
#define POST(schema) "{post: {requestBody: {content: {application/json: {schema: " schema "}}}}}"

static struct arena *a;
static struct toolkit_document whole;
static struct err err;

/* Keys and texts in turn, then NULL. */
static bool merge(const char *const *entries)
{
	struct json *configmap = json_object(a);

	for (; *entries; entries += 2)
		json_set_str(a, json_sub(a, configmap, "data"), entries[0], entries[1]);
	return configmap_merge(a, configmap, "", &whole, &err);
}

#define MERGE(...) merge((const char *const[]){ __VA_ARGS__, NULL })

static const char *bundle_of(const struct toolkit_document *d)
{
	const char *text =
		bundle_text(a, &(struct toolkit_inputs){ .documents = d, .n_documents = 1 }, &err);

	if (!text)
		fail_msg("%s", err.msg);
	return text;
}

static void whole_is(const char *text)
{
	const struct toolkit_document one = { .name = "one", .text = text, .n = strlen(text) };

	assert_string_equal(bundle_of(&whole), bundle_of(&one));
}

static const char *first_diagnostic(void)
{
	struct toolkit_inputs in = {
		.documents = &whole, .n_documents = 1, .settings = toolkit_settings_default()
	};
	struct toolkit_diagnostics list = { 0 };

	in.settings.validate_requests = true;
	return toolkit_compile(a, &in, &list) ? "" : toolkit_diagnostic_text(a, list.list.at[0]);
}

static void schemas_become_components_and_the_rest_is_copied(void **state UNUSED)
{
	assert_true(MERGE("README.md", "a: b: c", "api.yaml",
		HEAD
		"paths: {/a: {$ref: paths/a.yaml}, /b: {get: {$ref: 'all.yaml#/get', operationId: b}}}",
		"paths_a.yaml", POST("{$ref: '../all.yaml#/Tree'}"), "all.yaml",
		"get: {operationId: a, parameters: [{$ref: 'api.yaml#/components/parameters/P'}]}\n"
		"Tree: {items: {$ref: '#/Tree'}, maximum: 1.10, const: {$ref: all.yaml}}"));
	whole_is(HEAD
		"paths: {/a: {post: {requestBody: {content: {application/json: {schema: {$ref: '#/components/schemas/Tree'}}}}}}, "
		"/b: {get: {operationId: b, parameters: [{$ref: '#/components/parameters/P'}]}}}\n"
		"components: {schemas: {Tree: {items: {$ref: '#/components/schemas/Tree'}, "
		"maximum: 1.10, const: {$ref: all.yaml}}}}");
	whole_is(document_text(a, &whole, &err));
}

static void components_keep_the_names_that_the_root_gives_them(void **state UNUSED)
{
	assert_true(MERGE("api.yaml",
		"swagger: '2.0'\npaths: {/a: {get: {responses: {default: {schema: {$ref: s/pet.yaml}}}}}}\n"
		"definitions: {$ref: s/index.yaml}",
		"index.yaml", "Pet: {$ref: pet.yaml}\ncat: {type: string}", "pet.yaml",
		"oneOf: [{$ref: cat.yaml}]\ndiscriminator: {mapping: {c: ./cat.yaml, d: Pet}}",
		"cat.yaml", "type: object"));
	whole_is(
		"swagger: '2.0'\npaths: {/a: {get: {responses: {default: {schema: {$ref: '#/definitions/Pet'}}}}}}\n"
		"definitions: {cat: {type: string}, cat_2: {type: object}, Pet: {oneOf: [{$ref: '#/definitions/cat_2'}], "
		"discriminator: {mapping: {c: '#/definitions/cat_2', d: Pet}}}}");
}

static void an_error_names_the_file_and_line_of_its_author(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "A: {type: string}", "" },
		{ "A: {$id: 'https://shop.example/a', items: {$ref: '#/A/$defs/b'}, $defs: {b: {}}}",
			"" },
		{ "A: {$id: 'https://shop.example/a', items: {$ref: '#/$defs/b'}, $defs: {b: {}}}",
			"" },
		{ "\nA:\n  type: text", "s.yaml:3: components.schemas.A.type: " },
		{ "A: [\n\n}", "s.yaml:3: " },
		{ "B: {}", "api.yaml:6: s.yaml#/A: the file has no such value" },
		{ "A:\n  not: {$ref: none.yaml}",
			"s.yaml:2: warning: none.yaml: there is no such file" },
		{ "A: {$ref: 'https://schemas.example/s.yaml'}",
			"s.yaml:1: warning: https://schemas.example/s.yaml: a URL is never fetched" },
		{ "A: {allOf: [{$ref: x/s.yaml}]}",
			"s.yaml:1: x/s.yaml: entry \"s.yaml\" would be both s.yaml and x/s.yaml" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *text;

		assert_true(MERGE("api.yaml", OPEN "paths: {/a: " POST("{$ref: 's.yaml#/A'}") "}",
			"s.yaml", cases[i][0]));
		text = first_diagnostic();
		if (!str_starts(text, cases[i][1]) || !*text != !*cases[i][1])
			fail_msg("%s: %s", cases[i][0], text);
	}
}

static void references_that_never_end_or_multiply_are_refused(void **state UNUSED)
{
	struct str s;

	assert_true(
		MERGE("api.yaml", OPEN "paths: {/a: {$ref: a.yaml}}", "a.yaml", "$ref: a.yaml"));
	assert_non_null(strstr(first_diagnostic(), "a.yaml:1: references lead in a circle"));
	str_init(&s, a, 10000);
	for (int i = 0; i < 40; i++)
		str_addf(&s, "n%d: [{$ref: '#/n%d'}, {$ref: '#/n%d'}, %0100d_]\n", i, i + 1, i + 1,
			0);
	assert_true(MERGE("api.yaml", OPEN "x-all: {$ref: 'a.yaml#/n0'}", "a.yaml", s.ptr));
	assert_non_null(strstr(first_diagnostic(), "more than 10 MB or 750,000 values"));
}

static void the_root_has_a_version_and_paths_and_is_no_part(void **state UNUSED)
{
	assert_true(MERGE("a.yaml", HEAD "paths: {}", "b.yaml", HEAD "paths: {/b: {}}"));
	assert_string_equal(whole.name, "b.yaml");
	assert_false(MERGE("a.yaml", HEAD "paths: {/a: {}}", "b.yaml", HEAD "paths: {/b: {}}"));
	assert_int_equal(err.code, ERR_CONFLICT);
	assert_true(MERGE("a.yaml", HEAD "paths: {/a: {}}", "b.yaml",
		HEAD "paths: {/b: {$ref: 'a.yaml#/paths/~1a'}}"));
	assert_string_equal(whole.name, "b.yaml");
	assert_false(MERGE("a.yaml", "A: {}", "b.yaml", HEAD "paths: }"));
	assert_true(str_starts(err.msg, "entry \"b.yaml\", line 4"));
}

static void paths_are_resolved_as_text(void **state UNUSED)
{
	assert_string_equal(path_resolve(a, "a/b/c.yaml", "./../d//e.yaml"), "a/d/e.yaml");
	assert_string_equal(path_resolve(a, "../c.yaml", "../e.yaml"), "../../e.yaml");
	assert_string_equal(path_resolve(a, "/a/c.yaml", "../e.yaml"), "/e.yaml");
	assert_string_equal(path_as_key(a, "../my schemas/a.yaml"), "up_my-schemas_a.yaml");
}

/* ---- split, then merge ---- */

enum {
	SCHEMAS = 6,
	FILES = 4,
};

static const char *const files[FILES] = { "one.yaml", "a/two.yaml", "a/b/three.yaml",
	"c/four.yaml" };
static const char *const to_top[FILES] = { "", "../", "../../", "./../" };
static uint64_t seed;

static size_t random_below(size_t n)
{
	seed = seed * 6364136223846793005 + 1442695040888963407;
	return (size_t)(seed >> 33) % n;
}

/* S0 refers to S1 and so on, and each to a random one. */
static void split_and_merge(void)
{
	const char *texts[FILES] = { "", "", "", "" };
	const char *components = "";
	size_t home[SCHEMAS];

	for (size_t i = 0; i < SCHEMAS; i++)
		home[i] = random_below(FILES);
	for (size_t i = 0; i < SCHEMAS; i++) {
		const size_t to[2] = { (i + 1) % SCHEMAS, random_below(SCHEMAS) };
		const char *refs[2];

		for (size_t k = 0; k < 2; k++)
			refs[k] = home[to[k]] == home[i] && random_below(2)
					  ? ""
					  : arena_printf(
						    a, "%s%s", to_top[home[i]], files[home[to[k]]]);
		texts[home[i]] = arena_printf(a,
			"%sS%zu: {items: {$ref: '%s#/S%zu'}, properties: {$ref: {$ref: '%s#/S%zu'}}}\n",
			texts[home[i]], i, refs[0], to[0], refs[1], to[1]);
		components = arena_printf(a,
			"%sS%zu: {items: {$ref: '#/components/schemas/S%zu'}, properties: {$ref: {$ref: '#/components/schemas/S%zu'}}},",
			components, i, to[0], to[1]);
	}
	assert_true(MERGE("api.yaml",
		arena_printf(a, HEAD "paths: {/a: " POST("{$ref: '%s#/S0'}") "}", files[home[0]]),
		"one.yaml", texts[0], "a_two.yaml", texts[1], "a_b_three.yaml", texts[2],
		"four.yaml", texts[3]));
	whole_is(arena_printf(a,
		HEAD "components: {schemas: {%s}}\npaths: {/a: " POST("{$ref: '%s'}") "}",
		components, "#/components/schemas/S0"));
}

static void any_split_of_the_schemas_gives_the_same_document(void **state UNUSED)
{
	for (uint64_t i = 0; i < 200; i++) {
		seed = i;
		split_and_merge();
	}
}

static void a_parent_brings_its_subtypes(void **state UNUSED)
{
	assert_true(MERGE("api.yaml", HEAD "paths: {/a: " POST("{$ref: 'pets.yaml#/Pet'}") "}",
		"pets.yaml",
		"Pet: {discriminator: {propertyName: type}}\nLion: {allOf: [$ref: '#/Cat']}\n"
		"Cat: {allOf: [$ref: '#/Pet']}\nBowl: {}"));
	assert_non_null(json_path(whole.root, "components", "schemas", "Lion", NULL));
	assert_int_equal(json_len(json_path(whole.root, "components", "schemas", NULL)), 3);
}

// NOLINTEND(bugprone-suspicious-missing-comma)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(schemas_become_components_and_the_rest_is_copied),
		cmocka_unit_test(components_keep_the_names_that_the_root_gives_them),
		cmocka_unit_test(an_error_names_the_file_and_line_of_its_author),
		cmocka_unit_test(references_that_never_end_or_multiply_are_refused),
		cmocka_unit_test(the_root_has_a_version_and_paths_and_is_no_part),
		cmocka_unit_test(a_parent_brings_its_subtypes),
		cmocka_unit_test(paths_are_resolved_as_text),
		cmocka_unit_test(any_split_of_the_schemas_gives_the_same_document),
	};
	AUTO(arena_auto) struct arena *own = a = arena_new();

	return cmocka_run_group_tests(tests, NULL, NULL);
}
