#include "gateway/nginx/overload/workers.h"

struct worker_table *workers;
struct worker_load *own_load;

bool workers_configure(ngx_conf_t *cf, struct apim *m UNUSED)
{
	/* Unused rows are never touched, so they take no memory. */
	ngx_shm_t memory = { .size = sizeof(*workers), .log = cf->log };

	if (!workers && ngx_shm_alloc(&memory) == NGX_OK)
		workers = (struct worker_table *)memory.addr;
	return workers != NULL;
}

bool workers_start(struct apim *m UNUSED, ngx_cycle_t *cycle UNUSED)
{
	const ngx_atomic_uint_t row = (ngx_atomic_uint_t)ngx_process_slot;

	own_load = &workers->rows[row];
	*own_load = (struct worker_load){ .pid = ngx_pid };
	for (ngx_atomic_uint_t n; (n = workers->n) <= row;)
		(void)ngx_atomic_cmp_set(&workers->n, n, row + 1);
	(void)ngx_atomic_fetch_add(&workers->n_starts, 1);
	return true;
}

void workers_stop(struct apim *m UNUSED)
{
	*own_load = (struct worker_load){ 0 };
}
