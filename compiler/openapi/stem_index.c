#include "compiler/openapi/stem_index.h"

#include <stdlib.h>

#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"

struct entry {
	const struct stem_path *path;
	void *item;
	size_t number;
};

static char *stem_intern(struct arena *a, struct map *interned, struct span segment)
{
	if (segment_has_parameter(segment) || span_is(segment, "*"))
		return NULL;
	const struct span stem = span_before(segment, '.');
	char *copy = map_get(interned, stem);

	if (!copy) {
		copy = arena_dupn(a, stem.at, stem.n);
		map_set(a, interned, stem, copy);
	}
	return copy;
}

struct vec stems_of(struct arena *a, struct map *interned, const char *template)
{
	struct vec stems = { 0 };

	for (struct span left = span_of(template); left.n > 0;)
		vec_add(a, &stems, stem_intern(a, interned, segment_cut(&left)));
	return stems;
}

static size_t head_length(const struct stem_path *path)
{
	size_t n = 0;

	while (n < path->stems.n && path->stems.at[n])
		n++;
	return n;
}

/* Returns the addresses of the first n stems, as the key of a map. */
static struct span head_key(const struct stem_path *path, size_t n)
{
	return n > 0 ? (struct span){ (const char *)path->stems.at, n * sizeof(void *) }
		     : span_of("");
}

void stem_index_add(
	struct arena *a, struct stem_index *index, const struct stem_path *path, void *item)
{
	struct entry *entry = arena_alloc(a, sizeof(*entry));
	const size_t n = head_length(path);

	*entry = (struct entry){ path, item, index->n++ };
	multimap_add(a, &index->by_head, head_key(path, n), entry);
	for (size_t i = 0; i < n; i++)
		multimap_add(a, &index->by_shorter_head, head_key(path, i), entry);
}

/* Returns false only if no call of `own` matches `other`. */
static bool paths_may_overlap(const struct stem_path *own, const struct stem_path *other)
{
	const bool has_fixed_length =
		!own->may_shift && !own->takes_several && !other->takes_several;

	if (has_fixed_length && own->stems.n != other->stems.n)
		return false;
	for (size_t i = 0; i < own->stems.n && i < other->stems.n; i++) {
		const bool is_variable = !own->stems.at[i] || !other->stems.at[i];

		if (is_variable && !has_fixed_length)
			return true;
		if (!is_variable && own->stems.at[i] != other->stems.at[i])
			return false;
	}
	return true;
}

static void overlapping_add(
	struct arena *a, const struct stem_path *own, struct vec candidates, struct vec *found)
{
	vec_foreach (struct entry *, entry, &candidates)
		if (paths_may_overlap(own, entry->path))
			vec_add(a, found, entry);
}

static int numbers_compare(const void *x, const void *y)
{
	const size_t m = (*(const struct entry *const *)x)->number;
	const size_t n = (*(const struct entry *const *)y)->number;

	return (m > n) - (m < n);
}

struct vec stem_index_find(
	struct arena *a, const struct stem_index *index, const struct stem_path *own)
{
	const size_t n = head_length(own);
	struct vec found = { 0 };

	/* Two paths can overlap only if the head of one begins with the head of the other. */
	for (size_t i = 0; i <= n; i++)
		overlapping_add(a, own, multimap_get(&index->by_head, head_key(own, i)), &found);
	overlapping_add(a, own, multimap_get(&index->by_shorter_head, head_key(own, n)), &found);
	if (found.n > 1)
		qsort(found.at, found.n, sizeof(void *), numbers_compare);
	vec_foreach (const struct entry *, entry, &found)
		found.at[entry_i] = entry->item;
	return found;
}
