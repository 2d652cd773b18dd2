/* http2_load PORT PATH CALLERS COUNT: sends COUNT requests to a server on loopback, over TLS and
 * HTTP/2. Each has the next of the Authorization lines in the file CALLERS, which h2load cannot do.
 * Prints the number of responses with status 200, and the bytes of all bodies. */
#include <err.h>
#include <fcntl.h>
#include <nghttp2/nghttp2.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/attr.h"

enum {
	CONNECTIONS = 16,
	STREAMS = 2, /* on each connection */
	MAX_CALLERS = 10000,
	TIMEOUT_MS = 30 * 1000,
	WINDOW_BYTES = 1 << 30,
};

struct client {
	SSL *tls;
	nghttp2_session *session;
};

static struct {
	const char *path;
	const char *callers[MAX_CALLERS];
	long n_callers;
	long count;
	long n_sent;
	long n_closed;
	long n_passed;
	size_t body_bytes;
} load;

static void callers_read(const char *path)
{
	FILE *file = fopen(path, "re");
	char value[4096];

	if (!file)
		err(EXIT_FAILURE, "%s", path);
	while (load.n_callers < MAX_CALLERS &&
		fscanf(file, " Authorization: %4095[^\n]", value) == 1)
		load.callers[load.n_callers++] = strdup(value);
	(void)fclose(file);
	if (load.n_callers == 0)
		errx(EXIT_FAILURE, "%s has no Authorization line", path);
}

static nghttp2_nv header(const char *name, const char *value)
{
	return (nghttp2_nv){ (uint8_t *)(uintptr_t)name, (uint8_t *)(uintptr_t)value, strlen(name),
		strlen(value), 0 };
}

static void request_submit(nghttp2_session *session)
{
	const nghttp2_nv headers[] = { header(":method", "GET"), header(":scheme", "https"),
		header(":authority", "localhost"), header(":path", load.path),
		header("authorization", load.callers[load.n_sent % load.n_callers]) };

	if (load.n_sent == load.count)
		return;
	load.n_sent++;
	if (nghttp2_submit_request(
		    session, NULL, headers, sizeof(headers) / sizeof(*headers), NULL, NULL) < 0)
		errx(EXIT_FAILURE, "the connection takes no more requests");
}

static int on_header(nghttp2_session *session UNUSED, const nghttp2_frame *frame UNUSED,
	const uint8_t *name, size_t n_name UNUSED, const uint8_t *value, size_t n_value UNUSED,
	uint8_t flags UNUSED, void *arg UNUSED)
{
	load.n_passed += strcmp((const char *)name, ":status") == 0 &&
			 strcmp((const char *)value, "200") == 0;
	return 0;
}

static int on_data(nghttp2_session *session UNUSED, uint8_t flags UNUSED, int32_t stream UNUSED,
	const uint8_t *data UNUSED, size_t n, void *arg UNUSED)
{
	load.body_bytes += n;
	return 0;
}

static int on_close(
	nghttp2_session *session, int32_t stream UNUSED, uint32_t error UNUSED, void *arg UNUSED)
{
	load.n_closed++;
	request_submit(session);
	return 0;
}

/* Writes all pending frames at once. So few requests always fit into the socket's buffer. */
static void client_send(const struct client *c)
{
	static uint8_t buffer[16 * 1024];
	const uint8_t *frame;
	size_t used = 0;

	for (ssize_t n; (n = nghttp2_session_mem_send(c->session, &frame)) > 0; used += (size_t)n) {
		if ((size_t)n > sizeof(buffer) - used)
			errx(EXIT_FAILURE, "the requests are too long");
		memcpy(buffer + used, frame, (size_t)n);
	}
	if (used > 0 && SSL_write(c->tls, buffer, (int)used) <= 0)
		errx(EXIT_FAILURE, "cannot send a request");
}

static void client_receive(const struct client *c)
{
	static uint8_t buffer[16 * 1024];
	int n;

	while ((n = SSL_read(c->tls, buffer, sizeof(buffer))) > 0)
		if (nghttp2_session_mem_recv(c->session, buffer, (size_t)n) < 0)
			errx(EXIT_FAILURE, "the server does not speak HTTP/2");
	if (SSL_get_error(c->tls, n) != SSL_ERROR_WANT_READ)
		errx(EXIT_FAILURE, "the server has closed a connection");
}

static SSL *tls_connect(const char *port)
{
	SSL *tls = SSL_new(SSL_CTX_new(TLS_client_method()));
	BIO *socket = BIO_new_connect("127.0.0.1");

	(void)BIO_set_conn_port(socket, (uintptr_t)port);
	(void)BIO_set_conn_mode(socket, BIO_SOCK_NODELAY);
	SSL_set_bio(tls, socket, socket);
	SSL_set_read_ahead(tls, 1);
	/* Only one cipher is offered, so that all servers use the one that the gateway prefers. */
	if (SSL_set_ciphersuites(tls, "TLS_AES_128_GCM_SHA256") != 1 ||
		SSL_set_alpn_protos(tls, (const uint8_t *)"\2h2", 3) != 0 ||
		SSL_connect(tls) != 1 || fcntl(SSL_get_fd(tls), F_SETFL, O_NONBLOCK) != 0)
		errx(EXIT_FAILURE, "cannot connect to port %s", port);
	return tls;
}

static struct client client_start(const char *port)
{
	const nghttp2_settings_entry window = { NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE,
		WINDOW_BYTES };
	struct client c = { .tls = tls_connect(port) };
	nghttp2_session_callbacks *callbacks;

	if (nghttp2_session_callbacks_new(&callbacks) != 0)
		abort();
	nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
	nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
	if (nghttp2_session_client_new(&c.session, callbacks, NULL) != 0 ||
		nghttp2_submit_settings(c.session, 0, &window, 1) != 0 ||
		nghttp2_session_set_local_window_size(c.session, 0, 0, WINDOW_BYTES) != 0)
		abort();
	nghttp2_session_callbacks_del(callbacks);
	for (int i = 0; i < STREAMS; i++)
		request_submit(c.session);
	client_send(&c);
	return c;
}

int main(int argc, char **argv)
{
	struct client clients[CONNECTIONS];
	struct pollfd fds[CONNECTIONS];

	if (argc != 5)
		errx(2, "usage: http2_load PORT PATH CALLERS COUNT");
	load.path = argv[2];
	callers_read(argv[3]);
	load.count = strtol(argv[4], NULL, 10);
	for (int i = 0; i < CONNECTIONS; i++) {
		clients[i] = client_start(argv[1]);
		fds[i] = (struct pollfd){ .fd = SSL_get_fd(clients[i].tls), .events = POLLIN };
	}
	while (load.n_closed < load.count) {
		if (poll(fds, CONNECTIONS, TIMEOUT_MS) <= 0)
			errx(EXIT_FAILURE, "the server does not respond");
		for (int i = 0; i < CONNECTIONS; i++) {
			if (fds[i].revents == 0)
				continue;
			client_receive(&clients[i]);
			client_send(&clients[i]);
		}
	}
	(void)printf("%ld %zu\n", load.n_passed, load.body_bytes);
	return EXIT_SUCCESS;
}
