/* Usage by application and by API, and the callers that a new document would break. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/project/project.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/listed.h"
#include "portal/rest/upload.h"
#include "portal/site/handlers.h"
#include "portal/usage/report.h"
#include "portal/usage/total.h"

enum {
	DEFAULT_DAYS = 7,
};

/* NULL: return at once. */
static struct json *read_report(struct txn *t, const char *api, const char *application)
{
	const char *text = web_get(&t->request->query, "days");
	char *end = NULL;
	const int64_t days = text ? strtoll(text, &end, 10) : DEFAULT_DAYS;
	const struct vec *totals;

	if (text && (*end || days < 1 || days > TOTAL_DAYS)) {
		fault_reply(t, 400, "days is \"%.50s\": use 1 to %d", text, TOTAL_DAYS);
		return NULL;
	}
	totals = txn_totals(
		t, total_filter(t->arena, api, application), report_since(t->now_s, days));
	if (t->totals.failure)
		fault_reply(t, 503, "%s", t->totals.failure);
	return totals ? report_make(t->arena, totals, t->now_s, days) : NULL;
}

/* A row with the names of today. Those of a deleted API stay; a deleted application has none. */
static struct json *row_with_names(struct txn *t, const struct json *row, const struct entry *e)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *id = json_get_str(row, "application");
	const struct json *spec = json_get(
		id ? indexer_get(t->portal->applications, scratch, t->portal->ns, id) : NULL,
		"spec");
	struct json *named = json_dup(t->arena, row);

	json_set_str(t->arena, named, "name", json_get_str(spec, "name"));
	json_set_str(t->arena, named, "owner", json_get_str(spec, "owner"));
	json_set_str(t->arena, named, "api", e ? e->id : NULL);
	if (e) {
		json_set_str(t->arena, named, "title", e->title);
		json_set_str(t->arena, named, "version", e->version);
	}
	return named;
}

static const struct entry *entry_of_row(struct txn *t, const struct json *row)
{
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (str_eq(e->usage_id, json_get_str(row, "api")))
			return e;
	return NULL;
}

/* e: of all rows; NULL: each has its own. */
static void name_rows(struct txn *t, struct json *report, const struct entry *e)
{
	struct json *rows = json_array(t->arena);

	json_foreach (row, json_get(report, "rows"))
		json_add(rows, row_with_names(t, row, e ? e : entry_of_row(t, row)));
	json_set(t->arena, report, "rows", rows);
}

void site_application_usage(struct txn *t)
{
	struct application app;
	struct json *report;

	if (!application_open(t, t->params[0], &app) || !(report = read_report(t, "*", app.id)))
		return;
	name_rows(t, report, NULL);
	web_reply_json(t->arena, &t->response, 200, report);
}

void site_api_usage(struct txn *t)
{
	const struct entry *e = api_listed(t, t->params[0]);
	struct json *report = e ? read_report(t, e->usage_id, "*") : NULL;

	if (!report)
		return;
	name_rows(t, report, e);
	json_remove(report, "keys");
	web_reply_json(t->arena, &t->response, 200, report);
}

/* ---- before a change ---- */

/* Callers do not notice the names of parameters: "/a/{id}" is "/a/{key}". */
static bool paths_are_alike(const char *x, const char *y)
{
	while (*x && *x == *y) {
		const bool is_parameter = *x == '{';

		x += is_parameter ? strcspn(x, "}") : 1;
		y += is_parameter ? strcspn(y, "}") : 1;
	}
	return *x == *y;
}

static bool document_has(const struct json *document, const char *method, const char *path)
{
	json_foreach (item, json_get(document, "paths")) {
		if (!json_key(item) || !paths_are_alike(json_key(item), path))
			continue;
		json_foreach (operation, item)
			if (str_eq_nocase(json_key(operation), method))
				return true;
	}
	return false;
}

static struct json *callers_of(struct arena *a, const struct json *report, const char *operation)
{
	struct json *callers = json_array(a);

	json_foreach (row, json_get(report, "rows")) {
		const int64_t calls = json_get_int(json_get(row, "operations"), operation, 0);

		if (calls > 0)
			json_add(callers,
				json_format(a,
					"{'application':%s,'name':%s,'owner':%s,'calls':%l,'yesterday':%l}",
					json_get_str(row, "application"), json_get_str(row, "name"),
					json_get_str(row, "owner"), calls,
					json_get_int(json_get(row, "yesterday"), operation, 0)));
	}
	return callers;
}

void site_impact(struct txn *t)
{
	const struct entry *e = api_listed(t, t->params[0]);
	const struct web_file *file = e ? upload_file(t) : NULL;
	struct json *report = file ? read_report(t, e->usage_id, "*") : NULL;
	struct json *removed = json_array(t->arena);
	const struct json *document;
	struct err err;

	if (!report)
		return;
	document = project_document(t->arena, file->filename, file->bytes, file->n, &err);
	if (!document) {
		fault_reply(t, 400, "%s", err.msg);
		return;
	}
	name_rows(t, report, e);
	json_foreach (o, e->operations) {
		const char *method = json_get_str(o, "method");
		const char *path = json_get_str(o, "path");

		if (method && path && !document_has(document, method, operation_document_path(o)))
			json_add(removed,
				json_format(t->arena, "{'method':%s,'path':%s,'callers':%j}",
					method, path,
					callers_of(t->arena, report,
						arena_printf(t->arena, "%s %s", method, path))));
	}
	web_reply_json(
		t->arena, &t->response, 200, json_format(t->arena, "{'removed':%j}", removed));
}
