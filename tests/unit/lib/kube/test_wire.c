#include <netinet/in.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/kube/config.h"
#include "lib/kube/token.h"
#include "lib/kube/wire.h"
#include "tests/support/unit.h"

enum {
	CALLS = 3 * WIRE_FAST_CALLS,
	DEADLINE_S = 60,
};

/* Calls to a server that accepts connections and sends nothing. */
struct burst {
	int listener;
	int accepted[2 * CALLS];
	size_t n_accepted;
	struct kube_config config;
	struct token token;
	struct wire *wire;
	struct exchange *calls[CALLS];
};

static void burst_listen(struct burst *b, struct arena *a, const char *scheme)
{
	struct sockaddr_in address = { .sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	socklen_t size = sizeof(address);

	*b = (struct burst){ .listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0) };
	assert_int_equal(bind(b->listener, (struct sockaddr *)&address, size), 0);
	assert_int_equal(listen(b->listener, CALLS), 0);
	assert_int_equal(getsockname(b->listener, (struct sockaddr *)&address, &size), 0);
	b->config.server = arena_printf(a, "%s://127.0.0.1:%d", scheme, ntohs(address.sin_port));
	b->config.proxy = "";
	b->config.insecure = true; /* saves loading the system's certificates */
	token_init(&b->token, &b->config);
	b->wire = wire_new(&b->config, &b->token, "test", 2L * CALLS);
}

/* Spreads the calls over so many namespaces. */
static void burst_send(struct burst *b, struct arena *a, struct request r, size_t namespaces)
{
	r.method = "GET";
	for (size_t i = 0; i < CALLS; i++) {
		r.path =
			arena_printf(a, "/api/v1/namespaces/n%zu/services", i * namespaces / CALLS);
		exchange_free(b->calls[i]);
		b->calls[i] = wire_start(b->wire, &r);
	}
}

static void burst_start(struct burst *b, struct arena *a, const char *scheme, int timeout_ms)
{
	burst_listen(b, a, scheme);
	burst_send(b, a, (struct request){ .timeout_ms = timeout_ms }, 1);
}

static size_t burst_count_connections(struct burst *b)
{
	int fd;

	while (b->n_accepted < ARRAY_LEN(b->accepted) &&
		(fd = accept(b->listener, NULL, NULL)) >= 0)
		b->accepted[b->n_accepted++] = fd;
	return b->n_accepted;
}

static bool burst_has_ended_call(const struct burst *b)
{
	for (size_t i = 0; i < CALLS; i++)
		if (b->calls[i]->done)
			return true;
	return false;
}

static void burst_end(struct burst *b)
{
	for (size_t i = 0; i < CALLS; i++)
		exchange_free(b->calls[i]);
	wire_free(b->wire);
	token_free(&b->token);
	while (b->n_accepted > 0)
		close(b->accepted[--b->n_accepted]);
	close(b->listener);
}

static void a_burst_begins_with_few_handshakes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct burst b;

	burst_start(&b, a, "https", 500);
	for (; !burst_has_ended_call(&b); wire_turn(b.wire, 100))
		assert_true(burst_count_connections(&b) <= WIRE_FAST_CALLS);
	burst_end(&b);
}

static void unanswered_calls_do_not_hold_up_the_others(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct burst b;

	burst_start(&b, a, "http", DEADLINE_S * 1000);
	while (burst_count_connections(&b) < CALLS) {
		wire_turn(b.wire, 100);
		assert_false(burst_has_ended_call(&b));
	}
	burst_end(&b);
}

/* Waits for so many connections, and then for long enough that unanswered calls admit more. */
static size_t burst_settle(struct burst *b, size_t least)
{
	const time_t deadline = time(NULL) + DEADLINE_S;

	for (; burst_count_connections(b) < least; wire_turn(b->wire, 100))
		assert_true(time(NULL) < deadline);
	for (int i = 0; i < 6; i++)
		wire_turn(b->wire, 100);
	return burst_count_connections(b);
}

static void few_serial_calls_wait_at_the_server_and_a_namespace_has_a_share(void **state UNUSED)
{
	static const size_t cases[][2] = { { CALLS, WIRE_SERIAL_CALLS },
		{ 2, WIRE_SERIAL_CALLS / 2 } };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct burst b;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		burst_listen(&b, a, "http");
		burst_send(&b, a,
			(struct request){ .timeout_ms = DEADLINE_S * 1000, .is_serial = true },
			cases[i][0]);
		assert_int_equal(burst_settle(&b, cases[i][1]), cases[i][1]);
		burst_end(&b);
	}
}

static void an_overloaded_server_gets_half_of_the_calls_and_then_slowly_more(void **state UNUSED)
{
	static const char response[] =
		"HTTP/1.1 504 Timeout\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct burst b;
	time_t start;
	size_t n;

	burst_start(&b, a, "http", DEADLINE_S * 1000);
	burst_settle(&b, CALLS);
	start = time(NULL);
	assert_int_equal(write(b.accepted[0], response, strlen(response)), strlen(response));
	while (!burst_has_ended_call(&b))
		wire_turn(b.wire, 100);
	burst_send(&b, a, (struct request){ .timeout_ms = DEADLINE_S * 1000 }, CALLS);
	n = burst_settle(&b, CALLS + CALLS / 2 + 1) - CALLS;
	assert_true(n <= CALLS / 2 + (size_t)(time(NULL) - start) + 1);
	burst_end(&b);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_burst_begins_with_few_handshakes),
		cmocka_unit_test(unanswered_calls_do_not_hold_up_the_others),
		cmocka_unit_test(few_serial_calls_wait_at_the_server_and_a_namespace_has_a_share),
		cmocka_unit_test(an_overloaded_server_gets_half_of_the_calls_and_then_slowly_more),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
