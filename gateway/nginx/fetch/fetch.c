#include "gateway/nginx/fetch/fetch.h"

#include <strings.h>

#include "gateway/nginx/fetch/connection.h"
#include "lib/base/str.h"

enum {
	SOON_MS = 1
};

struct outbound {
	struct apim *apim;
	struct outbound_call call;
	struct arena *arena;
	ngx_event_t timer; /* of the whole call; after a failure, of its report */
	const char *why;   /* it failed */

	struct connection *connection;
	bool is_used; /* by calls before this one: the other side may be closing it */
	struct str request;
	size_t sent;
	struct str received;
};

/* ---- ends ---- */

static void free_outbound(struct outbound *o)
{
	connection_close(o->connection);
	if (o->timer.timer_set)
		ngx_del_timer(&o->timer);
	arena_free(o->arena);
}

void outbound_cancel(struct outbound *o)
{
	free_outbound(o);
}

static void finish(struct outbound *o, const struct answer *answer)
{
	o->call.done(o->call.arg, answer, answer ? NULL : o->why);
	free_outbound(o);
}

static void on_timer(ngx_event_t *ev)
{
	struct outbound *o = ev->data;

	if (!o->why)
		o->why = "timed out";
	finish(o, NULL);
}

/* Reported later: the caller may still be starting the call. */
static void fail(struct outbound *o, const char *why)
{
	if (o->why)
		return;
	o->why = arena_dup(o->arena, why); /* it may be the connection's */
	connection_close(o->connection);
	o->connection = NULL;
	if (o->timer.timer_set)
		ngx_del_timer(&o->timer);
	ngx_add_timer(&o->timer, SOON_MS);
}

/* ---- exchange ---- */

static void connect_anew(struct outbound *o);

static void fail_or_repeat(struct outbound *o, const char *why)
{
	if (!o->is_used || o->received.len > 0) {
		fail(o, why);
		return;
	}
	connection_close(o->connection);
	connect_anew(o);
}

/* The end of chunks may still be on its way: such a connection is not used again. */
static void keep_connection(struct outbound *o, const struct answer *answer)
{
	struct span value;

	if (!o->call.kept || answer_header(answer, "Transfer-Encoding", &value) ||
		(answer_header(answer, "Connection", &value) && value.n == 5 &&
			strncasecmp(value.at, "close", 5) == 0))
		return;
	connection_rest(o->connection);
	*o->call.kept = o->connection;
	o->connection = NULL;
}

static bool is_cut_off(const struct outbound *o, bool is_end)
{
	struct span received = { o->received.ptr, o->received.len };
	struct answer answer;

	return is_end && answer_read(o->arena, received, false, &answer) == ANSWER_PARTIAL;
}

static void judge(struct outbound *o, bool is_end)
{
	struct span received = { o->received.ptr, o->received.len };
	struct answer answer;

	switch (answer_read(o->arena, received, is_end, &answer)) {
	case ANSWER_COMPLETE:
		if (!is_end)
			keep_connection(o, &answer);
		connection_close(o->connection);
		o->connection = NULL;
		finish(o, &answer);
		return;
	case ANSWER_BROKEN:
		fail_or_repeat(o, is_cut_off(o, is_end) ? "the response is truncated"
							: "the response is not HTTP");
		return;
	case ANSWER_PARTIAL:
		return;
	}
}

static void on_read(ngx_event_t *ev)
{
	ngx_connection_t *c = ev->data;
	struct outbound *o = c->data;
	u_char chunk[4096];
	ssize_t n = 0;

	while (!o->received.overflow && (n = c->recv(c, chunk, sizeof(chunk))) > 0)
		str_addn(&o->received, chunk, (size_t)n);
	if (o->received.overflow)
		fail(o, "the response is too long");
	else if (n == NGX_ERROR && o->received.len == 0)
		fail_or_repeat(o, "connection lost");
	else if (n == NGX_AGAIN && ngx_handle_read_event(ev, 0) != NGX_OK)
		fail(o, "internal error");
	else
		judge(o, n != NGX_AGAIN);
}

static void on_write(ngx_event_t *ev)
{
	ngx_connection_t *c = ev->data;
	struct outbound *o = c->data;

	while (o->sent < o->request.len) {
		ssize_t n =
			c->send(c, (u_char *)o->request.ptr + o->sent, o->request.len - o->sent);

		if (n == NGX_AGAIN)
			break;
		if (n <= 0) {
			fail_or_repeat(o, "connection lost");
			return;
		}
		o->sent += (size_t)n;
	}
	if (ngx_handle_write_event(ev, 0) != NGX_OK)
		fail(o, "internal error");
}

/* ---- start ---- */

static void send_request(struct outbound *o)
{
	ngx_connection_t *c = connection_peer(o->connection);

	c->data = o;
	c->read->handler = on_read;
	c->write->handler = on_write;
	on_write(c->write);
}

static void on_open(void *arg, const char *why)
{
	struct outbound *o = arg;

	if (why)
		fail(o, why);
	else
		send_request(o);
}

static void connect_anew(struct outbound *o)
{
	o->is_used = false;
	o->sent = 0;
	o->connection = connection_new(o->apim, &o->call.to);
	connection_open(o->connection, on_open, o);
}

static void begin(struct outbound *o)
{
	struct connection *kept = o->call.kept ? *o->call.kept : NULL;

	if (o->call.kept)
		*o->call.kept = NULL;
	if (kept && connection_peer(kept)) {
		o->connection = kept;
		o->is_used = true;
		send_request(o);
		return;
	}
	connection_close(kept);
	connect_anew(o);
}

static void write_request(struct outbound *o)
{
	const struct outbound_call *call = &o->call;
	const struct contract_target *to = call->to.target;
	bool is_usual = to->port == (to->tls ? 443 : 80);

	str_init(&o->request, o->arena, call->body.n + 64 * 1024);
	str_addf(&o->request, "%s %s HTTP/1.1\r\nHost: %s", call->method, call->target, to->host);
	if (!is_usual)
		str_addf(&o->request, ":%u", to->port);
	str_addf(&o->request, "\r\nConnection: %s\r\nContent-Length: %zu\r\n%s\r\n",
		call->kept ? "keep-alive" : "close", call->body.n, call->headers);
	str_addn(&o->request, call->body.at, call->body.n);
}

struct outbound *outbound_start(struct apim *m, const struct outbound_call *call)
{
	struct arena *a = arena_new();
	struct outbound *o = arena_alloc(a, sizeof(*o));

	*o = (struct outbound){ .apim = m, .call = *call, .arena = a };
	o->timer = (ngx_event_t){ .handler = on_timer,
		.data = o,
		.log = ngx_cycle->log,
		.cancelable = call->is_optional };
	ngx_add_timer(&o->timer, call->timeout_ms);
	write_request(o);
	str_init(&o->received, a, call->max_bytes);
	if (o->request.overflow)
		fail(o, "the request is too long");
	else
		begin(o);
	return o;
}
