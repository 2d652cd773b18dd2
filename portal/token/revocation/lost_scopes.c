#include "portal/token/revocation/lost_scopes.h"

#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/provider.h"
#include "portal/token/claims.h"
#include "portal/token/grants.h"
#include "portal/token/revocation/revoke.h"

enum {
	MAX_APPLICATIONS = 16, /* in one transaction */
};

struct search {
	struct txn *t;
	bool are_unlisted_scopes_free;
	struct vec applications; /* const char *: the ids of those that have lost a scope */
};

static bool application_examine(void *arg, const char *text, size_t n)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct search *search = arg;
	struct arena *a = search->t->arena;
	struct txn temporary = *search->t;
	struct err impossible; /* the cache contains only valid JSON */
	struct application app;

	temporary.arena = scratch;
	application_decode(scratch, json_parse(scratch, text, n, &impossible), &app);
	if ((grants_are_outdated(&temporary, &app, KEY_PRODUCTION) ||
		    grants_are_outdated(&temporary, &app, KEY_SANDBOX)) &&
		!vec_has_str(&search->applications, app.id))
		vec_add(a, &search->applications, arena_dup(a, app.id));
	return search->applications.n < MAX_APPLICATIONS;
}

static void tokens_revoke(struct txn *t, const char *id)
{
	const struct json *object;
	struct application app;

	if (!txn_get(t, (struct ref){ KIND_PORTAL_APPLICATION, t->portal->ns, id }, &object) ||
		!object)
		return;
	application_decode(t->arena, object, &app);
	for (enum key_type type = 0; type < KEY_TYPES; type++)
		if (grants_are_outdated(t, &app, type) && !client_tokens_revoke(t, &app, type))
			return;
	txn_update(t, object, application_json(t->arena, &app, t->portal->ns));
	txn_log(t, "scope.lost", arena_printf(t->arena, "%s/%s", app.owner, app.name), NULL);
}

/* Examines only the applications whose tokens have one of the entry's restricted scopes, because
 * the task runs too often to parse all. */
static void holders_examine(struct search *search, const struct entry *e)
{
	const char *const ids[] = { e->id, e->other_id };
	struct txn *t = search->t;

	json_foreach (scope, e->scopes) {
		const char *name = json_get_str(scope, "name");

		if (!name || claims_scope_is_free(scope) ||
			(search->are_unlisted_scopes_free && !json_first(json_get(scope, "roles"))))
			continue;
		for (size_t i = 0; i < ARRAY_LEN(ids) && ids[i]; i++)
			indexer_each_tagged(t->portal->applications,
				application_grant_tag(t->arena, ids[i], name), NULL,
				application_examine, search);
	}
}

void lost_scopes_revoke(struct txn *t)
{
	struct search search = { .t = t };
	struct provider p;

	/* The search works on copies of the transaction, which cannot request this read. */
	if (!provider_get(t, &p))
		return;
	search.are_unlisted_scopes_free = list_has(p.unlisted_scope_groups, PORTAL_ALL_SUBSCRIBERS);
	t->caller.user = "portal-svc"; /* for the log */
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (search.applications.n < MAX_APPLICATIONS)
			holders_examine(&search, e);
	t->response.status = search.applications.n > 0 ? 202 : 204;
	vec_foreach (const char *, id, &search.applications)
		tokens_revoke(t, id);
}
