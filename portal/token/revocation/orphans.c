#include "portal/token/revocation/orphans.h"

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/token/revocation/live.h"

/* Returns the ConfigMap's keys, without the applications that have appeared since. */
static struct vec absent_applications(struct txn *t, const struct json *config_map)
{
	const struct portal *p = t->portal;
	struct vec ids = { 0 };

	json_foreach (id, json_get(config_map, "data"))
		if (!indexer_get(p->applications, t->arena, p->ns, json_key(id)))
			vec_add(t->arena, &ids, arena_dup(t->arena, json_key(id)));
	return ids;
}

struct vec orphans_all(struct txn *t)
{
	const struct portal *p = t->portal;

	return absent_applications(
		t, indexer_get(p->settings, t->arena, p->ns, ORPHANS_CONFIG_MAP));
}

void orphans_suspend(struct txn *t, const struct vec *applications)
{
	const char *ns = t->portal->ns;
	struct json *data = json_object(t->arena);
	const struct json *stored;

	t->response.status = 204;
	if (live_used_ratio(t->portal) >= 1 ||
		!txn_get(t, (struct ref){ KIND_CONFIG_MAP, ns, ORPHANS_CONFIG_MAP }, &stored))
		return;
	struct vec ids = absent_applications(t, stored);
	const size_t n_before = ids.n;

	vec_foreach (const char *, id, applications) {
		const struct json *found;

		if (ids.n >= ORPHANS_MAX || vec_has_str(&ids, id))
			continue;
		/* The cache may lack a new application. One that is still unread takes its room,
		 * which limits the reads. */
		if (!txn_get(t, (struct ref){ KIND_PORTAL_APPLICATION, ns, id }, &found) ||
			!found) {
			vec_add(t->arena, &ids, arena_dup(t->arena, id));
			txn_log(t, "application.suspended", id, NULL);
		}
	}
	if (t->incomplete || ids.n == n_before)
		return;
	vec_foreach (const char *, id, &ids)
		json_append(t->arena, data, id, json_string(t->arena, ""));
	txn_put_config_map(t, stored, ORPHANS_CONFIG_MAP, data);
}
