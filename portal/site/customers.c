/* The owners of applications as publishers see them: plans, suspensions, and calls by month. */
#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/mail/notice.h"
#include "portal/people/binding.h"
#include "portal/rest/application/owned.h"
#include "portal/site/handlers.h"
#include "portal/usage/month.h"

enum {
	CLOCK_SKEW_S = 3600, /* between gateways and the bus */
};

struct customers {
	struct txn *t;
	struct json *list;
	struct map subscriptions; /* maps each owner to a JSON list */
};

static const char *email_of(struct txn *t, const char *owner)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	return arena_dup(t->arena, binding_watched(t, scratch, owner).email);
}

/* Adds the owner if necessary, and returns the list for the owner's subscriptions. */
static struct json *customer_add(struct customers *all, const char *owner)
{
	struct arena *a = all->t->arena;
	struct json *subscriptions = map_get(&all->subscriptions, span_of(owner));
	struct json *customer;

	if (subscriptions)
		return subscriptions;
	subscriptions = json_array(a);
	customer = json_format(a, "{'owner':%s,'email':%s,'suspension':%j}", owner,
		email_of(all->t, owner), suspension_of(all->t, owner));
	json_set(a, customer, "subscriptions", subscriptions);
	json_add(all->list, customer);
	map_set(a, &all->subscriptions, span_of(owner), subscriptions);
	return subscriptions;
}

static void application_add(void *arg, const struct application *app)
{
	struct customers *all = arg;
	struct json *list = customer_add(all, app->owner);

	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *e = catalog_by_id(all->t->portal->catalog, s->api);

		if (e)
			json_add(list,
				json_format(all->t->arena,
					"{'application':%s,'api':%s,'title':%s,'version':%s,'plan':%s,'planTitle':%s,'status':%s}",
					app->name, e->id, e->title, e->version, s->policy,
					json_get_str(plans_find(e->plans, s->policy), "title"),
					s->status));
	}
}

void site_customers(struct txn *t)
{
	struct customers all = { .t = t, .list = json_array(t->arena) };
	struct json *body = json_object(t->arena);

	/* Suspended owners are listed even if they have no application. */
	json_foreach (s, suspensions_all(t))
		customer_add(&all, json_get_str(s, "owner"));
	applications_each(t->portal->applications, NULL, "", application_add, &all);
	json_set(t->arena, body, "customers", all.list);
	web_reply_json(t->arena, &t->response, 200, body);
}

/* ---- suspensions ---- */

static bool set_found(void *arg, const char *text UNUSED, size_t n UNUSED)
{
	*(bool *)arg = true;
	return false;
}

/* Returns the owner that the request names, and reads the owner's suspension into *ret. Returns
 * NULL if the handler must return (see txn.h). */
static const char *suspension_open(struct txn *t, const struct json **ret)
{
	const char *owner = json_get_str(t->json, "owner");
	bool has_application = false;

	if (!name_is_title(owner)) {
		fault_reply(
			t, 400, "owner: expected a user or group:NAME from the list of customers");
		return NULL;
	}
	if (!txn_get(t, (struct ref){ KIND_CONFIG_MAP, t->portal->ns, suspension_object(t, owner) },
		    ret))
		return NULL;
	indexer_each(t->portal->applications, owner, set_found, &has_application);
	/* An owner is known from a suspension, an application, or an earlier sign-in. */
	if (*ret || has_application || binding_watched(t, t->arena, owner).user)
		return owner;
	fault_reply(t, 404, "there is no owner \"%s\": use one from the list of customers", owner);
	return NULL;
}

/* Suspends the owner, or resumes the owner if the reason is NULL. */
static void suspension_set(struct txn *t, const char *reason)
{
	const struct json *live = NULL;
	const char *owner = suspension_open(t, &live);
	struct json *data =
		json_prune(json_format(t->arena, "{'owner':%s,'reason':%s,'user':%s,'since':%s}",
			owner, reason, t->caller.user, clock_rfc3339(t->arena, t->now_s * 1000)));

	if (!owner)
		return;
	t->response.status = 204;
	if (reason) {
		if (str_eq(reason, json_get_str(json_get(live, "data"), "reason")))
			return; /* already suspended for this reason */
		txn_put_config_map(t, live, suspension_object(t, owner), data);
	} else {
		if (!live)
			return; /* not suspended */
		txn_delete(t, live);
	}
	txn_event(t, reason ? "owner.suspended" : "owner.resumed", owner, data);
	vec_add(t->arena, &t->notices,
		json_format(t->arena, "{'kind':%s,'owner':%s,'reason':%s}", NOTICE_SUSPENSION,
			owner, reason));
}

void site_suspend(struct txn *t)
{
	const char *reason;

	if (!reason_read(t, &reason))
		return;
	if (reason)
		suspension_set(t, reason);
	else
		fault_reply(t, 400, "the reason is missing: write one for the owner to read");
}

void site_resume(struct txn *t)
{
	suspension_set(t, NULL);
}

/* ---- months ---- */

static void month_reply(struct txn *t, const struct month_report *report, bool as_csv)
{
	struct arena *a = t->arena;
	struct json *body =
		json_format(a, "{'month':%s,'missing':%j}", report->month, report->missing);
	struct json *rows = json_array(a);
	const char *csv;

	vec_foreach (struct json *, row, &report->rows) {
		json_set_str(a, row, "email", email_of(t, json_get_str(row, "owner")));
		json_add(rows, row);
	}
	json_set(a, body, "rows", rows);
	csv = as_csv ? month_csv(a, report) : NULL;
	if (csv)
		web_reply_text(&t->response, 200, "text/csv; charset=utf-8", csv);
	else if (as_csv)
		fault_reply(t, 503, "there is too much usage for one file");
	else
		web_reply_json(a, &t->response, 200, body);
}

void site_month(struct txn *t)
{
	const char *name = t->params[0];
	const bool as_csv = str_ends(name, ".csv");
	const char *month =
		arena_dupn(t->arena, name, strlen(name) - (as_csv ? strlen(".csv") : 0));
	struct month_report report;
	int64_t start_s;

	/* Accept only the exact form YYYY-MM, and no month in the future. */
	if (!clock_parse(arena_printf(t->arena, "%s-01", month), &start_s) ||
		!str_eq(month, month_of(t->arena, start_s)) || start_s > t->now_s) {
		fault_reply(t, 400, "the month is \"%.50s\": use %s or an earlier one", month,
			month_of(t->arena, t->now_s));
	} else if (txn_totals(t, arena_printf(t->arena, MONTH_PREFIX "%s.>", month),
			   start_s - CLOCK_SKEW_S)) {
		report = month_report(t->arena, month, &t->totals.texts);
		month_reply(t, &report, as_csv);
	} else if (t->totals.failure) {
		fault_reply(t, 503, "%s", t->totals.failure);
	}
}
