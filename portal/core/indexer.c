#include "portal/core/indexer.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

/* Use FNV, because uthash's default hash causes a fall-through warning in clang. */
#define HASH_FUNCTION(key, len, hash) HASH_FNV(key, len, hash)
#define uthash_fatal(msg) abort()
#include <uthash.h>

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

TAILQ_HEAD(item_list, item);

struct group {
	UT_hash_handle hh;
	struct item_list items; /* oldest first */
	uint64_t changes;	/* the indexer's counter when an item last changed or left */
	char key[];
};

struct item {
	UT_hash_handle hh;
	TAILQ_ENTRY(item) sibling; /* in its group */
	struct group *group;
	uint32_t list_number; /* the indexer's list_number when the item was last stored */
	size_t n;
	char *text;
	size_t n_tags;
	uint64_t *tags; /* their hashes */
	char key[];	/* "ns/name" */
};

struct indexer {
	struct indexer_options options;
	struct item *items;
	struct group *groups;
	struct vec sorted_groups; /* their keys; emptied when a group comes or goes */
	struct arena *sorted_arena;
	struct arena *scratch;
	uint32_t list_number; /* counts the calls of indexer_list_begins */
	uint64_t changes;
};

static void *allocate(size_t size)
{
	void *p = calloc(1, size);

	if (!p)
		abort();
	return p;
}

struct indexer *indexer_new(struct indexer_options options)
{
	struct indexer *x = allocate(sizeof(*x));

	x->options = options;
	x->scratch = arena_new();
	x->sorted_arena = arena_new();
	return x;
}

/* ---- groups ---- */

static struct group *group_find(const struct indexer *x, const char *key)
{
	struct group *g;

	HASH_FIND_STR(x->groups, key, g);
	return g;
}

// NOLINTNEXTLINE(readability-function-size): the macro of uthash has some hundred statements
static void group_join(struct indexer *x, struct item *it, const char *key)
{
	struct group *g = group_find(x, key);

	if (!g) {
		size_t n = strlen(key) + 1;

		g = allocate(sizeof(*g) + n);
		memcpy(g->key, key, n);
		TAILQ_INIT(&g->items);
		HASH_ADD_STR(x->groups, key, g);
		x->sorted_groups.n = 0;
	}
	it->group = g;
	TAILQ_INSERT_TAIL(&g->items, it, sibling);
}

static void group_leave(struct indexer *x, struct item *it)
{
	struct group *g = it->group;

	if (!g)
		return;
	TAILQ_REMOVE(&g->items, it, sibling);
	it->group = NULL;
	g->changes = ++x->changes;
	if (TAILQ_EMPTY(&g->items)) {
		HASH_DEL(x->groups, g);
		free(g);
		x->sorted_groups.n = 0;
	}
}

static void regroup(struct indexer *x, struct item *it, const struct json *object)
{
	const char *key = x->options.group ? x->options.group(object) : NULL;

	if (it->group && str_eq(it->group->key, key))
		return;
	group_leave(x, it);
	if (key)
		group_join(x, it, key);
}

int indexer_group_compare(const void *x, const void *y)
{
	const char *a = *(const char *const *)x;
	const char *b = *(const char *const *)y;
	const int order = strcasecmp(a, b);

	return order ? order : strcmp(a, b);
}

struct vec indexer_groups(const struct indexer *x, struct arena *a)
{
	struct vec keys = { 0 };

	for (struct group *g = x->groups; g; g = g->hh.next)
		vec_add(a, &keys, g->key);
	return keys;
}

const struct vec *indexer_sorted_groups(struct indexer *x)
{
	struct vec *keys = &x->sorted_groups;

	if (keys->n == 0 && x->groups) {
		arena_reset(x->sorted_arena);
		*keys = indexer_groups(x, x->sorted_arena);
		qsort(keys->at, keys->n, sizeof(void *), indexer_group_compare);
	}
	return keys;
}

/* ---- items ---- */

static struct item *find(const struct indexer *x, const char *ns, const char *name)
{
	char key[512];
	struct item *it;

	if ((size_t)snprintf(key, sizeof(key), "%s/%s", ns, name) >= sizeof(key))
		return NULL;
	HASH_FIND_STR(x->items, key, it);
	return it;
}

// NOLINTNEXTLINE(readability-function-size): the macro of uthash has some hundred statements
static struct item *add(struct indexer *x, const char *ns, const char *name)
{
	size_t n = strlen(ns) + strlen(name) + 2;
	struct item *it = allocate(sizeof(*it) + n);

	(void)snprintf(it->key, n, "%s/%s", ns, name);
	HASH_ADD_STR(x->items, key, it);
	return it;
}

static void discard(struct indexer *x, struct item *it)
{
	group_leave(x, it);
	HASH_DEL(x->items, it);
	free(it->text);
	free(it->tags);
	free(it);
	x->changes++;
}

static const struct json *parse(struct arena *a, const struct item *it)
{
	struct err impossible;
	const struct json *object = json_parse(a, it->text, it->n, &impossible);

	if (!object)
		abort(); /* cannot happen, because json_text wrote the text */
	return object;
}

/* Returns whether the object has an older resourceVersion than the cached item. */
static bool object_is_stale(struct indexer *x, const struct item *it, const struct json *object)
{
	return it->text &&
	       version_before(meta_version(object), meta_version(parse(x->scratch, it)));
}

/* Stores the object as JSON text, without the large fields that the cache does not need.
 * Returns false if the item already has that text. */
static bool set_text(struct indexer *x, struct item *it, const struct json *object)
{
	struct json *kept = json_dup(x->scratch, object);
	const char *text;

	json_remove(json_sub(x->scratch, kept, "metadata"), "managedFields");
	json_remove(kept, "binaryData");
	if (x->options.leave_out)
		json_remove(json_sub(x->scratch, kept, "spec"), x->options.leave_out);
	text = json_text(x->scratch, kept);
	if (str_eq(it->text, text))
		return false;
	it->n = strlen(text);
	free(it->text);
	it->text = allocate(it->n + 1);
	memcpy(it->text, text, it->n + 1);
	return true;
}

static uint64_t tag_hash(const char *tag)
{
	static const unsigned char key[SIPHASH_KEY_BYTES];
	uint64_t hash[2];

	siphash(key, tag, strlen(tag), hash);
	return hash[0];
}

static void set_tags(struct indexer *x, struct item *it, const struct json *object)
{
	const struct vec tags =
		x->options.tags ? x->options.tags(x->scratch, object) : (struct vec){ 0 };

	free(it->tags);
	it->tags = tags.n > 0 ? allocate(tags.n * sizeof(*it->tags)) : NULL;
	it->n_tags = tags.n;
	for (size_t i = 0; i < tags.n; i++)
		it->tags[i] = tag_hash(tags.at[i]);
}

static bool item_has_tag(const struct item *it, uint64_t hash)
{
	for (size_t i = 0; i < it->n_tags; i++)
		if (it->tags[i] == hash)
			return true;
	return false;
}

void indexer_put(struct indexer *x, const struct json *object)
{
	const struct ref r = ref_of(object);
	struct item *it;

	if (!r.name)
		return;
	it = find(x, r.ns ? r.ns : "", r.name);
	it = it ? it : add(x, r.ns ? r.ns : "", r.name);
	it->list_number = x->list_number;
	/* Every read puts its object. If that counted as a change, a task could trigger itself. */
	if (!object_is_stale(x, it, object) && set_text(x, it, object)) {
		regroup(x, it, object);
		set_tags(x, it, object);
		x->changes++;
		if (it->group)
			it->group->changes = x->changes;
	}
	arena_reset(x->scratch);
}

static void item_remove(struct indexer *x, struct item *it)
{
	if (x->options.removed) {
		indexer_put(x->options.removed, parse(x->scratch, it));
		arena_reset(x->scratch);
	}
	discard(x, it);
}

void indexer_remove(struct indexer *x, const char *ns, const char *name)
{
	struct item *it = find(x, ns, name);

	if (it)
		item_remove(x, it);
}

void indexer_list_begins(struct indexer *x)
{
	x->list_number++;
}

/* Removes the items that the list did not contain. */
void indexer_list_ends(struct indexer *x)
{
	struct item *it;
	struct item *next;

	HASH_ITER(hh, x->items, it, next)
	{
		if (it->list_number != x->list_number)
			item_remove(x, it);
	}
}

const struct json *indexer_get(
	const struct indexer *x, struct arena *a, const char *ns, const char *name)
{
	const struct item *it = find(x, ns, name);

	return it ? parse(a, it) : NULL;
}

void indexer_each(const struct indexer *x, const char *group, indexer_fn *fn, void *arg)
{
	const struct group *g = group ? group_find(x, group) : NULL;
	const struct item *it;

	if (g) {
		TAILQ_FOREACH(it, &g->items, sibling)
		{
			if (!fn(arg, it->text, it->n))
				return;
		}
	} else if (!group) {
		for (it = x->items; it; it = it->hh.next)
			if (!fn(arg, it->text, it->n))
				return;
	}
}

void indexer_each_tagged(
	const struct indexer *x, const char *tag, const char *except, indexer_fn *fn, void *arg)
{
	const uint64_t wanted = tag_hash(tag);
	const uint64_t unwanted = except ? tag_hash(except) : 0;

	for (const struct item *it = x->items; it; it = it->hh.next) {
		if (!item_has_tag(it, wanted) || (except && item_has_tag(it, unwanted)))
			continue;
		if (!fn(arg, it->text, it->n))
			return;
	}
}

struct map indexer_group_by_tag(const struct indexer *x, struct arena *a)
{
	struct map by_tag = { 0 };

	for (struct item *it = x->items; it; it = it->hh.next)
		for (size_t i = 0; i < it->n_tags; i++) {
			struct vec *items = map_get(&by_tag, MAP_KEY(it->tags[i]));

			if (!items) {
				items = arena_alloc(a, sizeof(*items));
				map_set(a, &by_tag, MAP_KEY(it->tags[i]), items);
			}
			/* An object may have a tag twice. */
			if (items->n == 0 || items->at[items->n - 1] != it)
				vec_add(a, items, it);
		}
	return by_tag;
}

static struct vec items_with_tag(const struct map *by_tag, uint64_t hash)
{
	const struct vec *items = map_get(by_tag, MAP_KEY(hash));

	return items ? *items : (struct vec){ 0 };
}

size_t indexer_count_tagged(const struct map *by_tag, const char *tag, const char *other_tag)
{
	const uint64_t hash = tag_hash(tag);
	size_t n = items_with_tag(by_tag, hash).n;

	if (!other_tag)
		return n;
	const struct vec others = items_with_tag(by_tag, tag_hash(other_tag));

	vec_foreach (const struct item *, it, &others)
		n += !item_has_tag(it, hash);
	return n;
}

size_t indexer_count(const struct indexer *x)
{
	return HASH_COUNT(x->items);
}

uint64_t indexer_changes(const struct indexer *x)
{
	return x->changes;
}

uint64_t indexer_group_changes(const struct indexer *x, const char *group)
{
	const struct group *g = group_find(x, group);

	return g ? g->changes : 0;
}

void indexer_free(struct indexer *x)
{
	struct item *it;
	struct item *next;

	if (!x)
		return;
	HASH_ITER(hh, x->items, it, next)
	{
		discard(x, it);
	}
	arena_free(x->scratch);
	arena_free(x->sorted_arena);
	free(x);
}
