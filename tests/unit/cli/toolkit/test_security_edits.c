/* A new field of a Security needs a decision on whether its edits can lock out a caller. */
#include "cli/manifests/diff/security_edits.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static void fields_check(struct arena *a, const char *prefix, const struct json *schema)
{
	json_foreach (member, json_get(schema, "properties")) {
		const char *path = arena_printf(a, "%s%s", prefix, json_key(member));
		const struct json *items = json_get(member, "items");

		if (str_eq(path, "securityConfig"))
			fields_check(a, "", items);
		else if (json_get(items, "properties"))
			fields_check(a, arena_printf(a, "%s[].", path), items);
		else if (json_get(member, "properties"))
			fields_check(a, arena_printf(a, "%s.", path), member);
		else if (!security_edits_know_field(path))
			fail_msg("add %s to a table in cli/manifests/diff/security_edits.c", path);
	}
}

static void diff_knows_every_field_of_a_security(void **state)
{
	const char *text = test_file(*state, "deploy/crds/securities.yaml", NULL);
	struct err err;
	const struct json *crd = yaml_parse(*state, text, strlen(text), NULL, &err);
	const struct json *spec = json_path(json_first(json_path(crd, "spec", "versions", NULL)),
		"schema", "openAPIV3Schema", "properties", "spec", NULL);

	assert_non_null(json_get(spec, "properties"));
	fields_check(*state, "", spec);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(diff_knows_every_field_of_a_security),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
