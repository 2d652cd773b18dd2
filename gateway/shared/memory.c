#include "gateway/shared/memory.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	SPINS = 100, /* spin first, since the lock is held for less time than a sleep takes */
};

size_t counter_memory_bytes(size_t entries)
{
	return sizeof(struct counter_memory) + window_table_bytes(entries);
}

static bool mutex_init(pthread_mutex_t *mutex, int robustness)
{
	pthread_mutexattr_t attributes;

	return pthread_mutexattr_init(&attributes) == 0 &&
	       pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED) == 0 &&
	       pthread_mutexattr_setrobust(&attributes, robustness) == 0 &&
	       pthread_mutex_init(mutex, &attributes) == 0;
}

void counter_memory_init(
	struct counter_memory *m, size_t entries, const unsigned char secret[WINDOW_SECRET_BYTES])
{
	(void)window_table_init(m->table, entries, secret);
	/* qemu's user mode has no robust mutexes. */
	if (!m->is_initialized && !mutex_init(&m->mutex, PTHREAD_MUTEX_ROBUST) &&
		!mutex_init(&m->mutex, PTHREAD_MUTEX_STALLED))
		abort();
	m->is_initialized = true;
}

int counter_memory_fd(void)
{
	const char *text = getenv(WINDOW_FD_VARIABLE);

	return text ? (int)strtol(text, NULL, 10) : -1;
}

struct counter_memory *counter_memory_map(int fd)
{
	struct stat st;
	void *memory;

	if (fstat(fd, &st) != 0)
		return NULL;
	memory = mmap(NULL, (size_t)st.st_size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	return memory == MAP_FAILED ? NULL : memory;
}

bool counter_memory_has_quotas(int fd)
{
	size_t n;

	return pread(fd, &n, sizeof(n), offsetof(struct counter_memory, n_logs)) == sizeof(n) &&
	       n > 0;
}

static struct quota_log *log_find(struct counter_memory *m, const char *name, uint32_t id)
{
	for (size_t i = 0; i < m->n_logs; i++)
		if (m->logs[i].id == id && strcmp(m->logs[i].name, name) == 0)
			return &m->logs[i];
	return NULL;
}

static struct quota_log *log_claim(
	struct counter_memory *m, const char *name, uint32_t id, uint64_t now_ms)
{
	struct quota_log *log = log_find(m, "", 0);

	if (strlen(name) >= QUOTA_LOG_NAME_BYTES || (!log && m->n_logs == QUOTA_LOGS))
		return NULL;
	if (!log)
		log = &m->logs[m->n_logs++];
	memcpy(log->name, name, strlen(name) + 1);
	log->id = id;
	log->claimed_ms = now_ms;
	return log;
}

struct quota_log *counter_memory_hold_log(
	struct counter_memory *m, const char *name, uint32_t id, uint64_t now_ms)
{
	struct quota_log *log;

	counter_memory_lock(m);
	log = log_find(m, name, id);
	if (!log)
		log = log_claim(m, name, id, now_ms);
	if (log) {
		log->n_holds++;
		log->is_wanted = true;
	}
	counter_memory_unlock(m);
	return log;
}

struct window_table *counter_memory_table(struct counter_memory *m)
{
	return (struct window_table *)m->table;
}

void counter_memory_lock(void *memory)
{
	struct counter_memory *m = memory;
	int result = EBUSY;

	for (int i = 0; i < SPINS && result == EBUSY; i++)
		result = pthread_mutex_trylock(&m->mutex);
	if (result == EBUSY)
		result = pthread_mutex_lock(&m->mutex);
	if (result == EOWNERDEAD)
		(void)pthread_mutex_consistent(&m->mutex);
}

void counter_memory_unlock(void *memory)
{
	struct counter_memory *m = memory;

	(void)pthread_mutex_unlock(&m->mutex);
}
