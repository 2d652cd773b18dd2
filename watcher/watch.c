#include "watcher/watch.h"

#include <errno.h>
#include <malloc.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/bus/bus.h"
#include "lib/bus/topology.h"
#include "lib/kube/kube.h"
#include "lib/svc/log.h"
#include "lib/svc/options.h"
#include "lib/svc/outage.h"
#include "lib/svc/probe.h"
#include "lib/svc/signals.h"
#include "watcher/bindings.h"
#include "watcher/index.h"
#include "watcher/lease.h"
#include "watcher/loop.h"
#include "watcher/metrics.h"
#include "watcher/namespaced.h"

enum {
	CALL_MS = 3000,
	METRICS_EVERY_S = 5,
	US_PER_S = 1000000,
};

struct watcher {
	struct options options;
	struct probe *probe;
	struct kube *kube;
	struct bus *bus;
	struct kube_watch *watch;
	struct bindings *bindings;
	struct namespaced *secrets; /* of the operator, and where the watcher has a RoleBinding */
	struct namespaced *slices;  /* where an API follows or calls a Service */
	struct loop turn;
	long bus_replicas;
	long bus_volume_gib;
	bool watch_fails;
	int64_t metrics_us;
	struct outage outage; /* of the bus */
};

/* ---- the effects of a turn ---- */

static bool connected(void *self)
{
	return bus_connected(((struct watcher *)self)->bus);
}

static unsigned int session(void *self)
{
	return bus_session(((struct watcher *)self)->bus);
}

static bool ensure_topology(void *self, struct err *err)
{
	struct watcher *w = self;
	const struct bus_size size = { (int)w->bus_replicas, (int)w->bus_volume_gib };
	const bool ok = bus_ensure_topology(w->bus, size, err);
	struct metrics *m = &w->turn.metrics;
	struct err ignored;

	/* Measure now, when the bus is known to respond, because these requests block. */
	m->has_fullness = ok && bus_fullness_read(w->bus, &m->fullness, &ignored);
	return ok;
}

static bool run_watches(void *self, int timeout_ms, struct err *err)
{
	struct watcher *w = self;
	const bool ok = kube_watch_run(w->watch, timeout_ms, err);
	const bool are_known = bindings_step(w->bindings, lease_leads(&w->turn.lease));

	namespaced_step(w->secrets, are_known);
	namespaced_step(w->slices, are_known);
	return ok;
}

static void relist(void *self)
{
	kube_watch_relist(((struct watcher *)self)->watch);
}

/* ---- watches ---- */

static bool slices_are_needed(const struct watcher *w, const char *ns)
{
	return index_has_dependents(w->turn.index, KIND_ENDPOINT_SLICE, ns) ||
	       index_has_dependents(w->turn.index, KIND_READY_ENDPOINTS, ns);
}

static void on_turn_event(void *arg, size_t watch, enum watch_event event, const struct json *json,
	const char *version)
{
	struct watcher *w = arg;
	size_t n;
	const enum kind kind = loop_watches(&n)[watch].kind;
	const char *ns = kind == KIND_API ? ref_of(json).ns : NULL;

	bindings_see(w->bindings, kind, event, json);
	loop_on_event(&w->turn, watch, event, json, version);
	if (ns)
		namespaced_want(w->slices, ns, slices_are_needed(w, ns));
}

static void on_bindings_event(void *arg, size_t kind, enum watch_event event,
	const struct json *json, const char *version UNUSED)
{
	bindings_see(arg, (enum kind)kind, event, json);
}

static void on_own_binding(void *arg, const char *ns, bool is_present)
{
	struct watcher *w = arg;

	namespaced_want(w->secrets, ns, is_present || str_eq(ns, w->turn.ns));
	namespaced_want(w->slices, ns, is_present && slices_are_needed(w, ns));
}

static void open_watches(struct watcher *w)
{
	static const struct watch_spec for_bindings[] = {
		{ .kind = KIND_ROLE_BINDING, .metadata_only = true },
		{ .kind = KIND_EVENT_SUBSCRIBER, .optional = true },
	};
	size_t n;
	const struct watch_spec *specs = loop_watches(&n);

	w->watch = kube_watch_new(w->kube, NULL, 0, NULL, NULL);
	w->bindings = bindings_new(&(struct bindings_options){
		w->turn.kube, w->kube, w->turn.clock, w->turn.ns, on_own_binding, w });
	w->turn.bindings = w->bindings;
	for (size_t i = 0; i < n; i++)
		if (specs[i].kind == KIND_SECRET)
			w->secrets = namespaced_new(w->watch, &w->turn, i);
		else if (specs[i].kind == KIND_ENDPOINT_SLICE)
			w->slices = namespaced_new(w->watch, &w->turn, i);
		else
			(void)kube_watch_add(w->watch, &specs[i], i, on_turn_event, w);
	namespaced_want(w->secrets, w->turn.ns, true);
	for (size_t i = 0; i < ARRAY_LEN(for_bindings); i++)
		(void)kube_watch_add(w->watch, &for_bindings[i], for_bindings[i].kind,
			on_bindings_event, w->bindings);
}

/* ---- the loop ---- */

static void tell_figures(struct watcher *w)
{
	int64_t now_us = w->turn.clock.monotonic_us(w->turn.clock.self);

	if (now_us < w->metrics_us)
		return;
	w->metrics_us = now_us + METRICS_EVERY_S * (int64_t)US_PER_S;
	/* Frees what a relist left behind. It walks the heap, so an idle watcher skips it. */
	if (w->turn.saw_event)
		malloc_trim(0);
	w->turn.saw_event = false;
	metrics_export(&w->turn.metrics, w->probe, w->turn.memory, w->turn.index, w->kube, w->bus,
		lease_leads(&w->turn.lease));
}

/* False: the process has to end. */
static bool bus_goes_on(struct watcher *w)
{
	int64_t now_us = w->turn.clock.monotonic_us(w->turn.clock.self);
	struct err err;

	if (!bus_wait_connected(w->bus, 0, &err))
		return outage_goes_on(&w->outage, err.msg, bus_is_refused(w->bus), now_us);
	outage_ends(&w->outage, now_us);
	return true;
}

static void tell_health(struct watcher *w)
{
	const char *trouble = NULL;

	if (!index_is_complete(w->turn.index)) {
		trouble = kube_watch_error(w->watch);
		trouble = trouble ? trouble : "waiting for the initial lists from the API server";
	} else if (!bus_connected(w->bus)) {
		trouble = "not connected to the message bus";
	} else if (w->turn.lacks_topology && lease_leads(&w->turn.lease)) {
		trouble = w->turn.trouble;
	}
	if (kube_watch_error(w->watch) && !w->watch_fails)
		log_error("watch failed, will retry", kv_str("err", kube_watch_error(w->watch)));
	w->watch_fails = kube_watch_error(w->watch) != NULL;
	probe_alive(w->probe);
	probe_ready(w->probe, trouble == NULL, trouble);
}

static bool watcher_once(struct watcher *w)
{
	loop_once(&w->turn);
	tell_health(w);
	tell_figures(w);
	return bus_goes_on(w);
}

/* ---- beginning and end ---- */

static bool parse_number(
	const char *what, const char *text, long least, long most, long *ret, struct err *err)
{
	if (!integer_parse(span_of(text), least, most, ret))
		return err_set(err, ERR_INVALID, "%s: \"%s\" is not a number from %ld to %ld", what,
			text, least, most);
	return true;
}

static void open_turn(struct watcher *w)
{
	w->turn.kube = kube_ops(w->kube);
	w->turn.bus = bus_ops(w->bus);
	w->turn.ops =
		(struct loop_ops){ w, connected, session, ensure_topology, run_watches, relist };
	w->turn.ns = w->options.system_namespace;
	w->turn.identity = w->options.pod_name;
	w->turn.images[0] = getenv("TOOLKIT_IMAGE");
	w->turn.images[1] = getenv("RUNTIME_IMAGE");
	loop_init(&w->turn);
	open_watches(w);
}

static bool open_all(struct watcher *w, struct err *err)
{
	const struct options *o = &w->options;
	struct kube_options kube = { .kubeconfig = o->kubeconfig,
		.user_agent = "watcher",
		.timeout_ms = CALL_MS,
		.on_write = log_object_write };
	struct bus_options bus = { .url = o->nats_url,
		.user = o->nats_user,
		.password = o->nats_password,
		.name = "watcher",
		.ca_file = o->nats_ca,
		.ca_pem = o->nats_ca_pem };

	if (!parse_number("relist-seconds", o->relist_seconds, 1, 86400, &w->turn.relist_s, err) ||
		!parse_number("bus-replicas", o->bus_replicas, 1, 5, &w->bus_replicas, err) ||
		!parse_number(
			"bus-volume-gib", o->bus_volume_gib, 1, 999, &w->bus_volume_gib, err) ||
		!probe_open(o->listen_port, &w->probe, err))
		return false;
	if (!(w->kube = kube_new(&kube, err)) || !(w->bus = bus_new(&bus, err)))
		return false;
	open_turn(w);
	return true;
}

static void close_all(struct watcher *w)
{
	kube_watch_free(w->watch);
	namespaced_free(w->secrets);
	namespaced_free(w->slices);
	bindings_free(w->bindings);
	loop_fini(&w->turn);
	bus_free(w->bus);
	kube_free(w->kube);
	probe_free(w->probe);
}

static bool run(struct watcher *w)
{
	bool ok = true;

	log_info("started", kv_str("api_server", kube_server(w->kube)),
		kv_str("bus", w->options.nats_url));
	while (ok && !signals_stop_requested())
		ok = watcher_once(w);
	lease_release(&w->turn.lease, w->turn.memory);
	log_info("stopped", kv_int("wakes", (int64_t)w->turn.metrics.published));
	return ok;
}

int watcher_main(int argc, char **argv)
{
	struct watcher w = { .turn = { .clock = clock_real() } };
	struct err err = { .code = ERR_NONE };
	enum log_level level = LOG_INFO;
	enum options_result parsed = options_parse("watcher",
		"watches the cluster and asks the other services to reconcile", argc, argv,
		&w.options);
	bool ok;

	if (parsed != OPTIONS_RUN)
		return parsed == OPTIONS_EXIT_OK ? 0 : 2;
	if (!log_level_parse(w.options.log_level, &level)) {
		(void)fprintf(stderr,
			"watcher: log-level: \"%s\" is not valid, expected error, info or debug\n",
			w.options.log_level);
		return 2;
	}
	log_open("watcher", level);
	signals_setup();
	ok = open_all(&w, &err);
	if (ok)
		ok = run(&w);
	else
		log_error("cannot start", kv_str("err", err.msg));
	close_all(&w);
	return ok ? 0 : 1;
}
