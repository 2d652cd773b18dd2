/* The load of each worker, in shared memory that outlives reloads.
 *
 * A worker writes only its own row, so no lock is needed. If it crashes, its successor gets the
 * same row and clears it. A draining worker has no successor, so the others mark its row as unused.
 */
#ifndef GATEWAY_NGINX_OVERLOAD_WORKERS_H
#define GATEWAY_NGINX_OVERLOAD_WORKERS_H

#include "gateway/nginx/apim.h"

enum {
	OPERATION_SLOTS = 4096, /* if a pod has more operations, some share a count */
	MEMBER_SLOTS = 512,	/* the same holds for members */
};

/* The resources that fairness.h counts for each member. */
enum member_resource {
	MEMBER_CALLS,
	MEMBER_PENDING_BYTES,
	MEMBER_UPLOADED_BYTES, /* request bodies */
	MEMBER_HELD_BYTES,     /* other buffered bytes, such as responses */
	MEMBER_UNSIZED_BYTES,  /* request bodies that wait for their length */
	MEMBER_RESOURCES,
};

enum shed_action {
	SHED_REFUSED, /* a new call */
	SHED_CLOSED,  /* a connection without a call */
	SHED_ENDED,   /* a call in progress */
	SHED_ACTIONS,
};

struct worker_load {
	_Atomic ngx_pid_t pid; /* 0 if the row is unused */
	int64_t n_sockets;
	int64_t promised_bytes; /* allocated for bodies, but not written yet */
	int64_t borrowed_bytes; /* from the pool of body/hold_memory.h */
	int64_t n_calls;
	int64_t n_blocked; /* calls with full buffers, as last counted by relief.c */
	int32_t calls_by_operation[OPERATION_SLOTS];
	int64_t by_member[MEMBER_SLOTS][MEMBER_RESOURCES];
};

struct worker_table {
	ngx_atomic_t n; /* rows that have ever been used */
	ngx_atomic_t n_starts;
	ngx_atomic_t shed[SHED_ACTIONS];
	struct worker_load rows[NGX_MAX_PROCESSES];
};

extern struct worker_table *workers;
extern struct worker_load *own_load;

bool workers_configure(ngx_conf_t *cf, struct apim *m);
bool workers_start(struct apim *m, ngx_cycle_t *cycle);
void workers_stop(struct apim *m);

/* Marks the rows of processes that no longer exist as unused. */
void workers_forget_dead(void);

/* Returns the load in a row. An unused row has none, whatever a crashed worker has left there. */
const struct worker_load *workers_get_load(size_t row);

static inline void workers_record_shed(enum shed_action action)
{
	(void)ngx_atomic_fetch_add(&workers->shed[action], 1);
}

/* Returns the open calls of an operation in all workers. */
static inline int64_t workers_count_calls(size_t operation_slot)
{
	int64_t n = 0;

	for (size_t i = 0; i < workers->n; i++)
		n += workers_get_load(i)->calls_by_operation[operation_slot];
	return n;
}

#endif
