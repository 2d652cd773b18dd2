/* Frees memory and connection slots as the headroom, the memory left below the pod's limit,
 * shrinks. pressure_relieve escalates in four steps: it releases unused buffers, ends pending
 * requests (those that are refused or not yet authenticated), closes vacant connections (those
 * without a call), and finally aborts calls (requests in progress) to avoid the OOM killer. */
#include "gateway/nginx/overload/relief.h"

#include <malloc.h>

#include "gateway/nginx/compat.h"
#include "gateway/nginx/overload/calls.h"
#include "gateway/nginx/overload/footprint.h"
#include "gateway/nginx/overload/headroom.h"
#include "gateway/nginx/overload/pending.h"
#include "gateway/nginx/overload/sockets.h"
#include "gateway/nginx/overload/workers.h"
#include "gateway/nginx/tick.h"

enum {
	/* The shorter intervals apply while more than half of the memory is in use. */
	RECLAIM_MS = 200,
	RELAXED_RECLAIM_MS = 1000,
	SURVEY_MS = 1000,
	RELAXED_SURVEY_MS = 60 * 1000,

	OLD_MS = 2000, /* a connection is old after this long without a call */
	/* Before its first request, a connection gets as long as a kubelet probe's timeout. */
	OLD_HANDSHAKE_MS = 10 * 1000,
	/* The newest connections without a call are spared, since one may be a probe. */
	SPARED_CONNECTIONS = 32,
	SPARED_PENDING = 32, /* so that logins work while calls fill the pod */
	BATCH = 32,	     /* connections or calls that end between two samples */

	/* A turn of the event loop has 32 events, and each may fill the buffer of a response. */
	MAX_TURN_BYTES = 32 * 40 * 1024,
	UNMEASURED_BYTES = 1536 * 1024, /* the kernel's own memory, such as page tables */

	BLOCKED_NOT_COUNTED = INT32_MAX, /* any call of that worker may be blocked */
};

static ngx_event_t timer;
static ngx_msec_t checked_at_ms;
static ngx_msec_t reclaimed_at_ms;
static int64_t most_free; /* the peak of headroom.free since the last heap_trim */

/* A blocked call waits for its client or backend to read. Its buffers are full, so it takes many
 * times the memory of another call. */
static bool call_is_blocked(const struct call *call)
{
	return compat_request_is_blocked(call->ctx->request);
}

static int64_t blocked_calls_count(void)
{
	int64_t n = 0;

	for (ngx_queue_t *q = calls.open.next; q != &calls.open; q = q->next)
		n += call_is_blocked((struct call *)q);
	return n;
}

/* ---- memory that nothing needs ---- */

static void heap_trim(void)
{
	(void)malloc_trim(0);
	headroom_sample();
	most_free = headroom.free;
}

/* Releases the empty buffers of calls that are at least min_age_ms old. Returns whether any of them
 * had used its buffers since their last release. */
static bool buffers_release(ngx_msec_t min_age_ms)
{
	bool has_released = false;

	for (ngx_queue_t *q = calls.open.next; q != &calls.open; q = q->next) {
		struct call *call = (struct call *)q;
		/* Add 1, so that a call without traffic differs from the initial released_at_bytes
		 * of 0. */
		const off_t traffic = 1 + compat_request_traffic(call->ctx->request);

		if (ngx_current_msec - call->opened_at_ms < min_age_ms)
			break; /* the remaining calls are even younger */
		if (traffic == call->released_at_bytes)
			continue;
		call->released_at_bytes = traffic;
		compat_request_buffers_release(call->ctx->request);
		has_released = true;
	}
	return has_released;
}

/* Releases unused buffers and trims the heap. While memory is plentiful, young calls keep their
 * buffers, because they would soon need the pages again. */
static void memory_reclaim(bool is_tight)
{
	const ngx_msec_t interval_ms = is_tight ? RECLAIM_MS : RELAXED_RECLAIM_MS;
	/* Whether memory use has risen by more than 1/32 of the limit from its low since the last
	 * trim. */
	const bool has_grown = most_free - headroom.free > headroom.limit / 32;
	const bool is_due =
		ngx_current_msec - reclaimed_at_ms >= interval_ms || (is_tight && has_grown);

	most_free = ngx_max(most_free, headroom.free);
	/* While memory is plentiful, checks are too rare to keep a count current. Another worker
	 * would trust an old one, and end its own calls although ours are the cause. */
	if (!is_tight)
		own_load->n_blocked = BLOCKED_NOT_COUNTED;
	else if (is_due || own_load->n_blocked == BLOCKED_NOT_COUNTED)
		own_load->n_blocked = blocked_calls_count();
	if (!is_due)
		return;
	reclaimed_at_ms = ngx_current_msec;
	if (buffers_release(is_tight ? 0 : interval_ms) || is_tight)
		heap_trim();
}

/* ---- pending requests ---- */

static void request_end(struct ctx *ctx)
{
	pending_release(ctx);
	call_close(ctx->features[FEATURE_CALLS]);
	ctx->reason = refusals[REFUSAL_OVERLOADED].reason;
	workers_record_shed(SHED_ENDED);
	compat_request_abort(ctx->request);
}

/* Ends a batch of pending requests, and returns whether there were more than n_spared. */
static bool pending_end(int64_t n_spared)
{
	int n = 0;

	for (; n < BATCH && pending_count() > n_spared; n++)
		request_end(pending_find_victim());
	return n > 0;
}

/* ---- vacant connections ---- */

static bool connection_has_had_request(const struct client_connection *client)
{
	return client->connection->requests > 0;
}

static bool connection_is_old(const struct client_connection *client)
{
	return ngx_current_msec - client->vacant_since_ms >=
	       (connection_has_had_request(client) ? OLD_MS : OLD_HANDSHAKE_MS);
}

/* Closes a batch of the oldest vacant connections that match, or of all if `matches` is NULL.
 * The newest n_spared remain. Returns whether there are fewer connections now. */
static bool connections_close(
	bool (*matches)(const struct client_connection *client), int64_t n_spared)
{
	/* Closing a connection may remove others from the queue, so a dummy entry marks the
	 * position. */
	static ngx_queue_t marker;
	const int64_t before = calls.n_connections;
	int64_t n_candidates = calls.n_vacant - n_spared;
	ngx_queue_t *q = calls.vacant.next;

	while (q != &calls.vacant && n_candidates-- > 0 && before - calls.n_connections < BATCH) {
		const struct client_connection *client = (struct client_connection *)q;

		ngx_queue_insert_after(q, &marker);
		if (!matches || matches(client)) {
			workers_record_shed(SHED_CLOSED);
			compat_connection_close(client->connection);
		}
		q = marker.next;
		ngx_queue_remove(&marker);
	}
	return calls.n_connections < before;
}

/* Closes connections that have not sent a request yet only as a last resort, because they may be
 * the kubelet's probes. The connections that the step before has spared must not displace them, so
 * the last step spares twice as many. */
static bool connections_close_any(void)
{
	return connections_close(connection_is_old, SPARED_CONNECTIONS) ||
	       connections_close(connection_has_had_request, SPARED_CONNECTIONS) ||
	       connections_close(NULL, 2 * (int64_t)SPARED_CONNECTIONS);
}

/* Returns whether less than 1/12 of the connection slots are free. nginx reclaims slots itself at
 * 1/16, but not from clients that are still sending headers. */
static bool slots_are_short(void)
{
	return ngx_cycle->free_connection_n * 12 < ngx_cycle->connection_n;
}

/* ---- the last resort ---- */

/* Under a small limit, a fixed share of it does not cover what all workers can take before their
 * next check. Calls are never ended while new ones are still admitted, though. */
static bool oom_kill_is_near(void)
{
	const int64_t needed = UNMEASURED_BYTES + MAX_TURN_BYTES * (int64_t)workers->n;

	return headroom.free < headroom_level_bytes(HEADROOM_END_CALLS) ||
	       headroom.free < ngx_min(needed, headroom_level_bytes(HEADROOM_REFUSE_ALL));
}

static bool another_worker_has_blocked_calls(void)
{
	for (size_t i = 0; i < workers->n; i++) {
		const struct worker_load *load = workers_get_load(i);

		if (load != own_load && ngx_min(load->n_blocked, load->n_calls) > GUARANTEED_CALLS)
			return true;
	}
	return false;
}

/* Returns the youngest call of the busiest operation, among those that match, or among all if
 * `matches` is NULL. */
static struct call *victim_find(bool (*matches)(const struct call *call))
{
	struct call *victim = NULL;
	int64_t most = 0;

	for (ngx_queue_t *q = calls.open.prev; q != &calls.open; q = q->prev) {
		struct call *call = (struct call *)q;
		const int64_t n = call_weigh(call);

		if (n > most && (!matches || matches(call))) {
			most = n;
			victim = call;
		}
	}
	return victim;
}

/* Ends a batch of calls, and returns whether there were any. */
static bool calls_end(bool (*matches)(const struct call *call))
{
	int n = 0;

	for (; n < BATCH && own_load->n_calls > GUARANTEED_CALLS; n++) {
		const struct call *call = victim_find(matches);

		if (!call)
			break;
		request_end(call->ctx);
	}
	return n > 0;
}

/* Frees memory in the least harmful way that is left, and returns false if there is none. */
static bool oom_kill_avert(void)
{
	if (buffers_release(0) || pending_end(0) || calls_end(call_is_blocked))
		return true;
	return !another_worker_has_blocked_calls() && calls_end(NULL);
}

/* ---- when it runs ---- */

static void pressure_relieve(void)
{
	const bool is_tight = headroom_is_below(HEADROOM_TRIM) || calls.is_near_refusal;

	if (calls.has_traffic)
		footprint_survey(is_tight ? SURVEY_MS : RELAXED_SURVEY_MS);
	memory_reclaim(is_tight);
	if (headroom_is_below(HEADROOM_CLOSE_OLD) || calls.is_near_refusal)
		(void)connections_close(connection_is_old, SPARED_CONNECTIONS);
	if (calls.is_near_refusal && pending_end(SPARED_PENDING))
		heap_trim();
	while (headroom_is_below(HEADROOM_CLOSE_YOUNG) && pending_end(SPARED_PENDING))
		heap_trim();
	while ((headroom_is_below(HEADROOM_CLOSE_YOUNG) || slots_are_short()) &&
		connections_close_any())
		heap_trim();
	while (oom_kill_is_near() && own_load->n_calls > GUARANTEED_CALLS && oom_kill_avert())
		heap_trim();
}

/* Measures the memory, relieves any pressure and schedules the next check. An idle worker keeps
 * checking while it holds connections, and trims its heap before it stops, because another worker
 * may need the memory. */
static void pressure_check(ngx_event_t *ev)
{
	checked_at_ms = ngx_current_msec;
	headroom_follow_limit();
	headroom_sample();
	pressure_relieve();
	if ((calls.has_traffic || own_load->n_blocked > 0) && headroom_is_below(HEADROOM_TRIM))
		ngx_add_timer(ev, RECLAIM_MS);
	else if (!calls.has_traffic && calls.n_connections == 0)
		heap_trim();
	else if (!ev->timer_set)
		tick_schedule(ev, TICK_IDLE_MS);
	calls.has_traffic = calls.is_near_refusal = false;
}

static void relief_on_loop_turn(void)
{
	const bool is_urgent =
		slots_are_short() || (calls.is_near_refusal && pending_count() > SPARED_PENDING);

	if (ngx_current_msec - checked_at_ms < headroom.valid_ms && !is_urgent)
		return;
	if (calls.n_connections > 0 || calls.has_traffic)
		pressure_check(&timer);
}

bool relief_start(struct apim *m UNUSED, ngx_cycle_t *cycle)
{
	static ngx_connection_t none = { .fd = (ngx_socket_t)-1 }; /* for nginx's debug log */

	timer = (ngx_event_t){
		.handler = pressure_check, .data = &none, .log = cycle->log, .cancelable = 1
	};
	compat_sockets_intercept(cycle, socket_limit_unsent);
	compat_event_loop_intercept(relief_on_loop_turn);
	return true;
}
