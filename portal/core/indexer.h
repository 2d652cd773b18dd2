/* A cache of the Kubernetes objects of one kind, like the Indexer of client-go.
 *
 * A watch keeps it up to date. Objects that a request reads or writes are stored too, so that the
 * next request sees them before the watch does. Objects are kept as compact JSON text and parsed on
 * use, which saves memory. The binaryData of ConfigMaps is not cached. An indexer is not
 * thread-safe.
 */
#ifndef PORTAL_CORE_INDEXER_H
#define PORTAL_CORE_INDEXER_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/map.h"
#include "lib/base/vec.h"

struct arena;
struct indexer;
struct json;

struct indexer_options {
	/* Returns a secondary key of the object, such as its owner. The key may point into the
	 * object. This function is optional. */
	const char *(*group)(const struct json *object);

	/* Returns further keys (const char *) of the object, for indexer_each_tagged. This function
	 * is optional. */
	struct vec (*tags)(struct arena *a, const struct json *object);

	/* A field of spec that is too large to be cached, or NULL. */
	const char *leave_out;

	/* Another indexer, which receives each object that is removed from this one, or NULL. */
	struct indexer *removed;
};

struct indexer *indexer_new(struct indexer_options options);
void indexer_free(struct indexer *x); /* accepts NULL */

/* Stores an object, unless the cache has a newer version of it. */
void indexer_put(struct indexer *x, const struct json *object);
void indexer_remove(struct indexer *x, const char *ns, const char *name);

/* Call these before and after storing a complete list. indexer_list_ends removes the objects that
 * were not stored in between. */
void indexer_list_begins(struct indexer *x);
void indexer_list_ends(struct indexer *x);

/* Returns a parsed copy of the object, or NULL if it is not cached. */
const struct json *indexer_get(
	const struct indexer *x, struct arena *a, const char *ns, const char *name);

/* Calls fn with the text of each object in the group, until fn returns false. A NULL group selects
 * all objects. */
typedef bool indexer_fn(void *arg, const char *text, size_t n);
void indexer_each(const struct indexer *x, const char *group, indexer_fn *fn, void *arg);

/* Works like indexer_each, for the objects that have the tag, but not the tag `except`, which may
 * be NULL. It reads no object's text to find them. */
void indexer_each_tagged(
	const struct indexer *x, const char *tag, const char *except, indexer_fn *fn, void *arg);

/* Groups the objects by their tags in one pass. The result is valid until the cache changes. */
struct map indexer_group_by_tag(const struct indexer *x, struct arena *a);

/* Counts the objects in that result that have either tag. `other_tag` may be NULL. */
size_t indexer_count_tagged(const struct map *by_tag, const char *tag, const char *other_tag);

/* These functions return the keys of all groups (const char *), oldest first or sorted by
 * indexer_group_compare. The lists are valid until the next change. */
struct vec indexer_groups(const struct indexer *x, struct arena *a);
const struct vec *indexer_sorted_groups(struct indexer *x);

/* Compares two keys for qsort, alphabetically. Case only breaks ties. */
int indexer_group_compare(const void *x, const void *y);

size_t indexer_count(const struct indexer *x);

/* Returns a counter that grows with every change, so that callers can detect stale results. */
uint64_t indexer_changes(const struct indexer *x);

/* Returns a number that differs after every change of the group, and is 0 for an empty group. */
uint64_t indexer_group_changes(const struct indexer *x, const char *group);

#endif
