/* The pages of the reference that make golden-update writes from the tables of the code. */
#include <stdlib.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/help.h"
#include "gateway/core/contract/setting.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/conf/keys.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/golden.h"
#include "tests/support/unit.h"

/* The text before the first section is written by hand. */
static struct str page_begin(struct arena *a, const char *path)
{
	const char *text = test_file(a, path, NULL);
	const char *section = strstr(text, "\n## ");
	struct str s;

	str_init(&s, a, JSON_MAX_TEXT);
	str_addn(&s, text, section ? (size_t)(section - text) : strlen(text));
	return s;
}

static const char *code_span(struct arena *a, const char *text)
{
	return text ? arena_printf(a, "`%s`", text) : "";
}

/* ---- configuration keys ---- */

static const char *key_values(struct arena *a, const struct conf_key *k)
{
	static const char *const values[CONF_IGNORED] = { [CONF_TEXT] = "text",
		[CONF_NAME] = "name",
		[CONF_IMAGE] = "image",
		[CONF_QUANTITY] = "quantity",
		[CONF_BOOL] = "boolean",
		[CONF_MODE] = "[a mode](configuration.md#operatormode)",
		[CONF_LEVEL] = "ERROR, WARN, INFO, DEBUG, TRACE",
		[CONF_HOST] = "host",
		[CONF_TRANSPORT] = "http, https",
		[CONF_BUILDER] = "[a builder](../registries.md#builds)",
		[CONF_READ] = "text" };

	if (k->type == CONF_INT)
		return arena_printf(a, "%lld to %lld", (long long)k->min, (long long)k->max);
	return values[k->type];
}

/* NULL: the key has no value of its own there. */
static const char *key_value(struct arena *a, const struct conf_key *k, const struct conf *c)
{
	const void *member = (const char *)c + k->offset;

	if (k->type == CONF_READ || k->type == CONF_BUILDER)
		return NULL;
	if (k->type == CONF_BOOL)
		return *(const bool *)member ? "true" : "false";
	if (k->type == CONF_MODE)
		return operator_mode_name(c->mode);
	if (k->type != CONF_INT)
		return *(const char *const *)member;
	if (*(const int64_t *)member < k->min)
		return NULL;
	return arena_printf(a, "%lld", (long long)*(const int64_t *)member);
}

static const struct json *shipped_data(struct arena *a, const char *object)
{
	const char *file = test_file(a, "deploy/controller-configs/controller_conf.yaml", NULL);
	const char *text = strstr(file, arena_printf(a, "\nmetadata:\n  name: %s\n", object));
	const char *end = text ? strstr(text, "\n---") : NULL;
	struct err err;

	return end ? json_get(yaml_parse(a, text, (size_t)(end - text), NULL, &err), "data") : NULL;
}

/* Returns whether an earlier key supplies this key's value when it is unset. */
static bool key_is_inherited(const struct conf_key *k)
{
	return str_eq(k->key, "mgwMaxReplicas") || str_eq(k->key, "targetEndpointMaxReplicas");
}

static const char *key_default(struct arena *a, const struct conf_key *k, const struct conf *unset)
{
	const char *without = key_is_inherited(k) ? NULL : key_value(a, k, unset);
	const char *shipped = json_get_str(shipped_data(a, k->object), k->key);

	/* "<" marks a placeholder. */
	if (!shipped || str_eq(shipped, "default") || strchr(shipped, '<') ||
		str_eq(shipped, without))
		return code_span(a, without);
	return without ? arena_printf(a, "`%s`; unset: `%s`", shipped, without)
		       : code_span(a, shipped);
}

static const char *chart_value(struct arena *a, const char *object)
{
	if (str_eq(object, conf_object_name(CONF_CONTROLLER)))
		return "config";
	if (str_eq(object, conf_object_name(CONF_APIM)))
		return "gatewayConfig";
	return arena_printf(a, "configMaps.%s", object);
}

static void the_manual_has_each_configuration_key(void **state)
{
	static const char path[] = "docs/reference/keys.md";
	struct arena *a = *state;
	struct str s = page_begin(a, path);
	const char *object = NULL;
	struct findings findings;
	struct conf unset;

	findings_init(&findings, a);
	conf_read(a, &(struct conf_input){ 0 }, &unset, &findings);
	for (const struct conf_key *k = conf_keys; k < conf_keys + conf_keys_n; k++) {
		if (k->type == CONF_IGNORED)
			continue;
		if (!str_eq(object, k->object))
			str_addf(&s,
				"\n## %s\n\nIn the chart: `%s`.\n\n"
				"| Key | Values | Default | Meaning |\n|---|---|---|---|\n",
				k->object, chart_value(a, k->object));
		object = k->object;
		str_addf(&s, "| `%s` | %s | %s | %s |\n", k->key, key_values(a, k),
			key_default(a, k, &unset), k->meaning);
	}
	golden_file(a, path, s.ptr);
}

/* ---- variables and commands ---- */

static void the_manual_has_each_variable_of_the_gateway(void **state)
{
	static const char path[] = "docs/reference/variables.md";
	struct str s = page_begin(*state, path);

	str_add(&s, "\n## All variables\n\n");
	str_add(&s, "| Variable | Values | Default | Meaning |\n|---|---|---|---|\n");
	for (size_t i = 0; i < setting_variables_n; i++) {
		const struct setting_variable *v = &setting_variables[i];

		assert_non_null(v->meaning);
		str_addf(&s, "| `%s` | %s | %s | %s |\n", v->variable, v->expected,
			code_span(*state, v->default_text), v->meaning);
	}
	golden_file(*state, path, s.ptr);
}

static char *help_text(struct arena *a, const struct command *c)
{
	char *help = NULL, *copy;
	size_t n;
	FILE *out = open_memstream(&help, &n);

	assert_non_null(out);
	help_print(c, out);
	assert_int_equal(fclose(out), 0);
	copy = arena_dupn(a, help, n);
	free(help);
	return copy;
}

/* Returns whether a line of a help text describes a flag that three or more commands have. */
static bool flag_is_common(const char *all_help, const char *line)
{
	int uses = 0;

	if (line[0] != ' ' || line[strspn(line, " ")] != '-' || strstr(line, "see above"))
		return false;
	for (const char *at = all_help; (at = strstr(at, line)); at++)
		uses++;
	return uses >= 3;
}

/* Adds a command's section, which only names the common flags. Their lines go to `common`. */
static void command_add(
	struct str *s, struct str *common, const struct command *c, const char *all_help)
{
	char *rest = help_text(s->arena, c);
	const char *names = "";

	str_addf(s, "\n## apictl %s%s%s\n\n```text\n", c->verb, c->noun ? " " : "",
		c->noun ? c->noun : "");
	for (const char *line; (line = strsep(&rest, "\n")) && rest;) {
		const char *flag = strstr(line, "--");

		if (!flag || !flag_is_common(all_help, line)) {
			str_addf(s, "%s\n", line);
			continue;
		}
		names = arena_printf(s->arena, "%s %.*s", names, (int)strcspn(flag, "= "), flag);
		if (!strstr(common->ptr, line))
			str_addf(common, "%s\n", line);
	}
	str_addf(s, "  common flags:%s\n```\n", names);
}

static void the_manual_has_each_command(void **state)
{
	static const char path[] = "docs/reference/commands.md";
	struct str s = page_begin(*state, path);
	struct str all_help, common;

	str_init(&all_help, *state, JSON_MAX_TEXT);
	for (size_t i = 0; i < commands_n; i++)
		str_add(&all_help, help_text(*state, &commands[i]));
	str_init(&common, *state, JSON_MAX_TEXT);
	str_add(&common, "\n## Common flags\n\n```text\n");
	for (size_t i = 0; i < commands_n; i++)
		command_add(&s, &common, &commands[i], all_help.ptr);
	str_addf(&s, "%s```\n", common.ptr);
	golden_file(*state, path, s.ptr);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(the_manual_has_each_configuration_key),
		WITH_ARENA(the_manual_has_each_variable_of_the_gateway),
		WITH_ARENA(the_manual_has_each_command),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
