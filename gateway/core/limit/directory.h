/* Assigns the buckets of a hash table their positions in the order of their first use.
 *
 * The kernel allocates a page of shared memory as soon as it is read or written. With a directory,
 * the used buckets lie next to each other, so that lookups and scans never touch the other pages.
 * A directory contains no pointers, and starts as zeroed memory with n_buckets set. */
#ifndef GATEWAY_CORE_LIMIT_DIRECTORY_H
#define GATEWAY_CORE_LIMIT_DIRECTORY_H

#include <stddef.h>
#include <stdint.h>

struct directory {
	uint32_t n_buckets;
	uint32_t n_used;
	uint32_t numbers[]; /* by bucket: its position plus one, or 0 while it is unused */
};

static inline size_t directory_bytes(size_t n_buckets)
{
	return sizeof(struct directory) + n_buckets * sizeof(uint32_t);
}

/* Returns whether the hash's bucket has a position. */
static inline bool directory_has(const struct directory *d, uint64_t hash)
{
	return d->numbers[hash % d->n_buckets] != 0;
}

/* Returns the position of the hash's bucket, and assigns the next free one if it has none. */
static inline size_t directory_ensure(struct directory *d, uint64_t hash)
{
	uint32_t *number = &d->numbers[hash % d->n_buckets];

	if (*number == 0) {
		/* A process that is killed here wastes a position. The last one is then shared. */
		if (d->n_used < d->n_buckets)
			d->n_used++;
		*number = d->n_used;
	}
	return *number - 1;
}

#endif
