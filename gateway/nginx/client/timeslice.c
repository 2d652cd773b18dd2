/* Divides long work on the event loop into slices of SLICE_NS of CPU time. When a slice is used up,
 * requests wait in a queue, and one of them gets a new slice in each iteration of the loop. */
#include "gateway/nginx/client/timeslice.h"

#include "gateway/nginx/client/budget.h"

enum {
	SLICE_NS = 50 * 1000,
	KEEP_WORKER_MS = 1000,
};

static ngx_queue_t waiting = { &waiting, &waiting };
static struct timeslice *holder; /* the waiter that was granted the current slice */
static uint64_t spent_ns;

static void slice_begin(ngx_event_t *ev);

static void slice_schedule(void)
{
	static ngx_connection_t none = { .fd = (ngx_socket_t)-1 }; /* for nginx's debug log */
	static ngx_event_t next = { .handler = slice_begin, .data = &none };

	next.log = ngx_cycle->log;
	ngx_post_event((&next), &ngx_posted_next_events);
	/* A worker that shuts down waits only for timers, and a paused request has none. */
	ngx_add_timer(&next, KEEP_WORKER_MS);
}

static void timeslice_leave(void *timeslice)
{
	struct timeslice *t = timeslice;

	if (holder == t)
		holder = NULL;
	if (t->queue.next) {
		ngx_queue_remove(&t->queue);
	}
	t->queue.next = NULL;
}

/* Grants a new slice to the waiting client whose last slice was longest ago. */
static void slice_begin(ngx_event_t *ev)
{
	static uint64_t slices;
	struct timeslice *next = NULL;

	if (ev->timer_set)
		ngx_del_timer(ev);
	spent_ns = 0;
	for (ngx_queue_t *q = waiting.next; q != &waiting; q = q->next) {
		struct timeslice *t = ngx_queue_data(q, struct timeslice, queue);

		if (!next || t->budget->last_slice < next->budget->last_slice)
			next = t;
	}
	if (!next)
		return;
	timeslice_leave(next);
	holder = next;
	next->budget->last_slice = ++slices;
	next->resume(next->ctx);
	slice_schedule();
}

bool timeslice_take(struct timeslice *t)
{
	if (spent_ns < SLICE_NS && (holder == t || ngx_queue_empty(&waiting)))
		return true;
	if (!t->budget) {
		t->budget = budget_of(t->ctx->client);
		arena_defer(t->ctx->arena, timeslice_leave, t);
	}
	if (!t->queue.next) {
		ngx_queue_insert_tail(&waiting, &t->queue);
	}
	slice_schedule();
	return false;
}

void timeslice_spend(uint64_t ns)
{
	spent_ns += ns;
}
