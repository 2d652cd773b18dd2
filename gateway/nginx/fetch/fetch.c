#include "gateway/nginx/fetch/fetch.h"

#include "lib/base/str.h"
#include "lib/base/version.h"

enum {
	SOON_MS = 1,
	IDLE_MS = 30 * 1000,
	MAX_SERVERS = 256, /* more are kept only while they have calls */
	MAX_KEPT_ADDRESSES = 8,
	MAX_HEAD_BYTES = 64 * 1024,
	SESSION_S = 3600, /* then a full handshake checks the certificate again */
};

/* What calls to one scheme, host and port with the same CAs share. */
struct server {
	struct server *next; /* the latest first */
	struct arena *arena;
	const char *host;
	uint16_t port;
	bool is_tls;
	const X509_STORE *trust;
	struct idle_pool idle;
	SSL_SESSION *session;
	time_t verified_s; /* of the last full handshake */
	size_t n_calls;

	/* A Service gets a new connection each second. So that steady calls do not depend on DNS
	 * that often, its addresses are kept, and refreshed in the background. */
	struct lookup lookup;
	struct address addresses[MAX_KEPT_ADDRESSES];
	size_t n_addresses;
	ngx_msec_t connected_ms; /* when the last connection was opened */
};

struct fetch {
	struct arena *arena;
	struct server *server;
	void (*done)(void *arg, const struct answer *response, const char *why);
	void *arg;
	ngx_event_t timer; /* of the whole call; after a failure, of its report */
	const char *why;   /* it failed */

	struct connector connector;
	ngx_connection_t *connection;
	bool is_reused; /* the server may be closing it */
	struct str request;
	size_t sent;
	struct str received;
};

/* ---- servers ---- */

static void server_on_lookup(void *server, const struct lookup_result *found)
{
	struct server *s = server;

	if (found->n == 0)
		return;
	s->idle.is_short_lived = found->is_service;
	s->n_addresses = ngx_min(found->n, ARRAY_LEN(s->addresses));
	memcpy(s->addresses, found->addresses, s->n_addresses * sizeof(*s->addresses));
}

static bool server_has_recent_addresses(const struct server *s)
{
	return s->idle.is_short_lived && ngx_current_msec - s->connected_ms <= LOOKUP_GRACE_MS;
}

static void server_free(struct server *s)
{
	lookup_cancel(&s->lookup);
	idle_prune(&s->idle, NULL, 0);
	SSL_SESSION_free(s->session);
	arena_free(s->arena);
}

/* Frees the servers without calls, except the first n. */
static void servers_trim(struct apim *m, size_t n)
{
	struct server *first = m->features[FEATURE_FETCH];

	for (struct server **link = &first, *s; (s = *link);) {
		if (n == 0 && s->n_calls == 0) {
			*link = s->next;
			server_free(s);
			continue;
		}
		n -= n > 0;
		link = &s->next;
	}
	m->features[FEATURE_FETCH] = first;
}

static struct server *server_ensure(struct apim *m, const struct connection_to *to)
{
	const struct contract_target *t = to->target;
	struct server *s;
	struct arena *a;

	for (s = m->features[FEATURE_FETCH]; s; s = s->next)
		if (s->port == t->port && s->is_tls == t->tls && s->trust == to->trust &&
			str_eq(s->host, t->host))
			return s;
	servers_trim(m, MAX_SERVERS - 1);
	a = arena_new();
	s = arena_alloc(a, sizeof(*s));
	*s = (struct server){ .next = m->features[FEATURE_FETCH],
		.arena = a,
		.host = arena_dup(a, t->host),
		.port = t->port,
		.is_tls = t->tls,
		.trust = to->trust,
		.lookup = { .done = server_on_lookup,
			.arg = s,
			.timeout_ms = LOOKUP_TIMEOUT_MS,
			.port = t->port } };
	lookup_init(&s->lookup, a, m, s->host);
	idle_init(&s->idle, IDLE_MS);
	m->features[FEATURE_FETCH] = s;
	return s;
}

/* After the first response of a connection: TLS 1.3 sends its tickets after the handshake. The
 * session is copied, because OpenSSL invalidates the original if the connection breaks. */
static void server_save_session(struct server *s, SSL *ssl)
{
	const SSL_SESSION *session = SSL_get_session(ssl);

	if (!SSL_session_reused(ssl))
		s->verified_s = ngx_time();
	SSL_SESSION_free(s->session);
	s->session = session && SSL_SESSION_is_resumable(session) ? SSL_SESSION_dup(session) : NULL;
}

void fetch_stop(struct apim *m)
{
	servers_trim(m, 0);
}

static void fetch_unload(void *apim)
{
	fetch_stop(apim);
}

bool fetch_load(struct apim *m, struct err *err UNUSED)
{
	arena_defer(m->arena, fetch_unload, m);
	return true;
}

/* ---- the end of a call ---- */

static void fetch_disconnect(struct fetch *f)
{
	connector_cancel(&f->connector);
	connection_close(f->connection);
	f->connection = NULL;
}

void fetch_cancel(struct fetch *f)
{
	if (!f)
		return;
	fetch_disconnect(f);
	if (f->timer.timer_set)
		ngx_del_timer(&f->timer);
	f->server->n_calls--;
	arena_free(f->arena);
}

static void fetch_on_timer(ngx_event_t *ev)
{
	struct fetch *f = ev->data;
	const struct https_proxy *proxy = f->connector.to.proxy;
	const char *why = f->why ? f->why : "timed out";

	if (proxy && !proxy->error)
		why = arena_printf(
			f->arena, "through https_proxy %s: %s", proxy->target.authority, why);
	fetch_disconnect(f);
	f->done(f->arg, NULL, why);
	fetch_cancel(f);
}

/* Reported by the timer: the caller may still be starting the call. */
static void fetch_fail(struct fetch *f, const char *why)
{
	f->why = why;
	fetch_disconnect(f);
	if (f->timer.timer_set)
		ngx_del_timer(&f->timer);
	ngx_add_timer(&f->timer, SOON_MS);
}

static void fetch_succeed(struct fetch *f, const struct answer *response)
{
	ngx_connection_t *c = f->connection;

	if (c->ssl && !f->is_reused)
		server_save_session(f->server, c->ssl->connection);
	if (response->keeps_connection && f->sent == f->request.len &&
		idle_put(&f->server->idle, c, NULL, (ngx_uint_t)response->status))
		f->connection = NULL;
	fetch_disconnect(f);
	f->done(f->arg, response, NULL);
	fetch_cancel(f);
}

/* ---- request and response ---- */

static void fetch_connect(struct fetch *f);

static void fetch_fail_or_repeat(struct fetch *f, const char *why)
{
	if (!f->is_reused || f->received.len > 0) {
		fetch_fail(f, why);
		return;
	}
	fetch_disconnect(f);
	fetch_connect(f);
}

static void response_parse(struct fetch *f, bool is_end)
{
	const struct span received = { f->received.ptr, f->received.len };
	struct answer response;

	switch (answer_read(f->arena, received, is_end, &response)) {
	case ANSWER_COMPLETE:
		fetch_succeed(f, &response);
		return;
	case ANSWER_BROKEN:
		fetch_fail_or_repeat(
			f, answer_read(f->arena, received, false, &response) == ANSWER_PARTIAL
				   ? "the response is truncated"
				   : "the response is not HTTP");
		return;
	case ANSWER_PARTIAL:
		return;
	}
}

static void fetch_on_read(ngx_event_t *ev)
{
	static u_char chunk[16 * 1024];
	ngx_connection_t *c = ev->data;
	struct fetch *f = c->data;
	ssize_t n = 0;

	while (!f->received.overflow && (n = c->recv(c, chunk, sizeof(chunk))) > 0)
		str_addn(&f->received, chunk, (size_t)n);
	if (f->received.overflow)
		fetch_fail(f, "the response is too long");
	else if (n == NGX_ERROR && f->received.len == 0)
		fetch_fail_or_repeat(f, "connection lost");
	else if (n == NGX_AGAIN && ngx_handle_read_event(ev, 0) != NGX_OK)
		fetch_fail(f, "internal error");
	else
		response_parse(f, n != NGX_AGAIN);
}

static void fetch_on_write(ngx_event_t *ev)
{
	ngx_connection_t *c = ev->data;
	struct fetch *f = c->data;

	while (f->sent < f->request.len) {
		ssize_t n =
			c->send(c, (u_char *)f->request.ptr + f->sent, f->request.len - f->sent);

		if (n == NGX_AGAIN)
			break;
		if (n <= 0) {
			fetch_fail_or_repeat(f, "connection lost");
			return;
		}
		f->sent += (size_t)n;
	}
	if (ngx_handle_write_event(ev, 0) != NGX_OK)
		fetch_fail(f, "internal error");
}

static void request_send(struct fetch *f, ngx_connection_t *c, bool is_reused)
{
	f->connection = c;
	f->is_reused = is_reused;
	f->sent = 0;
	c->data = f;
	c->read->handler = fetch_on_read;
	c->write->handler = fetch_on_write;
	fetch_on_write(c->write);
}

static void request_format(struct fetch *f, const struct fetch_request *r)
{
	const struct contract_target *to = r->to.target;

	str_init(&f->request, f->arena, r->body.n + strlen(r->headers) + MAX_HEAD_BYTES);
	str_addf(&f->request, "%s %s HTTP/1.1\r\nHost: ", r->method, r->target);
	if (r->only_host) {
		str_addf(&f->request, "%s\r\n\r\n", r->only_host);
		return;
	}
	str_add(&f->request, to->host);
	if (to->port != (to->tls ? 443 : 80))
		str_addf(&f->request, ":%u", to->port);
	if (!str_eq(r->method, "GET"))
		str_addf(&f->request, "\r\nContent-Length: %zu", r->body.n);
	if (!span_starts_nocase(span_of(r->headers), "user-agent:") &&
		!strcasestr(r->headers, "\nuser-agent:"))
		str_add(&f->request, "\r\nUser-Agent: apim-gateway/" APIM_VERSION);
	str_addf(&f->request, "\r\n%s\r\n", r->headers);
	str_addn(&f->request, r->body.at, r->body.n);
}

/* ---- the start of a call ---- */

static void fetch_on_connected(void *fetch, ngx_connection_t *c, const char *why)
{
	struct fetch *f = fetch;

	if (!c) {
		fetch_fail(f, why);
		return;
	}
	if (!f->connector.to.proxy && !server_has_recent_addresses(f->server))
		server_on_lookup(f->server, &f->connector.found);
	f->server->connected_ms = ngx_current_msec;
	request_send(f, c, false);
}

static void session_free(void *session)
{
	SSL_SESSION_free(session);
}

static void fetch_connect(struct fetch *f)
{
	struct server *s = f->server;

	if (!f->connector.to.proxy && server_has_recent_addresses(s)) {
		if (!s->lookup.running)
			lookup_start(&s->lookup);
		f->connector.found = (struct lookup_result){
			.addresses = s->addresses, .n = s->n_addresses, .is_service = true
		};
	}
	if (s->session && ngx_time() - s->verified_s < SESSION_S) {
		f->connector.session = SSL_SESSION_dup(s->session);
		arena_defer(f->arena, session_free, f->connector.session);
	}
	connector_start(&f->connector);
}

/* The keys that vouch for a server may have changed since a connection was opened. */
static ngx_connection_t *fetch_take_idle(struct fetch *f)
{
	ngx_connection_t *c;

	while ((c = idle_take(&f->server->idle, ngx_cycle->log, NULL)) &&
		connection_distrust(f->arena, c, &f->connector.to))
		connection_close(c);
	return c;
}

static void key_free(void *key)
{
	EVP_PKEY_free(key);
}

static EVP_PKEY **keys_copy(struct arena *a, EVP_PKEY *const *keys, size_t n)
{
	EVP_PKEY **copy = arena_alloc(a, (n + 1) * sizeof(EVP_PKEY *));

	for (size_t i = 0; i < n; i++) {
		copy[i] = keys[i];
		if (EVP_PKEY_up_ref(copy[i]) != 1)
			abort();
		arena_defer(a, key_free, copy[i]);
	}
	return copy;
}

struct fetch *fetch_start(struct apim *m, const struct fetch_request *request)
{
	struct arena *a = arena_new();
	struct fetch *f = arena_alloc(a, sizeof(*f));
	ngx_connection_t *idle;

	f->arena = a;
	f->done = request->done;
	f->arg = request->arg;
	f->server = server_ensure(m, &request->to);
	f->server->n_calls++;
	f->connector = (struct connector){
		.apim = m, .arena = a, .to = request->to, .done = fetch_on_connected, .arg = f
	};
	f->connector.to.keys = keys_copy(a, request->to.keys, request->to.n_keys);
	f->timer = (ngx_event_t){ .handler = fetch_on_timer,
		.data = f,
		.log = ngx_cycle->log,
		.cancelable = request->is_optional };
	ngx_add_timer(&f->timer, request->timeout_ms);
	request_format(f, request);
	str_init(&f->received, a, request->max_bytes);
	if (f->request.overflow)
		fetch_fail(f, "the request is too long");
	else if ((idle = fetch_take_idle(f)))
		request_send(f, idle, true);
	else
		fetch_connect(f);
	return f;
}
