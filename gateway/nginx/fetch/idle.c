#include "gateway/nginx/fetch/idle.h"

enum {
	MAX_IDLE = 100, /* connections of one pool */
	/* Older connections are not reused, so that new servers behind a load balancer get traffic
	 * too. */
	MAX_AGE_MS = 60000,
	SHORT_AGE_MS = 1000,
	/* A connection lasts at least this many times as long as its TLS handshake took. Otherwise,
	 * an overloaded gateway or backend would end up doing nothing but handshakes. */
	MIN_AGE_IN_HANDSHAKES = 4,
	/* These take 1,200 of a pod's 28,000 ports for each worker. Resets would take none, but
	 * some servers log each of them as an error. */
	MAX_ORDERLY_CLOSES_PER_S = 20,
};

/* An idle connection's entry in an idle_pool. It is allocated from the connection's own memory. */
struct idle {
	ngx_queue_t queue; /* must be first, because links are cast to this struct */
	ngx_connection_t *connection;
	struct idle_pool *pool;
	struct remote remote;
};

void connection_prepare_close(const ngx_connection_t *c)
{
	static const struct linger reset = { .l_onoff = 1, .l_linger = 0 };
	static time_t second;
	static size_t n_closed;

	if (second != ngx_time()) {
		second = ngx_time();
		n_closed = 0;
	}
	if (++n_closed > MAX_ORDERLY_CLOSES_PER_S)
		(void)setsockopt(c->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
}

void connection_close(ngx_connection_t *c)
{
	if (!c)
		return;
	if (c->ssl) {
		c->ssl->no_wait_shutdown = 1;
		c->ssl->no_send_shutdown = 1;
		if (ngx_ssl_shutdown(c) == NGX_AGAIN) {
			c->ssl->handler = connection_close;
			return;
		}
	}
	ngx_destroy_pool(c->pool);
	ngx_close_connection(c);
}

void idle_init(struct idle_pool *pool, ngx_msec_t timeout_ms)
{
	*pool = (struct idle_pool){ .timeout_ms = timeout_ms };
	ngx_queue_init(&pool->connections);
}

static void idle_remove(struct idle *i)
{
	ngx_queue_remove(&i->queue);
	i->pool->n--;
}

static void idle_close(struct idle *i)
{
	idle_remove(i);
	if (i->pool->is_short_lived)
		connection_prepare_close(i->connection);
	connection_close(i->connection);
}

static void idle_on_write(ngx_event_t *ev UNUSED)
{
}

/* Closes an idle connection that has timed out, was closed by either side, or has received
 * unexpected data. */
static void idle_on_read(ngx_event_t *ev)
{
	ngx_connection_t *c = ev->data;
	char byte;

	/* Keep the connection if the event was spurious, and there is nothing to read. */
	if (!c->close && !ev->timedout && recv(c->fd, &byte, 1, MSG_PEEK) == -1 &&
		ngx_socket_errno == NGX_EAGAIN) {
		ev->ready = 0;
		if (ngx_handle_read_event(ev, 0) == NGX_OK)
			return;
	}
	idle_close(c->data);
}

static void connection_set_log(ngx_connection_t *c, ngx_log_t *log)
{
	c->log = log;
	c->read->log = log;
	c->write->log = log;
	c->pool->log = log;
}

static bool connection_is_reusable(ngx_connection_t *c)
{
	return !c->read->eof && !c->read->error && !c->read->timedout && !c->write->error &&
	       !c->write->timedout && !ngx_terminate && !ngx_exiting &&
	       ngx_handle_read_event(c->read, 0) == NGX_OK;
}

/* Does nothing. Its address is the key by which pool_find finds the struct idle. */
static void idle_on_cleanup(void *idle UNUSED)
{
}

/* Returns the connection's struct idle, creating it on first use, or NULL if out of memory. */
static struct idle *idle_of(
	ngx_connection_t *c, struct idle_pool *pool, const struct remote *remote)
{
	struct idle *i = pool_find(c->pool, idle_on_cleanup);
	ngx_pool_cleanup_t *cleanup;

	if (i)
		return i;
	cleanup = ngx_pool_cleanup_add(c->pool, sizeof(*i));
	if (!cleanup)
		return NULL;
	cleanup->handler = idle_on_cleanup;
	i = cleanup->data;
	*i = (struct idle){ .connection = c, .pool = pool };
	if (remote)
		i->remote = *remote;
	return i;
}

/* Returns for how long the connection may still get requests. */
static ngx_msec_t idle_remaining_ms(const struct idle *i)
{
	const ngx_msec_t short_ms =
		ngx_max(SHORT_AGE_MS, MIN_AGE_IN_HANDSHAKES * i->remote.handshake_ms);
	const ngx_msec_t max_age_ms = i->pool->is_short_lived ? short_ms : MAX_AGE_MS;
	const ngx_msec_t age_ms = ngx_current_msec - i->connection->start_time;

	return age_ms < max_age_ms ? max_age_ms - age_ms : 0;
}

bool idle_put(
	struct idle_pool *pool, ngx_connection_t *c, const struct remote *remote, ngx_uint_t status)
{
	/* A pod that fails gets one call for each connection, and a healthy pod those of a second.
	 */
	const bool pod_has_failed =
		pool->is_short_lived && status >= NGX_HTTP_INTERNAL_SERVER_ERROR;
	struct idle *i =
		!pod_has_failed && connection_is_reusable(c) ? idle_of(c, pool, remote) : NULL;
	const ngx_msec_t remaining_ms = i ? idle_remaining_ms(i) : 0;

	if (!i || remaining_ms == 0) {
		if (pool->is_short_lived)
			connection_prepare_close(c);
		return false;
	}
	/* Disable Nagle's algorithm, or a request after a large body can wait 40 ms for the ACK of
	 * that body. */
	(void)ngx_tcp_nodelay(c);
	if (pool->n == MAX_IDLE)
		idle_close((struct idle *)ngx_queue_last(&pool->connections));
	ngx_queue_insert_head(&pool->connections, &i->queue);
	pool->n++;
	if (c->write->timer_set)
		ngx_del_timer(c->write);
	c->read->delayed = 0;
	ngx_add_timer(c->read, ngx_min(pool->timeout_ms, remaining_ms));
	c->write->handler = idle_on_write;
	c->read->handler = idle_on_read;
	c->data = i;
	c->idle = 1;
	connection_set_log(c, ngx_cycle->log);
	if (c->read->ready)
		idle_on_read(c->read);
	return true;
}

/* The age is checked again, because a busy worker handles requests before its overdue timers. */
static bool idle_can_serve(const struct idle *i, const struct remote *remote)
{
	return (!remote || address_eq(&i->remote.address, &remote->address)) &&
	       idle_remaining_ms(i) > 0;
}

ngx_connection_t *idle_take(struct idle_pool *pool, ngx_log_t *log, struct remote *remote)
{
	struct idle *i = (struct idle *)ngx_queue_head(&pool->connections);
	ngx_connection_t *c;

	/* Find the most recently used connection to the remote's address, or to any if it is NULL.
	 */
	while (&i->queue != &pool->connections && !idle_can_serve(i, remote))
		i = (struct idle *)i->queue.next;
	if (&i->queue == &pool->connections)
		return NULL;
	idle_remove(i);
	if (remote)
		*remote = i->remote;
	c = i->connection;
	c->idle = 0;
	c->sent = 0;
	c->data = NULL;
	if (c->read->timer_set)
		ngx_del_timer(c->read);
	connection_set_log(c, log);
	return c;
}

void idle_prune(struct idle_pool *pool, const struct address *addresses, size_t n)
{
	for (ngx_queue_t *q = pool->connections.next, *next; q != &pool->connections; q = next) {
		const struct address *peer_address = &((struct idle *)q)->remote.address;
		size_t i = 0;

		next = q->next;
		while (i < n && !address_eq(&addresses[i], peer_address))
			i++;
		if (i == n)
			idle_close((struct idle *)q);
	}
}
