#include "lib/svc/cache.h"

#include <uthash.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct entry {
	UT_hash_handle hh;
	char *key;
	char *text;    /* the object; NULL: it is missing */
	char *version; /* "" when missing */
	int64_t read_ms;
	uint64_t mark;	       /* of the message that it was read for */
	uint64_t pending_read; /* the number of the read in progress, or 0 if the object is known */
};

struct object_cache {
	struct entry *entries; /* the least recently used first */
	uint64_t n_reads;
};

struct object_cache *object_cache_new(void)
{
	struct object_cache *c = calloc(1, sizeof(*c));

	if (!c)
		abort();
	return c;
}

static void drop(struct object_cache *c, struct entry *e)
{
	HASH_DEL(c->entries, e);
	free(e->key);
	free(e->text);
	free(e->version);
	free(e);
}

void object_cache_free(struct object_cache *c)
{
	struct entry *e;
	struct entry *next;

	if (!c)
		return;
	HASH_ITER(hh, c->entries, e, next)
	drop(c, e);
	free(c);
}

static struct entry *find(struct object_cache *c, struct arena *a, struct ref ref)
{
	const char *key = ref_text(a, ref);
	struct entry *e;

	HASH_FIND_STR(c->entries, key, e);
	return e;
}

static bool is_current(const struct entry *e, const struct object_cache_hint *hint)
{
	const bool is_new = hint->now_ms - e->read_ms <= OBJECT_CACHE_NEW_MS;

	if (hint->recorded)
		return str_eq(hint->recorded, e->version) ||
		       (hint->may_be_newer && is_new && version_before(hint->recorded, e->version));
	if (hint->mark)
		return e->mark >= hint->mark && hint->now_ms - e->read_ms <= OBJECT_CACHE_MARKED_MS;
	return is_new;
}

bool object_cache_get(
	struct object_cache *c, struct arena *a, struct object *o, struct object_cache_hint hint)
{
	struct entry *e = c ? find(c, a, o->ref) : NULL;
	struct err err = { .code = ERR_NONE };

	if (!e || e->pending_read != 0 || !is_current(e, &hint))
		return false;
	HASH_DEL(c->entries, e);
	HASH_ADD_KEYPTR(hh, c->entries, e->key, strlen(e->key), e);
	o->json = e->text ? json_parse(a, e->text, strlen(e->text), &err) : NULL;
	return !e->text || o->json;
}

static char *dup_or_die(const char *text)
{
	char *copy = text ? strdup(text) : NULL;

	if (text && !copy)
		abort();
	return copy;
}

void object_cache_forget(struct object_cache *c, struct arena *a, struct ref ref)
{
	struct entry *e = c ? find(c, a, ref) : NULL;

	if (e)
		drop(c, e);
}

/* Half of an object's text, and nobody reads it. */
static struct json *without_managed_fields(struct arena *a, const struct json *object)
{
	struct json *copy = json_dup(a, object);

	json_remove(json_sub(a, copy, "metadata"), "managedFields");
	return copy;
}

/* Detects most objects that are too large for the cache, without the cost of printing them. */
static bool data_is_large(const struct json *object)
{
	json_foreach (entry, json_get(object, "data"))
		if (span_of(json_str(entry)).n > OBJECT_CACHE_BYTES)
			return true;
	return false;
}

static struct entry *add(struct object_cache *c, struct arena *a, struct ref ref)
{
	struct entry *e = calloc(1, sizeof(*e));

	if (!e)
		abort();
	e->key = dup_or_die(ref_text(a, ref));
	HASH_ADD_KEYPTR(hh, c->entries, e->key, strlen(e->key), e);
	if (HASH_COUNT(c->entries) > OBJECT_CACHE_ENTRIES)
		drop(c, c->entries);
	return e;
}

void object_cache_expect(struct object_cache *c, struct arena *a, struct ref ref)
{
	if (!c)
		return;
	object_cache_forget(c, a, ref);
	add(c, a, ref)->pending_read = ++c->n_reads;
}

uint64_t object_cache_pending_read(struct object_cache *c, struct arena *a, struct ref ref)
{
	const struct entry *e = c ? find(c, a, ref) : NULL;

	return e ? e->pending_read : 0;
}

void object_cache_put(struct object_cache *c, struct arena *a, const struct object *o,
	uint64_t mark, int64_t now_ms)
{
	/* The text of a large object must not stay in the pass' memory. */
	AUTO(arena_auto) struct arena *own = arena_new();
	struct entry *e = c ? find(c, a, o->ref) : NULL;
	char *text;

	if (e)
		drop(c, e);
	if (!c || data_is_large(o->json))
		return;
	text = o->json ? json_text(own, without_managed_fields(own, o->json)) : NULL;
	if (text && strlen(text) > OBJECT_CACHE_BYTES)
		return;
	e = add(c, a, o->ref);
	e->text = dup_or_die(text);
	e->version = dup_or_die(meta_version(o->json) ? meta_version(o->json) : "");
	e->read_ms = now_ms;
	e->mark = mark;
}
