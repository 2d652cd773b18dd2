#include "laptop/check/explain.h"

#include <ctype.h>
#include <string.h>

#include "apictl/cli/commands.h"
#include "apictl/cli/table.h"
#include "apictl/cluster/freshness.h"
#include "apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* [NAME] [METHOD PATH]. The path may be a whole URL. */
static bool call_parse(
	struct cli *cli, const struct args *args, struct explain_call *ret, struct err *err)
{
	const size_t n = args->names.n;
	const char *name = n % 2 == 1 ? args->names.at[0] : NULL;
	const char *target;

	*ret = (struct explain_call){
		.api = { KIND_API, cli->ns,
			name && str_starts(name, "api/") ? name + strlen("api/") : name }
	};
	if (args->output && !str_eq(args->output, "json") && !str_eq(args->output, "text"))
		return cli_misused(
			cli, err, "--output is \"%s\", expected text or json", args->output);
	if (n > 3 || (!name && args->files.n == 0))
		return cli_misused(cli, err, "expected NAME, or NAME METHOD PATH");
	if (n < 2)
		return true;
	for (char *c = args->names.at[n - 2]; *c; c++)
		*c = (char)toupper((unsigned char)*c);
	ret->method = args->names.at[n - 2];
	target = args->names.at[n - 1];
	ret->target = *target != '/' && strstr(target, "://")
			      ? strchrnul(strstr(target, "://") + strlen("://"), '/')
			      : target;
	return *ret->target == '/' ||
	       cli_misused(cli, err, "\"%s\" is not a path; write one such as /orders/v1/items",
		       target);
}

/* ---- printing ---- */

/* Documents must not send control characters to a terminal. */
static void cell_add(struct arena *a, struct table *t, const char *text)
{
	char *cell = arena_dup(a, text);

	for (char *c = cell; *c; c++)
		*c = iscntrl((unsigned char)*c) ? '?' : *c;
	table_add(a, t, cell);
}

static const char *values_of(struct arena *a, const struct json *operation, const char *name)
{
	const char *text = NULL;

	json_foreach (line, json_get(operation, "settings"))
		if (str_eq(json_get_str(line, "name"), name))
			text = arena_printf(a, "%s%s%s", text ? text : "", text ? "; " : "",
				json_get_str(line, "value"));
		else if (str_eq(json_get_str(line, "name"), "hidden") && str_eq(name, "security"))
			return "hidden";
	return text ? text : "-";
}

static void operations_print(struct cli *cli, const struct json *operations)
{
	static const char *const columns[][2] = { { "SECURITY", "security" },
		{ "SCOPES", "scopes" }, { "CLAIMS", "claims" }, { "VALIDATION", "validation" },
		{ "LIMITS", "rateLimits" } };
	struct table t = { .columns = 1 + ARRAY_LEN(columns) };
	struct arena *a = cli->arena;

	table_add(a, &t, "CALL");
	for (size_t i = 0; i < ARRAY_LEN(columns); i++)
		table_add(a, &t, columns[i][0]);
	json_foreach (op, operations) {
		cell_add(a, &t,
			arena_printf(
				a, "%s %s", json_get_str(op, "method"), json_get_str(op, "path")));
		for (size_t i = 0; i < ARRAY_LEN(columns); i++)
			cell_add(a, &t, values_of(a, op, columns[i][1]));
	}
	table_print(&t, cli->out);
}

static void call_print(struct cli *cli, const struct json *result)
{
	const struct json *answer = json_get(result, "answer");
	struct table t = { .columns = 3 };

	if (json_get(answer, "status"))
		(void)fprintf(cli->out, "%d: ", (int)json_get_int(answer, "status", 0));
	if (answer)
		cli_print(cli, "%s", json_get_str(answer, "reason"));
	json_foreach (line, json_get(json_first(json_get(result, "operations")), "settings"))
		json_foreach (cell, line)
			cell_add(cli->arena, &t, json_str(cell));
	table_print(&t, cli->out);
}

static bool result_print(
	struct cli *cli, const struct args *args, struct json *result, struct json *notes)
{
	if (result && str_eq(args->output, "json")) {
		json_set(cli->arena, result, "notes", notes);
		cli_print(cli, "%s", json_pretty(cli->arena, result));
		return true;
	}
	if (result && args->names.n >= 2)
		call_print(cli, result);
	else if (result)
		operations_print(cli, json_get(result, "operations"));
	(void)fflush(cli->out);
	json_foreach (note, notes)
		(void)fprintf(stderr, "note: %s\n", json_str(note));
	return result != NULL;
}

bool explain_files_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct json *notes = json_array(cli->arena);
	struct explain_call call;

	return call_parse(cli, args, &call, err) &&
	       result_print(cli, args, explain_paths(cli->arena, &args->files, &call, notes, err),
		       notes);
}

/* ---- the cluster ---- */

struct view {
	struct cli *cli;
	const struct json *api;
	struct vec policies;
	struct json *notes;
	bool has_failed;
	struct err err;
};

/* No Secret is read. What the user may not read in other namespaces counts as missing. */
static const struct json *object_fetch(void *arg, struct ref ref)
{
	struct view *v = arg;
	struct cli *cli = v->cli;
	struct object o = { .ref = ref };

	if (ref.kind == KIND_API_POLICY)
		return collection_json(cli->arena, &v->policies);
	if (v->has_failed || str_eq(ref.name, ALL_NAMES) ||
		(ref.kind != KIND_CONFIG_MAP && !kind_is_ours(ref.kind)))
		return NULL;
	if (cli->kube.get(cli->kube.self, cli->arena, &o, 1, &v->err))
		return o.json;
	v->has_failed = v->err.code != ERR_DENIED || str_eq(ref.ns, cli->ns);
	if (!v->has_failed && str_eq(ref.name, "apim-config"))
		json_add_str(cli->arena, v->notes,
			"you may not read ConfigMap apim-config, so the cluster's switches for validation are not applied");
	return NULL;
}

static bool policies_fetch(struct view *v, struct err *err)
{
	bool is_known;

	if (!api_policies_list(v->cli, &v->policies, &is_known, err))
		return false;
	json_foreach (policy, json_path(v->api, "status", "policies", NULL))
		if (!is_known && json_get(policy, "changes") &&
			str_eq(json_get_str(policy, "mode"), "enforce"))
			return err_set(err, ERR_DENIED,
				"APIPolicy \"%s\" changes this API; ask an administrator for the right to list apipolicies.wso2.com",
				json_get_str(policy, "name"));
	return true;
}

static const char *system_namespace(const struct json *api)
{
	json_foreach (read, json_path(api, "status", "dependencies", NULL))
		if (str_eq(json_get_str(read, "name"), "controller-config") &&
			json_get_str(read, "namespace"))
			return json_get_str(read, "namespace");
	return CLUSTER_SYSTEM_NAMESPACE;
}

static bool api_is_served(const struct json *api, const struct freshness *f)
{
	return f->unseen.kind == KIND_NONE &&
	       json_get_int(json_get(api, "status"), "observedGeneration", 0) ==
		       meta_generation(api) &&
	       str_eq(json_get_str(api_condition(api, COND_READY), "status"), "True");
}

bool explain_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct arena *a = cli->arena;
	struct view v = { .cli = cli, .notes = json_array(a) };
	struct cluster c = { .arena = a, .fetch = object_fetch, .arg = &v };
	struct freshness fresh = { 0 };
	struct explain_call call;
	const char *revision;
	struct json *result;

	if (!call_parse(cli, args, &call, err) ||
		!publish_get_api(cli, call.api.name, &v.api, err) || !policies_fetch(&v, err) ||
		!freshness_check(cli, v.api, &fresh, err))
		return false;
	revision = json_str(json_path(v.api, "status", "revision", NULL));
	if (!api_is_served(v.api, &fresh))
		json_add_str(a, v.notes,
			arena_printf(a, "%s%s; see apictl status %s -n %s",
				revision
					? "this is not rolled out, and the pods may serve the older revision "
					: "no pod serves this yet",
				revision ? revision : "", call.api.name, cli->ns));
	c.system_ns = system_namespace(v.api);
	result = explain_cluster(&c, &call, v.notes, err);
	if (v.has_failed) {
		*err = v.err;
		return false;
	}
	if (result)
		json_set_bool(a, result, "served", api_is_served(v.api, &fresh));
	return result_print(cli, args, result, v.notes);
}
