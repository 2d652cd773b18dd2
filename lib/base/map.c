#include "lib/base/map.h"

#include <stdint.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"

struct map_slot {
	struct span key;
	void *value; /* NULL if the slot is free */
};

/* FNV-1a. Its low bits mix poorly, so the high ones are folded in. */
static size_t key_hash(struct span key)
{
	const uint64_t h = fnv(FNV_START, key.at, key.n);

	return (size_t)(h ^ h >> 32);
}

/* Returns the key's slot, or the free slot where it belongs, by linear probing. The capacity is a
 * power of two, and the table is at most half full, so the search always ends. */
static struct map_slot *slot_find(const struct map *m, struct span key)
{
	for (size_t i = key_hash(key);; i++) {
		struct map_slot *s = &m->slots[i & (m->cap - 1)];

		if (!s->value || (s->key.n == key.n && memcmp(s->key.at, key.at, key.n) == 0))
			return s;
	}
}

static void map_grow(struct arena *a, struct map *m)
{
	const struct map old = *m;

	m->cap = old.cap > 0 ? 2 * old.cap : 8;
	m->slots = arena_alloc(a, m->cap * sizeof(*m->slots));
	for (size_t i = 0; i < old.cap; i++)
		if (old.slots[i].value)
			*slot_find(m, old.slots[i].key) = old.slots[i];
}

void *map_get(const struct map *m, struct span key)
{
	return m->n > 0 ? slot_find(m, key)->value : NULL;
}

void map_set(struct arena *a, struct map *m, struct span key, void *value)
{
	struct map_slot *s;

	if (2 * m->n >= m->cap)
		map_grow(a, m);
	s = slot_find(m, key);
	if (!s->value) {
		s->key = (struct span){ arena_dupn(a, key.at, key.n), key.n };
		m->n++;
	}
	s->value = value;
}
