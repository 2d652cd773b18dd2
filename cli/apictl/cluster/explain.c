/* `apictl explain`: prints the settings that apply to a call, and their sources. */
#include "cli/manifests/explain.h"

#include <ctype.h>
#include <string.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/table.h"
#include "cli/apictl/cluster/explain_csv.h"
#include "cli/apictl/cluster/view.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/http/url.h"
#include "lib/json/json.h"

/* Parses the arguments [NAME] [METHOD PATH]. The path may be a whole URL. */
static bool call_parse(
	struct cli *cli, const struct args *args, struct explain_call *ret, struct err *err)
{
	const size_t n = args->names.n;
	/* METHOD and PATH come as a pair, so an odd number of arguments includes NAME. */
	const char *name = n % 2 == 1 ? args->names.at[0] : NULL;
	const char *target;
	struct url url;

	*ret = (struct explain_call){ .api = { KIND_API, cli->ns, name } };
	if (args->output && !str_eq(args->output, "json") && !str_eq(args->output, "text"))
		return cli_misused(cli, err,
			"--output is \"%s\", expected text or json, or csv for a cluster",
			args->output);
	if (args->all_namespaces)
		return cli_misused(cli, err, "--all-namespaces needs --output=csv");
	if (n > 3 || (!name && args->files.n == 0))
		return cli_misused(cli, err, "expected NAME, or NAME METHOD PATH");
	if (n < 2)
		return true;
	char *method = arena_dup(cli->arena, args->names.at[n - 2]);

	for (char *c = method; *c; c++)
		*c = (char)toupper((unsigned char)*c);
	/* Any other word in lower case is probably the API's name. */
	ret->method = name || method_parse(method, strlen(method)) != METHOD_OTHER
			      ? method
			      : args->names.at[n - 2];
	target = args->names.at[n - 1];
	ret->target = target;
	if (url_parse(cli->arena, target, &url)) {
		ret->host = url.host;
		ret->target = url.query ? arena_printf(cli->arena, "%s?%s", url.path, url.query)
					: url.path;
	}
	return *ret->target == '/' ||
	       cli_misused(cli, err, "\"%s\" is not a path; write one such as /orders/v1/items",
		       target);
}

/* ---- printing ---- */

/* Adds a cell with its control characters replaced, so that a document cannot control the
 * terminal. */
static void cell_add(struct arena *a, struct table *t, const char *text)
{
	char *cell = arena_dup(a, text);

	for (char *c = cell; *c; c++)
		*c = iscntrl((unsigned char)*c) ? '?' : *c;
	table_add(a, t, cell);
}

static const struct {
	const char *title;
	const char *setting;
} columns[] = { { "SECURITY", "security" }, { "SCOPES", "scopes" }, { "CLAIMS", "claims" },
	{ "VALIDATION", "validation" }, { "LIMITS", "rateLimits" } };

static bool cells_are_equal(struct arena *a, const struct json *x, const struct json *y)
{
	for (size_t i = 0; i < ARRAY_LEN(columns); i++)
		if (!str_eq(explain_values(a, x, columns[i].setting, ""),
			    explain_values(a, y, columns[i].setting, "")))
			return false;
	return true;
}

/* A route needs only one row if no rule sets one of its methods apart. */
struct route_row {
	const struct json *first; /* of its operations */
	bool is_uniform;
};

/* Returns a struct route_row for each route, by its name. */
static struct map route_rows_find(struct arena *a, const struct json *operations)
{
	struct map rows = { 0 };

	json_foreach (op, operations) {
		const char *route = json_get_str(op, "route");

		if (!route)
			continue;
		struct route_row *row = map_get(&rows, span_of(route));

		if (!row) {
			row = arena_alloc(a, sizeof(*row));
			*row = (struct route_row){ op, .is_uniform = true };
			map_set(a, &rows, span_of(route), row);
		}
		row->is_uniform &= cells_are_equal(a, row->first, op);
	}
	return rows;
}

static void operations_print(struct cli *cli, const struct json *operations)
{
	struct table t = { .columns = 1 + ARRAY_LEN(columns) };
	struct arena *a = cli->arena;
	const struct map route_rows = route_rows_find(a, operations);

	table_add(a, &t, "CALL");
	for (size_t i = 0; i < ARRAY_LEN(columns); i++)
		table_add(a, &t, columns[i].title);
	json_foreach (op, operations) {
		const char *route = json_get_str(op, "route");
		const struct route_row *row = route ? map_get(&route_rows, span_of(route)) : NULL;

		if (row && row->is_uniform) {
			if (op != row->first)
				continue;
			cell_add(a, &t, arena_printf(a, "route %s", route));
		} else {
			cell_add(a, &t,
				arena_printf(a, "%s %s", json_get_str(op, "method"),
					json_get_str(op, "path")));
		}
		for (size_t i = 0; i < ARRAY_LEN(columns); i++)
			cell_add(a, &t, explain_values(a, op, columns[i].setting, "-"));
	}
	table_print(&t, cli->out);
}

/* Prints the gateway's own response to the call, if it has one, and then a row for each setting
 * with its name, value and source. */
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

/* Prints the result and the notes. After a failure, `result` is NULL: only the notes are printed,
 * and false is returned. */
static bool result_print(
	struct cli *cli, const struct args *args, struct json *result, struct json *notes)
{
	if (result && str_eq(args->output, "json")) {
		json_set(cli->arena, result, "notes", notes);
		cli_print(cli, "%s", json_pretty(cli->arena, result));
		return true;
	}
	if (result && args->names.n >= 2) /* METHOD and PATH were given */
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

bool explain_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct explain_call call;
	struct json *result;
	struct view v;

	if (str_eq(args->output, "csv"))
		return explain_csv_run(cli, args, err);
	if (!call_parse(cli, args, &call, err) || !view_open(cli, call.api.name, &v, err))
		return false;
	result = view_explain(&v, &call, err);
	return !v.has_failed && result_print(cli, args, result, v.notes);
}
