/* Opens a connection for one of the gateway's own requests, without blocking. The steps are a DNS
 * lookup, a TCP connection, an optional CONNECT tunnel through a proxy, and an optional TLS
 * handshake. After a failure, the host's next address is tried. The steps begin with
 * connector_start, at the end of the file. */
#include "gateway/nginx/fetch/connection.h"

#include <openssl/x509v3.h>

#include "gateway/core/limit/condition.h"
#include "gateway/nginx/fetch/trust.h"

enum {
	MAX_PROXY_RESPONSE = 16 * 1024,
	POOL_BYTES = 1024,
	/* The connect timeout for each address but the last; it allows for one retransmitted
	 * SYN. */
	CONNECT_MS = 1500,
};

static void close_peer(struct connector *c)
{
	connection_close(c->peer.connection);
	c->peer.connection = NULL;
}

void connector_cancel(struct connector *c)
{
	close_peer(c);
	lookup_cancel(&c->lookup);
}

static void connector_succeed(struct connector *c)
{
	ngx_connection_t *peer = c->peer.connection;

	c->peer.connection = NULL;
	c->done(c->arg, peer, NULL);
}

static void address_try_next(struct connector *c);

static void address_failed(struct connector *c, const char *why)
{
	close_peer(c);
	if (c->n_tried < c->found.n)
		address_try_next(c);
	else
		c->done(c->arg, NULL, why);
}

/* ---- TLS ---- */

/* Returns why the server's certificate is not trusted, or NULL if it is trusted or the connection
 * has no TLS. */
const char *connection_distrust(
	struct arena *a, const ngx_connection_t *c, const struct connection_to *to)
{
	X509 *certificate;
	long result;

	if (!c->ssl)
		return NULL;
	certificate = SSL_get0_peer_certificate(c->ssl->connection);
	result = SSL_get_verify_result(c->ssl->connection);
	if (!certificate)
		return "the server sent no certificate";
	if (to->n_keys > 0)
		return trust_is_by_key(certificate, host_without_brackets(a, to->target->host),
			       to->keys, to->n_keys)
			       ? NULL
			       : "the server's certificate is not trusted: it is signed by an unknown key";
	return result == X509_V_OK ? NULL
				   : arena_printf(a, "the server's certificate is not trusted: %s",
					     X509_verify_cert_error_string(result));
}

static void on_handshake(ngx_connection_t *peer)
{
	struct connector *c = peer->data;
	const char *why = peer->ssl->handshaked ? connection_distrust(c->arena, peer, &c->to)
						: "the TLS handshake failed";

	ERR_clear_error();
	if (!why) {
		connector_succeed(c);
		return;
	}
	/* Retry this address without the session. A session keeps the certificate of its first
	 * handshake, and some servers fail when offered one. */
	if (c->session) {
		c->session = NULL;
		c->n_tried--;
	}
	address_failed(c, why);
}

/* Sets up SNI and verification. OpenSSL checks the certificate during the handshake, which goes on
 * whatever the result is: connection_distrust reads it before anything is sent, and can name the
 * reason. */
static bool verification_configure(const struct connector *c, SSL *ssl)
{
	X509_STORE *trust = c->to.trust ? c->to.trust : trust_default_store(c->apim);
	const char *host = host_without_brackets(c->arena, c->to.target->host);
	unsigned char address[ADDRESS_BYTES];

	/* RFC 6066 allows no address as a server name. */
	if (!address_parse(span_of(host), address) && SSL_set_tlsext_host_name(ssl, host) != 1)
		return false;
	if (c->to.n_keys > 0)
		return true; /* connection_distrust checks pinned keys itself */
	SSL_set_verify(ssl, SSL_VERIFY_NONE, NULL);
	return SSL_set1_verify_cert_store(ssl, trust) == 1 && trust_expect_name(ssl, host);
}

static void start_tls(struct connector *c, ngx_connection_t *peer)
{
	ngx_int_t rc;

	if (!trust_default_store(c->apim) ||
		ngx_ssl_create_connection(trust_client_context(c->apim), peer,
			NGX_SSL_BUFFER | NGX_SSL_CLIENT) != NGX_OK ||
		!verification_configure(c, peer->ssl->connection) ||
		ngx_ssl_set_session(peer, c->session) != NGX_OK) {
		address_failed(c, "cannot initialize TLS");
		return;
	}
	rc = ngx_ssl_handshake(peer);
	if (rc == NGX_AGAIN)
		peer->ssl->handler = on_handshake;
	else
		on_handshake(peer);
}

/* ---- a tunnel through a proxy ---- */

/* Reads the proxy's response to CONNECT. No bytes can follow it, because in TLS the client sends
 * first. */
static void tunnel_on_event(ngx_event_t *ev)
{
	ngx_connection_t *peer = ev->data;
	struct connector *c = peer->data;
	struct str *response = &c->proxy_response;
	ngx_int_t status = NGX_ERROR;
	u_char chunk[1024];
	ssize_t n = 0;

	while (!response->overflow && (n = peer->recv(peer, chunk, sizeof(chunk))) > 0)
		str_addn(response, chunk, (size_t)n);
	/* Wait for more data until the empty line that ends the headers has arrived. */
	if (n == NGX_AGAIN && !strstr(response->ptr, "\r\n\r\n") &&
		ngx_handle_read_event(peer->read, 0) == NGX_OK)
		return;
	if (str_starts(response->ptr, "HTTP/1.") && response->len > strlen("HTTP/1.1 200"))
		status = ngx_atoi((u_char *)response->ptr + strlen("HTTP/1.1 "), 3);
	if (status / 100 == 2)
		start_tls(c, peer);
	else if (status == NGX_ERROR)
		address_failed(c, "the response to CONNECT is not HTTP");
	else
		address_failed(c, arena_printf(c->arena, "CONNECT got status %d", (int)status));
}

static void tunnel_open(struct connector *c, ngx_connection_t *peer)
{
	const struct contract_target *to = c->to.target;
	char *request = arena_printf(c->arena, "CONNECT %s:%u HTTP/1.1\r\nHost: %s:%u\r\n%s\r\n",
		to->host, to->port, to->host, to->port, c->to.proxy->login);

	str_init(&c->proxy_response, c->arena, MAX_PROXY_RESPONSE);
	peer->read->handler = peer->write->handler = tunnel_on_event;
	/* A new socket's buffer has room for the whole request. */
	if (peer->send(peer, (u_char *)request, strlen(request)) == (ssize_t)strlen(request))
		tunnel_on_event(peer->read);
	else
		address_failed(c, "connection lost");
}

/* ---- TCP ---- */

static const char *connect_error_text(const struct connector *c, ngx_err_t code)
{
	u_char text[NGX_MAX_ERROR_STR];
	size_t n = (size_t)(ngx_strerror(code, text, sizeof(text)) - text);

	return arena_printf(c->arena, "connection failed: %.*s", (int)n, (const char *)text);
}

/* Returns the socket's pending error, or 0 if it is connected. */
static ngx_err_t socket_error(const ngx_connection_t *peer)
{
	int code = 0;
	socklen_t n = sizeof(code);

	return getsockopt(peer->fd, SOL_SOCKET, SO_ERROR, &code, &n) == 0 ? code : ngx_socket_errno;
}

static void on_connected(ngx_event_t *ev)
{
	ngx_connection_t *peer = ev->data;
	struct connector *c = peer->data;
	ngx_err_t code = ev->timedout ? NGX_ETIMEDOUT : socket_error(peer);

	if (peer->write->timer_set)
		ngx_del_timer(peer->write);
	if (code != 0)
		address_failed(c, connect_error_text(c, code));
	else if (c->to.proxy)
		tunnel_open(c, peer);
	else if (c->to.target->tls)
		start_tls(c, peer);
	else
		connector_succeed(c);
}

static void address_try_next(struct connector *c)
{
	struct address *address = &c->found.addresses[c->n_tried++];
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
	peer->pool = ngx_create_pool(POOL_BYTES, ngx_cycle->log);
	if (!peer->pool)
		abort(); /* out of memory */
	(void)ngx_tcp_nodelay(peer);
	peer->read->handler = on_connected; /* a refusal may arrive as a read or a write event */
	peer->write->handler = on_connected;
	if (rc == NGX_OK)
		on_connected(peer->write);
	else if (c->n_tried < c->found.n)
		ngx_add_timer(peer->write, CONNECT_MS);
}

static void on_lookup(void *arg, const struct lookup_result *found)
{
	struct connector *c = arg;
	const size_t bytes = found->n * sizeof(*found->addresses);

	if (found->n == 0) {
		c->done(c->arg, NULL, "DNS lookup failed");
		return;
	}
	struct address *copy = memcpy(arena_alloc(c->arena, bytes), found->addresses, bytes);

	c->found = *found;
	c->found.addresses = copy;
	address_try_next(c);
}

void connector_start(struct connector *c)
{
	const struct https_proxy *proxy = c->to.proxy;
	const struct contract_target *first_hop = proxy ? &proxy->target : c->to.target;

	if (proxy && proxy->error) {
		c->done(c->arg, NULL, proxy->error);
		return;
	}
	c->lookup = (struct lookup){ .done = on_lookup,
		.arg = c,
		.timeout_ms = LOOKUP_TIMEOUT_MS,
		.port = first_hop->port };
	c->n_tried = 0;
	lookup_init(&c->lookup, c->arena, c->apim, first_hop->host);
	if (c->found.n > 0)
		on_lookup(c, &c->found);
	else
		lookup_start(&c->lookup);
}
