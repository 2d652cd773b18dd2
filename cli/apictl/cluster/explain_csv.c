#include "cli/apictl/cluster/explain_csv.h"

#include "cli/apictl/cluster/view.h"
#include "cli/manifests/declared.h"
#include "lib/api/finding.h"
#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/csv.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *const columns[] = { "namespace", "name", "method", "path", "open", "security",
	"issuers", "scopes", "claims", "consumers", "authorization", "notes" };

/* ---- the callers that Securities name ---- */

/* security-svc adds the portal to the operator's default Security. */
static void portal_issuer_add(const struct cluster *c, struct json *issuers)
{
	const struct json *portal =
		cluster_get(c, (struct ref){ KIND_CONFIG_MAP, c->system_ns, PORTAL_CONFIG_MAP });
	const char *issuer = json_get_str(json_get(portal, "data"), "issuer");

	json_add_str(c->arena, issuers, issuer ? issuer : "the portal, if it is installed");
}

static const char *issuer_text(const struct security *s, const struct security_entry *e)
{
	if (s->type == SECURITY_OAUTH)
		return e->introspection_url ? e->introspection_url : e->endpoint;
	return s->type == SECURITY_JWT ? e->issuer : NULL;
}

/* Returns the lists "issuers", "consumers" and "notes" for one Security. */
static struct json *security_describe(struct view *v, const char *name)
{
	struct arena *a = v->cli->arena;
	const struct cluster c = view_cluster(v);
	const struct json *object = declared_security(&c, v->cli->ns, name);
	struct json *issuers = json_array(a), *consumers = json_array(a), *notes = json_array(a);
	struct findings findings;
	struct security s = { 0 };

	/* An object without a version was rebuilt from the summary in the API's status. */
	if (str_empty(meta_version(object)))
		return json_format(a, "{'notes':[%s]}",
			arena_printf(
				a, "cannot read the issuers and consumers of Security %s", name));
	findings_init(&findings, a);
	security_decode(a, object, &s, &findings);
	vec_foreach (const struct security_entry *, e, &s.entries)
		if (issuer_text(&s, e))
			json_add_str(a, issuers, issuer_text(&s, e));
	if (s.type == SECURITY_JWT &&
		ref_eq(ref_of(object),
			(struct ref){ KIND_SECURITY, c.system_ns, DEFAULT_SECURITY }))
		portal_issuer_add(&c, issuers);
	if (s.type == SECURITY_APIKEY && !s.consumers.valid)
		json_add_str(a, issuers, "API keys of the portal or the gateway");
	json_foreach (consumer, s.consumers.valid)
		json_add_str(a, consumers, json_get_str(consumer, "name"));
	if (s.type == SECURITY_BASIC)
		json_add_str(a, notes,
			arena_printf(a,
				"the users of Security %s are in Secrets, which are not read",
				name));
	if (json_first(s.deny))
		json_add_str(a, notes, arena_printf(a, "Security %s has a deny list", name));
	return json_format(
		a, "{'issuers':%j,'consumers':%j,'notes':%j}", issuers, consumers, notes);
}

/* Describes each Security that the operations accept, by its name. */
static struct json *securities_describe(struct view *v, const struct json *operations)
{
	struct json *all = json_object(v->cli->arena);

	json_foreach (op, operations)
		json_foreach (name, json_get(op, "securities"))
			if (!json_get(all, json_str(name)))
				json_set(v->cli->arena, all, json_str(name),
					security_describe(v, json_str(name)));
	return all;
}

/* ---- rows ---- */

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

static void operation_print(
	const struct view *v, const struct json *op, const struct json *securities)
{
	static const char *const settings[] = { "security", "scopes", "claims", "authorization" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *row =
		json_format(a, "{'method':%s,'path':%s,'open':%s}", json_get_str(op, "method"),
			json_get_str(op, "path"), json_text(a, json_get(op, "open")));

	for (size_t i = 0; i < ARRAY_LEN(settings); i++)
		json_set_str(a, row, settings[i], explain_values(a, op, settings[i], ""));
	cell_extend(a, row, "notes", v->notes);
	json_foreach (name, json_get(op, "securities"))
		json_foreach (list, json_get(securities, json_str(name)))
			cell_extend(a, row, json_key(list), list);
	row_print(v->cli->out, a, ref_of(v->api), row);
}

static bool api_print(const struct cli *parent, struct ref api, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *operations, *securities, *spec;
	struct cli cli = *parent;
	struct view v;

	cli.arena = a;
	cli.ns = api.ns;
	if (!view_open(&cli, api.name, &v, err))
		return false;
	operations =
		json_get(view_explain(&v, &(struct explain_call){ .api = api }, err), "operations");
	securities = securities_describe(&v, operations);
	if (v.has_failed)
		*err = v.err;
	if (v.has_failed || !operations)
		return false;
	spec = json_get(v.api, "spec");
	if (!str_empty(json_get_str(spec, "image")) || json_get(spec, "rollbackTo"))
		json_add_str(a, v.notes,
			"the documents in its pinned image are not read, and may differ");
	json_foreach (op, operations)
		operation_print(&v, op, securities);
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
