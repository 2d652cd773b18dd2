/* The bus client against a mock server that controls what happens inside TLS. */
#include <arpa/inet.h>
#include <errno.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/link.h"
#include "lib/x509/make.h"
#include "tests/support/bus.h"
#include "tests/support/unit.h"

enum {
	MESSAGES = 20000,
	MESSAGES_PER_KEY = 5,
};

static struct arena *a;
static char *certificate, *key;
static pid_t server;

/* ---- the server's process ---- */

static int client_greet(int listener)
{
	static const char info[] = "INFO {\"server_id\":\"x\",\"version\":\"2.10.0\",\"proto\":1,"
				   "\"tls_required\":true,\"max_payload\":1048576}\r\n";
	const int fd = accept(listener, NULL, NULL);

	(void)!write(fd, info, strlen(info));
	return fd;
}

static SSL *session_new(int fd)
{
	SSL *session = SSL_new(SSL_CTX_new(TLS_server_method()));
	BIO *pem = BIO_new_mem_buf(arena_printf(a, "%s%s", certificate, key), -1);
	BIO *socket = BIO_new_socket(fd, BIO_CLOSE);

	SSL_use_certificate(session, PEM_read_bio_X509(pem, NULL, NULL, NULL));
	SSL_use_PrivateKey(session, PEM_read_bio_PrivateKey(pem, NULL, NULL, NULL));
	SSL_set_bio(session, socket, socket);
	SSL_set_accept_state(session);
	return session;
}

/* Responds to pings, and keeps changing its key. Each new key makes the client's reading thread
 * change state that its writing thread uses, too. */
static void client_serve(int fd)
{
	SSL *session = session_new(fd);
	char text[16 * 1024 + 1];

	for (int i = 1, n; (n = SSL_read(session, text, sizeof(text) - 1)) > 0; i++) {
		text[n] = '\0';
		if (strstr(text, "PING\r\n"))
			SSL_write(session, "PONG\r\n", 6);
		if (i % MESSAGES_PER_KEY == 0) {
			SSL_key_update(session, SSL_KEY_UPDATE_NOT_REQUESTED);
			SSL_do_handshake(session);
		}
	}
	SSL_free(session);
}

[[noreturn]] static void server_run(int listener, bool ignores_first_handshake)
{
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (ignores_first_handshake)
		(void)client_greet(listener);
	for (;;)
		client_serve(client_greet(listener));
}

/* ---- the tests ---- */

static struct bus *bus_with_server(bool ignores_first_handshake)
{
	struct sockaddr_in at = { .sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	const int listener = socket(AF_INET, SOCK_STREAM, 0);
	struct bus_options options = {
		.name = "test", .ca_pem = certificate, .is_one_of_many = true
	};
	socklen_t n = sizeof(at);
	struct err err;
	struct bus *b;

	assert_return_code(bind(listener, (struct sockaddr *)&at, n), errno);
	assert_return_code(listen(listener, 8), errno);
	assert_return_code(getsockname(listener, (struct sockaddr *)&at, &n), errno);
	server = fork();
	assert_return_code(server, errno);
	if (server == 0)
		server_run(listener, ignores_first_handshake);
	(void)close(listener);

	options.url = arena_printf(a, "nats://127.0.0.1:%d", ntohs(at.sin_port));
	b = bus_new(&options, &err);
	if (!b || !bus_wait_connected(b, PATIENCE_MS, &err))
		fail_msg("%s", err.msg);
	return b;
}

static void reading_and_writing_at_once_keep_the_session_intact(void **state UNUSED)
{
	static const char data[1000];
	const struct bus_message message = { .subject = "test", .data = data, .n = sizeof(data) };
	AUTO(close_bus) struct bus *b = bus_with_server(false);
	const unsigned int session = bus_session(b);
	struct err err;

	for (int i = 0; i < MESSAGES; i++)
		if (!link_send(b, &message, NULL, &err))
			fail_msg("message %d: %s", i, err.msg);
	assert_int_equal(natsConnection_FlushTimeout(b->connection, PATIENCE_MS), NATS_OK);
	assert_int_equal(bus_session(b), session);
}

static void a_handshake_without_a_response_is_tried_again(void **state UNUSED)
{
	AUTO(close_bus) struct bus *b = bus_with_server(true);

	assert_int_equal(natsConnection_FlushTimeout(b->connection, PATIENCE_MS), NATS_OK);
}

static int set_up(void **state UNUSED)
{
	struct err err;

	a = arena_new();
	(void)signal(SIGPIPE, SIG_IGN);
	(void)alarm(PATIENCE_MS / 1000); /* ends a test that hangs inside cnats */
	return cert_make(a, "bus", "IP:127.0.0.1", &certificate, &key, &err) ? 0 : -1;
}

static int tear_down(void **state UNUSED)
{
	if (server > 0 && kill(server, SIGKILL) == 0)
		(void)waitpid(server, NULL, 0);
	server = 0;
	arena_free(a);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			reading_and_writing_at_once_keep_the_session_intact, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			a_handshake_without_a_response_is_tried_again, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
