#include "cli/apictl/cluster/explain_csv.h"

#include "cli/apictl/cluster/view.h"
#include "compiler/extension.h"
#include "lib/base/arena.h"
#include "lib/base/csv.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *const columns[] = { "namespace", "name", "method", "path", "open", "security",
	"issuers", "scopes", "claims", "consumers", "authorization", "notes", "subscription",
	"state", "traffic" };

static void cell_extend(
	struct arena *a, struct json *row, const char *column, const struct json *texts)
{
	struct str cell;

	str_init(&cell, a, JSON_MAX_TEXT);
	if (json_get_str(row, column))
		str_add(&cell, json_get_str(row, column));
	json_foreach (text, texts)
		str_addf(&cell, "%s%s", cell.len > 0 ? "; " : "", json_str(text));
	json_set_str(a, row, column, cell.ptr);
}

/* Returns the settings that decide where and how the operation's calls are sent, and which pages
 * can make them. */
static struct json *traffic_describe(struct arena *a, const struct json *op)
{
	struct json *texts = json_array(a);

	json_foreach (line, json_get(op, "settings")) {
		const char *name = json_get_str(line, "name");

		if (str_eq(name, "backend") || extension_is_of_traffic(name))
			json_add_str(a, texts,
				arena_printf(a, "%s %s", name, json_get_str(line, "value")));
	}
	return texts;
}

static void row_print(FILE *out, struct arena *a, struct ref api, struct json *row)
{
	struct str line;

	json_set_str(a, row, "namespace", api.ns);
	json_set_str(a, row, "name", api.name);
	str_init(&line, a, JSON_MAX_TEXT);
	for (size_t i = 0; i < ARRAY_LEN(columns); i++) {
		const char *cell = json_get_str(row, columns[i]);

		csv_add_cell(&line, cell ? cell : "");
		str_add(&line, i + 1 < ARRAY_LEN(columns) ? "," : "\r\n");
	}
	(void)fputs(line.ptr, out);
}

static void operation_print(const struct view *v, const struct json *op)
{
	static const char *const settings[] = { "security", "scopes", "claims", "authorization" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *row =
		json_format(a, "{'method':%s,'path':%s,'open':%s}", json_get_str(op, "method"),
			json_get_str(op, "path"), json_text(a, json_get(op, "open")));

	for (size_t i = 0; i < ARRAY_LEN(settings); i++)
		json_set_str(a, row, settings[i], explain_values(a, op, settings[i], ""));
	cell_extend(a, row, "notes", v->notes);
	json_foreach (list, json_get(op, "audit"))
		cell_extend(a, row, json_key(list), list);
	cell_extend(a, row, "traffic", traffic_describe(a, op));
	row_print(v->cli->out, a, ref_of(v->api), row);
}

static bool api_print(const struct cli *parent, struct ref api, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *operations, *spec;
	struct cli cli = *parent;
	struct view v;

	cli.arena = a;
	cli.ns = api.ns;
	if (!view_open(&cli, api.name, &v, err))
		return false;
	operations = json_get(
		view_explain(&v, &(struct explain_call){ .api = api, .is_audit = true }, err),
		"operations");
	if (v.has_failed)
		*err = v.err;
	if (v.has_failed || !operations)
		return false;
	spec = json_get(v.api, "spec");
	if (!str_empty(json_get_str(spec, "image")) || !str_empty(json_get_str(spec, "rollbackTo")))
		json_add_str(a, v.notes,
			"the documents in its pinned image are not read, and may differ");
	json_foreach (op, operations)
		operation_print(&v, op);
	return true;
}

bool explain_csv_run(struct cli *cli, const struct args *args, struct err *err)
{
	const struct kube_query query = { .kind = KIND_API,
		.ns = args->all_namespaces ? NULL : cli->ns };
	struct arena *a = cli->arena;
	struct vec apis = { 0 };
	size_t n_unread = 0;

	if (args->names.n > 0)
		return cli_misused(cli, err,
			"--output=csv lists whole namespaces: leave out the arguments, and use -n or -A");
	if (!cli->kube.list(cli->kube.self, a, &query, &apis, err))
		return false;
	for (size_t i = 0; i < ARRAY_LEN(columns); i++)
		(void)fprintf(
			cli->out, "%s%s", columns[i], i + 1 < ARRAY_LEN(columns) ? "," : "\r\n");
	vec_foreach (const struct object *, api, &apis) {
		if (api_print(cli, api->ref, err))
			continue;
		row_print(cli->out, a, api->ref,
			json_format(a, "{'notes':%s}", arena_printf(a, "not read: %s", err->msg)));
		n_unread++;
	}
	return n_unread == 0 ||
	       err_set(err, ERR_INVALID,
		       "%zu of %zu APIs could not be read: see the column \"notes\" of their rows",
		       n_unread, apis.n);
}
