#include "portal/server/status.h"

#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/token/revocation/live.h"

enum {
	MAX_WRITES = 12, /* in one transaction; each may conflict once with another replica */
};

struct statuses {
	struct txn *t;
	struct json *wanted; /* the data of each ConfigMap, by its name */
};

static struct json *status_data(struct statuses *all, const struct entry *e)
{
	struct arena *a = all->t->arena;

	return json_sub(a, all->wanted, portal_status_name(a, e->api.ns, e->api.name));
}

/* Returns the user behind each setting that differs from the manifest's. */
static struct json *overriders_find(struct arena *a, const struct entry *e)
{
	static const struct {
		const char *name;
		const char *field;
	} settings[] = { { "state", "state" }, { "audience", "visibility" },
		{ "approval", "approval" } };
	const struct json *effective = entry_declaration(a, e);
	struct json *users = json_object(a);

	for (size_t i = 0; i < ARRAY_LEN(settings); i++) {
		const char *name = settings[i].name;
		const char *user = json_get_str(json_get(e->overrides, name), "user");

		if (!json_equal(json_get(effective, name), json_get(e->declared, name)))
			json_set_str(a, users, settings[i].field, user ? user : "(unknown)");
	}
	return users;
}

/* Returns whether an import or a publisher has lifted the approval that api-svc would report. */
static bool approval_is_lifted(const struct entry *e)
{
	return e->is_unoffered && !e->approval;
}

static struct json *overridden_documents(struct txn *t, struct ref api)
{
	struct arena *a = t->arena;
	struct json *list = json_array(a);

	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog)) {
		const struct json *users =
			e->api.name && ref_eq(e->api, api) ? overriders_find(a, e) : NULL;

		if (users && (json_first(users) || approval_is_lifted(e)))
			json_add(list,
				json_format(a,
					"{'basePath':%s,'state':%s,'visibility':%s,'roles':%j,'approval':%b,'overriddenBy':%j}",
					e->context, lifecycle_name(e->state),
					visibility_name(e->visibility),
					e->visibility == VISIBLE_TO_ROLES
						? json_of_texts(a, &e->roles)
						: NULL,
					e->approval, users));
	}
	return list;
}

static void overrides_add(struct statuses *all, const struct entry *e)
{
	struct arena *a = all->t->arena;
	const struct json *documents = overridden_documents(all->t, e->api);

	if (json_first(documents))
		json_set_str(a, status_data(all, e), "overrides", json_text(a, documents));
}

static void blocked_document_add(struct statuses *all, struct entry *e)
{
	struct arena *a = all->t->arena;
	struct json *data = status_data(all, e);
	const char *earlier = json_get_str(data, PORTAL_BLOCKS_FILE);

	json_set_str(a, data, PORTAL_BLOCKS_FILE,
		arena_printf(a, "%s%s", earlier ? earlier : "", live_document_line(a, e)));
}

static bool unwanted_delete(void *arg, const char *text, size_t n)
{
	struct statuses *all = arg;
	struct err impossible; /* the cache contains only valid JSON */
	const struct json *stored = json_parse(all->t->arena, text, n, &impossible);

	if (!json_get(all->wanted, ref_of(stored).name))
		txn_delete(all->t, stored);
	return all->t->changes.n < MAX_WRITES;
}

void statuses_publish(struct txn *t)
{
	const struct portal *p = t->portal;
	struct statuses all = { t, json_object(t->arena) };

	vec_foreach (const struct entry *, e, catalog_entries(p->catalog))
		if (e->api.name && (json_first(e->overrides) || approval_is_lifted(e)))
			overrides_add(&all, e);
	vec_foreach (struct entry *, e, catalog_documents(p->catalog))
		if (e->api.name && lifecycle_blocks_calls(e->state))
			blocked_document_add(&all, e);
	indexer_each(p->settings, PORTAL_STATUS_PREFIX, unwanted_delete, &all);
	json_foreach (data, all.wanted) {
		const struct json *stored =
			indexer_get(p->settings, t->arena, p->ns, json_key(data));

		if (t->changes.n < MAX_WRITES && !json_equal(data, json_get(stored, "data")))
			txn_put_config_map(t, stored, json_key(data), data);
	}
	t->response.status = t->changes.n < MAX_WRITES ? 204 : 202;
}
