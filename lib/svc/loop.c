/* service_main: the process of a service. */
#include <errno.h>
#include <malloc.h>
#include <signal.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/bus.h"
#include "lib/json/json.h"
#include "lib/kube/kube.h"
#include "lib/plan/memo.h"
#include "lib/svc/cache.h"
#include "lib/svc/log.h"
#include "lib/svc/metrics.h"
#include "lib/svc/options.h"
#include "lib/svc/outage.h"
#include "lib/svc/probe.h"
#include "lib/svc/runtime.h"
#include "lib/svc/scheduler.h"
#include "lib/svc/service.h"
#include "lib/svc/signals.h"

enum {
	FETCH_MS = 1000,
	IDLE_FETCH_MS = 5000, /* each fetch costs the bus processor time */
	WRITE_MS = 35 * 1000, /* an admission webhook may take 30 s */
	TROUBLE_MS = 500,     /* pause when the bus does not answer */
	METRICS_EVERY_US = 10 * 1000 * 1000,
	IDLE_METRICS_EVERY_US = 30 * 1000 * 1000, /* each update asks the bus for the backlog */
};

struct loop {
	struct options options;
	struct kube *kube;
	struct bus *bus;
	struct probe *probe;
	struct runtime rt;
	struct scheduler *scheduler;
	int64_t metrics_us;   /* when the metrics were last updated */
	bool was_busy;	      /* since then */
	bool is_idle;	      /* the last fetch was empty */
	struct outage outage; /* of the bus */
};

static struct json *read_env(struct arena *a, const char *const *names)
{
	struct json *env = json_object(a);

	for (; names && *names; names++)
		json_set_str(a, env, *names, getenv(*names));
	return env;
}

static void wait_for_responses(void *kube, int timeout_ms)
{
	kube_turn(kube, timeout_ms);
}

static bool loop_open(struct loop *l, const struct service *s, struct arena *life, struct err *err)
{
	const struct options *o = &l->options;
	struct kube_options kube = { .kubeconfig = o->kubeconfig,
		.user_agent = s->name,
		.write_timeout_ms = WRITE_MS,
		.fibers = SCHEDULER_FIBERS,
		.on_write = log_object_write };
	struct bus_options bus = { .url = o->nats_url,
		.user = o->nats_user,
		.password = o->nats_password,
		.name = s->name,
		.consumer = s->name,
		.ca_file = o->nats_ca,
		.ca_pem = o->nats_ca_pem,
		.is_stopping = signals_stop_requested };

	if (!probe_open(o->listen_port, &l->probe, err))
		return false;
	if (!(l->kube = kube_new(&kube, err)) || !(l->bus = bus_new(&bus, err)))
		return false;
	l->rt = (struct runtime){ .service = s,
		.kube = kube_ops(l->kube),
		.bus = bus_ops(l->bus),
		.clock = clock_real(),
		.system_ns = o->system_namespace,
		.instance = o->pod_name,
		.env = read_env(life, s->env),
		.cache = object_cache_new(),
		.memo = memo_new(life) };
	l->scheduler =
		scheduler_new(&l->rt, (struct scheduler_wait){ wait_for_responses, l->kube });
	return true;
}

static void loop_close(struct loop *l)
{
	scheduler_free(l->scheduler);
	object_cache_free(l->rt.cache);
	bus_free(l->bus);
	kube_free(l->kube);
	probe_free(l->probe);
}

static void loop_update_metrics(struct loop *l)
{
	int64_t now = l->rt.clock.monotonic_us(l->rt.clock.self);

	l->was_busy |= !l->is_idle;
	if (now - l->metrics_us < (l->was_busy ? METRICS_EVERY_US : IDLE_METRICS_EVERY_US))
		return;
	l->was_busy = !l->is_idle;
	l->metrics_us = now;
	/* A burst leaves free memory behind that others can use. */
	scheduler_trim(l->scheduler);
	malloc_trim(0);
	AUTO(arena_auto) struct arena *a = arena_new();

	metrics_publish(l->probe, a, &l->rt, l->kube, l->bus);
}

/* False: the process has to end. */
static bool loop_fetch(struct loop *l)
{
	const struct clock_ops *clock = &l->rt.clock;
	struct err err = { .code = ERR_NONE };
	bool goes_on;

	if (scheduler_fetch(l->scheduler, l->is_idle ? IDLE_FETCH_MS : FETCH_MS, &err)) {
		l->is_idle = scheduler_is_idle(l->scheduler);
		outage_ends(&l->outage, clock->monotonic_us(clock->self));
		probe_ready(l->probe, true, NULL);
		return true;
	}
	l->is_idle = false;
	probe_ready(l->probe, bus_connected(l->bus), err.msg);
	goes_on = outage_goes_on(
		&l->outage, err.msg, bus_is_refused(l->bus), clock->monotonic_us(clock->self));
	if (scheduler_is_idle(l->scheduler))
		signals_pause(TROUBLE_MS);
	return goes_on;
}

/* False: the process has to end with an error. */
static bool loop_run(struct loop *l)
{
	bool ok = true;

	while (ok && !signals_stop_requested()) {
		if (scheduler_fetch_is_due(l->scheduler))
			ok = loop_fetch(l);
		scheduler_step(l->scheduler);
		probe_alive(l->probe);
		loop_update_metrics(l);
	}
	while (!scheduler_is_idle(l->scheduler))
		scheduler_step(l->scheduler);
	return ok;
}

int service_main(const struct service *s, int argc, char **argv)
{
	AUTO(arena_auto) struct arena *life = arena_new();
	struct loop l = { .probe = NULL };
	struct err err = { .code = ERR_NONE };
	enum log_level level = LOG_INFO;
	enum options_result parsed = options_parse(s->name, s->about, argc, argv, &l.options);
	bool ok;

	if (parsed != OPTIONS_RUN)
		return parsed == OPTIONS_EXIT_OK ? 0 : 2;
	if (!log_level_parse(l.options.log_level, &level)) {
		(void)fprintf(stderr,
			"%s: log-level: \"%s\" is not valid, expected error, info or debug\n",
			s->name, l.options.log_level);
		return 2;
	}
	log_open(s->name, level);
	signals_setup();
	if (!loop_open(&l, s, life, &err) || (s->start && !s->start(&l.rt, &err))) {
		log_error("cannot start", kv_str("err", err.msg));
		loop_close(&l);
		return 1;
	}
	log_info("started", kv_str("api_server", kube_server(l.kube)),
		kv_str("bus", l.options.nats_url));
	ok = loop_run(&l);
	log_info("stopped", kv_int("passes", (int64_t)l.rt.counts.succeeded));
	loop_close(&l);
	return ok ? 0 : 1;
}
