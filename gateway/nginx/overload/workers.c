/* Keeps a table in shared memory, in which each nginx worker publishes its load in its own row. */
#include "gateway/nginx/overload/workers.h"

#include <stdatomic.h>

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
	/* Raise the number of rows to include this one. Other workers may be doing the same. */
	for (ngx_atomic_uint_t n; (n = workers->n) <= row;)
		(void)ngx_atomic_cmp_set(&workers->n, n, row + 1);
	(void)ngx_atomic_fetch_add(&workers->n_starts, 1);
	return true;
}

void workers_stop(struct apim *m UNUSED)
{
	*own_load = (struct worker_load){ 0 };
}

/* Only the pid is reset, and atomically, because a new worker may take the row at any moment. */
void workers_forget_dead(void)
{
	for (size_t i = 0; i < workers->n; i++) {
		ngx_pid_t pid = workers->rows[i].pid;

		if (pid > 0 && pid != ngx_pid && kill(pid, 0) != 0 && errno == ESRCH)
			(void)atomic_compare_exchange_strong(&workers->rows[i].pid, &pid, 0);
	}
}

const struct worker_load *workers_get_load(size_t row)
{
	static const struct worker_load none;

	return workers->rows[row].pid > 0 ? &workers->rows[row] : &none;
}
