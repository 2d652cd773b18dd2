#include "portal/token/spared.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/token/coverage.h"
#include "portal/token/longkey.h"
#include "portal/token/revocation/denylist.h"
#include "portal/token/revocation/live.h"

enum {
	MAX_APPLICATIONS = 16, /* in one transaction */
};

/* ---- when a subscription ends ---- */

const char *sparing_obstacle(
	struct txn *t, const struct application *app, const struct subscription *s)
{
	const struct entry *e = catalog_remembered(t->portal->catalog, s->api);

	if (!subscription_is_active(s, KEY_PRODUCTION))
		return "the subscription is not active";
	if (!e)
		return "the portal no longer knows this API";
	if (!live_has_room(t, app->owner))
		return "the portal's list of refusals for gateways has no room";
	return NULL;
}

bool long_key_has_other_use(struct txn *t, const struct application *app, const struct long_key *k,
	const struct subscription *s)
{
	const struct vec covered = long_key_subscriptions(t, app, k);

	vec_foreach (const struct subscription *, other, &covered)
		if (other != s && subscription_is_active(other, k->type))
			return true;
	return false;
}

bool long_keys_spare_for(struct txn *t, struct application *app, const struct subscription *s)
{
	const struct entry *e = catalog_remembered(t->portal->catalog, s->api);
	struct vec revoked = { 0 };
	struct vec kept = { 0 };

	vec_foreach (struct long_key *, k, &app->long_keys) {
		if (!long_key_covers(k, s, e)) {
			vec_add(t->arena, &kept, k);
		} else if (long_key_has_other_use(t, app, k, s)) {
			long_key_spare(t, app, k, s, e);
			vec_add(t->arena, &kept, k);
		} else {
			vec_add(t->arena, &revoked, k);
		}
	}
	app->long_keys = kept;
	return denylist_add_keys(t, app, &revoked);
}

/* ---- later ---- */

/* A search for the spared keys that must be revoked. */
struct search {
	struct txn *t;
	/* Selects all keys that were spared at these entries. NULL selects the unenforced keys. */
	const struct vec *entries;
	struct map verdicts;	 /* bool *: the results of item_is_unenforced */
	struct vec applications; /* const char *: the ids of those that have such keys */
};

/* Returns whether no line of the live list can refuse a key at the document of a former item. A
 * deleted import needs no line, because its keys name no gateway. */
static bool item_is_unenforced(struct search *search, struct span item)
{
	struct txn *t = search->t;
	bool *verdict = map_get(&search->verdicts, item);

	if (!verdict) {
		const char *text = arena_dupn(t->arena, item.at, item.n);
		const struct entry *e = former_item_entry(t, text);

		verdict = arena_alloc(t->arena, sizeof(*verdict));
		*verdict = !e && str_starts(text, FORMER_DOCUMENT);
		map_set(t->arena, &search->verdicts, item, verdict);
	}
	return *verdict;
}

static bool key_is_unenforced(struct search *search, const struct long_key *k)
{
	json_foreach (item, k->subscriptions)
		if (json_is_str(item) && item_is_unenforced(search, span_of(json_str(item))))
			return true;
	return false;
}

static bool key_is_selected(struct search *search, const struct long_key *k)
{
	if (!search->entries)
		return key_is_unenforced(search, k);
	vec_foreach (const struct entry *, e, search->entries)
		if (long_key_was_spared_at(k, e))
			return true;
	return false;
}

/* Looks for former items in an application's JSON text. The task runs after each change of an API,
 * which is too often to parse every application that has a spared key. */
static bool text_may_be_selected(struct search *search, struct span text)
{
	static const char start[] = "\"" FORMER_PREFIX;

	for (const char *at; (at = memmem(text.at, text.n, start, strlen(start)));) {
		text = span_from(text, (size_t)(at - text.at) + 1);
		if (search->entries || item_is_unenforced(search, span_before(text, '"')))
			return true;
	}
	return false;
}

static void application_examine(struct search *search, struct span text)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct arena *a = search->t->arena;
	struct err impossible; /* the cache contains only valid JSON */
	struct application app;

	application_decode(scratch, json_parse(scratch, text.at, text.n, &impossible), &app);
	vec_foreach (const struct long_key *, k, &app.long_keys)
		if (key_is_selected(search, k)) {
			vec_add(a, &search->applications, arena_dup(a, app.id));
			return;
		}
}

static bool application_collect(void *arg, const char *text, size_t n)
{
	struct search *search = arg;

	if (text_may_be_selected(search, (struct span){ text, n }))
		application_examine(search, (struct span){ text, n });
	return search->applications.n < MAX_APPLICATIONS;
}

static void selected_keys_revoke(struct search *search, const char *id)
{
	struct txn *t = search->t;
	const struct ref ref = { KIND_PORTAL_APPLICATION, t->portal->ns, id };
	const struct json *object;
	struct vec revoked = { 0 };
	struct vec kept = { 0 };
	struct application app;

	if (!txn_get(t, ref, &object) || !object)
		return;
	application_decode(t->arena, object, &app);
	vec_foreach (struct long_key *, k, &app.long_keys)
		vec_add(t->arena, key_is_selected(search, k) ? &revoked : &kept, k);
	app.long_keys = kept;
	if (!denylist_add_keys(t, &app, &revoked))
		return;
	txn_update(t, object, application_json(t->arena, &app, t->portal->ns));
	vec_foreach (const struct long_key *, k, &revoked)
		api_key_queue_event(t, &app, k->type, k->id, "apikey.revoked");
}

/* Revokes the selected keys of some applications, and returns whether it has found any. */
static bool search_run(struct search *search)
{
	indexer_each(search->t->portal->applications, NULL, application_collect, search);
	vec_foreach (const char *, id, &search->applications)
		selected_keys_revoke(search, id);
	return search->applications.n > 0;
}

bool spared_keys_revoke_at(struct txn *t, const struct vec *entries)
{
	return entries->n > 0 && search_run(&(struct search){ .t = t, .entries = entries });
}

void spared_keys_maintain(struct txn *t)
{
	t->caller.user = "portal-svc"; /* for events */
	t->response.status = search_run(&(struct search){ .t = t }) ? 202 : 204;
}
