#include "portal/keys/marks.h"

#include <stdlib.h>
#include <string.h>

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

#define GRANTS_PREFIX "portal-grants-"

enum {
	OWNER_BYTES = 9, /* long enough that nobody can find a name with another user's hash */
};

/* A ConfigMap has one key for each type of mark, with lines "<id> <value> <expiry>". A separate key
 * for each mark would be expensive, because the API server tracks a field manager for every key. */
static const char *const entries[MARK_TYPES] = { "revoked", "grants" };

const char *marks_owner(struct arena *a, const char *user)
{
	unsigned char sum[SHA256_BYTES];

	sha256(user, strlen(user), sum);
	return base64url_encode(a, sum, OWNER_BYTES);
}

bool expiry_has_passed_everywhere(int64_t expires_s, int64_t now_s)
{
	return expires_s > 0 && expires_s <= now_s - MARKS_SKEW_S;
}

/* ---- reading ---- */

static bool mark_has_expired(const struct mark *m, enum mark_type type, int64_t now_s)
{
	if (type == MARK_REVOKED)
		return expiry_has_passed_everywhere(m->expires_s, now_s);
	return m->expires_s > 0 && m->expires_s <= now_s;
}

/* Parses one line. Returns false if it is malformed. */
static bool read_mark(char *line, struct mark *ret)
{
	char *value = strchr(line, ' ');
	char *end;

	if (!value)
		return false;
	*value++ = '\0';
	*ret = (struct mark){ .id = line, .value = strtoll(value, &end, 10) };
	if (end == value || *end != ' ')
		return false;
	ret->expires_s = strtoll(end, &end, 10);
	return true;
}

void marks_decode(
	struct arena *a, const struct json *object, enum mark_type type, struct marks *ret)
{
	const struct json *data = json_get(object, "data");
	char *rest = arena_dup(a, json_get_str(data, entries[type]));
	const char *deleted = json_get_str(data, "deleted");
	struct mark m;

	*ret = (struct marks){ .type = type,
		.name = ref_of(object).name,
		.object = object,
		.owner = json_get_str(data, "owner"),
		.deleted_s = deleted ? strtoll(deleted, NULL, 10) : 0 };
	for (char *line; (line = strsep(&rest, "\n"));)
		if (read_mark(line, &m))
			vec_add(a, &ret->list, memcpy(arena_alloc(a, sizeof(m)), &m, sizeof(m)));
}

void marks_drop_expired(struct marks *m, int64_t now_s)
{
	size_t kept = 0;

	vec_foreach (struct mark *, mark, &m->list)
		if (!mark_has_expired(mark, m->type, now_s))
			m->list.at[kept++] = mark;
	m->list.n = kept;
}

/* ---- the marks of an application or user ---- */

static const char *name_of(struct arena *a, enum mark_type type, const char *subject)
{
	if (type == MARK_REVOKED)
		return arena_printf(a, PORTAL_REVOKED_PREFIX "%s", subject);
	return arena_printf(a, GRANTS_PREFIX "%.32s", sha256_hex(a, subject, strlen(subject)));
}

static struct ref map_ref(const struct txn *t, const char *name)
{
	return (struct ref){ KIND_CONFIG_MAP, t->portal->ns, name };
}

/* Returns the ConfigMap that this transaction has queued for writing, or NULL. */
static struct json *queued_body(const struct txn *t, const char *name)
{
	vec_foreach (const struct txn_change *, change, &t->changes)
		if (change->ref.kind == KIND_CONFIG_MAP && str_eq(change->ref.name, name))
			return change->body;
	return NULL;
}

static bool marks_load(
	struct txn *t, enum mark_type type, const char *subject, bool uses_cache, struct marks *ret)
{
	const char *name = name_of(t->arena, type, subject);
	const struct json *object = queued_body(t, name);

	if (!object && uses_cache)
		object = indexer_get(t->portal->settings, t->arena, t->portal->ns, name);
	else if (!object && !txn_get(t, map_ref(t, name), &object))
		return false;
	marks_decode(t->arena, object, type, ret);
	ret->name = name;
	return true;
}

bool marks_open(struct txn *t, enum mark_type type, const char *subject, struct marks *ret)
{
	return marks_load(t, type, subject, true, ret);
}

bool marks_open_latest(struct txn *t, enum mark_type type, const char *subject, struct marks *ret)
{
	return marks_load(t, type, subject, false, ret);
}

void marks_write(struct txn *t, struct marks *m)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *queued = queued_body(t, m->name);
	struct json *data = json_object(a);
	struct str text;

	marks_drop_expired(m, t->now_s);
	str_init(&text, a, SIZE_MAX / 2);
	vec_foreach (const struct mark *, mark, &m->list)
		str_addf(&text, "%s %lld %lld\n", mark->id, (long long)mark->value,
			(long long)mark->expires_s);
	json_set_str(a, data, entries[m->type], text.ptr);
	json_set_str(a, data, "owner", m->owner);
	if (m->deleted_s > 0)
		json_set_str(a, data, "deleted", arena_printf(a, "%lld", (long long)m->deleted_s));
	if (queued)
		json_set(t->arena, queued, "data", json_dup(t->arena, data));
	else
		txn_put_config_map(t, m->object, m->name, data);
}

/* ---- the shared marks ---- */

struct marks_cache {
	struct arena *arena;
	const char *version; /* the ConfigMap's resourceVersion, or NULL if it did not exist */
	uint64_t changes;    /* indexer_group_changes at the last comparison of the version */
	struct vec marks[MARK_TYPES];
};

static void cache_free(void *arg)
{
	struct marks_cache *c = arg;

	arena_free(c->arena);
}

static struct marks_cache *cache_of(struct portal *p)
{
	if (!p->marks) {
		p->marks = arena_alloc(p->arena, sizeof(*p->marks));
		arena_defer(p->arena, cache_free, p->marks);
	}
	return p->marks;
}

static int by_id(const void *x, const void *y)
{
	return strcmp((*(const struct mark *const *)x)->id, (*(const struct mark *const *)y)->id);
}

static void cache_fill(struct marks_cache *c, const struct json *map, int64_t now_s)
{
	arena_free(c->arena);
	c->arena = arena_new();
	c->version = arena_dup(c->arena, meta_version(map));
	for (enum mark_type type = 0; type < MARK_TYPES; type++) {
		struct marks m;

		marks_decode(c->arena, map, type, &m);
		marks_drop_expired(&m, now_s);
		if (m.list.n > 0)
			qsort(m.list.at, m.list.n, sizeof(void *), by_id);
		c->marks[type] = m.list;
	}
}

const struct vec *marks_shared(struct txn *t, enum mark_type type)
{
	struct marks_cache *c = cache_of(t->portal);
	const struct indexer *settings = t->portal->settings;
	const uint64_t changes = indexer_group_changes(settings, MARKS_CONFIG_MAP);
	const struct json *map;

	if (c->version && c->changes == changes)
		return &c->marks[type];
	map = indexer_get(settings, t->arena, t->portal->ns, MARKS_CONFIG_MAP);
	if (!map && !txn_get(t, map_ref(t, MARKS_CONFIG_MAP), &map))
		return NULL;
	/* An empty ConfigMap lets the cache answer from now on. */
	if (!map && !queued_body(t, MARKS_CONFIG_MAP))
		txn_put_config_map(t, NULL, MARKS_CONFIG_MAP, NULL);
	c->changes = changes;
	if (!map || !str_eq(c->version, meta_version(map)))
		cache_fill(c, map, t->now_s);
	return &c->marks[type];
}

int64_t marks_shared_value(const struct vec *shared, const char *id)
{
	const struct mark *wanted = &(struct mark){ .id = id };
	struct mark *const *found =
		shared->n > 0 ? bsearch(&wanted, shared->at, shared->n, sizeof(void *), by_id)
			      : NULL;

	return found ? (*found)->value : 0;
}
