/* GET /gateway/live lists revocations, API states and plan changes. Every gateway polls it every
 * two seconds. gateway/core/auth/revoked.h has the format. */
#include "gateway/core/auth/revoked.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/keys/marks.h"
#include "portal/token/access.h"
#include "portal/token/endpoints.h"

enum {
	STAGE_VERSION_ALIASES = 6,   /* the first gateway images that read a revoked_alias */
	MAX_BYTES = 4 * 1024 * 1024, /* the largest list that gateways accept */
	REFRESH_S = 60,		     /* the list is rebuilt this often, to drop expired marks */
};

struct live_cache {
	struct arena *arena;
	const char *text;
	const char *etag;
	/* The change counters (indexer_changes) of the portal's caches when the text was built. */
	uint64_t settings_changes;
	uint64_t apis_changes;
	uint64_t catalog_revision;
	uint64_t applications_changes;
	int64_t made_s;
	/* Caches each application's lines by the hash of its object, because parsing is slow. */
	struct map plans;
};

/* The list while it is being rebuilt. */
struct draft {
	struct txn *t;
	struct str text;
	struct map known_plans; /* live_cache.plans of the previous list */
	struct map joined;	/* the entries with a joined import, by the import's id */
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

/* Returns whether all documents of the API are blocked, because gateways can only block an API as a
 * whole. */
static bool api_is_blocked(const struct vec *documents, const struct entry *e)
{
	if (e->is_removed || !lifecycle_blocks_calls(e->state))
		return false;
	vec_foreach (const struct entry *, other, documents)
		if (str_eq(other->gateway, e->gateway) && !other->is_removed &&
			!lifecycle_blocks_calls(other->state))
			return false;
	return true;
}

static bool image_reads_aliases(const struct json *image)
{
	return json_get_int(image, "stageVersion", 1) >= STAGE_VERSION_ALIASES;
}

/* Returns whether all pods of an API read aliases. Until it is ready, they may have an earlier
 * image. */
static bool pods_read_aliases(const struct json *status)
{
	if (!image_reads_aliases(json_get(status, "image")))
		return false;
	json_foreach (condition, json_get(status, "conditions"))
		if (str_eq(json_get_str(condition, "type"), "Ready") &&
			str_eq(json_get_str(condition, "status"), "True"))
			return true;
	return false;
}

/* Anybody can read the list, so it avoids the names of APIs that visitors do not see. A gateway
 * that needs the name gets it, because it would otherwise serve a blocked API. If the image is
 * unknown, only an API that is restricted to groups gets an alias. */
static bool api_needs_alias(const struct portal *p, const struct entry *e)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct ref api = gateway_ref(a, KIND_API, e->gateway);
	const struct json *status = json_get(indexer_get(p->apis, a, api.ns, api.name), "status");

	if (!json_get(status, "image"))
		return e->visibility == VISIBLE_TO_ROLES;
	return e->visibility != VISIBLE_TO_ALL && pods_read_aliases(status);
}

/* Adds the states of APIs. An absent API remains blocked, because its pods may still be running. */
static void add_apis(struct str *s, const struct portal *p)
{
	const struct vec *documents = catalog_documents(p->catalog);

	vec_foreach (const struct entry *, e, documents) {
		const bool is_blocked = api_is_blocked(documents, e);
		const bool is_deprecated =
			e->api.name && entry_is_deprecated(e) && !strchr(e->context, '\n');
		const char *name = e->gateway;
		const char *path = e->context;

		if ((is_blocked || is_deprecated) && api_needs_alias(p, e)) {
			name = arena_dup(s->arena, revoked_alias(e->gateway, "").text);
			path = arena_dup(s->arena, revoked_alias(e->gateway, e->context).text);
		}
		if (is_blocked)
			str_addf(s, "api:%s blocked\n", name);
		if (is_deprecated)
			str_addf(s, "api:%s deprecated %lld %lld %s\n", name,
				(long long)e->deprecated_s, (long long)e->sunset_s, path);
	}
}

/* Adds the lines of a suspended application. Older gateway images do not know "suspended", so its
 * keys are also listed as revoked. */
static void add_suspended(void *arg, const struct application *app)
{
	struct draft *d = arg;
	struct arena *a = d->t->arena;
	const char *client = client_id(a, app->id, KEY_PRODUCTION);
	const size_t start = d->text.len;

	if (!client)
		return;
	/* With an empty API, title and version, the hash identifies the whole application. */
	str_addf(&d->text, "%s suspended\n", revoked_hash(a, client, "", "", ""));
	for (enum key_type type = 0; type < KEY_TYPES; type++) {
		if (app->keys[type].exists)
			str_addf(&d->text, "%s.*\n", client_id(a, app->id, type));
		/* After a revocation, tokens begin with a new key id instead of the client id. */
		if (app->keys[type].revoked_before_s > 0)
			str_addf(&d->text, "%s.*\n", access_key_id(d->t, app, type));
	}
	vec_foreach (const struct long_key *, k, &app->long_keys) {
		/* "<prefix>.<random>" becomes the wildcard "<prefix>.*". */
		const char *line = arena_printf(a, "%.*s.*\n", (int)strcspn(k->id, "."), k->id);

		/* Several API keys can share one wildcard, so add it only once. */
		if (!strstr(d->text.ptr + start, line))
			str_add(&d->text, line);
	}
}

/* Existing tokens may name a former plan. */
static void add_plan(struct draft *d, struct arena *a, const struct application *app,
	const struct subscription *s)
{
	const struct entry *e = catalog_by_id(d->t->portal->catalog, s->api);
	const char *client = client_id(a, app->id, KEY_PRODUCTION);

	if (client && e && e->gateway && name_is_title(s->policy) &&
		subscription_grants(app, s, e, KEY_SANDBOX))
		str_addf(&d->text, "%s %s\n",
			revoked_hash(a, client, e->gateway, e->title, e->version), s->policy);
}

/* Tokens that were issued for an import before it joined its API lack the claim "gateway". A
 * gateway accepts them only if it finds this line. */
static void add_binding(struct draft *d, struct arena *a, const struct application *app,
	const struct subscription *s)
{
	const struct entry *e = map_get(&d->joined, span_of(s->api));
	const char *client = client_id(a, app->id, KEY_PRODUCTION);

	if (client && e && e->gateway && subscription_grants(app, s, e, KEY_SANDBOX))
		str_addf(&d->text, "%s %s\n",
			revoked_binding_hash(a, client, e->gateway, e->title, e->version),
			subscription_grants(app, s, e, KEY_PRODUCTION) ? "all" : "sandbox");
}

/* Adds the changed plans and the bindings of an application. */
static void add_plans(struct draft *d, const char *text, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct application app;
	struct err impossible; /* the cache contains only valid JSON */

	application_decode(a, json_parse(a, text, n, &impossible), &app);
	vec_foreach (const struct subscription *, s, &app.subscriptions) {
		if (s->policy_changed_s > 0)
			add_plan(d, a, &app, s);
		add_binding(d, a, &app, s);
	}
}

/* Works like add_plans, but reuses the lines from the previous list if the application is
 * unchanged. */
static bool add_plans_cached(void *arg, const char *text, size_t n)
{
	struct draft *d = arg;
	struct live_cache *c = d->t->portal->live;
	const size_t start = d->text.len;
	unsigned char key[SHA256_BYTES];

	if (d->joined.n == 0 && !memmem(text, n, "policyChanged", strlen("policyChanged")))
		return true;
	sha256(text, n, key);
	if (map_get(&d->known_plans, MAP_KEY(key)))
		str_add(&d->text, map_get(&d->known_plans, MAP_KEY(key)));
	else
		add_plans(d, text, n);
	if (!d->text.overflow)
		map_set(c->arena, &c->plans, MAP_KEY(key),
			arena_dup(c->arena, d->text.ptr + start));
	return true;
}

/* Returns an ETag that ignores the order of lines, which differs between replicas. This modifies
 * the text. */
static const char *etag_make(struct arena *a, char *text)
{
	static const unsigned char key[SIPHASH_KEY_BYTES]; /* all zero, so that replicas agree */
	uint64_t sum[2] = { 0 };
	uint64_t hash[2];

	for (const char *line; (line = strsep(&text, "\n"));) {
		siphash(key, line, strlen(line), hash);
		sum[0] += hash[0];
		sum[1] += hash[1];
	}
	return arena_printf(a, "\"" REVOKED_ETAG_BINDINGS "%s\"", hex(a, sum, sizeof(sum)));
}

/* Rebuilds the list. Plans come last, so that the size limit cuts them off before any
 * revocation. */
static void rebuild(struct txn *t, struct live_cache *c, const struct vec *revoked)
{
	struct arena *previous_arena = c->arena; /* holds d.known_plans, so it is freed later */
	struct draft d = { .t = t };

	/* The cached lines depend on the APIs, so reuse them only if no API has changed. */
	if (c->catalog_revision == catalog_revision(t->portal->catalog))
		d.known_plans = c->plans;
	*c = (struct live_cache){ .arena = arena_new() };
	str_init(&d.text, t->arena, MAX_BYTES);
	vec_foreach (const struct mark *, m, revoked)
		if (!expiry_has_passed_everywhere(m->expires_s, t->now_s))
			str_addf(&d.text, "%s\n", m->id);
	add_apis(&d.text, t->portal);
	vec_foreach (struct entry *, e, catalog_documents(t->portal->catalog))
		if (e->join == JOIN_DONE)
			map_set(t->arena, &d.joined, span_of(e->record->id), e);
	json_foreach (s, suspensions_all(t))
		applications_each(
			t->portal->applications, json_get_str(s, "owner"), "", add_suspended, &d);
	indexer_each(t->portal->applications, NULL, add_plans_cached, &d);
	arena_free(previous_arena);
	c->text = arena_dup(c->arena, d.text.ptr);
	c->etag = etag_make(c->arena, d.text.ptr);
	c->applications_changes = indexer_changes(t->portal->applications);
	c->settings_changes = indexer_changes(t->portal->settings);
	c->catalog_revision = catalog_revision(t->portal->catalog);
	c->apis_changes = indexer_changes(t->portal->apis);
	c->made_s = t->now_s;
}

static bool is_current(const struct live_cache *c, const struct txn *t)
{
	return c->text && c->settings_changes == indexer_changes(t->portal->settings) &&
	       c->catalog_revision == catalog_revision(t->portal->catalog) &&
	       c->applications_changes == indexer_changes(t->portal->applications) &&
	       c->apis_changes == indexer_changes(t->portal->apis) &&
	       t->now_s < c->made_s + REFRESH_S;
}

void endpoint_live(struct txn *t)
{
	struct live_cache *c = cache_of(t->portal);
	const char *if_none_match = web_header(t->request, "if-none-match");
	const struct vec *revoked;

	if (!is_current(c, t)) {
		revoked = marks_all(t, MARK_REVOKED);
		if (!revoked)
			return;
		rebuild(t, c, revoked);
	}
	if (if_none_match && strstr(if_none_match, c->etag))
		t->response.status = 304;
	else
		web_reply_text(&t->response, 200, "text/plain; charset=utf-8",
			arena_dup(t->arena, c->text));
	web_reply_header(t->arena, &t->response, "ETag", c->etag);
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-cache");
}
