#include "lib/base/arena.h"

#include <stdarg.h>
#include <stdint.h>

enum {
	FIRST_BLOCK = 2 * 1024, /* each open call of a gateway has one */
	LARGEST_BLOCK = 256 * 1024,
	LARGE_ALLOCATION = LARGEST_BLOCK / 4,
};

struct block {
	struct block *next;
	size_t size;
	size_t used;
	max_align_t data[];
};

struct deferred {
	struct deferred *next;
	void (*fn)(void *);
	void *p;
};

struct arena {
	struct block *blocks;
	struct deferred *deferred;
	struct deferred first_deferred; /* an arena that owns one object needs no block */
	size_t used;
};

static struct block *block_new(size_t size)
{
	struct block *b = calloc(1, sizeof(*b) + size);

	if (!b)
		abort();
	b->size = size;
	return b;
}

struct arena *arena_new(void)
{
	struct arena *a = calloc(1, sizeof(*a));

	if (!a)
		abort();
	return a;
}

static void run_deferred(struct arena *a)
{
	while (a->deferred) {
		struct deferred *d = a->deferred;

		a->deferred = d->next;
		d->fn(d->p);
	}
}

void arena_free(struct arena *a)
{
	if (!a)
		return;
	run_deferred(a);
	while (a->blocks) {
		struct block *next = a->blocks->next;

		free(a->blocks);
		a->blocks = next;
	}
	free(a);
}

void arena_auto(struct arena **a)
{
	arena_free(*a);
}

void arena_reset(struct arena *a)
{
	struct block *keep = NULL;

	run_deferred(a);
	while (a->blocks) {
		struct block *next = a->blocks->next;

		if (!keep && a->blocks->size <= LARGEST_BLOCK)
			keep = a->blocks;
		else
			free(a->blocks);
		a->blocks = next;
	}
	if (keep) {
		memset(keep->data, 0, keep->used);
		keep->used = 0;
		keep->next = NULL;
	}
	a->blocks = keep;
	a->used = 0;
}

/* Begins a block with room for `want` bytes. It is not inlined, so that arena_alloc needs no stack
 * frame when its block has room. */
__attribute__((noinline)) static void *block_begin(struct arena *a, size_t want)
{
	size_t grown = a->blocks ? a->blocks->size * 2 : FIRST_BLOCK;
	/* A large allocation gets its own block, so that the current one's rest is not wasted. */
	const bool is_large = a->blocks && want >= LARGE_ALLOCATION;
	struct block **link = is_large ? &a->blocks->next : &a->blocks;
	struct block *b;

	if (grown > LARGEST_BLOCK)
		grown = LARGEST_BLOCK;
	b = block_new(is_large || want > grown ? want : grown);
	b->next = *link;
	b->used = want;
	*link = b;
	return b->data;
}

void *arena_alloc(struct arena *a, size_t size)
{
	const size_t align = alignof(max_align_t);
	struct block *b = a->blocks;
	size_t want;

	if (size > SIZE_MAX - align)
		abort();
	want = (size + align - 1) / align * align;
	a->used += want;
	if (!b || b->size - b->used < want)
		return block_begin(a, want);
	b->used += want;
	return (char *)b->data + b->used - want;
}

char *arena_dupn(struct arena *a, const void *bytes, size_t n)
{
	char *copy = arena_alloc(a, n + 1);

	if (n > 0)
		memcpy(copy, bytes, n);
	return copy;
}

char *arena_dup(struct arena *a, const char *text)
{
	return text ? arena_dupn(a, text, strlen(text)) : NULL;
}

char *arena_vprintf(struct arena *a, const char *fmt, va_list ap)
{
	va_list again;
	char *out;
	int n;

	va_copy(again, ap);
	n = vsnprintf(NULL, 0, fmt, again);
	va_end(again);
	if (n < 0)
		abort();
	out = arena_alloc(a, (size_t)n + 1);
	(void)vsnprintf(out, (size_t)n + 1, fmt, ap);
	return out;
}

char *arena_printf(struct arena *a, const char *fmt, ...)
{
	va_list ap;
	char *out;

	va_start(ap, fmt);
	out = arena_vprintf(a, fmt, ap);
	va_end(ap);
	return out;
}

void arena_defer(struct arena *a, void (*fn)(void *), void *p)
{
	struct deferred *d = a->deferred ? arena_alloc(a, sizeof(*d)) : &a->first_deferred;

	d->fn = fn;
	d->p = p;
	d->next = a->deferred;
	a->deferred = d;
}

size_t arena_used(const struct arena *a)
{
	return a->used;
}
