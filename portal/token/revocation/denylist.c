#include "portal/token/revocation/denylist.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/marks.h"
#include "portal/token/lifetime.h"
#include "portal/token/revocation/family.h"
#include "portal/token/revocation/live.h"

enum {
	SWEEP_BATCH = 200, /* the ConfigMaps that one transaction deletes */
};

/* Looks up the id, and the wildcards that cover it: "a.*" and "a.b.*" for "a.b.c". */
static bool shared_marks_revoke(struct arena *a, const struct vec *shared, const char *id)
{
	for (const char *dot = strchr(id, '.'); dot; dot = strchr(dot + 1, '.'))
		if (marks_shared_value(shared, arena_printf(a, "%.*s.*", (int)(dot - id), id)) != 0)
			return true;
	return marks_shared_value(shared, id) != 0;
}

bool denylist_has(struct txn *t, const struct application *app, const char *id, bool *ret)
{
	const struct vec *shared = marks_shared(t, MARK_REVOKED);
	struct marks own;

	if (!shared || !marks_open(t, MARK_REVOKED, app->id, &own))
		return false;
	*ret = marks_revoke(&own, id) || shared_marks_revoke(t->arena, shared, id);
	return true;
}

static bool marks_edit(struct txn *t, const struct application *app, struct marks *ret)
{
	if (!marks_open(t, MARK_REVOKED, app->id, ret))
		return false;
	marks_drop_expired(ret, t->now_s);
	ret->owner = marks_owner(t->arena, app->owner);
	return true;
}

/* ---- tokens ---- */

static bool allowance_is_exceeded(const struct txn *t, const struct marks *own, struct family f)
{
	size_t n = 0;

	vec_foreach (const struct mark *, m, &own->list)
		n += !mark_is_range(m) && family_is_related(family_of(m->id), f);
	return n > (live_share_is_exceeded(t->portal, own->owner) ? DENYLIST_MIN_TOKENS
								  : DENYLIST_MAX_TOKENS);
}

bool denylist_add(struct txn *t, const struct application *app, const char *id, int64_t expires_s)
{
	const struct family f = family_of(id);
	struct marks own;

	if (!marks_edit(t, app, &own))
		return false;
	marks_merge(t->arena, &own, (struct mark){ id, 1, expires_s });
	if (!f.is_api_key && allowance_is_exceeded(t, &own, f))
		marks_merge(
			t->arena, &own, range_make(t->arena, f, 1, t->now_s + ACCESS_MAX_LIFE_S));
	marks_write(t, &own);
	return true;
}

/* ---- API keys ---- */

/* Returns the lowest number from f.number on in which the client has a key, or INT64_MAX. */
static int64_t next_used_number(const struct application *app, struct family f)
{
	int64_t lowest = INT64_MAX;

	vec_foreach (const struct long_key *, k, &app->long_keys) {
		const struct family used = family_of(k->id);

		if (family_is_related(used, f) && used.number >= f.number && used.number < lowest)
			lowest = used.number;
	}
	return lowest;
}

/* Revokes the families from 1 to last.number in which the application has no key. This includes
 * those of expired keys, so that only the keys in use separate the ranges. For the same reason,
 * every range lasts at least as long as those that follow it. */
static void unused_families_revoke(struct arena *a, const struct application *app,
	struct marks *own, struct family last, int64_t expires_s)
{
	struct family f = last;

	vec_foreach (const struct mark *, m, &own->list)
		if (mark_is_range(m) && family_is_related(family_of(m->id), f))
			expires_s = expiry_later(expires_s, m->expires_s);
	for (f.number = 1; f.number <= last.number;) {
		const int64_t used = next_used_number(app, f);
		const int64_t end = used <= last.number ? used : last.number + 1;

		if (end > f.number)
			marks_merge(a, own, range_make(a, f, end - f.number, expires_s));
		f.number = end + 1;
	}
}

bool denylist_add_keys(struct txn *t, const struct application *app, const struct vec *keys)
{
	struct marks own;

	if (keys->n == 0)
		return true;
	if (!marks_edit(t, app, &own))
		return false;
	vec_foreach (const struct long_key *, k, keys) {
		const struct family f = family_of(k->id);

		/* Keys of earlier releases share their families, such as family 0. */
		if (f.number == 0 || next_used_number(app, f) == f.number)
			marks_merge(t->arena, &own, (struct mark){ k->id, 1, k->expires_s });
		else
			unused_families_revoke(t->arena, app, &own, f, k->expires_s);
	}
	marks_write(t, &own);
	return true;
}

const char *denylist_next_key_family(
	struct txn *t, const struct application *app, enum key_type type)
{
	const struct vec *shared = marks_shared(t, MARK_REVOKED);
	struct family f =
		family_of(arena_printf(t->arena, "%s-1k", client_id(t->arena, app->id, type)));
	struct marks own;

	/* A revocation writes the marks before the application. They are read in the opposite
	 * order, so every earlier key is found in one of the two. */
	if (!shared || !marks_open_latest(t, MARK_REVOKED, app->id, &own))
		return NULL;
	if (ranges_end(&own, f) > f.number)
		f.number = ranges_end(&own, f);
	for (int64_t used; (used = next_used_number(app, f)) != INT64_MAX;)
		f.number = used + 1;
	while (shared_marks_revoke(t->arena, shared, range_make(t->arena, f, 1, 0).id))
		f.number++;
	return family_text(t->arena, f);
}

/* ---- deleted applications ---- */

bool denylist_add_application(struct txn *t, const struct application *app)
{
	struct marks own;

	if (!marks_edit(t, app, &own))
		return false;
	own.deleted_s = t->now_s;
	marks_write(t, &own);
	return true;
}

/* A deleted application of whose marks only that of the deletion is left. */
struct deletion {
	const char *application;
	const char *owner;
	int64_t time_s;
	size_t n_later; /* the owner's later deletions */
};

struct sweep {
	struct txn *t;
	struct vec deletions; /* struct deletion * */
	size_t n_due;	      /* the records to delete, including those of later batches */
};

static void record_delete(struct sweep *sweep, const char *application, int64_t deleted_s)
{
	struct txn *t = sweep->t;
	struct marks m;

	/* The cache may still lack the marks that were written when the application was deleted. */
	if (sweep->n_due++ >= SWEEP_BATCH || !marks_open_latest(t, MARK_REVOKED, application, &m))
		return;
	marks_drop_expired(&m, t->now_s);
	if (m.object && m.list.n == 0 && m.deleted_s == deleted_s)
		txn_delete(t, m.object);
}

/* The ConfigMap of an existing application is kept even if all its marks have expired. A deletion
 * checks no version, and so could lose a simultaneous revocation. */
static bool sweep_one(void *arg, const char *text, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct sweep *sweep = arg;
	struct txn *t = sweep->t;
	struct err impossible; /* the cache contains only valid JSON */
	const char *application;
	struct deletion *d;
	struct marks m;

	marks_decode(a, json_parse(a, text, n, &impossible), MARK_REVOKED, &m);
	marks_drop_expired(&m, t->now_s);
	application = m.name + strlen(PORTAL_REVOKED_PREFIX);
	if (m.list.n > 0 || indexer_get(t->portal->applications, a, t->portal->ns, application))
		return true;
	if (m.deleted_s == 0) {
		record_delete(sweep, application, 0);
		return true;
	}
	d = arena_alloc(t->arena, sizeof(*d));
	*d = (struct deletion){ .application = arena_dup(t->arena, application),
		.owner = arena_dup(t->arena, m.owner ? m.owner : ""),
		.time_s = m.deleted_s };
	vec_add(t->arena, &sweep->deletions, d);
	return true;
}

/* Orders deletions by n_later, and then newest first. */
static int deletions_compare(const void *left, const void *right)
{
	const struct deletion *x = *(const struct deletion *const *)left;
	const struct deletion *y = *(const struct deletion *const *)right;

	if (x->n_later != y->n_later)
		return x->n_later < y->n_later ? -1 : 1;
	if (x->time_s != y->time_s)
		return x->time_s > y->time_s ? -1 : 1;
	return strcmp(x->application, y->application);
}

/* Drops the oldest deletions of the owners who have the most, so that one owner cannot displace
 * those of the others. */
static void deletions_trim(struct sweep *sweep)
{
	const struct vec *all = &sweep->deletions;
	struct map last_by_owner = { 0 };

	if (all->n <= DENYLIST_MAX_DELETED)
		return;
	qsort(all->at, all->n, sizeof(void *), deletions_compare);
	vec_foreach (struct deletion *, d, all) {
		const struct deletion *later = map_get(&last_by_owner, span_of(d->owner));

		d->n_later = later ? later->n_later + 1 : 0;
		map_set(sweep->t->arena, &last_by_owner, span_of(d->owner), d);
	}
	qsort(all->at, all->n, sizeof(void *), deletions_compare);
	for (size_t i = DENYLIST_MAX_DELETED; i < all->n; i++) {
		const struct deletion *d = all->at[i];

		record_delete(sweep, d->application, d->time_s);
	}
}

void denylist_sweep(struct txn *t)
{
	struct sweep sweep = { .t = t };

	indexer_each(t->portal->settings, PORTAL_REVOKED_PREFIX, sweep_one, &sweep);
	deletions_trim(&sweep);
	t->response.status = sweep.n_due > SWEEP_BATCH ? 202 : 204;
}
