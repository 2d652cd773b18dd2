/* gateway FOLDER NAMESPACE API COUNTERS RATE: what the bus sees of a gateway, without nginx.
 *
 * It fills the counters, and then counts RATE calls a second. The gateway's own code stores them,
 * and publishes usage on a second connection. SIGUSR1 ends the calls, and prints their number. The
 * next SIGUSR1 prints the calls of all pods that this one knows.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "gateway/core/limit/count.h"
#include "gateway/shared/memory.h"
#include "gateway/usage/login.h"
#include "gateway/usage/quota/sync.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"

enum {
	USAGE_EVERY_S = 5,
	USAGE_BYTES = 450, /* an event with one line */
};

static struct counter_memory *memory_new(struct arena *a, size_t entries)
{
	const int fd = memfd_create("counters", 0);
	const char *name;
	struct counter_memory *m;

	if (ftruncate(fd, (off_t)counter_memory_bytes(entries)) != 0 ||
		setenv(WINDOW_FD_VARIABLE, arena_printf(a, "%d", fd), 1) != 0)
		abort();
	m = counter_memory_map(fd);
	counter_memory_init(m, entries, (unsigned char[WINDOW_SECRET_BYTES]){ 0 });
	name = getenv("GATEWAY_REPLICAS");
	if (!name || !counter_memory_hold_log(m, name, 0, 0))
		abort();
	return m;
}

static void call_count(struct counter_memory *m, uint64_t caller)
{
	static const struct limit limit = { .count = INT32_MAX, .unit_s = 86400, .units = 30 };
	struct window_use use = { .key = { caller, 1 }, .limit = &limit };

	counter_memory_lock(m);
	(void)window_take(counter_memory_table(m), NULL, &use, 1, time(NULL));
	m->logs[0].is_changed = true;
	counter_memory_unlock(m);
}

static int64_t calls_known(struct counter_memory *m)
{
	struct window_table *t = counter_memory_table(m);
	int64_t n = 0;

	counter_memory_lock(m);
	for (size_t i = 0; i < window_entries_used(t); i++)
		n += window_at(t, i)->count + window_others(window_at(t, i), WINDOW_CALLS);
	counter_memory_unlock(m);
	return n;
}

static void usage_publish(struct bus *b, const char *ns, const char *api, size_t serial)
{
	static const char data[USAGE_BYTES];
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *id = arena_printf(a, "%016x-%zu", (unsigned int)getpid(), serial);
	const struct bus_message m = { .subject = arena_printf(a, "evt.usage.%s.%s", ns, api),
		.data = data,
		.n = sizeof(data),
		.id = id,
		.ce_id = id,
		.ce_type = "com.wso2.apim.usage",
		.ce_source = "/apim.wso2.com/gateway" };
	struct err err;

	if (!bus_ops(b).publish(b, &m, &err))
		(void)fprintf(stderr, "gateway-usage: %s\n", err.msg);
}

/* A process of its own, as in a pod. lib/json is not for two threads. */
static bool quotas_start(const char *key_file)
{
	const pid_t pid = fork();

	if (pid == 0)
		_exit(prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 ? quotas_sync(key_file) : EXIT_FAILURE);
	return pid > 0;
}

int main(int argc, char **argv)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct clock_ops clock = clock_real();
	const size_t counters = argc == 6 ? strtoul(argv[4], NULL, 10) : 0;
	const size_t rate = argc == 6 ? strtoul(argv[5], NULL, 10) : 0;
	struct counter_memory *m = memory_new(a, 2 * counters);
	size_t calls = 0;
	struct bus *usage;
	struct err err;
	sigset_t end;

	(void)sigemptyset(&end);
	(void)sigaddset(&end, SIGUSR1);
	if (counters == 0 || sigprocmask(SIG_BLOCK, &end, NULL) != 0)
		return EXIT_FAILURE;
	while (calls < counters)
		call_count(m, calls++);
	if (!quotas_start(arena_printf(a, "%s/quotas/key", argv[1])))
		return EXIT_FAILURE;
	usage = login_open(
		getenv("GATEWAY_QUOTAS_URL"), arena_printf(a, "%s/gateway", argv[1]), NULL, &err);
	if (!usage)
		return EXIT_FAILURE;
	for (size_t seconds = 1; sigtimedwait(&end, NULL, &(struct timespec){ .tv_sec = 1 }) < 0;
		seconds++) {
		for (size_t i = 0; i < rate; i++, calls++)
			call_count(m, clock.random(clock.self) % counters);
		if (seconds % USAGE_EVERY_S == 0)
			usage_publish(usage, argv[2], argv[3], calls);
	}
	(void)dprintf(STDOUT_FILENO, "%zu\n", calls);
	(void)sigwaitinfo(&end, NULL);
	(void)dprintf(STDOUT_FILENO, "%lld\n", (long long)calls_known(m));
	return pause();
}
