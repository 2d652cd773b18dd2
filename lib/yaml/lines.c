#include "lib/yaml/lines.h"

#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/yaml/places.h"

void *array_grow(void *at, size_t n, size_t *cap, size_t size)
{
	if (n < *cap)
		return at;
	*cap = *cap ? 2 * *cap : 64;
	at = reallocarray(at, *cap, size);
	if (!at)
		abort();
	return at;
}

static void lines_free(void *lines)
{
	free(((struct yaml_lines *)lines)->at);
}

struct yaml_lines *yaml_lines_new(struct arena *a)
{
	struct yaml_lines *lines = arena_alloc(a, sizeof(*lines));

	lines->a = a;
	arena_defer(a, lines_free, lines);
	return lines;
}

void lines_add(struct yaml_lines *l, struct place p)
{
	if (!l)
		return;
	l->at = array_grow(l->at, l->n, &l->cap, sizeof(*l->at));
	l->at[l->n++] = p;
}

static int places_compare(const void *x, const void *y)
{
	const struct place *a = x;
	const struct place *b = y;

	return ((uintptr_t)a->value > (uintptr_t)b->value) -
	       ((uintptr_t)a->value < (uintptr_t)b->value);
}

/* Sorts the positions by the address of their value, for the binary search in place_find. */
void yaml_lines_finish(struct yaml_lines *lines)
{
	if (lines->n > 1)
		qsort(lines->at, lines->n, sizeof(*lines->at), places_compare);
}

/* Returns a value's position, following YAML aliases to the original, or NULL if it is unknown. */
static const struct place *place_find(const struct yaml_lines *lines, const struct json *v)
{
	struct place key = { .value = v };
	const struct place *p;

	if (!lines || lines->n == 0 || !v)
		return NULL;
	while ((p = bsearch(&key, lines->at, lines->n, sizeof(*p), places_compare)) &&
		p->line == 0 && p->original)
		key.value = p->original;
	return p;
}

void yaml_lines_add(struct yaml_lines *lines, const struct json *copy, const char *source,
	const struct yaml_lines *from, const struct json *original)
{
	const struct place *p = place_find(from, original);
	struct vec *sources = &lines->sources;

	if (sources->n == 0 || sources->at[sources->n - 1] != source)
		vec_add(lines->a, sources, (void *)(uintptr_t)source);
	lines_add(lines, (struct place){ .value = copy,
				 .written = p ? p->written : NULL,
				 .line = p ? p->line : 0,
				 .source = sources->n & INT32_MAX });
}

size_t yaml_line(const struct yaml_lines *lines, const struct json *v)
{
	const struct place *p = place_find(lines, v);

	return p ? p->line : 0;
}

const char *yaml_written(const struct yaml_lines *lines, const struct json *v)
{
	const struct place *p = place_find(lines, v);

	return p ? p->written : NULL;
}

bool yaml_is_plain(const struct yaml_lines *lines, const struct json *v)
{
	const struct place *p = place_find(lines, v);

	return p && p->is_plain;
}

const char *yaml_source(const struct yaml_lines *lines, const struct json *v)
{
	const struct place *p = place_find(lines, v);

	return p && p->source > 0 ? lines->sources.at[p->source - 1] : NULL;
}
