/* Requests of the portal's handlers to other servers. */
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/fiber.h"
#include "portal/server/fetch.h"
#include "tests/support/http.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

static struct txn_fetch ask(
	struct arena *a, struct fetcher *x, const struct http_script *server, int max_age_s)
{
	const struct fetch_ops ops = fetch_ops(x);
	struct txn_fetch f = { .url = arena_printf(a, "http://127.0.0.1:%d/", server->port),
		.plain_http = true,
		.max_age_s = max_age_s };

	ops.fetch(ops.self, a, &f);
	return f;
}

static void response_serves_again_until_it_is_too_old(void **state)
{
	static const struct http_step steps[] = {
		{ .expect = "GET /", .status = 500, .body = "no" },
		{ .expect = "GET /", .status = 200, .body = "one" },
		{ .expect = "GET /", .status = 200, .body = "two" },
		{ .expect = "GET /", .status = 200, .body = "three" },
	};
	const struct http_script server = http_play(steps, ARRAY_LEN(steps));
	AUTO(arena_auto) struct arena *a = arena_new();
	struct memory memory;
	struct fetcher *x;

	(void)state;
	memory_init(&memory, a);
	x = fetcher_new(memory_clock(&memory));
	assert_int_equal(ask(a, x, &server, 60).status, 500);
	assert_string_equal(ask(a, x, &server, 60).body, "one");
	assert_string_equal(ask(a, x, &server, 60).body, "one");
	assert_string_equal(ask(a, x, &server, 0).body, "two");
	memory.now_ms += 61000;
	assert_string_equal(ask(a, x, &server, 60).body, "three");
	http_stop(&server);
	memory.now_ms += 61000;
	assert_int_equal(ask(a, x, &server, 60).status, 0);
	assert_non_null(strstr(ask(a, x, &server, 60).body, "cannot be reached"));
	fetcher_free(x);
}

/* The reason is logged, and an API may take its key in the query. */
static void reason_of_a_failure_omits_the_query(void **state UNUSED)
{
	static const struct http_step steps[] = {
		{ .expect = "GET /", .status = 200, .body = "" }
	};
	const struct http_script server = http_play(steps, ARRAY_LEN(steps));
	AUTO(arena_auto) struct arena *a = arena_new();
	struct fetcher *x = fetcher_new(clock_real());
	const struct fetch_ops ops = fetch_ops(x);
	struct txn_fetch f = { .plain_http = true,
		.console_user = "ann",
		.url = arena_printf(a, "http://127.0.0.1:%d/orders?key=secret", server.port) };

	assert_int_equal(ask(a, x, &server, 0).status, 200);
	http_stop(&server);
	ops.fetch(ops.self, a, &f);
	fetcher_free(x);
	assert_non_null(strstr(f.body, "/orders"));
	assert_null(strstr(f.body, "secret"));
}

struct call {
	struct arena *arena;
	struct fetch_ops ops;
	struct txn_fetch fetch;
	struct fiber *fiber;
	bool is_waiting;
};

static void call_run(void *arg)
{
	struct call *c = arg;

	c->ops.fetch(c->ops.self, c->arena, &c->fetch);
}

/* A server that never responds. */
static int silent_listen(struct arena *a, const char **ret_url)
{
	struct sockaddr_in at = { .sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	const int fd = socket(AF_INET, SOCK_STREAM, 0);
	socklen_t n = sizeof(at);

	assert_int_equal(bind(fd, (struct sockaddr *)&at, n), 0);
	assert_int_equal(listen(fd, 100), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&at, &n), 0);
	*ret_url = arena_printf(a, "http://127.0.0.1:%d/", ntohs(at.sin_port));
	return fd;
}

static void slow_console_calls_block_neither_sign_in_nor_other_users(void **state UNUSED)
{
	/* One letter for each call: the user of the console, or "-" for a sign-in. */
	static const char users[] = "aaaaabbbbccccdddde-";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct fetcher *x = fetcher_new(clock_real());
	struct call calls[sizeof(users) - 1];
	char started[sizeof(users)] = "";
	const char *url;
	const int fd = silent_listen(a, &url);

	for (size_t i = 0; i < ARRAY_LEN(calls); i++) {
		calls[i] = (struct call){ .arena = a,
			.ops = fetch_ops(x),
			.fetch = { .url = url,
				.plain_http = true,
				.console_user =
					users[i] == '-' ? NULL : arena_dupn(a, &users[i], 1) },
			.fiber = fiber_new() };
		calls[i].is_waiting = fiber_start(calls[i].fiber, call_run, &calls[i]);
		started[i] = calls[i].is_waiting ? 'y' : 'n';
	}
	(void)close(fd);
	for (struct call *c = calls; c < calls + ARRAY_LEN(calls); c++) {
		while (c->is_waiting)
			c->is_waiting = fiber_resume(c->fiber);
		fiber_free(c->fiber);
	}
	fetcher_free(x);
	assert_string_equal(started, "yyyynyyyyyyyyyyyyny");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(response_serves_again_until_it_is_too_old),
		cmocka_unit_test(reason_of_a_failure_omits_the_query),
		cmocka_unit_test(slow_console_calls_block_neither_sign_in_nor_other_users),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
