/* The download of all subscriptions as CSV, for audits. */
#include "lib/base/arena.h"
#include "lib/base/csv.h"
#include "lib/base/str.h"
#include "portal/core/application.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/site/handlers.h"

#define COLUMNS                                                                                    \
	"namespace,name,title,version,apiId,owner,application,applicationId,plan,state,suspended"

enum {
	OWNERS_PER_PART = 100,
};

struct download {
	struct txn t; /* with the arena of the current part */
	struct str *out;
	struct vec owners;
	size_t next;
};

/* A subscription to an absent API is listed too, because it applies again if the API returns. */
static void row_add(struct download *d, const struct application *app, const struct subscription *s)
{
	static const struct entry absent;
	const struct entry *found = catalog_remembered(d->t.portal->catalog, s->api);
	const struct entry *e = found ? found : &absent;
	const struct ref api =
		e->gateway ? gateway_ref(d->t.arena, KIND_API, e->gateway) : absent.api;
	const char *const cells[] = { api.ns, api.name, e->title, e->version, s->api, app->owner,
		app->name, app->id, s->policy, s->status,
		suspension_of(&d->t, app->owner) ? "true" : "false" };

	if (!caller_publishes(&d->t.caller, e->gateway))
		return;
	for (size_t i = 0; i < ARRAY_LEN(cells); i++) {
		csv_add_cell(d->out, cells[i] ? cells[i] : "");
		str_add(d->out, i + 1 < ARRAY_LEN(cells) ? "," : "\r\n");
	}
}

static void rows_add(void *arg, const struct application *app)
{
	vec_foreach (const struct subscription *, s, &app->subscriptions)
		row_add(arg, app, s);
}

static enum web_part download_next(void *self, struct str *out)
{
	struct download *d = self;

	d->t.arena = out->arena;
	d->out = out;
	if (d->next == 0)
		str_add(out, COLUMNS "\r\n");
	for (int i = 0; i < OWNERS_PER_PART && d->next < d->owners.n; i++)
		applications_each(
			d->t.portal->applications, d->owners.at[d->next++], "", rows_add, d);
	return d->next < d->owners.n ? WEB_PART_MORE : WEB_PART_LAST;
}

void site_subscriptions(struct txn *t)
{
	const struct vec owners = indexer_groups(t->portal->applications, t->arena);
	struct download *d = arena_alloc(t->arena, sizeof(*d));

	d->t = *t;
	vec_foreach (const char *, owner, &owners)
		vec_add(t->arena, &d->owners, arena_dup(t->arena, owner));
	t->response.status = 200;
	t->response.type = "text/csv; charset=utf-8";
	t->response.parts = (struct web_parts){ d, download_next };
}
