#include "portal/rest/application/deletion.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/marks.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/application/owned.h"
#include "portal/token/revocation/denylist.h"

bool deletion_record(struct txn *t, struct application *app)
{
	/* The mark of the deletion is written last, so that it proves the other writes. */
	if (!blocked_owners_add(t, app) || !owner_remember(t, app->id, app->owner) ||
		!application_revoke_credentials(t, app) || !denylist_add_application(t, app))
		return false;
	vec_foreach (const struct subscription *, s, &app->subscriptions)
		txn_log(t, "subscription.deleted",
			arena_printf(t->arena, "%s/%s", app->owner, app->name),
			catalog_gateway(t->portal->catalog, s->api));
	application_queue_event(t, app, "application.deleted");
	return true;
}

struct search {
	struct arena *arena;
	const struct json *found;
};

static bool first_take(void *arg, const char *text, size_t n)
{
	struct search *search = arg;
	struct err impossible; /* the cache contains only valid JSON */

	search->found = json_parse(search->arena, text, n, &impossible);
	return false;
}

/* Sets *ret to whether the application is still absent, and its deletion is not recorded. */
static bool deletion_is_unrecorded(struct txn *t, const struct application *app, bool *ret)
{
	const struct json *live;
	struct marks marks;

	if (!txn_get(t, ref_of(app->object), &live) ||
		!marks_open_latest(t, MARK_REVOKED, app->id, &marks))
		return false;
	*ret = !live && marks.deleted_s == 0;
	return true;
}

void deletions_finish(struct txn *t)
{
	struct indexer *deleted = t->portal->deleted_applications;
	struct search search = { .arena = t->arena };
	struct application app;
	bool is_unrecorded = false;

	indexer_each(deleted, NULL, first_take, &search);
	t->response.status = search.found ? 202 : 204;
	if (!search.found)
		return;
	t->caller.user = "portal-svc"; /* for the log and the event */
	application_decode(t->arena, search.found, &app);
	if (!deletion_is_unrecorded(t, &app, &is_unrecorded))
		return;
	/* The writes can still fail, so the application stays listed until a later run finds
	 * them. */
	if (!is_unrecorded)
		indexer_remove(deleted, t->portal->ns, app.id);
	else if (!deletion_record(t, &app))
		return;
}
