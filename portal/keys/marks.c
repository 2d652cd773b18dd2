#include "portal/keys/marks.h"

#include <stdlib.h>
#include <string.h>

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

enum {
	OWNER_BYTES = 9, /* long enough that nobody can find a name with another user's hash */
};

/* The ConfigMap has one key for each type of mark, with lines "<id> <value> <expiry>[ <owner>]". A
 * separate key for each mark would be expensive, because the API server tracks a field manager for
 * every key. */
static const char *const entries[MARK_TYPES] = { "revoked", "grants" };

struct marks_cache {
	struct arena *arena;
	const char *version; /* the ConfigMap's resourceVersion, or NULL if it did not exist */
	uint64_t changes;    /* indexer_changes at the last comparison of the version */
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

static struct ref map_ref(const struct txn *t)
{
	return (struct ref){ KIND_CONFIG_MAP, t->portal->ns, MARKS_CONFIG_MAP };
}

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
	ret->owner = *end == ' ' ? end + 1 : NULL;
	return true;
}

static int by_id(const void *x, const void *y)
{
	return strcmp((*(const struct mark *const *)x)->id, (*(const struct mark *const *)y)->id);
}

void marks_sort(struct vec *marks)
{
	if (marks->n > 0)
		qsort(marks->at, marks->n, sizeof(void *), by_id);
}

static struct vec read_marks(
	struct arena *a, const struct json *map, enum mark_type type, int64_t now_s)
{
	const char *text = json_get_str(json_get(map, "data"), entries[type]);
	struct vec marks = { .n = 0 };
	char *rest = arena_dup(a, text ? text : "");
	char *line;

	while ((line = strsep(&rest, "\n"))) {
		struct mark m;

		if (!read_mark(line, &m) || mark_has_expired(&m, type, now_s))
			continue;
		vec_add(a, &marks, memcpy(arena_alloc(a, sizeof(m)), &m, sizeof(m)));
	}
	marks_sort(&marks);
	return marks;
}

static void read_map(struct marks_cache *c, const struct json *map, int64_t now_s)
{
	arena_free(c->arena);
	c->arena = arena_new();
	c->version = arena_dup(c->arena, meta_version(map));
	for (enum mark_type type = 0; type < MARK_TYPES; type++)
		c->marks[type] = read_marks(c->arena, map, type, now_s);
}

static struct json *map_of(struct txn *t, const struct json *data)
{
	return json_format(t->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':%s,'name':%s,"
		"'labels':{%s:%s}},'data':%j}",
		t->portal->ns, MARKS_CONFIG_MAP, LABEL_PART_OF, PART_OF, data);
}

/* Returns the ConfigMap that this transaction has queued for writing, or NULL. */
static struct json *queued_body(const struct txn *t)
{
	vec_foreach (const struct txn_change *, change, &t->changes)
		if (ref_eq(change->ref, map_ref(t)))
			return change->body;
	return NULL;
}

/* Returns the cached marks, and parses the ConfigMap again if it has changed. Queues the creation
 * of a missing ConfigMap. Returns NULL if the handler must return (see txn.h). */
static const struct marks_cache *marks_of(struct txn *t)
{
	struct marks_cache *c = cache_of(t->portal);
	const struct indexer *settings = t->portal->settings;
	const struct json *map;

	if (c->version && c->changes == indexer_changes(settings))
		return c;
	map = indexer_get(settings, t->arena, t->portal->ns, MARKS_CONFIG_MAP);
	/* The cache may lag, so ask the API server before creating the ConfigMap. */
	if (!map && !txn_get(t, map_ref(t), &map))
		return NULL;
	if (!map && !queued_body(t))
		txn_create(t, map_of(t, json_object(t->arena)));
	c->changes = indexer_changes(settings);
	if (!map || !str_eq(c->version, meta_version(map)))
		read_map(c, map, t->now_s);
	return c;
}

const struct vec *marks_all(struct txn *t, enum mark_type type)
{
	const struct marks_cache *c = marks_of(t);

	return c ? &c->marks[type] : NULL;
}

bool marks_get(struct txn *t, enum mark_type type, const char *id, int64_t *ret)
{
	const struct marks_cache *c = marks_of(t);
	const struct mark wanted = { .id = id };
	const struct mark *key = &wanted;
	struct mark *const *found;

	if (!c)
		return false;
	found = c->marks[type].n == 0
			? NULL
			: bsearch(&key, c->marks[type].at, c->marks[type].n, sizeof(void *), by_id);
	*ret = found ? (*found)->value : 0;
	return true;
}

bool marks_revoked(struct txn *t, const char *jti, bool *ret)
{
	int64_t value;

	if (!marks_get(t, MARK_REVOKED, jti, &value))
		return false;
	/* Also try the wildcards that cover the id: "a.*" and "a.b.*" for "a.b.c". */
	for (const char *dot = strchr(jti, '.'); dot && value == 0; dot = strchr(dot + 1, '.'))
		if (!marks_get(t, MARK_REVOKED,
			    arena_printf(t->arena, "%.*s.*", (int)(dot - jti), jti), &value))
			return false;
	*ret = value != 0;
	return true;
}

/* ---- writing ---- */

/* Returns the ConfigMap that this transaction will write, and queues that write if necessary.
 * Returns NULL if the handler must return (see txn.h). */
static struct json *body_to_write(struct txn *t)
{
	const struct json *map;
	struct json *body;

	if (!marks_of(t))
		return NULL;
	body = queued_body(t);
	if (body)
		return body;
	map = indexer_get(t->portal->settings, t->arena, t->portal->ns, MARKS_CONFIG_MAP);
	if (!map && !txn_get(t, map_ref(t), &map))
		return NULL;
	body = map_of(t, json_get(map, "data"));
	txn_update(t, map, body);
	return body;
}

bool marks_copy(struct txn *t, enum mark_type type, struct vec *ret)
{
	const struct json *body = body_to_write(t);

	*ret = read_marks(t->arena, body, type, t->now_s);
	return body != NULL;
}

bool marks_write(struct txn *t, enum mark_type type, const struct vec *marks)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct json *body = body_to_write(t);
	struct json *data;
	const char *other;
	struct str text;

	if (!body)
		return false;
	data = json_sub(t->arena, body, "data");
	/* Both types of mark share the size limit, so subtract the size of the other type. */
	other = json_get_str(data, entries[type == MARK_REVOKED ? MARK_GRANT : MARK_REVOKED]);
	str_init(&text, scratch, MARKS_MAX_BYTES - (other ? strnlen(other, MARKS_MAX_BYTES) : 0));
	vec_foreach (const struct mark *, m, marks)
		str_addf(&text, "%s %lld %lld%s%s\n", m->id, (long long)m->value,
			(long long)m->expires_s, m->owner ? " " : "", m->owner ? m->owner : "");
	if (text.overflow) {
		fault_reply(t, 503,
			"ConfigMap %s/%s is full of revoked tokens: try again when some have expired",
			t->portal->ns, MARKS_CONFIG_MAP);
		return false;
	}
	json_set_str(t->arena, data, entries[type], text.ptr);
	return true;
}
