#include "lib/base/multimap.h"

#include "lib/base/arena.h"

void multimap_add(struct arena *a, struct multimap *m, struct span key, void *value)
{
	struct vec *list = map_get(&m->lists, key);

	if (!list) {
		list = arena_alloc(a, sizeof(*list));
		map_set(a, &m->lists, key, list);
	}
	vec_add(a, list, value);
}

struct vec multimap_get(const struct multimap *m, struct span key)
{
	const struct vec *list = map_get(&m->lists, key);

	return list ? *list : (struct vec){ 0 };
}
