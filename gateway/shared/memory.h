/* The shared memory that holds the rate limit counters.
 *
 * The process gateway-quotas stores the counters on the bus, but cannot access nginx's shared
 * memory zones. The launcher therefore creates a memfd, which both nginx and gateway-quotas
 * inherit. A gateway that stores no quotas uses an ordinary nginx zone.
 */
#ifndef GATEWAY_SHARED_MEMORY_H
#define GATEWAY_SHARED_MEMORY_H

#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>

#include "gateway/core/limit/window.h"

/* The name of the log that stores a namespace's plans with countTogether. It lacks the suffix of an
 * API's log, so bus-access keeps it while the namespace has any API. */
#define QUOTA_PLANS_LOG "mgw-plans"

enum {
	QUOTA_LOGS = 1024,
	QUOTA_LOG_NAME_BYTES = 256,
	QUOTA_WAKE_SIGNAL = SIGURG, /* other processes ignore it, so a stale pid does no harm */
};

/* The state of one log of quotas on the bus. nginx claims a slot, and gateway-quotas frees it
 * after its last save. The lock guards the members that are not atomic. */
struct quota_log {
	char name[QUOTA_LOG_NAME_BYTES]; /* the end of its subject; empty in a free slot */
	uint32_t id;			 /* the log_id of its counters */
	uint32_t n_holds;		 /* by revisions, in all workers */
	uint64_t claimed_ms;		 /* by nginx's monotonic clock */
	bool is_wanted;			 /* the API is still here, and still has a quota */
	bool is_changed;		 /* since gateway-quotas last looked */
	atomic_bool is_loaded;	/* the stored quotas are in the table, or the pod has no login */
	atomic_bool is_tried;	/* an exchange has succeeded or failed */
	atomic_bool is_stored;	/* the last exchange has succeeded */
	atomic_bool is_full;	/* some counters did not fit into the store */
	atomic_uint n_counters; /* in the log, without those that yield when it is full */
};

struct counter_memory {
	pthread_mutex_t mutex; /* robust: a process may die while it holds it */
	atomic_bool is_initialized;
	_Atomic pid_t quotas_pid; /* 0 until gateway-quotas runs */
	bool has_inherited;   /* counts from another replica, since gateway-quotas last looked */
	atomic_size_t n_logs; /* slots that have ever been used */
	struct quota_log logs[QUOTA_LOGS];
	alignas(WINDOW_ALIGNMENT) uint64_t table[];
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

/* Finds or claims the slot of a log, and adds a hold. Returns NULL if all slots are taken, or if
 * the name is too long. */
struct quota_log *counter_memory_hold_log(
	struct counter_memory *m, const char *name, uint32_t id, uint64_t now_ms);

struct window_table *counter_memory_table(struct counter_memory *m);

/* These are the lock and unlock callbacks of struct core_counters. */
void counter_memory_lock(void *memory);
void counter_memory_unlock(void *memory);

#endif
