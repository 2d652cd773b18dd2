/* Keeps a memory budget for buffered bodies, large headers and replaced configurations, which all
 * workers share. The budget is half of the pod's limit, after BASE_MIB for nginx itself.
 *
 * It also limits how many large bodies are validated at once. There is one slot for every
 * LIMIT_MIB_PER_VALIDATION of the limit, and each slot is a lock on one byte of a shared file. */
#include "gateway/nginx/pod_memory.h"

#include <malloc.h>
#include <sys/mman.h>

#include "gateway/core/auth/jwt/token_cache.h"

enum {
	UNLIMITED_WORKER_MIB = 128, /* assumed if the pod has no memory limit */
	BASE_MIB = 16,
	MIN_BUDGET_MIB = 4,
	CACHES_DIVISOR = 8, /* of the limit */
	LIMIT_MIB_PER_VALIDATION = 128,
	/* These estimate a validation's memory. The factors multiply the body's size. */
	VALIDATION_FACTOR = 10,
	MAX_VALIDATION_FACTOR = 50, /* of a form that consists of separators */
	FORM_VALUE_BYTES = 100,
	MAX_JSON_VALIDATION_BYTES = 24 * 1024 * 1024, /* a copy of the text, and a million values */
};

/* The reserved bytes, in memory that all workers share. */
static struct {
	ngx_atomic_t total;
	ngx_atomic_t by_process[NGX_MAX_PROCESSES];
} * used;
/* The file behind `used`; it also carries the validation locks, which the kernel releases when a
 * worker dies. */
static int used_fd;

/* The state of this worker. The validation thread reads the atomic variables. */
static _Atomic size_t budget;
static size_t n_workers;
static size_t worker_limit;
static struct cache_budget caches;
static size_t retired_bytes;
static size_t peak_bytes; /* the most that this worker has reserved since the last malloc_trim */
static _Atomic off_t validation_slot;

bool pod_memory_configure(ngx_conf_t *cf, struct apim *m)
{
	void *memory = MAP_FAILED;

	ngx_conf_init_uint_value(m->memory_mib, 0);
	if (used)
		return true; /* a reload keeps the mapping */
	used_fd = memfd_create("budget", MFD_CLOEXEC);
	if (used_fd >= 0 && ftruncate(used_fd, sizeof(*used)) == 0)
		memory = mmap(NULL, sizeof(*used), PROT_READ | PROT_WRITE, MAP_SHARED, used_fd, 0);
	if (memory == MAP_FAILED) {
		ngx_conf_log_error(NGX_LOG_EMERG, cf, ngx_errno, "cannot map the memory budget");
		return false;
	}
	used = memory;
	return true;
}

void pod_memory_set_limit(size_t mib)
{
	const size_t pod_mib = mib > 0 ? mib : n_workers * UNLIMITED_WORKER_MIB;
	const size_t limit_mib = ngx_max(pod_mib, BASE_MIB + 2 * MIN_BUDGET_MIB);

	budget = ((limit_mib - BASE_MIB) << 20) / 2;
	worker_limit = (limit_mib << 20) / n_workers;
	caches.max_bytes = worker_limit / CACHES_DIVISOR;
	validation_slot = (off_t)(ngx_worker % ngx_max(limit_mib / LIMIT_MIB_PER_VALIDATION, 1));
}

bool pod_memory_start(struct apim *m, ngx_cycle_t *cycle)
{
	const ngx_core_conf_t *core = (void *)ngx_get_conf(cycle->conf_ctx, ngx_core_module);

	n_workers = (size_t)core->worker_processes;
	pod_memory_set_limit(m->memory_mib);
	pod_memory_stop(m); /* release what a crashed worker in this process slot had reserved */
	return true;
}

void pod_memory_stop(struct apim *m UNUSED)
{
	pod_memory_return(used->by_process[ngx_process_slot]);
}

size_t pod_memory_worker_limit(void)
{
	return worker_limit;
}

struct cache_budget *pod_memory_cache_budget(void)
{
	return &caches;
}

size_t pod_memory_budget(void)
{
	return budget;
}

size_t pod_memory_used(void)
{
	return used->total;
}

static void worker_usage_add(size_t n)
{
	used->by_process[ngx_process_slot] += n;
	peak_bytes = ngx_max(peak_bytes, used->by_process[ngx_process_slot]);
}

bool pod_memory_take(size_t n, size_t spare)
{
	size_t total;

	do {
		total = used->total;
		if (total + n + spare > budget)
			return false;
	} while (!ngx_atomic_cmp_set(&used->total, total, total + n));
	worker_usage_add(n);
	return true;
}

/* After a large drop the heap is trimmed, because glibc would keep the freed memory from the other
 * workers. */
void pod_memory_return(size_t n)
{
	const size_t worker_bytes = used->by_process[ngx_process_slot] - n;
	const size_t large_drop = budget / 4 / n_workers;

	used->by_process[ngx_process_slot] = worker_bytes;
	if (peak_bytes > worker_bytes + large_drop) {
		(void)malloc_trim(0);
		peak_bytes = worker_bytes;
	}
	(void)ngx_atomic_fetch_add(&used->total, -n);
}

size_t pod_memory_retired_max(void)
{
	return budget / 2 / n_workers;
}

/* Retired revisions (replaced configurations that still have open requests) already occupy their
 * memory, so they are counted even beyond the budget. The amount is capped, so that one huge
 * revision cannot block all bodies. */
void pod_memory_retired_set(size_t n)
{
	n = ngx_min(n, pod_memory_retired_max());
	if (n > retired_bytes) {
		(void)ngx_atomic_fetch_add(&used->total, n - retired_bytes);
		worker_usage_add(n - retired_bytes);
	} else {
		pod_memory_return(retired_bytes - n);
	}
	retired_bytes = n;
}

/* The estimate never exceeds the budget, or a small pod could validate no large body at all. */
size_t pod_memory_validation_bytes(size_t body_bytes, size_t n_separators)
{
	const size_t base = ngx_min(VALIDATION_FACTOR * body_bytes, MAX_JSON_VALIDATION_BYTES);
	const size_t bytes =
		ngx_min(base + FORM_VALUE_BYTES * n_separators, MAX_VALIDATION_FACTOR * body_bytes);

	return ngx_min(bytes, budget);
}

/* nginx's threads block all signals, so the wait is not interrupted. */
void pod_memory_validation_lock(void)
{
	const struct flock slot = { .l_type = F_WRLCK, .l_start = validation_slot, .l_len = 1 };

	(void)fcntl(used_fd, F_SETLKW, &slot);
}

/* Unlocks the whole file, because a new limit may have changed this worker's slot meanwhile. */
void pod_memory_validation_unlock(void)
{
	const struct flock all = { .l_type = F_UNLCK };

	(void)fcntl(used_fd, F_SETLK, &all);
}
