/* Admission control: refuses new requests when the worker is short of memory or connections.
 *
 * A call is a request that was admitted and has not finished. A connection without a call is
 * vacant, and may be closed to make room. Calls are counted per operation, in the array element
 * operation_slot. Headroom is the memory that is left below the pod's limit. */
#include "gateway/nginx/overload/calls.h"

#include "gateway/nginx/compat.h"
#include "gateway/nginx/overload/headroom.h"
#include "gateway/nginx/overload/sockets.h"
#include "gateway/nginx/overload/workers.h"

enum {
	BUSY_CALLS = 32,		/* an operation with this many open calls counts as busy */
	CALL_RESERVE_BYTES = 10 * 1024, /* must remain free for each open call of the operation */
	CALLS_PER_SAMPLE = 32, /* memory is measured again after this many additional calls */
	BULK_RESPONSE_BYTES = 1024 * 1024,
	MAX_BULK_CONNECTIONS = 2,
};

struct calls calls = {
	.open = { &calls.open, &calls.open },
	.vacant = { &calls.vacant, &calls.vacant },
};

/* ---- connections ---- */

static void vacancy_begin(struct client_connection *client)
{
	ngx_queue_insert_tail(&calls.vacant, &client->queue);
	client->vacant_since_ms = ngx_current_msec;
	calls.n_vacant++;
	calls.has_traffic = true;
}

static void vacancy_end(struct client_connection *client)
{
	ngx_queue_remove(&client->queue);
	calls.n_vacant--;
	calls.has_traffic = true;
}

/* nginx frees a connection's requests first, so the connection has no open calls by now. */
static void connection_forget(void *arg)
{
	struct client_connection *client = arg;

	calls.n_bulk -= client->is_bulk;
	vacancy_end(client);
	calls.n_connections--;
}

void calls_add_connection(ngx_connection_t *c)
{
	ngx_pool_cleanup_t *cleanup =
		ngx_pool_cleanup_add(c->pool, sizeof(struct client_connection));

	if (!cleanup)
		abort();
	cleanup->handler = connection_forget;
	*(struct client_connection *)cleanup->data = (struct client_connection){ .connection = c };
	vacancy_begin(cleanup->data);
	calls.n_connections++;
}

static struct client_connection *connection_of(const struct ctx *ctx)
{
	struct client_connection *client =
		pool_find(compat_client_connection(ctx->request)->pool, connection_forget);

	if (!client)
		abort();
	return client;
}

void call_speed_up(const struct ctx *ctx)
{
	struct client_connection *client;

	if (ctx->request->connection->sent < BULK_RESPONSE_BYTES ||
		calls.n_bulk == MAX_BULK_CONNECTIONS)
		return;
	client = connection_of(ctx);
	if (client->is_bulk)
		return;
	client->is_bulk = true;
	calls.n_bulk++;
	socket_raise_unsent_limit(client->connection->fd);
}

/* ---- admission ---- */

int64_t call_weigh(const struct call *call)
{
	return fairness_weigh(call->member, workers_count_calls(call->operation_slot));
}

/* Applies dynamic thresholds, as switches do with a shared buffer: the more calls an operation has
 * open, the more memory must be free for its next one. The busiest operation thus stops first, and
 * leaves room for the other operations, and for its own calls to grow. */
static bool memory_admits(const struct call *call)
{
	static int64_t fewest_calls; /* since the last sample that was taken here */
	const int64_t n = call_weigh(call);
	const int64_t base = headroom_level_bytes(HEADROOM_REFUSE_ALL);
	const int64_t step = headroom_level_bytes(HEADROOM_REFUSE_BUSY) - base;
	/* The required headroom rises linearly from `base` for an idle operation to `base + step`
	 * for a busy one, plus a reserve for each open call. */
	const int64_t needed =
		base + step * ngx_min(n, BUSY_CALLS) / BUSY_CALLS + n * CALL_RESERVE_BYTES;

	/* With HTTP/2, one turn of the event loop can open thousands of calls, so the periodic
	 * measurement of memory would come too late. */
	fewest_calls = ngx_min(fewest_calls, own_load->n_calls);
	if (own_load->n_calls >= fewest_calls + CALLS_PER_SAMPLE) {
		fewest_calls = own_load->n_calls;
		headroom_sample();
	}
	if (headroom.available < needed + step)
		calls.is_near_refusal = true;
	return headroom.available >= needed;
}

/* Applies the same rule to the worker's connection slots, of which an eighth is kept for probes and
 * refusals. Vacant connections do not count, because they are closed when slots run out. */
static bool slots_admit(const struct call *call)
{
	const int64_t n = fairness_weigh_in_worker(
		call->member, own_load->calls_by_operation[call->operation_slot]);
	const int64_t all = (int64_t)ngx_cycle->connection_n;
	const int64_t unused = (int64_t)ngx_cycle->free_connection_n;
	/* Count a backend connection for each call, even if it has not connected yet. */
	const int64_t taken =
		ngx_max(all - unused, calls.n_connections + own_load->n_calls) - calls.n_vacant;
	/* The reserve of 1/8 grows by one slot for every eight open calls of this operation. */
	const int64_t spare = all - taken - (all + n) / 8;

	if (spare < all / 16)
		calls.is_near_refusal = true;
	/* At least 1/32 of the slots must be free right now. */
	return unused > all / 32 && spare > 0;
}

void call_close(struct call *call)
{
	if (!call || !call->client)
		return;
	ngx_queue_remove(&call->queue);
	own_load->n_calls--;
	own_load->calls_by_operation[call->operation_slot]--;
	member_account_add(call->member, -1);
	if (--call->client->n_calls == 0)
		vacancy_begin(call->client);
	call->client = NULL;
}

static void call_open(struct call *call, struct ctx *ctx)
{
	call->client = connection_of(ctx);
	call->ctx = ctx;
	call->opened_at_ms = ngx_current_msec;
	ngx_queue_insert_tail(&calls.open, &call->queue);
	own_load->n_calls++;
	own_load->calls_by_operation[call->operation_slot]++;
	member_account_add(call->member, 1);
	if (call->client->n_calls++ == 0)
		vacancy_end(call->client);
	calls.has_traffic = true;
}

static void call_on_request_end(void *arg)
{
	const struct ctx *ctx = arg;

	call_close(ctx->features[FEATURE_CALLS]);
}

bool call_admit(struct ctx *ctx, size_t operation_id)
{
	struct call *call = ctx_state(ctx, FEATURE_CALLS, sizeof(*call), call_on_request_end);
	const size_t slot = operation_id % OPERATION_SLOTS;

	if (call->client) {
		if (operation_id == NO_OPERATION || call->operation_slot == slot)
			return true;
		call_close(call); /* an MCP message has turned into the call of a tool */
	}
	call->operation_slot = slot;
	call->member = member_account_of(ctx->apim, MEMBER_CALLS);
	if (own_load->n_calls >= GUARANTEED_CALLS && !(memory_admits(call) && slots_admit(call))) {
		workers_record_shed(SHED_REFUSED);
		return false;
	}
	call_open(call, ctx);
	return true;
}

bool call_is_open(const struct ctx *ctx)
{
	const struct call *call = ctx->features[FEATURE_CALLS];

	return call && call->client;
}

bool calls_responses_pile_up(const struct ctx *ctx)
{
	return compat_http2_count_streams(ctx->request) >
	       connection_of(ctx)->n_calls + GUARANTEED_CALLS;
}

/* Records that the gateway responds to the request itself. Returns false if there is no memory even
 * for that. */
bool call_answer(struct ctx *ctx)
{
	struct client_connection *client = connection_of(ctx);

	/* Only a refusal closes the call early. Other responses may be large, and their connection
	 * must not look vacant while they are sent. */
	if (ctx->verdict.refusal)
		call_close(ctx->features[FEATURE_CALLS]);
	/* Move a vacant connection to the end of the queue, so that it is closed last. */
	if (client->n_calls == 0) {
		vacancy_end(client);
		vacancy_begin(client);
	}
	if (!calls_responses_pile_up(ctx))
		return true;
	headroom_sample();
	return !headroom_is_below(HEADROOM_REFUSE_ALL);
}
