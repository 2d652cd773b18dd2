/* The shared memory that holds the rate limit counters.
 *
 * The process gateway-quotas stores the counters on the bus, but cannot access nginx's shared
 * memory zones. The launcher therefore creates a memfd, which both nginx and gateway-quotas
 * inherit. A gateway that stores no quotas uses an ordinary nginx zone.
 */
#ifndef GATEWAY_SHARED_MEMORY_H
#define GATEWAY_SHARED_MEMORY_H

#include <pthread.h>
#include <stdatomic.h>

#include "gateway/core/limit/window.h"

/* Whether the contract has a quota. */
enum counter_quotas {
	COUNTER_QUOTAS_UNKNOWN,
	COUNTER_QUOTAS_NONE,
	COUNTER_QUOTAS_SOME,
};

struct counter_memory {
	pthread_mutex_t mutex; /* robust: a process may die while it holds it */
	atomic_bool is_initialized;
	_Atomic enum counter_quotas quotas;
	bool is_changed;       /* since gateway-quotas last looked; under the lock */
	atomic_bool is_loaded; /* the stored quotas are in the table, or there is no store */
	/* Whether the last exchange with the store has succeeded, or none is needed. */
	atomic_bool is_stored;
	atomic_bool is_full; /* some counters did not fit into the store */
	uint64_t table[];
};

size_t counter_memory_bytes(size_t entries);

/* Initialises zeroed memory. A second call only replaces the secret. */
void counter_memory_init(
	struct counter_memory *m, size_t entries, const unsigned char secret[WINDOW_SECRET_BYTES]);

/* Returns the launcher's memfd, or -1 if there is none. */
int counter_memory_fd(void);

/* Maps the whole memfd for the life of the process. Returns NULL if it is still empty, or on
 * failure. */
struct counter_memory *counter_memory_map(int fd);

/* Reads from the memfd whether nginx has loaded a contract with a quota. */
bool counter_memory_has_quotas(int fd);

struct window_table *counter_memory_table(struct counter_memory *m);

/* These are the lock and unlock callbacks of struct core_counters. */
void counter_memory_lock(void *memory);
void counter_memory_unlock(void *memory);

#endif
