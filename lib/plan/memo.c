#include "lib/plan/memo.h"

#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"

struct memo {
	struct arena *arena;
	struct map results; /* struct result * */
};

struct result {
	const char *text;
};

static void memo_free(void *memo)
{
	arena_free(((struct memo *)memo)->arena);
}

struct memo *memo_new(struct arena *owner)
{
	struct memo *m = arena_alloc(owner, sizeof(*m));

	m->arena = arena_new();
	arena_defer(owner, memo_free, m);
	return m;
}

static const struct result *result_store(struct memo *m, const char *key, const char *text)
{
	if (arena_used(m->arena) > MEMO_MAX_BYTES) {
		arena_reset(m->arena);
		m->results = (struct map){ 0 };
	}
	struct result *r = arena_alloc(m->arena, sizeof(*r));

	r->text = arena_dup(m->arena, text);
	map_set(m->arena, &m->results, span_of(key), r);
	return r;
}

const char *memo_call(struct memo *m, struct arena *a, memo_function *function,
	const struct json *object, const char *argument)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	if (!m || !meta_uid(object) || !meta_version(object))
		return arena_dup(a, function(scratch, object, argument));
	const char *key = arena_printf(scratch, "%jx %s %s %s", (uintmax_t)(uintptr_t)function,
		meta_uid(object), meta_version(object), argument ? argument : "");
	const struct result *r = map_get(&m->results, span_of(key));

	if (!r)
		r = result_store(m, key, function(scratch, object, argument));
	return arena_dup(a, r->text);
}
