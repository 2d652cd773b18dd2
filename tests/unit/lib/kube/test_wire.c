#include <netinet/in.h>
#include <sys/socket.h>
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

static void burst_start(struct burst *b, struct arena *a, const char *scheme, int timeout_ms)
{
	const struct request r = { .method = "GET", .path = "/", .timeout_ms = timeout_ms };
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
	b->wire = wire_new(&b->config, &b->token, "test", CALLS);
	for (size_t i = 0; i < CALLS; i++)
		b->calls[i] = wire_start(b->wire, &r);
}

static size_t burst_count_connections(struct burst *b)
{
	int fd;

	while (b->n_accepted < ARRAY_LEN(b->accepted) &&
		(fd = accept(b->listener, NULL, NULL)) >= 0)
		b->accepted[b->n_accepted++] = fd;
	return b->n_accepted;
}

static bool burst_has_timed_out(const struct burst *b)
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
	for (; !burst_has_timed_out(&b); wire_turn(b.wire, 100))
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
		assert_false(burst_has_timed_out(&b));
	}
	burst_end(&b);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_burst_begins_with_few_handshakes),
		cmocka_unit_test(unanswered_calls_do_not_hold_up_the_others),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
