#include "portal/rest/application/subscribers.h"

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/rest/application/owned.h"

enum {
	MAX_BATCH = 200, /* limits the applications that are in memory at once */
};

void subscription_queue_event(struct txn *t, const struct application *app,
	const struct subscription *s, const char *what)
{
	const struct entry *e = catalog_by_id(t->portal->catalog, s->api);
	struct json *data = json_format(t->arena,
		"{'id':%s,'application':%s,'name':%s,'owner':%s,'api':%s,'apiName':%s,"
		"'apiVersion':%s,'policy':%s,'status':%s,'user':%s}",
		s->id, app->id, app->name, app->owner, s->api, e ? e->title : NULL,
		e ? e->version : NULL, s->policy, s->status, t->caller.user);

	json_set_str(t->arena, data, "requestedPolicy", s->requested_policy);
	json_set_str(t->arena, data, "reason", s->reason);
	json_set(t->arena, data, "decision", plan_decision_json(t->arena, &s->decision));
	txn_event(t, what, arena_printf(t->arena, "%s/%s", app->owner, app->name), data);
}

static void subscription_remove(
	struct txn *t, struct application *app, const struct subscription *s)
{
	struct vec left = { 0 };

	vec_foreach (struct subscription *, other, &app->subscriptions)
		if (other != s)
			vec_add(t->arena, &left, other);
	app->subscriptions = left;
	subscription_queue_event(t, app, s, "subscription.deleted");
}

bool subscription_delete(struct txn *t, struct application *app, struct subscription *s)
{
	if (!subscription_revoke(t, app, s))
		return false;
	subscription_remove(t, app, s);
	return true;
}

bool subscription_leave(struct txn *t, struct application *app, struct subscription *s)
{
	if (!subscription_revoke_sparing(t, app, s))
		return false;
	subscription_remove(t, app, s);
	return true;
}

bool subscription_merge(struct txn *t, struct application *app, struct subscription *s,
	const struct subscription *kept)
{
	if (!subscription_is_active(kept, KEY_PRODUCTION))
		return subscription_delete(t, app, s);
	vec_foreach (struct long_key *, k, &app->long_keys)
		if (json_has_str(k->subscriptions, s->id) &&
			!json_has_str(k->subscriptions, kept->id)) {
			struct json *ids = json_dup(t->arena, k->subscriptions);

			json_add_str(t->arena, ids, kept->id);
			k->subscriptions = ids;
		}
	subscription_remove(t, app, s);
	return true;
}

struct subscribers {
	struct arena *arena;
	struct vec ids;
};

static void subscriber_add(void *arg, const struct application *app)
{
	struct subscribers *all = arg;

	vec_add(all->arena, &all->ids, arena_dup(all->arena, app->id));
}

struct vec subscribers_of(struct txn *t, const struct entry *e)
{
	struct subscribers all = { .arena = t->arena };

	applications_each_subscribed(t->portal->applications, NULL, e, subscriber_add, &all);
	return all.ids;
}

/* Asks for all applications at once, so that the handler is repeated only once for them. */
static bool applications_load(struct txn *t, const struct vec *ids, struct vec *ret)
{
	vec_foreach (const char *, id, ids) {
		const struct ref ref = { KIND_PORTAL_APPLICATION, t->portal->ns, id };
		const struct json *object;
		struct application *app;

		if (!txn_get(t, ref, &object) || !object)
			continue;
		app = arena_alloc(t->arena, sizeof(*app));
		application_decode(t->arena, object, app);
		vec_add(t->arena, ret, app);
	}
	return !t->incomplete;
}

static bool application_change(struct txn *t, struct application *app, const struct vec *entries,
	subscription_change_fn *change)
{
	const struct vec before = app->subscriptions; /* a change may replace the list */

	vec_foreach (struct subscription *, s, &before)
		vec_foreach (const struct entry *, e, entries)
			if (entry_has_id(e, s->api) && !change(t, app, s))
				return false;
	return true;
}

/* Adds the next applications that no earlier batch has changed for this entry to *ret. Returns
 * whether they are the last. */
static bool batch_take(
	struct txn *t, const struct vec *applications, const struct entry *e, struct vec *ret)
{
	vec_foreach (char *, id, applications) {
		char *name = arena_printf(t->arena, "%s %s", e->id, id);

		if (map_get(&t->finished, span_of(name)))
			continue;
		if (ret->n == MAX_BATCH)
			return false;
		vec_add(t->arena, &t->batch, name);
		vec_add(t->arena, ret, id);
	}
	return true;
}

bool subscriptions_change(struct txn *t, const struct vec *applications, const struct vec *entries,
	subscription_change_fn *change)
{
	struct vec loaded = { 0 };
	struct vec ids = { 0 };
	const bool is_last = entries->n == 0 || batch_take(t, applications, entries->at[0], &ids);

	if (!applications_load(t, &ids, &loaded))
		return false;
	vec_foreach (struct application *, app, &loaded) {
		if (!application_change(t, app, entries, change))
			return false;
		application_write(t, app);
	}
	t->has_more |= !is_last;
	return is_last;
}

bool subscribers_change(struct txn *t, const struct entry *e, subscription_change_fn *change)
{
	const struct vec applications = subscribers_of(t, e);
	struct entry copy = *e;
	struct vec entries = { 0 };

	vec_add(t->arena, &entries, &copy);
	return subscriptions_change(t, &applications, &entries, change);
}
