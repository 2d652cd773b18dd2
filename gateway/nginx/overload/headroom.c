/* Measures the headroom: the memory that is left below the pod's limit. Memory that is allocated
 * for a body or for counters but not yet written does not show in measurements, so it is counted
 * separately as "promised". */
#include "gateway/nginx/overload/headroom.h"

#include <malloc.h>

#include "gateway/nginx/overload/cgroup.h"
#include "gateway/nginx/overload/footprint.h"
#include "gateway/nginx/overload/workers.h"
#include "gateway/nginx/pod_memory.h"

enum {
	MAX_GROWTH_PER_MS = 1024 * 1024, /* the bytes that a worker can fault in */
	MAX_VALID_MS = 100,
};

struct headroom headroom;

void headroom_follow_limit(void)
{
	const size_t mib = cgroup_read_limit_mib();

	headroom.limit = (int64_t)mib << 20;
	pod_memory_set_limit(mib);
}

bool headroom_start(struct apim *m UNUSED, ngx_cycle_t *cycle UNUSED)
{
	headroom_follow_limit();
	headroom_sample();
	return true;
}

static int64_t free_bytes_measure(void)
{
	return headroom.limit > 0 ? headroom.limit - footprint_measure() : INT64_MAX / 2;
}

static int64_t promised_bytes(void)
{
	int64_t bytes = footprint_reserved();

	for (size_t i = 0; i < workers->n; i++)
		bytes += workers_get_load(i)->promised_bytes;
	return bytes;
}

/* Measures the headroom. The sample is valid for as long as all workers, allocating at full speed,
 * would need to reach the level HEADROOM_CLOSE_YOUNG. */
void headroom_sample(void)
{
	int64_t ms;

	own_load->n_sockets = (int64_t)(ngx_cycle->connection_n - ngx_cycle->free_connection_n);
	headroom.free = free_bytes_measure();
	headroom.available = headroom.free - promised_bytes();
	ms = (headroom.available - headroom_level_bytes(HEADROOM_CLOSE_YOUNG)) /
	     (MAX_GROWTH_PER_MS * (int64_t)workers->n);
	headroom.valid_ms = (ngx_msec_t)ngx_min(ngx_max(ms, 0), MAX_VALID_MS);
}

/* Returns whether n more bytes would leave the given level free, trimming the heap if necessary. */
bool headroom_make(size_t n, enum headroom_level level)
{
	const int64_t needed = (int64_t)n + headroom_level_bytes(level);

	if (free_bytes_measure() - promised_bytes() >= needed)
		return true;
	(void)malloc_trim(0);
	return free_bytes_measure() - promised_bytes() >= needed;
}

void headroom_promise(int64_t change)
{
	own_load->promised_bytes += change;
	if (change >= MAX_GROWTH_PER_MS)
		headroom_sample();
	else if (change > 0)
		headroom.available -= change;
}

void headroom_reserve(int64_t change)
{
	own_load->promised_bytes += change;
	headroom.available -= change;
}
