#include "lib/kube/kube.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/kube/call.h"
#include "lib/kube/client.h"
#include "lib/kube/kubeconfig.h"
#include "lib/kube/wire.h"

enum {
	DEFAULT_TIMEOUT_MS = 10000,
	MAX_CONNECTIONS = 16,
	MAX_IN_FLIGHT = 32,
	FIBER_CONNECTIONS = 4,
};

struct kube *kube_new(const struct kube_options *options, struct err *err)
{
	struct arena *a = arena_new();
	struct kube_config config;
	struct kube *k;

	if (!config_load(a, options->kubeconfig, options->context, &config, err)) {
		arena_free(a);
		return NULL;
	}
	k = arena_alloc(a, sizeof(*k));
	k->arena = a;
	k->config = config;
	k->clock = clock_real();
	k->user_agent = arena_dup(a, options->user_agent ? options->user_agent : "kube");
	k->timeout_ms = options->timeout_ms > 0 ? options->timeout_ms : DEFAULT_TIMEOUT_MS;
	k->write_timeout_ms = options->write_timeout_ms;
	k->on_write = options->on_write;
	k->listen = -1;
	token_init(&k->token, &k->config);
	k->max_in_flight = options->fibers > 0 ? FIBER_CONNECTIONS : MAX_IN_FLIGHT;
	k->calls = wire_new(&k->config, &k->token, k->user_agent,
		options->fibers > 0 ? (long)options->fibers * FIBER_CONNECTIONS : MAX_CONNECTIONS);
	return k;
}

void kube_set_dry_run(struct kube *k)
{
	k->dry_run = true;
}

void kube_free(struct kube *k)
{
	if (!k)
		return;
	wire_free(k->calls);
	token_free(&k->token);
	arena_free(k->arena);
}

const char *kube_server(const struct kube *k)
{
	return k->config.server;
}

const char *kube_default_namespace(const struct kube *k)
{
	return k->config.ns;
}

void kube_stats(
	const struct kube *k, void (*fn)(void *, const char *verb, int code, uint64_t n), void *arg)
{
	stats_each(&k->stats, fn, arg);
}

void kube_turn(struct kube *k, int timeout_ms)
{
	if (k)
		wire_turn(k->calls, timeout_ms);
}

void kube_listen(struct kube *k, int fd)
{
	k->listen = fd;
	wire_listen(k->calls, fd);
}

static void add_request(void *arg, const char *verb, int code, uint64_t n)
{
	str_addf(arg, "rest_client_requests_total{method=\"%s\",code=\"%d\"} %llu\n", verb, code,
		(unsigned long long)n);
}

void kube_metrics_add(const struct kube *k, struct str *text)
{
	kube_stats(k, add_request, text);
}
