/* Admission control under overload. Tracks a worker's client connections and open calls, which are
 * the HTTP requests that it has admitted and not yet finished.
 *
 * A connection without an open call is *vacant*. It may be idle, in its TLS handshake, sending
 * request headers, or receiving a refusal.
 */
#ifndef GATEWAY_NGINX_OVERLOAD_CALLS_H
#define GATEWAY_NGINX_OVERLOAD_CALLS_H

#include "gateway/nginx/context.h"
#include "gateway/nginx/overload/fairness.h"

enum {
	/* A worker always serves this many calls, so that a pod with a tight limit still works. */
	GUARANTEED_CALLS = 16,
	NO_OPERATION = 0, /* the id for a request that has no operation, or none yet */
};

struct client_connection {
	ngx_queue_t queue; /* must be first: links are cast to this struct */
	ngx_connection_t *connection;
	ngx_msec_t vacant_since_ms;
	size_t n_calls;
	bool is_bulk; /* see call_speed_up */
};

struct call {
	ngx_queue_t queue;		  /* must be first: links are cast to this struct */
	struct client_connection *client; /* NULL unless the call is open */
	struct ctx *ctx;
	size_t operation_slot; /* its operation's index in calls_by_operation */
	struct member_account member;
	ngx_msec_t opened_at_ms;
	off_t released_at_bytes; /* its traffic when its buffers were last released */
};

/* Both queues begin with the oldest entry. */
struct calls {
	ngx_queue_t open;   /* struct call */
	ngx_queue_t vacant; /* struct client_connection */
	int64_t n_connections;
	int64_t n_vacant;
	int64_t n_bulk;

	/* relief.c clears these when it has acted on them. */
	bool has_traffic;     /* calls or connections have come or gone */
	bool is_near_refusal; /* a call has found little memory or few slots to spare */
};

extern struct calls calls;

void calls_add_connection(ngx_connection_t *c);

/* Opens the request's call, or returns false if it must be shed. An operation has the same id in
 * all workers. A call that is open already is not refused again for the same operation. */
bool call_admit(struct ctx *ctx, size_t operation_id);

/* Returns how many open calls count against this one: those of its operation, weighed with those of
 * its member. */
int64_t call_weigh(const struct call *call);

/* Stops counting a call, which may be NULL or closed already. */
void call_close(struct call *call);

/* Lets the kernel queue more data for the client once a response has turned out to be large. Only a
 * few connections of a worker get this, and keep it until they close. */
void call_speed_up(const struct ctx *ctx);

bool call_is_open(const struct ctx *ctx);

/* Returns whether the request's HTTP/2 connection has many streams without a call. That happens if
 * the gateway's own responses are delayed, or if the client does not read them. */
bool calls_responses_pile_up(const struct ctx *ctx);

/* Records that the gateway responds to the request itself. Returns false if there is no memory
 * even for that, and the request's HTTP/2 stream must be reset. */
bool call_answer(struct ctx *ctx);

#endif
