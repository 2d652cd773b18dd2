#include "gateway/nginx/fetch/connection.h"

#include <openssl/x509v3.h>

#include "gateway/nginx/fetch/lookup.h"
#include "gateway/nginx/fetch/trust.h"

enum {
	LOOKUP_TIMEOUT_MS = 3000,
	CONNECT_MS = 1500, /* for each address but the last: time for one repeated SYN */
};

struct connection {
	struct apim *apim;
	struct connection_to to;
	struct arena *arena;
	ngx_pool_t *pool;
	void (*done)(void *arg, const char *why);
	void *arg;

	struct lookup lookup;
	struct address *addresses;
	size_t n_addresses;
	size_t n_tried;
	ngx_peer_connection_t peer;
	ngx_str_t peer_name;
};

ngx_connection_t *connection_peer(const struct connection *c)
{
	return c->peer.connection;
}

static void close_peer(struct connection *c)
{
	ngx_connection_t *peer = c->peer.connection;

	if (!peer)
		return;
	c->peer.connection = NULL;
	if (peer->ssl) {
		peer->ssl->no_wait_shutdown = 1;
		peer->ssl->no_send_shutdown = 1;
		(void)ngx_ssl_shutdown(peer);
	}
	ngx_close_connection(peer);
}

void connection_close(struct connection *c)
{
	if (!c)
		return;
	close_peer(c);
	lookup_cancel(&c->lookup);
	ngx_destroy_pool(c->pool);
	arena_free(c->arena);
}

/* ---- between two uses ---- */

/* TLS has messages of its own: only what remains for us, or the end, is one too many. */
static void on_idle(ngx_event_t *ev)
{
	ngx_connection_t *peer = ev->data;
	u_char byte;

	if (peer->recv(peer, &byte, 1) != NGX_AGAIN || ngx_handle_read_event(ev, 0) != NGX_OK)
		close_peer(peer->data);
}

static void on_idle_write(ngx_event_t *ev)
{
	(void)ev;
}

void connection_rest(struct connection *c)
{
	ngx_connection_t *peer = c->peer.connection;

	peer->data = c;
	peer->read->handler = on_idle;
	peer->write->handler = on_idle_write;
}

static void address_try_next(struct connection *c);

static void address_failed(struct connection *c, const char *why)
{
	close_peer(c);
	if (c->n_tried < c->n_addresses)
		address_try_next(c);
	else
		c->done(c->arg, why);
}

/* ---- TLS ---- */

/* NULL: it is trusted. */
static const char *distrust(const struct connection *c, SSL *ssl)
{
	X509 *certificate = SSL_get0_peer_certificate(ssl);
	long result = SSL_get_verify_result(ssl);

	if (!certificate)
		return "the server sent no certificate";
	if (c->to.n_keys > 0)
		return trust_is_by_key(certificate, c->lookup.host, c->to.keys, c->to.n_keys)
			       ? NULL
			       : "the server's certificate is not trusted: it is signed by an unknown key";
	return result == X509_V_OK
		       ? NULL
		       : arena_printf(c->arena, "the server's certificate is not trusted: %s",
				 X509_verify_cert_error_string(result));
}

static void on_handshake(ngx_connection_t *peer)
{
	struct connection *c = peer->data;
	const char *why = "the TLS handshake failed";

	if (peer->ssl->handshaked)
		why = distrust(c, peer->ssl->connection);
	ERR_clear_error();
	if (why)
		address_failed(c, why);
	else
		c->done(c->arg, NULL);
}

/* OpenSSL checks the certificate during the handshake, which goes on whatever the result is:
 * distrust() reads it before anything is sent, and can name the reason. */
static bool set_checks(const struct connection *c, SSL *ssl)
{
	X509_STORE *trust = c->to.trust ? c->to.trust : trust_default_store(c->apim);

	/* RFC 6066 allows no address as a server name. */
	if (!c->lookup.is_literal && SSL_set_tlsext_host_name(ssl, c->lookup.host) != 1)
		return false;
	if (c->to.n_keys > 0)
		return true;
	SSL_set_verify(ssl, SSL_VERIFY_NONE, NULL);
	return SSL_set1_verify_cert_store(ssl, trust) == 1 &&
	       trust_expect_name(ssl, c->lookup.host);
}

static void start_tls(struct connection *c, ngx_connection_t *peer)
{
	ngx_int_t rc;

	if (!trust_default_store(c->apim) ||
		ngx_ssl_create_connection(trust_client_context(c->apim), peer,
			NGX_SSL_BUFFER | NGX_SSL_CLIENT) != NGX_OK ||
		!set_checks(c, peer->ssl->connection)) {
		c->done(c->arg, "cannot initialize TLS");
		return;
	}
	rc = ngx_ssl_handshake(peer);
	if (rc == NGX_AGAIN)
		peer->ssl->handler = on_handshake;
	else
		on_handshake(peer);
}

/* ---- TCP ---- */

static const char *no_connection(const struct connection *c, ngx_err_t code)
{
	u_char text[NGX_MAX_ERROR_STR];
	size_t n = (size_t)(ngx_strerror(code, text, sizeof(text)) - text);

	return arena_printf(c->arena, "connection failed: %.*s", (int)n, (const char *)text);
}

/* 0: it is connected. */
static ngx_err_t error_of(const ngx_connection_t *peer)
{
	int code = 0;
	socklen_t n = sizeof(code);

	return getsockopt(peer->fd, SOL_SOCKET, SO_ERROR, &code, &n) == 0 ? code : ngx_socket_errno;
}

static void on_connected(ngx_event_t *ev)
{
	ngx_connection_t *peer = ev->data;
	struct connection *c = peer->data;
	ngx_err_t code = ev->timedout ? NGX_ETIMEDOUT : error_of(peer);

	if (peer->write->timer_set)
		ngx_del_timer(peer->write);
	if (code != 0)
		address_failed(c, no_connection(c, code));
	else if (c->to.target->tls)
		start_tls(c, peer);
	else
		c->done(c->arg, NULL);
}

static void address_try_next(struct connection *c)
{
	struct address *address = &c->addresses[c->n_tried++];
	ngx_connection_t *peer;
	ngx_int_t rc;

	c->peer_name = (ngx_str_t){ strlen(c->lookup.host), (u_char *)(uintptr_t)c->lookup.host };
	c->peer.sockaddr = &address->socket.sockaddr;
	c->peer.socklen = address->len;
	c->peer.name = &c->peer_name;
	c->peer.get = ngx_event_get_peer;
	c->peer.log = ngx_cycle->log;
	c->peer.log_error = NGX_ERROR_ERR;
	rc = ngx_event_connect_peer(&c->peer);
	if (rc != NGX_OK && rc != NGX_AGAIN) {
		address_failed(c, "connection failed");
		return;
	}
	peer = c->peer.connection;
	peer->data = c;
	peer->pool = c->pool;
	peer->read->handler = on_connected; /* a refusal may come as either */
	peer->write->handler = on_connected;
	if (rc == NGX_OK)
		on_connected(peer->write);
	else if (c->n_tried < c->n_addresses)
		ngx_add_timer(peer->write, CONNECT_MS);
}

static void on_lookup(void *arg, const struct lookup_result *found)
{
	struct connection *c = arg;
	const size_t bytes = found->n * sizeof(*c->addresses);

	if (found->n == 0) {
		c->done(c->arg, "DNS lookup failed");
		return;
	}
	c->addresses = memcpy(arena_alloc(c->arena, bytes), found->addresses, bytes);
	c->n_addresses = found->n;
	address_try_next(c);
}

void connection_open(struct connection *c, void (*done)(void *arg, const char *why), void *arg)
{
	c->done = done;
	c->arg = arg;
	lookup_start(&c->lookup);
}

/* ---- start ---- */

static void free_key(void *key)
{
	EVP_PKEY_free(key);
}

static void keep_keys(struct connection *c)
{
	EVP_PKEY **keys = arena_alloc(c->arena, (c->to.n_keys + 1) * sizeof(EVP_PKEY *));

	for (size_t i = 0; i < c->to.n_keys; i++) {
		keys[i] = c->to.keys[i];
		if (EVP_PKEY_up_ref(keys[i]) != 1)
			abort();
		arena_defer(c->arena, free_key, keys[i]);
	}
	c->to.keys = keys;
}

struct connection *connection_new(struct apim *m, const struct connection_to *to)
{
	struct arena *a = arena_new();
	struct connection *c = arena_alloc(a, sizeof(*c));

	*c = (struct connection){ .apim = m, .to = *to, .arena = a };
	c->pool = ngx_create_pool(1024, ngx_cycle->log);
	if (!c->pool)
		abort(); /* as arenas do */
	c->lookup = (struct lookup){ .done = on_lookup,
		.arg = c,
		.timeout_ms = LOOKUP_TIMEOUT_MS,
		.port = to->target->port };
	lookup_init(&c->lookup, a, m, to->target->host);
	keep_keys(c);
	return c;
}
