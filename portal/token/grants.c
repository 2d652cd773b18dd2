#include "portal/token/grants.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/token/claims.h"

enum {
	MAX_APIS = 50, /* more than fit into a JWT; the portal checks opaque tokens at each use */
};

static void scope_add(struct arena *a, struct json *grants, const char *id, const char *scope)
{
	struct json *scopes =
		json_get(grants, id) ? json_dup(a, json_get(grants, id)) : json_array(a);

	json_add_str(a, scopes, scope);
	json_set(a, grants, id, scopes);
}

void grants_record(struct txn *t, struct client_key *k, const struct vec *apis, const char *granted)
{
	struct arena *a = t->arena;
	struct json *grants = k->grants ? json_dup(a, k->grants) : json_object(a);
	char *rest = arena_dup(a, granted);
	bool has_changed = false;

	for (const char *scope; (scope = strsep(&rest, " "));) {
		/* Every token also gets scopes that no API declares. */
		if (!claims_scope_is_declared(apis, scope))
			continue;
		for (size_t i = 0; i < apis->n && i < MAX_APIS; i++) {
			const char *id = ((const struct subscribed *)apis->at[i])->api->usage_id;

			if (json_has_str(json_get(grants, id), scope))
				continue;
			scope_add(a, grants, id, scope);
			has_changed = true;
		}
	}
	if (has_changed)
		k->grants = grants;
}

bool grants_are_outdated(struct txn *t, const struct application *app, enum key_type type)
{
	if (!app->keys[type].grants)
		return false;
	const struct caller owner = { .user = app->owner,
		.groups = claims_owner_groups(t, app, type) };

	json_foreach (scopes, app->keys[type].grants) {
		const struct entry *e = catalog_by_id(t->portal->catalog, json_key(scopes));

		json_foreach (scope, scopes)
			if (e && claims_scope_is_denied(t, &owner, e, json_str(scope)))
				return true;
	}
	return false;
}
