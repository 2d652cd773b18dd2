#include "portal/rest/application/blocked_owners.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

static struct ref config_map_ref(struct txn *t, const char *id)
{
	return (struct ref){ KIND_CONFIG_MAP, t->portal->ns,
		arena_printf(
			t->arena, "portal-blocked-%.32s", sha256_hex(t->arena, id, strlen(id))) };
}

/* An owner's name may have characters that a ConfigMap's keys cannot. */
static const char *owner_key(struct arena *a, const char *owner)
{
	return arena_printf(a, "%.32s", sha256_hex(a, owner, strlen(owner)));
}

static bool owner_is_stored(struct txn *t, const char *owner, const char *id)
{
	const struct json *stored;

	return id && txn_get(t, config_map_ref(t, id), &stored) &&
	       json_path(stored, "data", owner_key(t->arena, owner), NULL);
}

static void owner_store(struct txn *t, const char *owner, const char *id, bool is_blocked)
{
	const struct json *stored;
	struct json *data;

	if (!id || !txn_get(t, config_map_ref(t, id), &stored) ||
		owner_is_stored(t, owner, id) == is_blocked)
		return;
	data = json_get(stored, "data") ? json_dup(t->arena, json_get(stored, "data"))
					: json_object(t->arena);
	json_set_str(t->arena, data, owner_key(t->arena, owner), is_blocked ? owner : NULL);
	txn_put_config_map(t, stored, config_map_ref(t, id).name, data);
}

/* The APIs to which one owner has a blocked subscription. */
struct blocked_apis {
	struct arena *arena;
	struct vec ids; /* const char * */
};

static void blocks_collect(void *arg, const struct application *app)
{
	struct blocked_apis *blocked = arg;

	vec_foreach (const struct subscription *, s, &app->subscriptions)
		if (subscription_has_block(s) && !vec_has_str(&blocked->ids, s->api))
			vec_add(blocked->arena, &blocked->ids, arena_dup(blocked->arena, s->api));
}

/* Reads each owner's applications only once, because lists ask this for each of their rows. */
static bool owner_has_block(struct txn *t, const char *owner, const struct entry *e)
{
	struct blocked_apis *blocked = map_get(&t->blocked_apis, span_of(owner));

	if (!blocked) {
		blocked = arena_alloc(t->arena, sizeof(*blocked));
		blocked->arena = t->arena;
		applications_each(
			t->portal->applications, owner, "\"BLOCKED\"", blocks_collect, blocked);
		applications_each(t->portal->applications, owner, "PROD_ONLY_BLOCKED",
			blocks_collect, blocked);
		map_set(t->arena, &t->blocked_apis, span_of(owner), blocked);
	}
	vec_foreach (const char *, id, &blocked->ids)
		if (entry_has_id(e, id))
			return true;
	return false;
}

bool owner_is_blocked(struct txn *t, const char *owner, const struct entry *e)
{
	return owner_has_block(t, owner, e) || owner_is_stored(t, owner, e->id) ||
	       owner_is_stored(t, owner, e->other_id);
}

static bool owner_is_cached(struct txn *t, const char *owner, const char *id)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct json *stored = id ? indexer_get(t->portal->settings, scratch, t->portal->ns,
						 config_map_ref(t, id).name)
				       : NULL;

	return json_path(stored, "data", owner_key(scratch, owner), NULL);
}

bool owner_is_blocked_elsewhere(struct txn *t, const char *owner, const struct subscription *s)
{
	const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

	return e && !subscription_has_block(s) &&
	       (owner_has_block(t, owner, e) || owner_is_cached(t, owner, e->id) ||
		       owner_is_cached(t, owner, e->other_id));
}

bool blocked_owners_add(struct txn *t, const struct application *app)
{
	vec_foreach (const struct subscription *, s, &app->subscriptions)
		if (subscription_has_block(s))
			owner_store(t, app->owner, s->api, true);
	return !t->incomplete;
}

bool blocked_owners_remove(struct txn *t, const char *owner, const struct subscription *s)
{
	const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

	owner_store(t, owner, e ? e->id : s->api, false);
	owner_store(t, owner, e ? e->other_id : NULL, false);
	return !t->incomplete;
}

void blocked_owners_delete(struct txn *t, const char *id)
{
	const struct ref ref = config_map_ref(t, id);
	const struct json *stored = indexer_get(t->portal->settings, t->arena, ref.ns, ref.name);

	if (stored)
		txn_delete(t, stored);
}
