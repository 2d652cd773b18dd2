/* The owners of applications as publishers see them: plans, suspensions, and calls by month. */
#include <stdlib.h>
#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/owner.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/mail/notice.h"
#include "portal/people/binding.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/listed.h"
#include "portal/rest/page.h"
#include "portal/rest/precondition.h"
#include "portal/site/api.h"
#include "portal/site/handlers.h"
#include "portal/usage/bill.h"
#include "portal/usage/month.h"
#include "portal/usage/total.h"

enum {
	CUSTOMERS_PER_PART = 100,
	MAX_TEAM_APPLICATIONS = 20, /* for each customer */
};

struct owner_set {
	struct arena *arena;
	struct map known;
	struct vec names;
};

static void owner_add(void *arg, const struct application *app)
{
	struct owner_set *set = arg;

	if (map_get(&set->known, span_of(app->owner)))
		return;
	map_set(set->arena, &set->known, span_of(app->owner), set);
	vec_add(set->arena, &set->names, arena_dup(set->arena, app->owner));
}

/* Returns the owners (const char *) who subscribe to one of the caller's APIs, in order. */
static struct vec owners_subscribed(struct txn *t)
{
	const struct vec entries = apis_managed(t);
	struct owner_set set = { .arena = t->arena };

	vec_foreach (const struct entry *, e, &entries)
		applications_each_subscribed(t->portal->applications, NULL, e, owner_add, &set);
	if (set.names.n > 0)
		qsort(set.names.at, set.names.n, sizeof(void *), indexer_group_compare);
	return set.names;
}

/* Returns the owners (const char *) in order. Suspended owners are listed even if they have no
 * application. The names are valid until the handler returns. */
static struct vec owners_list(struct txn *t)
{
	const struct vec *groups = indexer_sorted_groups(t->portal->applications);
	struct vec others = { 0 };
	struct vec owners = { 0 };

	json_foreach (s, suspensions_all(t))
		if (indexer_group_changes(t->portal->applications, json_get_str(s, "owner")) == 0)
			vec_add(t->arena, &others, arena_dup(t->arena, json_get_str(s, "owner")));
	if (others.n == 0)
		return *groups;
	qsort(others.at, others.n, sizeof(void *), indexer_group_compare);
	/* Merge the two sorted lists. */
	for (size_t i = 0, k = 0; i < groups->n || k < others.n;)
		if (k == others.n ||
			(i < groups->n && indexer_group_compare(&groups->at[i], &others.at[k]) < 0))
			vec_add(t->arena, &owners, groups->at[i++]);
		else
			vec_add(t->arena, &owners, others.at[k++]);
	return owners;
}

/* Returns the owners whose name or address contains the text, beginning with the one of exactly
 * that name. A user without an application is found only by the whole name. */
static struct vec owners_search(struct txn *t, const char *text)
{
	const bool sees_all = caller_publishes_all(&t->caller);
	const struct vec owners = sees_all ? owners_list(t) : owners_subscribed(t);
	struct vec found = { 0 };

	if (!text || !*text)
		return owners;
	if (vec_has_str(&owners, text) || (sees_all && binding_watched(t, t->arena, text).user))
		vec_add(t->arena, &found, arena_dup(t->arena, text));
	vec_foreach (char *, owner, &owners) {
		AUTO(arena_auto) struct arena *scratch = arena_new();
		const char *email = binding_watched(t, scratch, owner).email;

		if (str_eq(owner, text))
			continue;
		if (strcasestr(owner, text) || strcasestr(owner_text(scratch, owner), text) ||
			(email && strcasestr(email, text)))
			vec_add(t->arena, &found, owner);
	}
	return found;
}

struct subscription_list {
	struct txn *t;
	struct json *list;
};

static void subscriptions_add(void *arg, const struct application *app)
{
	const struct subscription_list *all = arg;

	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *e = catalog_by_id(all->t->portal->catalog, s->api);
		struct json *view;

		if (!e || !caller_publishes(&all->t->caller, e->gateway))
			continue;
		view = json_format(all->t->arena,
			"{'application':%s,'api':%s,'title':%s,'version':%s,'plan':%s,'planTitle':%s,'status':%s}",
			app->name, e->id, e->title, e->version, s->policy,
			json_get_str(plans_find(e->plans, s->policy), "title"), s->status);
		json_set_str(all->t->arena, view, "qualifier", site_qualifier(all->t, e));
		if (all->t->caller.role == ROLE_ADMIN)
			json_set_str(all->t->arena, view, "applicationId", app->id);
		json_add(all->list, view);
	}
}

static struct json *customer_view(struct txn *t, const char *owner)
{
	struct subscription_list all = { t, json_array(t->arena) };
	const struct json *suspension = suspension_of(t, owner);
	struct json *customer =
		json_format(t->arena, "{'owner':%s,'email':%s,'suspension':%j,'etag':%s}", owner,
			binding_watched(t, t->arena, owner).email, suspension,
			state_of_suspension(t, owner, suspension).etag);

	applications_each(t->portal->applications, owner, "", subscriptions_add, &all);
	json_set(t->arena, customer, "subscriptions", all.list);
	return customer;
}

/* ---- the whole list ---- */

struct download {
	const struct txn *t;
	struct vec owners;
	size_t next;
};

static enum web_part download_next(void *self, struct str *out)
{
	struct download *d = self;
	struct txn t = *d->t;

	t.arena = out->arena;
	if (d->next == 0)
		str_add(out, "{\"customers\":[");
	for (int i = 0; i < CUSTOMERS_PER_PART && d->next < d->owners.n; i++, d->next++)
		str_addf(out, "%s%s", d->next > 0 ? "," : "",
			json_text(t.arena, customer_view(&t, d->owners.at[d->next])));
	if (d->next < d->owners.n)
		return WEB_PART_MORE;
	str_add(out, "]}");
	return WEB_PART_LAST;
}

/* Lists the suspended owners first, and then the others. */
static struct vec owners_copy(struct txn *t)
{
	const struct vec groups = indexer_groups(t->portal->applications, t->arena);
	struct vec owners = { 0 };

	json_foreach (s, suspensions_all(t))
		vec_add(t->arena, &owners, arena_dup(t->arena, json_get_str(s, "owner")));
	vec_foreach (const char *, owner, &groups)
		if (!suspension_of(t, owner))
			vec_add(t->arena, &owners, arena_dup(t->arena, owner));
	return owners;
}

static void download_begin(struct txn *t)
{
	struct download *d = arena_alloc(t->arena, sizeof(*d));

	d->t = t;
	d->owners = caller_publishes_all(&t->caller) ? owners_copy(t) : owners_subscribed(t);
	t->response.status = 200;
	t->response.parts = (struct web_parts){ d, download_next };
}

/* ---- one page ---- */

/* Returns the month's marks and the owners' totals, as txn_totals does. */
static const struct vec *totals_read(struct txn *t, const char *month, const struct vec *owners)
{
	struct str filters;

	str_init(&filters, t->arena, JSON_MAX_TEXT);
	str_add(&filters, month_marks_filter(t->arena, month));
	vec_foreach (const char *, owner, owners)
		str_addf(&filters, " %s", month_owner_filter(t->arena, month, owner));
	return txn_totals(t, filters.ptr, 0);
}

/* Sets a member of the customer to the sum of that column over the customer's rows. */
static void column_sum(
	struct txn *t, struct json *customer, const struct vec *rows, const char *column)
{
	const char *owner = json_get_str(customer, "owner");

	json_set_int(t->arena, customer, column, 0);
	vec_foreach (const struct json *, row, rows)
		if (str_eq(owner, json_get_str(row, "owner")) &&
			caller_publishes(&t->caller, json_get_str(row, "gateway")))
			total_count(t->arena, customer, column, json_get_int(row, column, 0));
}

static void team_application_add(void *arg, const struct application *app)
{
	const struct subscription_list *all = arg;

	if (json_len(all->list) < MAX_TEAM_APPLICATIONS)
		json_add(all->list,
			json_format(all->t->arena, "{'name':%s,'owner':%s,'id':%s}", app->name,
				app->owner, all->t->caller.role == ROLE_ADMIN ? app->id : NULL));
}

/* Returns the applications of a person's teams, which a suspension of that person does not stop. */
static struct json *team_applications(struct txn *t, const char *user)
{
	const struct binding b = binding_watched(t, t->arena, user);
	const struct vec groups = binding_groups(t->arena, &b, (struct vec){ 0 });
	struct subscription_list all = { t, json_array(t->arena) };

	vec_foreach (const char *, group, &groups)
		applications_each(t->portal->applications, owner_of_group(t->arena, group), "",
			team_application_add, &all);
	return all.list;
}

/* Responds even if the calls cannot be read, because a suspension must not depend on the bus. */
static void page_reply(struct txn *t, const struct vec *owners, size_t total, const char *month)
{
	struct arena *a = t->arena;
	const struct vec *totals = month ? totals_read(t, month, owners) : NULL;
	const struct vec rows = totals ? bill_rows(a, totals) : (struct vec){ 0 };
	struct json *body = json_object(a);
	struct json *list = json_array(a);

	if (t->incomplete)
		return;
	vec_foreach (const char *, owner, owners) {
		struct json *customer = customer_view(t, owner);

		if (caller_publishes_all(&t->caller))
			json_set(a, customer, "teamApplications", team_applications(t, owner));
		if (totals) {
			column_sum(t, customer, &rows, "calls");
			column_sum(t, customer, &rows, "succeeded");
		}
		json_add(list, customer);
	}
	json_set(a, body, "customers", list);
	json_set_int(a, body, "total", (int64_t)total);
	json_set(a, body, "missing", totals ? bill_notes(a, totals, false) : NULL);
	json_set_str(a, body, "usageError", t->totals.failure);
	web_reply_json(a, &t->response, 200, body);
}

void site_customers(struct txn *t)
{
	const struct vec *query = &t->request->query;
	const char *month = web_get(query, "month");
	const char *text = web_get(query, "q");
	struct vec shown = { 0 };
	struct vec owners;
	struct page page;

	if (!month && !text && !web_get(query, "limit") && !web_get(query, "offset")) {
		download_begin(t);
		return;
	}
	if (!page_read(t, &page) || (month && !site_month_check(t, month)))
		return;
	owners = owners_search(t, text);
	for (size_t i = page.offset; i < owners.n && page_has(&page, i); i++)
		vec_add(t->arena, &shown, owners.at[i]);
	page_reply(t, &shown, owners.n, month);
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

	if (!owner || !precondition_check(t, state_of_suspension(t, owner, json_get(live, "data"))))
		return;
	t->response.status = 204;
	if (reason && live && !str_eq(reason, json_get_str(json_get(live, "data"), "reason")))
		web_reply_json(t->arena, &t->response, 200,
			json_format(t->arena, "{'description':%s,'suspension':%j}",
				"the owner was already suspended, and the first reason remains: to change it, resume the owner first",
				json_get(live, "data")));
	if ((reason != NULL) == (live != NULL))
		return; /* the owner is already in the requested state */
	if (reason)
		txn_put_config_map(t, NULL, suspension_object(t, owner), data);
	else
		txn_delete(t, live);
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
	if (str_eq(json_get_str(t->json, "owner"), t->caller.user))
		fault_reply(t, 403,
			"you cannot suspend yourself, because you could not resume: ask another publisher");
	else if (reason)
		suspension_set(t, reason);
	else
		fault_reply(t, 400, "the reason is missing: write one for the owner to read");
}

void site_resume(struct txn *t)
{
	suspension_set(t, NULL);
}
