#include "lib/json/node.h"

#include <string.h>

#include "lib/base/arena.h"

enum {
	CHUNK_BYTES = 32,
};

/* cJSON's allocation hooks take no context, so the arena of the call in progress stands here. */
static struct arena *current;

static void *arena_malloc(size_t n)
{
	return arena_alloc(current, n);
}

static void arena_no_free(void *p)
{
	(void)p;
}

void json_use(struct arena *a)
{
	cJSON_Hooks hooks = { .malloc_fn = arena_malloc, .free_fn = arena_no_free };

	if (!current)
		cJSON_InitHooks(&hooks);
	current = a;
}

static int by_key(const void *x, const void *y)
{
	const cJSON *const *a = x;
	const cJSON *const *b = y;

	return strcmp((*a)->string, (*b)->string);
}

const cJSON **json_sorted(struct arena *a, const cJSON *object, size_t *ret_n)
{
	size_t n = (size_t)cJSON_GetArraySize(object);
	const cJSON **members = arena_alloc(a, (n + 1) * sizeof(const cJSON *));
	size_t i = 0;

	for (const cJSON *m = object->child; m; m = m->next)
		members[i++] = m;
	qsort(members, n, sizeof(const cJSON *), by_key);
	*ret_n = n;
	return members;
}

static bool char_is_special(unsigned char c)
{
	return c < ' ' || c == '"' || c == '\\';
}

/* The loop has a fixed length and no exit, so that the compiler vectorizes it. */
static bool chunk_is_plain(const char *at)
{
	unsigned char n_special = 0;

	for (size_t i = 0; i < CHUNK_BYTES; i++)
		n_special += char_is_special((unsigned char)at[i]);
	return n_special == 0;
}

const char *plain_text_skip(const char *at, const char *end)
{
	while (end - at >= CHUNK_BYTES && chunk_is_plain(at))
		at += CHUNK_BYTES;
	while (at < end && !char_is_special((unsigned char)*at))
		at++;
	return at;
}
