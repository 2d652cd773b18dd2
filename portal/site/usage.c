/* Usage by application and by API, and the callers that a new document would break. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/people.h"
#include "portal/project/project.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/listed.h"
#include "portal/rest/upload.h"
#include "portal/site/api.h"
#include "portal/site/handlers.h"
#include "portal/usage/callers.h"
#include "portal/usage/report.h"
#include "portal/usage/total.h"

enum {
	DEFAULT_DAYS = 7,
	DEFAULT_CLIENT_DAYS = 30,
};

/* Reads the daily totals that match the filter. *days is the default, which the query's `days`
 * replaces. Returns NULL if the handler must return (see txn.h). */
static const struct vec *read_totals(struct txn *t, const char *filter, int64_t *days)
{
	const char *text = web_get(&t->request->query, "days");
	const struct vec *totals;

	if (text && !integer_parse(span_of(text), 1, TOTAL_DAYS, days)) {
		fault_reply(t, 400, "days is \"%.50s\": use 1 to %d", text, TOTAL_DAYS);
		return NULL;
	}
	totals = txn_totals(t, filter, report_since(t->now_s, *days));
	if (t->totals.failure)
		fault_reply(t, 503, "%s", t->totals.failure);
	return totals;
}

/* Builds the usage report for the query's `days`. `api` or `application` may be "*" for all.
 * Returns NULL if the handler must return. */
static struct json *read_report(
	struct txn *t, const char *api, const char *application, int64_t default_days)
{
	int64_t days = default_days;
	const struct vec *totals = read_totals(t, total_filter(t->arena, api, application), &days);

	return totals ? report_make(t->arena, totals, t->now_s, days, t->totals.first_day_s) : NULL;
}

/* Copies a row and adds the current names. A deleted API keeps its recorded name, and a deleted
 * application has none. */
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
		json_set_str(t->arena, named, "qualifier", site_qualifier(t, e));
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

static void report_add_names(struct txn *t, struct json *report, const struct entry *e)
{
	struct json *rows = json_array(t->arena);

	json_foreach (row, json_get(report, "rows"))
		json_add(rows, row_with_names(t, row, e));
	json_set(t->arena, report, "rows", rows);
}

/* Returns whether the user may see a row. Gateways also count refused requests, so a row could
 * otherwise reveal an API that is hidden from the user. */
static bool row_is_visible(const struct txn *t, const struct application *app,
	const struct json *row, const struct entry *e)
{
	if (e ? application_subscription_to(app, e)
	      : application_subscription(app, json_get_str(row, "api")))
		return true;
	/* A deleted API is shown only if the application has called it successfully. */
	return e ? people_may_open(&t->caller, e)
		 : json_get_int(json_get(row, "calls"), "ok", 0) > 0;
}

/* Returns {"<API id>": {"<plan>": {count, cost}}} for the shared plans that the application has
 * used at any API. Those APIs may have been deleted since. */
static struct json *shared_quotas(
	struct txn *t, const struct application *app, const struct json *report)
{
	struct arena *a = t->arena;
	struct json *by_api = json_object(a);

	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		json_foreach (plan, e->plans) {
			const char *name = json_get_str(plan, "name");
			struct json *quotas;

			if (!json_is_true(json_path(plan, "limit", "shared", NULL)) ||
				!e->gateway || !application_subscription_to(app, e))
				continue;
			quotas = report_shared_quotas(
				a, report, plans_shared_id(a, e->gateway, name), t->now_s);
			if (json_first(quotas))
				json_set(a, json_sub(a, by_api, e->id), name, quotas);
		}
	return by_api;
}

void site_application_usage(struct txn *t)
{
	struct json *rows = json_array(t->arena);
	struct application app;
	struct json *report;

	if (!application_load_owned(t, t->params[0], &app))
		return;
	report = read_report(t, "*", app.id, DEFAULT_DAYS);
	if (!report)
		return;
	json_set(t->arena, report, "sharedQuotas", shared_quotas(t, &app, report));
	json_foreach (row, json_get(report, "rows"))
		if (row_is_visible(t, &app, row, entry_of_row(t, row)))
			json_add(rows, row_with_names(t, row, entry_of_row(t, row)));
	json_set(t->arena, report, "rows", rows);
	web_reply_json(t->arena, &t->response, 200, report);
}

void site_api_usage(struct txn *t)
{
	const struct entry *e = api_managed(t, t->params[0]);
	struct json *report = e ? read_report(t, e->usage_id, "*", DEFAULT_DAYS) : NULL;

	if (!report)
		return;
	report_add_names(t, report, e);
	json_remove(report, "keys");
	web_reply_json(t->arena, &t->response, 200, report);
}

/* ---- the callers that a change affects ---- */

/* Adds a caller to the list. A deleted application is skipped, because no change can break it. */
static void caller_add(struct txn *t, struct json *list, const struct caller_calls *c)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const bool is_application = str_eq(c->kind, "application");
	const struct json *spec = json_get(is_application ? indexer_get(t->portal->applications,
								    scratch, t->portal->ns, c->name)
							  : NULL,
		"spec");
	const char *name = is_application ? json_get_str(spec, "name") : c->name;

	if (name)
		json_add(list, json_prune(json_format(t->arena,
				       "{'kind':%s,'name':%s,'owner':%s,'security':%s,'calls':%l}",
				       c->kind, name, json_get_str(spec, "owner"), c->security,
				       c->calls)));
}

void site_callers(struct txn *t)
{
	struct arena *a = t->arena;
	const struct entry *e = api_managed(t, t->params[0]);
	int64_t days = DEFAULT_CLIENT_DAYS;
	const struct vec *totals = e ? read_totals(t, callers_filter(a, e->usage_id), &days) : NULL;

	if (!totals)
		return;
	days = report_days(t->now_s, days, t->totals.first_day_s);
	const struct vec callers = callers_sum(a, totals, report_since(t->now_s, days));
	struct json *report = json_format(a, "{'days':%l}", days);
	struct json *list = json_array(a);

	vec_foreach (const struct caller_calls *, c, &callers)
		caller_add(t, list, c);
	json_set(a, report, "callers", list);
	web_reply_json(a, &t->response, 200, report);
}

/* Lists who called an operation, according to one row of a usage report. Calls that have no named
 * client are attributed to the row's application. */
static void clients_add(
	struct arena *a, struct json *list, const struct json *row, const char *operation)
{
	const struct json *clients = json_path(row, "clients", operation, NULL);
	const char *name = json_get_str(row, "name");
	int64_t unnamed_calls = json_get_int(json_get(row, "operations"), operation, 0);

	json_foreach (c, clients) {
		json_add(list,
			json_format(a, "{'kind':'client','name':%s,'calls':%j}", json_key(c), c));
		unnamed_calls -= json_get_int(clients, json_key(c), 0);
	}
	/* A row without a name is either TOTAL_OTHERS (callers without a key from the portal), or a
	 * deleted application. The latter is skipped, because no change can break it. */
	if (unnamed_calls > 0 && (name || str_eq(json_get_str(row, "application"), TOTAL_OTHERS)))
		json_add(list,
			json_prune(json_format(a, "{'kind':%s,'name':%s,'owner':%s,'calls':%l}",
				name ? "application" : TOTAL_OTHERS, name ? name : TOTAL_OTHERS,
				json_get_str(row, "owner"), unnamed_calls)));
}

void site_clients(struct txn *t)
{
	struct arena *a = t->arena;
	const struct entry *e = api_managed(t, t->params[0]);
	struct json *report = e ? read_report(t, e->usage_id, "*", DEFAULT_CLIENT_DAYS) : NULL;
	struct json *called = json_object(a);
	struct json *list = json_array(a);

	if (!report)
		return;
	report_add_names(t, report, e);
	/* Collect the distinct operations ("GET /path") as the keys of `called`. */
	json_foreach (row, json_get(report, "rows"))
		json_foreach (operation, json_get(row, "operations"))
			(void)json_sub(a, called, json_key(operation));
	json_foreach (operation, called) {
		char *path = arena_dup(a, json_key(operation));
		const char *method = strsep(&path, " ");
		struct json *clients = json_array(a);

		json_foreach (row, json_get(report, "rows"))
			clients_add(a, clients, row, json_key(operation));
		/* `path` is NULL for the key TOTAL_OTHERS, which is not an operation. */
		if (path && json_first(clients))
			json_add(list, json_format(a, "{'method':%s,'path':%s,'clients':%j}",
					       method, path, clients));
	}
	web_reply_json(a, &t->response, 200,
		json_format(a, "{'days':%j,'operations':%j}", json_get(report, "days"), list));
}

/* Compares path templates without their parameter names, so "/a/{id}" equals "/a/{key}". */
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

/* Lists the operations that the uploaded document would remove, each with its recent callers. */
void site_impact(struct txn *t)
{
	const struct entry *e = api_managed(t, t->params[0]);
	const struct web_file *file = e ? upload_file(t) : NULL;
	struct json *report = file ? read_report(t, e->usage_id, "*", DEFAULT_DAYS) : NULL;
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
	report_add_names(t, report, e);
	json_foreach (o, e->operations) {
		const char *method = json_get_str(o, "method");
		const char *path = json_get_str(o, "path");

		if (method && path && !operation_is_route(o) &&
			!document_has(document, method, operation_document_path(o)))
			json_add(removed,
				json_format(t->arena, "{'method':%s,'path':%s,'callers':%j}",
					method, path,
					callers_of(t->arena, report,
						arena_printf(t->arena, "%s %s", method, path))));
	}
	web_reply_json(t->arena, &t->response, 200,
		json_format(
			t->arena, "{'days':%j,'removed':%j}", json_get(report, "days"), removed));
}
