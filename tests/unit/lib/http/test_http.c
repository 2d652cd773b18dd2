#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/http/http.h"
#include "tests/support/http.h"
#include "tests/support/unit.h"

static const struct http_options options = {
	.agent = "tester", .timeout_ms = 5000, .max_body = 64
};

/* One request to a server that gives one answer. */
static bool ask(struct arena *a, struct http_step step, struct http_request q,
	struct http_response *ret, struct err *err)
{
	const struct http_script server = http_play(&step, 1);
	AUTO(http_auto) struct http *h = http_new(&options);
	bool ok;

	q.whom = "the server";
	q.url = arena_printf(a, "http://127.0.0.1:%d/path", server.port);
	ok = http_ask(a, h, &q, ret, err);
	http_stop(&server);
	return ok;
}

static void method_headers_and_agent_are_sent(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *const headers[] = { "X-One: 1", NULL };
	struct http_response r;
	struct err err;

	(void)state;
	assert_true(
		ask(a, (struct http_step){ .expect = "DELETE /path", .status = 204, .body = "" },
			(struct http_request){ .plain_http = true, .method = "DELETE" }, &r, &err));
	assert_int_equal(r.status, 204);
	assert_true(ask(a, (struct http_step){ .expect = "X-One: 1", .status = 200, .body = "b" },
		(struct http_request){ .plain_http = true, .headers = headers }, &r, &err));
	assert_int_equal(r.status, 200);
	assert_string_equal(r.body.ptr, "b");
	assert_true(ask(a,
		(struct http_step){ .expect = "User-Agent: tester", .status = 200, .body = "" },
		(struct http_request){ .plain_http = true, .body = "x" }, &r, &err));
	assert_int_equal(r.status, 200);
}

static void file_is_sent_as_a_form(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct http_response r;
	struct err err;

	(void)state;
	assert_true(ask(a,
		(struct http_step){ .expect = "Content-Type: multipart/form-data; boundary=",
			.status = 200,
			.body = "" },
		(struct http_request){
			.plain_http = true, .file_name = "a.zip", .file = "PK", .file_n = 2 },
		&r, &err));
	assert_int_equal(r.status, 200);
}

static void headers_are_found_and_joined(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct http_response r;
	struct err err;

	(void)state;
	assert_true(ask(a,
		(struct http_step){ .expect = "GET /path",
			.status = 302,
			.header = "location:  http://127.0.0.1:1/ \r\nX-Two: a\r\nx-two: b",
			.body = "" },
		(struct http_request){ .plain_http = true }, &r, &err));
	assert_int_equal(r.status, 302); /* not followed */
	assert_string_equal(http_header(&r, "Location"), "http://127.0.0.1:1/");
	assert_string_equal(http_header(&r, "X-Two"), "a, b");
	assert_null(http_header(&r, "X-Tw"));
}

static void response_that_is_too_large_is_refused(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char body[100] = { 0 };
	struct http_response r;
	struct err err;

	(void)state;
	memset(body, 'x', sizeof(body) - 1);
	assert_false(ask(a, (struct http_step){ .expect = "GET", .status = 200, .body = body },
		(struct http_request){ .plain_http = true }, &r, &err));
	assert_int_equal(err.code, ERR_UNAVAILABLE);
	assert_string_equal(err.msg, "the server sent more than 64 bytes");
}

static void http_without_tls_needs_leave(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct http_response r;
	struct err err;

	(void)state;
	assert_false(ask(a, (struct http_step){ .expect = "GET", .status = 200, .body = "" },
		(struct http_request){ .plain_http = false }, &r, &err));
	assert_int_equal(err.code, ERR_UNAVAILABLE);
	assert_false(r.is_untrusted);
}

#define SLOW_BODY "twenty-five bytes, slowly"

/* Starts a server whose one response takes 2.5 seconds. */
static struct http_script slow_server_start(void)
{
	static const char head[] = "HTTP/1.1 200 OK\r\nContent-Length: 25\r\n\r\n";
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
	socklen_t n = sizeof(at);
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	assert_return_code(bind(listener, (struct sockaddr *)&at, n), 0);
	assert_return_code(listen(listener, 1), 0);
	assert_return_code(getsockname(listener, (struct sockaddr *)&at, &n), 0);
	const pid_t pid = fork();

	if (pid == 0) {
		const int fd = accept(listener, NULL, NULL);

		(void)send(fd, head, strlen(head), MSG_NOSIGNAL);
		for (const char *c = SLOW_BODY; *c; c++) {
			(void)usleep(100 * 1000);
			(void)send(fd, c, 1, MSG_NOSIGNAL);
		}
		(void)sleep(60); /* until http_stop */
		_exit(0);
	}
	(void)close(listener);
	return (struct http_script){ pid, ntohs(at.sin_port) };
}

static bool ask_within(struct arena *a, struct http_script server, int timeout_ms,
	bool limits_silence, struct err *err)
{
	AUTO(http_auto)
	struct http *h = http_new(&(struct http_options){
		.timeout_ms = timeout_ms, .limits_silence = limits_silence, .max_body = 64 });
	const struct http_request q = { .whom = "the server",
		.url = arena_printf(a, "http://127.0.0.1:%d/path", server.port),
		.plain_http = true };
	struct http_response r;
	const bool ok = http_ask(a, h, &q, &r, err);

	http_stop(&server);
	assert_int_equal(r.is_silent, !ok && limits_silence);
	return ok;
}

static void a_limit_on_silence_lets_a_steady_download_finish(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct http_step stalled = {
		.expect = "GET", .status = 200, .body = "half", .silent = true
	};
	struct err err;

	assert_true(ask_within(a, slow_server_start(), 2000, true, &err));
	assert_false(ask_within(a, slow_server_start(), 300, false, &err));
	assert_false(ask_within(a, http_play(&stalled, 1), 100, true, &err));
	assert_int_equal(err.code, ERR_TIMEOUT);
	assert_string_equal(err.msg, "the server has sent nothing for 100 ms");
}

struct turns {
	struct arena *a;
	int port;
	bool ok;
	struct http_response r;
	struct err err;
};

static void ask_in_turns(void *arg)
{
	const struct http_options o = {
		.agent = "tester", .timeout_ms = 5000, .max_body = 64, .gives_way = true
	};
	AUTO(http_auto) struct http *h = http_new(&o);
	struct turns *t = arg;
	const struct http_request q = { .whom = "the server",
		.url = arena_printf(t->a, "http://127.0.0.1:%d/path", t->port),
		.plain_http = true };

	t->ok = http_ask(t->a, h, &q, &t->r, &t->err);
}

static void others_have_their_turn_while_a_fiber_waits(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct http_step step = {
		.expect = "GET /path", .status = 200, .body = "slow", .dribble = true
	};
	const struct http_script server = http_play(&step, 1);
	struct turns t = { .a = a, .port = server.port };
	struct fiber *f = fiber_new();
	int turns = 0;

	(void)state;
	for (bool waits = fiber_start(f, ask_in_turns, &t); waits; waits = fiber_resume(f))
		turns++;
	assert_true(turns > 0);
	assert_true(t.ok);
	assert_string_equal(t.r.body.ptr, "slow");
	http_stop(&server);
	/* Now nobody is there. */
	for (bool waits = fiber_start(f, ask_in_turns, &t); waits; waits = fiber_resume(f))
		continue;
	assert_false(t.ok);
	assert_int_equal(t.err.code, ERR_UNAVAILABLE);
	fiber_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(method_headers_and_agent_are_sent),
		cmocka_unit_test(file_is_sent_as_a_form),
		cmocka_unit_test(headers_are_found_and_joined),
		cmocka_unit_test(response_that_is_too_large_is_refused),
		cmocka_unit_test(http_without_tls_needs_leave),
		cmocka_unit_test(a_limit_on_silence_lets_a_steady_download_finish),
		cmocka_unit_test(others_have_their_turn_while_a_fiber_waits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
