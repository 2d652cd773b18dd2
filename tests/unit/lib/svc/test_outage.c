/* What a service says and does while the message bus is away, or refuses its password, and
 * while it cannot write Events. */
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/bus/bus.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/log.h"
#include "lib/svc/outage.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

enum {
	S = 1000 * 1000
};

/* ---- lines ---- */

static FILE *lines;
static int terminal;

static int catch_lines(void **state UNUSED)
{
	lines = tmpfile();
	terminal = dup(STDERR_FILENO);
	log_open("test", LOG_INFO);
	return lines && dup2(fileno(lines), STDERR_FILENO) < 0;
}

static int release_lines(void **state UNUSED)
{
	(void)dup2(terminal, STDERR_FILENO);
	(void)close(terminal);
	return fclose(lines);
}

static int lines_with(const char *word)
{
	char line[1024];
	int n = 0;

	assert_int_equal(fseek(lines, 0, SEEK_SET), 0);
	while (fgets(line, sizeof(line), lines))
		n += strstr(line, word) != NULL;
	return n;
}

static void an_outage_is_one_error_line_and_its_end_another(void **state UNUSED)
{
	struct outage o = { 0 };

	for (int i = 0; i < 100; i++)
		assert_true(outage_goes_on(&o, "connection refused", false, i * S));
	assert_int_equal(lines_with("level=error"), 1);
	assert_int_equal(lines_with("connection refused"), 1);
	outage_ends(&o, 100 * S);
	outage_ends(&o, 101 * S);
	assert_int_equal(lines_with("available again"), 1);
	assert_int_equal(lines_with("seconds=100"), 1);
	for (int i = 200; i < 210; i++)
		assert_true(outage_goes_on(&o, "connection refused", false, i * S));
	assert_int_equal(lines_with("level=error"), 2);
}

static const char *denial;

static bool deny(void *self UNUSED, struct arena *a UNUSED, struct kube_apply *applies UNUSED,
	size_t n UNUSED, struct err *err)
{
	return err_set(err, ERR_DENIED, "%s", denial);
}

static void a_lost_event_is_an_error_unless_the_role_binding_is_gone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct world w = { .arena = a,
		.root_ref = { KIND_API, "shop", "store" },
		.root = json_format(a, "{'metadata':{'uid':'1','resourceVersion':'1'}}") };
	struct plan *p = plan_new(a, &w);
	struct memory memory;

	memory_init(&memory, a);
	struct runtime rt = { .service = &(struct service){ .name = "test" },
		.kube = { .apply = deny },
		.clock = memory_clock(&memory) };

	plan_event(p, "Warning", "Failed", "a pod has ended");
	denial = "events is forbidden: User \"x\" cannot patch resource";
	runtime_events(&rt, p);
	assert_int_equal(lines_with("level=error"), 0);
	denial = "events is forbidden: exceeded quota";
	runtime_events(&rt, p);
	assert_int_equal(lines_with("level=error"), 1);
	assert_int_equal(lines_with("cannot write Kubernetes events"), 2);
}

static void only_a_password_that_stays_refused_ends_the_process(void **state UNUSED)
{
	struct outage o = { 0 };

	assert_true(outage_goes_on(&o, "away", false, 0));
	assert_true(outage_goes_on(&o, "refused", true, 100 * S));
	assert_true(outage_goes_on(&o, "refused", true, 109 * S));
	outage_ends(&o, 109 * S);
	assert_true(outage_goes_on(&o, "refused", true, 111 * S));
	assert_false(outage_goes_on(&o, "refused", true, 121 * S));
	assert_int_equal(lines_with("apim-bus-credentials"), 1);
}

/* ---- a server that knows other passwords ---- */

static void answer(int connection)
{
	static const char info[] =
		"INFO {\"server_id\":\"x\",\"version\":\"2.10.0\",\"proto\":1,\"headers\":true,"
		"\"auth_required\":true,\"max_payload\":1048576}\r\n";
	static const char refusal[] = "-ERR 'Authorization Violation'\r\n";
	char question[4096];

	if (write(connection, info, strlen(info)) > 0 &&
		read(connection, question, sizeof(question)) > 0)
		(void)!write(connection, refusal, strlen(refusal));
	(void)close(connection);
}

/* Its process; *ret_port: where it listens. */
static pid_t refusing_server(int *ret_port)
{
	struct sockaddr_in at = { .sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	int listener = socket(AF_INET, SOCK_STREAM, 0);
	socklen_t n = sizeof(at);
	pid_t child;

	assert_return_code(bind(listener, (struct sockaddr *)&at, n), errno);
	assert_return_code(listen(listener, 8), errno);
	assert_return_code(getsockname(listener, (struct sockaddr *)&at, &n), errno);
	*ret_port = ntohs(at.sin_port);
	child = fork();
	assert_return_code(child, errno);
	if (child == 0)
		for (;;)
			answer(accept(listener, NULL, NULL));
	(void)close(listener);
	return child;
}

static void a_refused_password_is_told_from_a_bus_that_is_away(void **state UNUSED)
{
	struct clock_ops clock = clock_real();
	int64_t deadline_ms = clock.now_ms(clock.self) + 30000;
	struct err err = { .code = ERR_NONE };
	char url[64];
	int port;
	pid_t server = refusing_server(&port);
	struct bus *b;

	(void)snprintf(url, sizeof(url), "nats://127.0.0.1:%d", port);
	b = bus_new(
		&(struct bus_options){ .url = url, .user = "u", .password = "old", .name = "t" },
		&err);
	assert_non_null(b);
	while (!bus_connected(b) && !bus_is_refused(b) && clock.now_ms(clock.self) < deadline_ms)
		(void)poll(NULL, 0, 20);
	assert_true(bus_is_refused(b));
	bus_free(b);
	(void)kill(server, SIGKILL);
	(void)waitpid(server, NULL, 0);

	b = bus_new(&(struct bus_options){ .url = url, .name = "t" }, &err);
	assert_false(bus_connected(b));
	assert_false(bus_is_refused(b));
	bus_free(b);
}

int main(void)
{
#define WITH_LINES(test) cmocka_unit_test_setup_teardown(test, catch_lines, release_lines)
	const struct CMUnitTest tests[] = {
		WITH_LINES(an_outage_is_one_error_line_and_its_end_another),
		WITH_LINES(a_lost_event_is_an_error_unless_the_role_binding_is_gone),
		WITH_LINES(only_a_password_that_stays_refused_ends_the_process),
		cmocka_unit_test(a_refused_password_is_told_from_a_bus_that_is_away),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
