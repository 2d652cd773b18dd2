#include "gateway/nginx/limit/replicas.h"

#include "gateway/core/limit/condition.h"
#include "gateway/core/replica/datagram.h"
#include "gateway/core/replica/share.h"
#include "gateway/nginx/fetch/lookup.h"
#include "gateway/nginx/tick.h"
#include "gateway/shared/memory.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"

enum {
	TICK_MS = 100,
	HANDOVER_TICK_MS = 10,
	LOOKUP_EVERY_MS = TICK_IDLE_MS - TICK_MS / 2, /* the last tick may have been late */
	PEERS_LOOKUP_TIMEOUT_MS = 1500,		      /* per name */
	WAIT_LOOK_MS = 1,	 /* whether another worker heard what requests wait for */
	WAIT_MOST_LOOKS = 20,	 /* after so many they try again in any case */
	DATAGRAMS_PER_TURN = 16, /* of the event loop: a flood must not keep requests waiting */
	RECEIVE_BUFFER = 1 << 20,
	FINGERPRINT_DIGITS = 16,
	SILENT_S = 60, /* between two complaints */
};

struct replicas {
	struct apim *apim;
	const char *name;
	struct span secret; /* of the namespace */
	struct datagram_keys *keys;
	unsigned char address[ADDRESS_BYTES];
	in_port_t port;
	const char *fingerprint;
	struct counter_memory *counters;

	/* of a worker */
	struct share share;
	ngx_connection_t *connection; /* NULL: closed, or not opened yet */
	ngx_event_t tick;
	bool is_alone; /* when the tick was planned */
	ngx_event_t sending;
	ngx_event_t wait_timer;
	ngx_queue_t waiting; /* struct ctx */
	uint64_t news;	     /* that those who wait were told */
	ngx_uint_t looks;
	struct lookup lookup;
	time_t complained_at;
};

struct replicas *replicas_of(const struct apim *m)
{
	return m->features[FEATURE_REPLICAS];
}

/* ---- configuration ---- */

static void free_keys(void *keys)
{
	datagram_keys_free(keys);
}

static bool load_key(ngx_conf_t *cf, struct replicas *p, const char *name, const char *path)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct err ignored;
	size_t n = 0;
	const void *secret = file_read(tmp, path, 1 << 20, &n, &ignored);
	ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(cf->pool, 0);
	unsigned char derived[WINDOW_SECRET_BYTES];
	struct arena *a = p->apim->arena;

	if (!cleanup || n < DATAGRAM_LEAST_SECRET) {
		ngx_conf_log_error(NGX_LOG_EMERG, cf, 0,
			"apim_replicas: key \"%s\": expected a file of at least %d bytes", path,
			DATAGRAM_LEAST_SECRET);
		return false;
	}
	n = ngx_min(n, DATAGRAM_MOST_SECRET);
	p->name = name;
	p->secret = (struct span){ memcpy(arena_alloc(a, n), secret, n), n };
	p->keys = datagram_keys_new(secret, n, name);
	cleanup->handler = free_keys;
	cleanup->data = p->keys;
	datagram_window_secret(p->keys, derived);
	p->fingerprint = arena_printf(
		a, "_%.*s", FINGERPRINT_DIGITS, sha256_hex(a, (char *)derived, sizeof(derived)));
	return true;
}

bool replicas_configure(ngx_conf_t *cf, struct apim *m)
{
	const ngx_str_t *args = m->replicas_args;
	struct replicas *p;
	ngx_int_t port;
	const char *name;

	if (!args)
		return true;
	p = ngx_pcalloc(cf->pool, sizeof(*p));
	if (!p)
		return false;
	p->apim = m;
	port = ngx_atoi(args[2].data, args[2].len);
	if (!address_parse((struct span){ (const char *)args[1].data, args[1].len }, p->address) ||
		port < 1 || port > UINT16_MAX) {
		ngx_conf_log_error(NGX_LOG_EMERG, cf, 0,
			"apim_replicas: \"%V\" port \"%V\": expected an address and a port",
			&args[1], &args[2]);
		return false;
	}
	p->port = (in_port_t)port;
	name = arena_dupn(m->arena, (const char *)args[0].data, args[0].len);
	lookup_init(&p->lookup, m->arena, m, name);
	if (!load_key(cf, p, name, arena_dupn(m->arena, (const char *)args[3].data, args[3].len)))
		return false;
	m->features[FEATURE_REPLICAS] = p;
	return true;
}

const char *replicas_fingerprint(const struct replicas *p)
{
	return p->fingerprint;
}

const char *replicas_name(struct arena *a, const struct replicas *p, const char *member)
{
	return member ? arena_printf(a, "%s%s", member, strchrnul(p->name, '.')) : p->name;
}

void replicas_window_secret(
	const struct replicas *p, const char *name, unsigned char ret[WINDOW_SECRET_BYTES])
{
	struct datagram_keys *keys = datagram_keys_new(p->secret.at, p->secret.n, name);

	datagram_window_secret(keys, ret);
	datagram_keys_free(keys);
}

/* A cached clock; close enough for all that is told by it. */
static int64_t now_ms(void)
{
	const ngx_time_t *now = ngx_timeofday();

	return (int64_t)now->sec * 1000 + (int64_t)now->msec;
}

struct share_memory *replicas_memory(const struct replicas *p, void *memory, size_t counters)
{
	uint64_t id = 0;

	while (id == 0)
		if (RAND_bytes((unsigned char *)&id, sizeof(id)) != 1)
			return NULL;
	return share_memory_init(memory, counters, id, p->address, now_ms());
}

void replicas_attach(
	struct replicas *p, struct counter_memory *counters, struct share_memory *memory)
{
	p->share = (struct share){ .memory = memory, .table = counter_memory_table(counters) };
	p->counters = counters;
}

struct share *replicas_share(struct replicas *p)
{
	return &p->share;
}

void replicas_lock(struct replicas *p)
{
	counter_memory_lock(p->counters);
	p->share.now_ms = window_now_ms(p->share.table, now_ms());
}

void replicas_unlock(struct replicas *p)
{
	counter_memory_unlock(p->counters);
	if (p->share.n_out > 0 && p->sending.handler) {
		ngx_post_event(&p->sending, &ngx_posted_events);
	}
}

/* ---- addresses ---- */

static const unsigned char mapped[] = { 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff };

static socklen_t to_sockaddr(
	const unsigned char address[ADDRESS_BYTES], in_port_t port, struct sockaddr_storage *ret)
{
	struct sockaddr_in *v4 = (struct sockaddr_in *)ret;
	struct sockaddr_in6 *v6 = (struct sockaddr_in6 *)ret;

	ngx_memzero(ret, sizeof(*ret));
	if (memcmp(address, mapped, sizeof(mapped)) == 0) {
		v4->sin_family = AF_INET;
		v4->sin_port = htons(port);
		ngx_memcpy(&v4->sin_addr, address + sizeof(mapped), sizeof(v4->sin_addr));
		return sizeof(*v4);
	}
	v6->sin6_family = AF_INET6;
	v6->sin6_port = htons(port);
	ngx_memcpy(&v6->sin6_addr, address, ADDRESS_BYTES);
	return sizeof(*v6);
}

static bool from_sockaddr(const struct sockaddr *from, unsigned char ret[ADDRESS_BYTES])
{
	const struct sockaddr_in *v4 = (const struct sockaddr_in *)(const void *)from;
	const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)(const void *)from;

	if (from->sa_family == AF_INET) {
		ngx_memcpy(ret, mapped, sizeof(mapped));
		ngx_memcpy(ret + sizeof(mapped), &v4->sin_addr, sizeof(v4->sin_addr));
		return true;
	}
	if (from->sa_family != AF_INET6)
		return false;
	ngx_memcpy(ret, &v6->sin6_addr, ADDRESS_BYTES);
	return true;
}

/* ---- sending ---- */

/* Everything from number `first` on that goes to the same replica; what was sent has kind
 * SHARE_KINDS then. */
static void gather(struct share *s, size_t first, struct datagram *d)
{
	ngx_memcpy(d->to, s->out[first].to, ADDRESS_BYTES);
	d->n = 0;
	for (size_t i = first; i < s->n_out && d->n < DATAGRAM_ITEMS; i++) {
		struct share_item *item = &s->out[i].item;

		if (item->kind == SHARE_KINDS || memcmp(s->out[i].to, d->to, ADDRESS_BYTES) != 0)
			continue;
		if (item->kind != SHARE_NOTHING)
			d->items[d->n++] = *item;
		item->kind = SHARE_KINDS;
	}
}

/* A datagram that cannot be sent is lost like any other: what it says is said again. */
static void send_all(ngx_event_t *ev)
{
	struct replicas *p = ev->data;
	struct share *s = &p->share;
	struct datagram d = { .id = share_id(s),
		.sent_ms = now_ms(),
		.is_guest = share_is_guest(s),
		.is_partial = share_is_partial(s) };
	unsigned char bytes[DATAGRAM_BYTES];
	struct sockaddr_storage to;

	ngx_memcpy(d.from, p->address, ADDRESS_BYTES);
	for (size_t i = 0; i < s->n_out && p->connection; i++) {
		socklen_t len;
		size_t n;

		if (s->out[i].item.kind == SHARE_KINDS)
			continue;
		gather(s, i, &d);
		len = to_sockaddr(d.to, p->port, &to);
		n = datagram_write(p->keys, &d, bytes);
		(void)sendto(p->connection->fd, bytes, n, MSG_DONTWAIT | MSG_NOSIGNAL,
			(struct sockaddr *)&to, len);
	}
	s->n_out = 0;
}

/* ---- requests that wait ---- */

static void resume_all(struct replicas *p)
{
	p->looks = 0;
	p->news = share_news(&p->share);
	request_resume_all(&p->waiting);
}

static void look_after_waiting(ngx_event_t *ev)
{
	struct replicas *p = ev->data;

	if (++p->looks >= WAIT_MOST_LOOKS || share_news(&p->share) != p->news)
		resume_all(p);
	if (!ngx_queue_empty(&p->waiting) && !p->wait_timer.timer_set)
		ngx_add_timer(&p->wait_timer, WAIT_LOOK_MS);
}

bool replicas_poll(struct ctx *ctx, struct wait *w UNUSED)
{
	const struct apim *m = apim_of(ctx->request);
	ngx_msec_t *deadline = ctx_state(ctx, FEATURE_REPLICAS, sizeof(*deadline), NULL);

	if (*deadline == 0)
		*deadline = ngx_current_msec + SHARE_PATIENCE_MS;
	return !replicas_of(m)->connection || (ngx_msec_int_t)(*deadline - ngx_current_msec) <= 0;
}

ngx_int_t replicas_wait(struct ctx *ctx, const struct wait *w UNUSED)
{
	const struct apim *m = apim_of(ctx->request);
	struct replicas *p = replicas_of(m);

	request_wait(ctx, &p->waiting);
	if (!p->wait_timer.timer_set)
		ngx_add_timer(&p->wait_timer, WAIT_LOOK_MS);
	return NGX_AGAIN;
}

/* ---- receiving ---- */

/* A replica that is alone has nothing to do but to look for others. */
static void tick_plan(struct replicas *p)
{
	p->is_alone = share_is_met(&p->share) && !share_is_guest(&p->share) &&
		      share_members(&p->share) == 1;
	tick_schedule(&p->tick, p->is_alone ? TICK_IDLE_MS : TICK_MS);
}

static void tick_hasten(struct replicas *p)
{
	if (p->is_alone && !ngx_exiting && share_members(&p->share) > 1)
		tick_plan(p);
}

static void complain(struct replicas *p, const char *about)
{
	if (ngx_time() - p->complained_at < SILENT_S)
		return;
	p->complained_at = ngx_time();
	ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0, "replicas: %s", about);
}

static void take(struct replicas *p, const struct datagram *d)
{
	struct share *s = &p->share;
	size_t from = share_hear(s, d->from, d->id, d->is_guest);

	share_hear_partial(s, from, d->is_partial);
	for (size_t i = 0; from != SHARE_NOBODY && i < d->n; i++) {
		share_receive(s, from, &d->items[i]);
		if (d->items[i].kind == SHARE_MOVE_CALLS || d->items[i].kind == SHARE_MOVE_BYTES)
			p->counters->has_inherited = true;
	}
}

static void take_bytes(
	struct replicas *p, const unsigned char *bytes, size_t n, const struct sockaddr *from)
{
	struct datagram d;
	bool ok;

	ngx_memcpy(d.to, p->address, ADDRESS_BYTES);
	ok = from_sockaddr(from, d.from) && datagram_read(p->keys, bytes, n, now_ms(), &d);
	replicas_lock(p);
	if (ok)
		take(p, &d);
	else
		share_refuse(&p->share);
	replicas_unlock(p);
	tick_hasten(p);
	if (!ok)
		complain(p, "rejected a datagram: wrong key, or clocks differ by more than 5 s");
}

static void close_socket(struct replicas *p)
{
	if (p->connection)
		ngx_close_connection(p->connection);
	p->connection = NULL;
}

/* Its timer keeps the worker alive. */
static void handover_on_tick(ngx_event_t *ev)
{
	struct replicas *p = ev->data;
	bool is_done;

	replicas_lock(p);
	is_done = share_hand_over(&p->share);
	replicas_unlock(p);
	send_all(&p->sending);
	if (is_done || !p->connection)
		close_socket(p);
	else
		ngx_add_timer(ev, HANDOVER_TICK_MS);
}

static void handover_begin(struct replicas *p)
{
	p->connection->close = 0;
	p->connection->idle = 0;
	if (p->tick.timer_set)
		ngx_del_timer(&p->tick);
	p->tick.handler = handover_on_tick;
	p->tick.cancelable = 0;
	ngx_add_timer(&p->tick, HANDOVER_TICK_MS);
}

static void on_readable(ngx_event_t *ev)
{
	ngx_connection_t *c = ev->data;
	struct replicas *p = c->data;
	unsigned char bytes[DATAGRAM_BYTES + 1]; /* one more: what is longer is none of ours */
	struct sockaddr_storage from;

	if (c->close && c->idle && apim_is_ending(p->apim))
		handover_begin(p);
	/* The worker ends: the others go on. */
	if (c->close) {
		close_socket(p);
		return;
	}
	for (int i = 0; i < DATAGRAMS_PER_TURN && ev->ready; i++) {
		socklen_t len = sizeof(from);
		ssize_t n = recvfrom(
			c->fd, bytes, sizeof(bytes), MSG_DONTWAIT, (struct sockaddr *)&from, &len);

		if (n >= 0)
			take_bytes(p, bytes, (size_t)n, (struct sockaddr *)&from);
		else if (ngx_socket_errno != NGX_EINTR)
			ev->ready = 0;
	}
	if (ev->ready) {
		ngx_post_event(ev, &ngx_posted_next_events);
	}
	if (share_news(&p->share) != p->news)
		resume_all(p);
}

static ngx_socket_t bound_socket(const struct replicas *p, ngx_log_t *log)
{
	struct sockaddr_storage own;
	socklen_t len = to_sockaddr(p->address, p->port, &own);
	ngx_socket_t fd =
		socket(own.ss_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_UDP);
	int on = 1;
	int bytes = RECEIVE_BUFFER;

	if (fd == (ngx_socket_t)-1)
		return fd;
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes)); /* as much as it may */
	if (setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof(on)) == 0 &&
		bind(fd, (struct sockaddr *)&own, len) == 0)
		return fd;
	ngx_log_error(NGX_LOG_EMERG, log, ngx_socket_errno, "replicas: UDP port %ud", p->port);
	(void)close(fd);
	return (ngx_socket_t)-1;
}

static bool open_socket(struct replicas *p, ngx_cycle_t *cycle)
{
	ngx_socket_t fd = bound_socket(p, cycle->log);
	ngx_connection_t *c;

	if (fd == (ngx_socket_t)-1)
		return false;
	c = ngx_get_connection(fd, cycle->log);
	if (!c) {
		(void)close(fd);
		return false;
	}
	c->data = p;
	c->idle = 1; /* told when the worker begins to end */
	c->log = cycle->log;
	c->read->log = cycle->log;
	c->read->handler = on_readable;
	c->write->log = cycle->log;
	p->connection = c;
	if (ngx_handle_read_event(c->read, 0) == NGX_OK)
		return true;
	close_socket(p);
	return false;
}

/* ---- who they are ---- */

/* No such name: nobody is listed. A name server that does not answer says nothing. */
static void members_on_lookup(void *arg, const struct lookup_result *found)
{
	unsigned char addresses[SHARE_MEMBERS + 1][ADDRESS_BYTES];
	struct replicas *p = arg;
	bool all = true;
	size_t n = 0;

	for (size_t i = 0; i < found->n && n < ARRAY_LEN(addresses); i++)
		n += from_sockaddr(&found->addresses[i].socket.sockaddr, addresses[n]);
	replicas_lock(p);
	if (found->state == NGX_OK || found->state == NGX_RESOLVE_NXDOMAIN)
		all = share_list(&p->share, (const unsigned char(*)[ADDRESS_BYTES])addresses, n);
	else
		share_list_failed(&p->share);
	replicas_unlock(p);
	tick_hasten(p);
	if (!all)
		complain(p, "too many replicas to share rate limits; scale the gateway down");
}

/* ---- a worker's life ---- */

static void look_after_all(struct replicas *p)
{
	bool is_due;

	p->share.is_leaving = apim_is_ending(p->apim);
	replicas_lock(p);
	share_tick(&p->share);
	is_due = !p->lookup.running && share_looks_up(&p->share, LOOKUP_EVERY_MS);
	replicas_unlock(p);
	if (is_due)
		lookup_start(&p->lookup);
}

static void on_tick(ngx_event_t *ev)
{
	struct replicas *p = ev->data;

	if (ngx_exiting || !p->connection)
		return;
	look_after_all(p);
	tick_plan(p);
}

static ngx_event_t event_of(struct replicas *p, ngx_event_handler_pt handler, ngx_log_t *log)
{
	return (ngx_event_t){ .handler = handler, .data = p, .log = log, .cancelable = 1 };
}

bool replicas_start(struct apim *m, ngx_cycle_t *cycle)
{
	struct replicas *p = replicas_of(m);

	if (!p)
		return true;
	ngx_queue_init(&p->waiting); /* a macro of several statements */
	p->lookup.done = members_on_lookup;
	p->lookup.arg = p;
	p->lookup.timeout_ms = PEERS_LOOKUP_TIMEOUT_MS;
	p->sending = event_of(p, send_all, cycle->log);
	p->tick = event_of(p, on_tick, cycle->log);
	p->wait_timer = event_of(p, look_after_waiting, cycle->log);
	p->wait_timer.cancelable = 0; /* requests end before the worker does */
	if (!open_socket(p, cycle))
		return false;
	look_after_all(p);
	tick_plan(p);
	return true;
}

void replicas_stop(struct apim *m)
{
	struct replicas *p = replicas_of(m);

	if (!p)
		return;
	lookup_cancel(&p->lookup);
	if (p->tick.timer_set)
		ngx_del_timer(&p->tick);
	if (p->wait_timer.timer_set)
		ngx_del_timer(&p->wait_timer);
	if (p->sending.posted) {
		ngx_delete_posted_event(&p->sending);
	}
	close_socket(p);
}

bool replicas_are_known(const struct apim *m)
{
	return !replicas_of(m) || share_is_met(&replicas_of(m)->share);
}

bool replicas_count(struct apim *m, struct replicas_numbers *ret)
{
	const struct share *s;

	if (!replicas_of(m))
		return false;
	s = &replicas_of(m)->share;
	replicas_lock(replicas_of(m));
	ret->away = share_members_away(s);
	ret->here = share_members(s) - ret->away;
	ret->refused = share_refused(s);
	ret->alone = share_alone(s);
	replicas_unlock(replicas_of(m));
	return true;
}
