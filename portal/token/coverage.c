#include "portal/token/coverage.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

/* Returns the id in a former item, or NULL for any other item. */
static const char *former_item_id(const char *item)
{
	const char *colon = item && str_starts(item, FORMER_PREFIX) ? strchr(item, ':') : NULL;

	return colon ? colon + 1 : NULL;
}

static const char *former_item_make(struct arena *a, const struct entry *e)
{
	return e->gateway ? arena_printf(a, FORMER_DOCUMENT "%s", e->usage_id)
			  : arena_printf(a, FORMER_IMPORT "%s", e->id);
}

const struct entry *former_item_entry(struct txn *t, const char *item)
{
	const char *id = former_item_id(item);

	return id ? catalog_remembered(t->portal->catalog, id) : NULL;
}

bool long_key_was_spared_at(const struct long_key *k, const struct entry *e)
{
	json_foreach (item, k->subscriptions) {
		const char *id = former_item_id(json_str(item));

		if (e && id && entry_has_id(e, id))
			return true;
	}
	return false;
}

static bool long_key_was_issued_for(const struct long_key *k, const struct subscription *s)
{
	return k->subscriptions ? json_has_str(k->subscriptions, s->id) : k->issued_s >= s->since_s;
}

bool long_key_covers(const struct long_key *k, const struct subscription *s, const struct entry *e)
{
	return long_key_was_issued_for(k, s) || long_key_was_spared_at(k, e);
}

struct vec long_key_subscriptions(
	struct txn *t, const struct application *app, const struct long_key *k)
{
	struct vec covered = { 0 };

	vec_foreach (struct subscription *, s, &app->subscriptions)
		if (long_key_was_issued_for(k, s))
			vec_add(t->arena, &covered, s);
	json_foreach (item, k->subscriptions) {
		const struct entry *e = former_item_entry(t, json_str(item));
		struct subscription *s = e ? application_subscription_to(app, e) : NULL;

		if (s && !long_key_was_issued_for(k, s))
			vec_add(t->arena, &covered, s);
	}
	return covered;
}

void long_key_spare(struct txn *t, const struct application *app, struct long_key *k,
	const struct subscription *s, const struct entry *e)
{
	const char *added = former_item_make(t->arena, e);
	struct json *items = json_array(t->arena);

	vec_foreach (const struct subscription *, other, &app->subscriptions)
		if (other != s && long_key_was_issued_for(k, other))
			json_add_str(t->arena, items, other->id);
	json_foreach (item, k->subscriptions)
		if (former_item_id(json_str(item)) && !str_eq(json_str(item), added))
			json_add_str(t->arena, items, json_str(item));
	json_add_str(t->arena, items, added);
	k->subscriptions = items;
}

bool subscription_resumes_keys(const struct subscription *s)
{
	/* A team's block keeps the credentials, and has its own line in the live list. */
	return s && !s->is_provisional &&
	       (subscription_is_active(s, KEY_PRODUCTION) || s->keeps_credentials);
}

void applications_each_spared(struct txn *t, const struct entry *e, application_fn *fn, void *arg)
{
	applications_each(t->portal->applications, NULL, former_item_make(t->arena, e), fn, arg);
}
