#include "gateway/core/contract/limits.h"

#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"

static int by_name(const void *key, const void *member)
{
	return strcmp(key, ((const struct limit *)member)->name);
}

const struct limit *limits_find(const struct limits *l, enum limit_list list, const char *name)
{
	if (l->n[list] == 0)
		return NULL;
	return bsearch(name, l->lists[list], l->n[list], sizeof(struct limit), by_name);
}

struct limit *limit_copy(struct arena *a, const struct limit *l)
{
	return memcpy(arena_alloc(a, sizeof(*l)), l, sizeof(*l));
}

int64_t limit_window_s(const struct limit *l)
{
	return l->unit_s * l->units;
}
