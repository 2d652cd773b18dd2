/* `apictl usage`: prints a month's bill, or the callers of an API, as the portal has counted them.
 */
#include <stdlib.h>
#include <string.h>

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/listing.h"
#include "cli/apictl/cli/table.h"
#include "cli/apictl/cli/terminal.h"
#include "cli/apictl/portal/session.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

enum {
	DEFAULT_DAYS = 30,
};

static const struct column bill_columns[] = { { "owner", "OWNER" }, { "kind", "KIND" },
	{ "gateway", "API" }, { "version", "VERSION" }, { "plan", "PLAN" }, { "calls", "CALLS" },
	{ "succeeded", "SUCCEEDED" }, { "clientErrors", "4XX" }, { "serverErrors", "5XX" },
	{ "refused", "REFUSED" }, { "sandbox", "SANDBOX" }, { "cost", "COST" },
	{ "estimatedCost", "ESTIMATED" }, { "security", "SECURITY" } };

static const struct column caller_columns[] = { { "name", "CALLER" }, { "kind", "KIND" },
	{ "owner", "OWNER" }, { "security", "SECURITY" }, { "gateway", "API" },
	{ "version", "VERSION" }, { "calls", "CALLS" } };

/* ---- printing ---- */

static const char *cell_text(struct arena *a, const struct json *row, const struct column *column)
{
	const struct json *v = json_get(row, column->key);
	const char *text = json_is_num(v) ? json_id(a, v) : json_str(v);

	return text ? text : "";
}

static void rows_print(
	struct cli *cli, const struct column *columns, size_t n, const struct vec *rows)
{
	struct arena *a = cli->arena;
	struct table t = { .columns = n };

	for (size_t i = 0; i < n; i++)
		table_add(a, &t, columns[i].title);
	vec_foreach (const struct json *, row, rows)
		for (size_t i = 0; i < n; i++)
			table_add(a, &t, terminal_text(a, cell_text(a, row, &columns[i])));
	table_print(&t, cli->out);
}

static int member_compare(const void *x, const void *y, const char *member)
{
	const char *a = json_get_str(*(const struct json *const *)x, member);
	const char *b = json_get_str(*(const struct json *const *)y, member);

	return strcmp(a ? a : "", b ? b : "");
}

static void rows_sort(struct vec *rows, int (*compare)(const void *, const void *))
{
	if (rows->n > 1)
		qsort(rows->at, rows->n, sizeof(*rows->at), compare);
}

/* ---- a month ---- */

static int bill_row_compare(const void *x, const void *y)
{
	int order = 0;

	for (size_t i = 0; order == 0 && i < ARRAY_LEN(bill_columns); i++)
		order = member_compare(x, y, bill_columns[i].key);
	return order;
}

static bool month_print(struct portal *p, const struct args *args, struct err *err)
{
	struct arena *a = p->cli->arena;
	const char *path = arena_printf(a, "/usage/%s", args->month);
	struct vec rows = { 0 };
	const struct json *bill;

	if (!portal_get(p, SITE, path, &bill, err))
		return false;
	json_foreach (note, json_get(bill, "missing"))
		if (json_is_str(note))
			(void)fprintf(stderr, "Note: %s\n", terminal_text(a, json_str(note)));
	json_foreach (row, json_get(bill, "rows"))
		vec_add(a, &rows, (void *)(uintptr_t)row);
	rows_sort(&rows, bill_row_compare);
	rows_print(p->cli, bill_columns, ARRAY_LEN(bill_columns), &rows);
	return true;
}

static bool month_print_csv(struct portal *p, const struct args *args, struct err *err)
{
	const struct portal_request q = { .part = SITE,
		.method = "GET",
		.path = arena_printf(p->cli->arena, "/usage/%s.csv", args->month) };
	struct portal_response r;

	if (!portal_send(p, &q, &r, err))
		return false;
	(void)fwrite(r.body.ptr, 1, r.body.len, p->cli->out);
	return true;
}

/* ---- the callers of an API ---- */

/* Returns whether the document belongs to the API object with that name, or has it as its title. */
static bool document_matches(struct arena *a, const struct json *document, const struct args *args)
{
	const char *gateway = json_get_str(document, "gateway"); /* "<namespace>/<name>" */

	if (!gateway || (args->ns && !str_starts(gateway, arena_printf(a, "%s/", args->ns))))
		return false;
	return str_ends(gateway, arena_printf(a, "/%s", args->name)) ||
	       str_eq(json_get_str(document, "title"), args->name);
}

/* Adds a row for each caller of the document. */
static void callers_add(
	struct arena *a, const struct json *document, const struct json *report, struct vec *rows)
{
	json_foreach (caller, json_get(report, "callers")) {
		struct json *row = json_dup(a, caller);

		json_set_str(a, row, "gateway", json_get_str(document, "gateway"));
		json_set_str(a, row, "version", json_get_str(document, "version"));
		vec_add(a, rows, row);
	}
}

/* Sorts the callers with the most calls first. */
static int caller_compare(const void *x, const void *y)
{
	const int64_t a = json_get_int(*(const struct json *const *)x, "calls", 0);
	const int64_t b = json_get_int(*(const struct json *const *)y, "calls", 0);

	return a != b ? (a < b) - (a > b) : member_compare(x, y, "name");
}

static bool callers_print(struct portal *p, const struct args *args, struct err *err)
{
	struct arena *a = p->cli->arena;
	const long long days = args->days < 0 ? DEFAULT_DAYS : args->days;
	const struct json *list, *report = NULL;
	struct vec rows = { 0 };
	long long covered;

	if (!portal_get(p, SITE, "/managed-apis", &list, err))
		return false;
	json_foreach (document, json_get(list, "apis")) {
		if (!document_matches(a, document, args))
			continue;
		if (!portal_get(p, SITE,
			    arena_printf(a, "/apis/%s/callers?days=%lld",
				    json_get_str(document, "id"), days),
			    &report, err))
			return false;
		callers_add(a, document, report, &rows);
	}
	if (!report)
		return err_set(err, ERR_NOT_FOUND,
			"API \"%s\" is not among those that you publish in portal %s: see 'apictl list apis -e %s'",
			args->name, p->env.name, p->env.name);
	covered = json_get_int(report, "days", days);
	if (covered < days)
		(void)fprintf(stderr, "Note: The portal has only %lld of the last %lld days.\n",
			covered, days);
	rows_sort(&rows, caller_compare);
	rows_print(p->cli, caller_columns, ARRAY_LEN(caller_columns), &rows);
	return true;
}

/* ---- the command line ---- */

static bool args_check(struct cli *cli, const struct args *args, struct err *err)
{
	int64_t start_s;

	if (!args->name == !args->month)
		return cli_misused(cli, err, "give either the NAME of an API, or --month=YYYY-MM");
	if (args->month && (args->days >= 0 || args->ns))
		return cli_misused(cli, err, "--days and --namespace need the NAME of an API");
	if (args->month && !clock_parse(arena_printf(cli->arena, "%s-01", args->month), &start_s))
		return cli_misused(cli, err,
			"--month is \"%.32s\", expected a month such as 2027-01", args->month);
	if (args->output && !str_eq(args->output, "text") &&
		!(args->month && str_eq(args->output, "csv")))
		return cli_misused(cli, err,
			"--output is \"%.32s\", expected text, or csv with --month", args->output);
	return true;
}

/* Chooses the only environment. */
static bool environment_choose(struct cli *cli, const char **ret, struct err *err)
{
	const struct json *environments;
	struct config c;

	if (!config_read(cli->arena, &c, err))
		return false;
	environments = json_get(c.root, "environments");
	if (json_len(environments) == 0)
		return err_set(err, ERR_NOT_FOUND,
			"usage is counted by the portal: add yours with 'apictl add-env -e ENV --apim=URL', and run 'apictl login ENV' as a publisher");
	*ret = json_key(json_first(environments));
	return json_len(environments) == 1 ||
	       cli_misused(cli, err, "there are several environments: choose one with -e ENV");
}

bool usage_run(struct cli *cli, const struct args *given, struct err *err)
{
	struct args args = *given;

	if (!args_check(cli, &args, err) ||
		(!args.environment && !environment_choose(cli, &args.environment, err)))
		return false;
	if (args.name)
		return session_run(cli, &args, callers_print, err);
	return session_run(
		cli, &args, str_eq(args.output, "csv") ? month_print_csv : month_print, err);
}
