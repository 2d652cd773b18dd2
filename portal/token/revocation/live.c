/* GET /gateway/live: what every gateway asks every two seconds. gateway/core/auth/revoked.h has the
 * format. */
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/token/endpoints.h"
#include "portal/token/revocation/marks.h"

enum {
	MAX_BYTES = 2 * MARKS_MAX_BYTES,
	REFRESH_S = 60, /* marks that expire make the text shorter */
	ETAG_DIGITS = 32,
};

struct live_cache {
	struct arena *arena;
	const char *text;
	const char *etag;
	uint64_t settings; /* changes of both indexers that the text was made of */
	uint64_t apis;
	int64_t made_s;
};

static void cache_free(void *arg)
{
	struct live_cache *c = arg;

	arena_free(c->arena);
}

static struct live_cache *cache_of(struct portal *p)
{
	if (!p->live) {
		p->live = arena_alloc(p->arena, sizeof(*p->live));
		arena_defer(p->arena, cache_free, p->live);
	}
	return p->live;
}

static bool is_blocked(const struct entry *e)
{
	return e->state == STATE_BLOCKED || e->state == STATE_RETIRED;
}

/* An API with several documents has an entry for each: gateways know only the whole. */
static bool api_is_blocked(const struct vec *entries, const struct entry *e)
{
	if (!e->api.name || !is_blocked(e))
		return false;
	vec_foreach (const struct entry *, other, entries)
		if (other->api.name && ref_eq(other->api, e->api) && !is_blocked(other))
			return false;
	return true;
}

static void add_apis(struct str *s, const struct vec *entries)
{
	vec_foreach (const struct entry *, e, entries) {
		if (api_is_blocked(entries, e))
			str_addf(s, "api:%s/%s blocked\n", e->api.ns, e->api.name);
		if (e->api.name && entry_is_deprecated(e) && !strchr(e->context, '\n'))
			str_addf(s, "api:%s/%s deprecated %lld %lld %s\n", e->api.ns, e->api.name,
				(long long)e->deprecated_s, (long long)e->sunset_s, e->context);
	}
}

static void make(struct txn *t, struct live_cache *c, const struct vec *revoked)
{
	struct str s;

	arena_free(c->arena);
	c->arena = arena_new();
	str_init(&s, c->arena, MAX_BYTES);
	vec_foreach (const struct mark *, m, revoked)
		if (m->expires_s == 0 || m->expires_s > t->now_s)
			str_addf(&s, "%s\n", m->id);
	add_apis(&s, catalog_entries(t->portal->catalog));
	c->text = s.ptr;
	c->etag =
		arena_printf(c->arena, "\"%.*s\"", ETAG_DIGITS, sha256_hex(c->arena, s.ptr, s.len));
	c->settings = indexer_changes(t->portal->settings);
	c->apis = indexer_changes(t->portal->portal_apis);
	c->made_s = t->now_s;
}

static bool is_current(const struct live_cache *c, const struct txn *t)
{
	return c->text && c->settings == indexer_changes(t->portal->settings) &&
	       c->apis == indexer_changes(t->portal->portal_apis) &&
	       t->now_s < c->made_s + REFRESH_S;
}

void endpoint_live(struct txn *t)
{
	struct live_cache *c = cache_of(t->portal);
	const char *known = web_header(t->request, "if-none-match");
	const struct vec *revoked;

	if (!is_current(c, t)) {
		revoked = marks_all(t, MARK_REVOKED);
		if (!revoked)
			return;
		make(t, c, revoked);
	}
	if (known && strstr(known, c->etag))
		t->response.status = 304;
	else
		web_reply_text(&t->response, 200, "text/plain; charset=utf-8",
			arena_dup(t->arena, c->text));
	web_reply_header(t->arena, &t->response, "ETag", c->etag);
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-cache");
}
