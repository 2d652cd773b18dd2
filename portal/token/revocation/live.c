#include "portal/token/revocation/live.h"

#include "gateway/core/auth/live/format.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/marks.h"
#include "portal/token/coverage.h"
#include "portal/token/endpoints.h"
#include "portal/token/revocation/draft.h"

#define CROWDED_RATIO 0.8 /* the alert ApimStoreNearlyFull has the same threshold */

enum {
	REFRESH_S = 60,		 /* a list is rebuilt this often, to drop expired marks */
	SHARE_BYTES = 64 * 1024, /* one owner's fair share of a list */
	/* Room is also scarce if there are this many more ConfigMaps of marks than applications,
	 * because those of deleted applications take memory. */
	CROWDED_DELETED = 20000,
};

/* All zero, so that replicas agree on the ETag. */
static const unsigned char hash_key[SIPHASH_KEY_BYTES];

/* The lines that were written for one object. The next list reuses them, because parsing is slow.
 */
struct chunk {
	size_t start; /* in list.lines */
	size_t n;
	const char *owner;   /* see marks_owner */
	int64_t expires_s;   /* the earliest expiry of its marks or keys, or 0 */
	const char *deleted; /* the id of an application that is marked as deleted, or NULL */
	bool is_gone;	     /* that application did not exist */
};

struct live_list {
	struct arena *arena;
	const char *text; /* what gateways get */
	const char *etag;
	struct span lines; /* equals the text, unless the list does not fit */
	struct map marks;  /* struct chunk *, by the hash of a ConfigMap */
	struct map plans;  /* struct chunk *, by the hash of an application */
	struct map shares; /* size_t *: the bytes of each owner's chunks */
	uint64_t changes;  /* see changes_of */
	uint64_t catalog_revision;
	int64_t made_s;
};

struct builder {
	struct draft draft;
	struct live_list *list;
	struct live_list previous;
};

static void list_free(void *arg)
{
	const struct live_list *l = arg;

	arena_free(l->arena);
}

static struct live_list *list_of(struct portal *p)
{
	if (!p->live) {
		p->live = arena_alloc(p->arena, sizeof(*p->live));
		arena_defer(p->arena, list_free, p->live);
	}
	return p->live;
}

/* ---- chunks ---- */

/* Writes the lines of an object, and sets the chunk's owner and expiry. */
typedef void chunk_fn(
	struct draft *d, struct arena *a, const struct json *object, struct chunk *ret);

static void chunk_limit_expiry(struct chunk *c, int64_t expires_s)
{
	if (expires_s > 0 && (c->expires_s == 0 || expires_s < c->expires_s))
		c->expires_s = expires_s;
}

static bool application_is_gone(const struct draft *d, struct arena *a, const char *id)
{
	const struct portal *p = d->t->portal;

	return id && !indexer_get(p->applications, a, p->ns, id);
}

static void chunk_of_marks(
	struct draft *d, struct arena *a, const struct json *object, struct chunk *ret)
{
	struct marks marks;

	marks_decode(a, object, MARK_REVOKED, &marks);
	marks_drop_expired(&marks, d->t->now_s);
	if (marks.deleted_s > 0)
		ret->deleted = marks.name + strlen(PORTAL_REVOKED_PREFIX);
	ret->is_gone = application_is_gone(d, a, ret->deleted);
	if (ret->is_gone)
		draft_add_deletion(d, a, ret->deleted);
	else
		draft_add_marks(d, a, &marks);
	ret->owner = marks.owner ? marks.owner : "";
	vec_foreach (const struct mark *, m, &marks.list)
		chunk_limit_expiry(ret, m->expires_s);
}

static void chunk_of_plans(
	struct draft *d, struct arena *a, const struct json *object, struct chunk *ret)
{
	struct application app;

	application_decode(a, object, &app);
	draft_add_plans(d, a, &app);
	ret->owner = marks_owner(a, app.owner);
	vec_foreach (const struct long_key *, k, &app.long_keys)
		if (!expiry_has_passed_everywhere(k->expires_s, d->t->now_s))
			chunk_limit_expiry(ret, k->expires_s);
}

static void share_add(struct live_list *l, const struct chunk *c)
{
	size_t *bytes = map_get(&l->shares, span_of(c->owner));

	if (!bytes) {
		bytes = arena_alloc(l->arena, sizeof(*bytes));
		map_set(l->arena, &l->shares, span_of(c->owner), bytes);
	}
	*bytes += c->n;
}

/* Adds an object's lines, from the previous list if possible. Returns false if the draft is full.
 */
static bool chunk_add(struct builder *b, struct span object, chunk_fn *write,
	const struct map *known, struct map *chunks)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct chunk *c = arena_alloc(b->list->arena, sizeof(*c));
	struct str *text = &b->draft.text;
	const size_t start = text->len;
	const struct chunk *old;
	struct err impossible; /* the cache contains only valid JSON */
	uint64_t key[2];

	siphash(hash_key, object.at, object.n, key);
	old = map_get(known, MAP_KEY(key));
	if (old && !expiry_has_passed_everywhere(old->expires_s, b->draft.t->now_s) &&
		old->is_gone == application_is_gone(&b->draft, a, old->deleted)) {
		*c = *old;
		str_addn(text, b->previous.lines.at + old->start, old->n);
	} else {
		write(&b->draft, a, json_parse(a, object.at, object.n, &impossible), c);
	}
	c->start = start;
	c->n = text->len - start;
	c->owner = arena_dup(b->list->arena, c->owner);
	c->deleted = arena_dup(b->list->arena, c->deleted);
	share_add(b->list, c);
	if (!text->overflow)
		map_set(b->list->arena, chunks, MAP_KEY(key), c);
	return !text->overflow;
}

static bool add_marks(void *arg, const char *text, size_t n)
{
	struct builder *b = arg;

	return chunk_add(
		b, (struct span){ text, n }, chunk_of_marks, &b->previous.marks, &b->list->marks);
}

/* Returns whether an application's JSON text has anything that needs a line, except a binding. */
static bool application_may_have_lines(const char *text, size_t n)
{
	static const char *const signs[] = { "policyChanged", "\"BLOCKED", "PROD_ONLY_BLOCKED",
		FORMER_PREFIX };

	for (size_t i = 0; i < ARRAY_LEN(signs); i++)
		if (memmem(text, n, signs[i], strlen(signs[i])))
			return true;
	return false;
}

static bool add_plans(void *arg, const char *text, size_t n)
{
	struct builder *b = arg;

	if (b->draft.joined.n == 0 && !application_may_have_lines(text, n))
		return true;
	return chunk_add(
		b, (struct span){ text, n }, chunk_of_plans, &b->previous.plans, &b->list->plans);
}

/* ---- building ---- */

/* Returns an ETag that ignores the order of lines, which differs between replicas. */
static const char *etag_make(struct arena *a, const char *text)
{
	uint64_t sum[2] = { 0 };
	uint64_t hash[2];

	for (const char *end; (end = strchr(text, '\n')); text = end + 1) {
		siphash(hash_key, text, (size_t)(end - text), hash);
		sum[0] += hash[0];
		sum[1] += hash[1];
	}
	return arena_printf(a, "\"%s\"", hex(a, sum, sizeof(sum)));
}

static void lines_add(struct builder *b, const struct vec *shared)
{
	struct draft *d = &b->draft;
	const struct portal *p = d->t->portal;

	vec_foreach (const struct mark *, m, shared)
		if (!expiry_has_passed_everywhere(m->expires_s, d->t->now_s))
			str_addf(&d->text, "%s\n", m->id);
	indexer_each(p->settings, PORTAL_REVOKED_PREFIX, add_marks, b);
	draft_add_apis(d);
	draft_add_suspensions(d);
	vec_foreach (struct entry *, e, catalog_documents(p->catalog))
		if (e->join == JOIN_DONE)
			map_set(d->t->arena, &d->joined, span_of(e->record->id), e);
	indexer_each(p->applications, NULL, add_plans, b);
}

/* Returns a counter that grows with each change of the caches from which a list is built. */
static uint64_t changes_of(const struct portal *p)
{
	return indexer_changes(p->settings) + indexer_changes(p->applications) +
	       indexer_changes(p->apis);
}

static void list_rebuild(struct txn *t, struct live_list *l, const struct vec *shared)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct builder b = { .draft = { .t = t }, .list = l, .previous = *l };
	struct str *text = &b.draft.text;

	*l = (struct live_list){ .arena = arena_new(),
		.changes = changes_of(t->portal),
		.catalog_revision = catalog_revision(t->portal->catalog),
		.made_s = t->now_s };
	/* The lines of plans depend on the APIs, so reuse them only if no API has changed. */
	if (l->catalog_revision != b.previous.catalog_revision)
		b.previous.plans = (struct map){ .n = 0 };
	/* Go on beyond the limit, to measure by how much it is exceeded, and by whom. */
	str_init(text, scratch, 2 * (size_t)LIVE_MAX_BYTES);
	str_reserve(text, b.previous.lines.n);
	lines_add(&b, shared);
	arena_free(b.previous.arena);
	l->text = arena_dupn(l->arena, text->ptr, text->len);
	l->lines = (struct span){ l->text, text->len };
	if (text->overflow || text->len > LIVE_MAX_BYTES) {
		str_init(text, l->arena, LIVE_MAX_BYTES);
		draft_block_all(&b.draft);
		l->text = text->ptr;
	}
	l->etag = etag_make(l->arena, l->text);
}

/* Returns the current list, or NULL if the handler must return (see txn.h). */
static const struct live_list *list_get(struct txn *t)
{
	struct live_list *l = list_of(t->portal);
	const struct vec *shared;

	if (l->text && l->changes == changes_of(t->portal) &&
		l->catalog_revision == catalog_revision(t->portal->catalog) &&
		t->now_s < l->made_s + REFRESH_S)
		return l;
	shared = marks_shared(t, MARK_REVOKED);
	if (!shared)
		return NULL;
	list_rebuild(t, l, shared);
	return l;
}

/* ---- routes ---- */

void endpoint_live(struct txn *t)
{
	const char *if_none_match = web_header(t->request, "if-none-match");
	const struct live_list *l = list_get(t);

	if (!l)
		return;
	if (if_none_match && strstr(if_none_match, l->etag))
		t->response.status = 304;
	else
		web_reply_text(&t->response, 200, "text/plain; charset=utf-8",
			arena_dup(t->arena, l->text));
	web_reply_header(t->arena, &t->response, "ETag", arena_dup(t->arena, l->etag));
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-cache");
}

/* ---- room ---- */

void live_measure(struct txn *t)
{
	if (list_get(t))
		t->response.status = 204;
}

double live_used_ratio(const struct portal *p)
{
	return p->live ? (double)p->live->lines.n / LIVE_FULL_BYTES : 0;
}

bool live_share_is_exceeded(const struct portal *p, const char *owner)
{
	if (!p->live)
		return false;
	const size_t *bytes = map_get(&p->live->shares, span_of(owner));
	const bool is_crowded =
		live_used_ratio(p) >= CROWDED_RATIO ||
		p->live->marks.n >= indexer_count(p->applications) + CROWDED_DELETED;

	return is_crowded && bytes && *bytes > SHARE_BYTES;
}

bool live_has_room(struct txn *t, const char *user)
{
	return !live_share_is_exceeded(t->portal, marks_owner(t->arena, user)) &&
	       live_used_ratio(t->portal) < 1;
}

bool live_require_room(struct txn *t, const char *user)
{
	if (live_has_room(t, user))
		return true;
	if (live_share_is_exceeded(t->portal, marks_owner(t->arena, user))) {
		fault_reply(t, 429,
			"the applications of user \"%s\" have too many revocations and changed plans: try again when the revoked tokens and keys have expired, or ask an administrator",
			user);
		return false;
	}
	fault_reply(t, 503,
		"the list of revocations and changed plans for gateways is full: ask an administrator to delete unused applications and subscriptions");
	return false;
}
