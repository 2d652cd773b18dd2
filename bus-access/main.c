/* bus-access is the sidecar of the NATS server. It writes the files with the server's certificate
 * and accounts, and makes the server reload them. It also stores the gateways' quota counters.
 *
 * "bus-access prepare" writes the files once, before the server starts. Without that argument, the
 * loop in serve() keeps them up to date. A "subscriber" is an EventSubscriber object, and a
 * "tenant" is a namespace with APIs or SharedGateways. */
#include <stdio.h>

#include "bus-access/access.h"
#include "bus-access/metrics.h"
#include "bus-access/quota/quota.h"
#include "bus-access/recovery.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/bus/admin.h"
#include "lib/http/http.h"
#include "lib/json/json.h"
#include "lib/kube/kube.h"
#include "lib/svc/log.h"
#include "lib/svc/options.h"
#include "lib/svc/probe.h"
#include "lib/svc/signals.h"

enum {
	EXIT_USAGE = 2,
	TURN_MS = 200,	     /* how long one turn of the main loop waits for work */
	IDLE_TURN_MS = 1000, /* the same after IDLE_AFTER_MS without watch events */
	IDLE_AFTER_MS = 5000,
	/* The wait for watch events if the turn has already waited for quota requests. */
	WATCH_POLL_MS = 1,
	RETRY_MS = 250,
	RESYNC_MS = 30 * 1000,
	CONNECT_MS = 2000,
	HEALTH_MS = 1000,
	METRICS_MS = 5000,
	CATCH_UP_MS = 45 * 1000, /* less than the liveness probe allows */
	MAX_HEALTH_BYTES = 64 * 1024,
};

static const char about[] =
	"manages TLS, the subscribers and the stored quotas of the NATS server in its pod.\n"
	"\"" BUS_ACCESS " prepare\" writes the server's files once, before it starts";

static const struct watch_spec gateways[] = {
	{ .kind = KIND_API, .metadata_only = true, .optional = true },
	{ .kind = KIND_SHARED_GATEWAY, .metadata_only = true, .optional = true },
};

struct loop {
	struct options options;
	struct kube *kube;
	struct probe *probe;
	struct bus *system;   /* the connection to the system account */
	struct access loaded; /* the last configuration that the server has loaded */
	struct quota_store quotas;
	struct recovery recovery;
	int64_t due_ms; /* the monotonic time of the next reconcile */
	int64_t backoff_ms;
	int64_t last_event_ms;
	int64_t metrics_due_ms;
	int64_t ready_at_ms;   /* when to report ready at the latest; 0 while disconnected */
	int64_t health_due_ms; /* limits health checks, because the server logs each failure */
};

/* Starts the state of one reconcile, which collects the certificate and accounts that the server
 * should have. */
static struct access access_new(const struct loop *l)
{
	const struct clock_ops clock = clock_real();
	struct access x = { .arena = arena_new(),
		.options = &l->options,
		.kube = kube_ops(l->kube),
		.replicas = l->quotas.replicas,
		.now_s = clock.now_ms(clock.self) / 1000 };

	for (struct tenant *t = TAILQ_FIRST(&l->quotas.tenants.all); t; t = TAILQ_NEXT(t, link))
		if (!tenant_is_retired(t, monotonic_ms()))
			vec_add(x.arena, &x.namespaces, arena_dup(x.arena, t->ns));
	return x;
}

static void access_free(struct access *x)
{
	arena_free(x->arena);
}

/* Lists the subscribers, and writes the server's account files. A missing CRD means that there are
 * no subscribers. */
static bool accounts_write(struct access *x, struct err *err)
{
	const struct kube_query query = { .kind = KIND_EVENT_SUBSCRIBER };
	struct vec all = { 0 };

	if (!x->kube.list(x->kube.self, x->arena, &query, &all, err) && err->code != ERR_NOT_FOUND)
		return false;
	vec_foreach (struct object *, o, &all)
		if (!meta_deleting(o->json))
			vec_add(x->arena, &x->subscribers, o);
	if (!file_replace(x->arena,
		    arena_printf(x->arena, "%s/subscribers.conf", x->options->access_dir),
		    arena_printf(x->arena, "%s%s", accounts_text(x), quotas_text(x)), err))
		return false;
	return file_replace(x->arena,
		arena_printf(x->arena, "%s/gateways.conf", x->options->access_dir),
		gateways_text(x), err);
}

static bool prepare(const struct loop *l, struct err *err)
{
	AUTO(access_free) struct access x = access_new(l);

	return tls_sync(&x, true, err) && (x.replicas == 1 || tls_prepare_routes(&x, err)) &&
	       accounts_write(&x, err) && store_prepare(&x, err);
}

static bool access_has_subscriber(const struct access *x, const struct json *subscriber)
{
	vec_foreach (const struct object *, o, &x->subscribers)
		if (str_eq(meta_uid(o->json), meta_uid(subscriber)))
			return true;
	return false;
}

static bool server_has_loaded(const struct loop *l)
{
	return l->loaded.arena != NULL;
}

/* Makes the NATS server reload its files if the certificate or the accounts have changed. The
 * streams of deleted subscribers are removed first, while their accounts still exist. */
static bool server_reload(struct loop *l, const struct access *x, struct err *err)
{
	struct access before = l->loaded;

	if (!bus_wait_connected(l->system, CONNECT_MS, err))
		return false;
	/* Render the previous configuration in this reconcile's arena, to compare the texts. */
	before.arena = x->arena;
	if (server_has_loaded(l) && str_eq(x->certificate, before.certificate) &&
		str_eq(gateways_text(x), gateways_text(&before)) &&
		str_eq(accounts_text(x), accounts_text(&before)))
		return true;
	vec_foreach (const struct object *, o, &before.subscribers)
		if (!access_has_subscriber(x, o->json) &&
			!subscriber_delete_stream(x, o->json, err))
			log_error(
				"cannot delete the stream of a deleted subscriber; the next restart does",
				kv_str("name", o->ref.name), kv_str("err", err->msg));
	if (!bus_reload(l->system, err))
		return false;
	log_info("server reloaded", kv_int("subscribers", (int64_t)x->subscribers.n));
	return true;
}

/* Updates TLS, accounts and subscribers, and returns false if a retry is needed. Accounts are
 * updated even if the TLS settings are invalid, so that revocations are never delayed. */
static bool reconcile(struct loop *l)
{
	struct access x = access_new(l);
	struct err tls_failure;
	struct err err;
	const bool has_tls = tls_sync(&x, false, &tls_failure);
	bool done = has_tls;

	if (!has_tls)
		log_error("TLS settings not applied", kv_str("err", tls_failure.msg));
	if (!accounts_write(&x, &err) || !server_reload(l, &x, &err)) {
		log_error("reconcile failed, requeued", kv_str("err", err.msg));
		access_free(&x);
		return false;
	}
	access_free(&l->loaded);
	l->loaded = x;
	vec_foreach (const struct object *, o, &x.subscribers)
		done &= subscriber_reconcile(&x, o->json, has_tls ? NULL : &tls_failure);
	return done;
}

static void on_subscriber_event(void *arg, size_t watch UNUSED, enum watch_event event,
	const struct json *object, const char *version UNUSED)
{
	struct loop *l = arg;
	const int64_t observed = json_get_int(json_get(object, "status"), "observedGeneration", -1);

	l->last_event_ms = monotonic_ms();
	/* Reconcile at once after a deletion or a change of the spec, but not of the status. */
	if (event == WATCH_DELETE ||
		(event == WATCH_UPSERT && observed != meta_generation(object))) {
		l->due_ms = 0;
		l->backoff_ms = RETRY_MS;
	}
}

/* Tracks the namespaces that have APIs or SharedGateways. A new namespace triggers a reconcile,
 * because its gateways need NATS users. After a deletion, the namespace is checked for remaining
 * APIs. */
static void on_api_event(void *arg, size_t watch, enum watch_event event, const struct json *object,
	const char *version UNUSED)
{
	struct loop *l = arg;
	struct tenant *t;

	l->last_event_ms = monotonic_ms();
	if (event != WATCH_UPSERT && event != WATCH_DELETE)
		return;
	t = tenants_ensure(&l->quotas.tenants, span_of(ref_of(object).ns));
	if (!t->has_apis) {
		l->due_ms = 0; /* reconcile the accounts at once */
		t->due_ms = 0; /* and this namespace's stored quotas too */
	}
	/* After a deletion, assume that other APIs remain until quota/upkeep.c has checked. */
	t->has_apis = true;
	if (event == WATCH_DELETE || gateways[watch].kind == KIND_API)
		t->is_checked = event == WATCH_UPSERT;
	retention_note_event(t, ref_of(object).name, event == WATCH_DELETE);
}

/* Finds the namespaces with APIs before the server starts, because NATS recovers only the streams
 * of accounts that exist at that time. */
static bool namespaces_list(struct loop *l, struct err *err)
{
	struct kube_watch *watch =
		kube_watch_new(l->kube, gateways, ARRAY_LEN(gateways), on_api_event, l);
	bool ok = true;

	while (ok && !kube_watch_synced(watch))
		if (kube_watch_error(watch))
			ok = err_set(err, ERR_UNAVAILABLE, "cannot list APIs: %s",
				kube_watch_error(watch));
		else
			ok = kube_watch_run(watch, TURN_MS, err);
	kube_watch_free(watch);
	return ok;
}

static void reconcile_and_requeue(struct loop *l)
{
	const bool done = reconcile(l);

	l->due_ms = monotonic_ms() + (done ? RESYNC_MS : l->backoff_ms);
	if (done)
		l->backoff_ms = RETRY_MS;
	else if (2 * l->backoff_ms < RESYNC_MS)
		l->backoff_ms *= 2;
}

/* Queries the server's /healthz. In a cluster it fails until there is a leader and the streams have
 * caught up. */
static bool server_is_healthy(void)
{
	static const struct http_options options = {
		.agent = BUS_ACCESS, .timeout_ms = HEALTH_MS, .max_body = MAX_HEALTH_BYTES
	};
	static const struct http_request request = { .whom = "the server's monitoring port",
		.url = "http://127.0.0.1:8222/healthz",
		.plain_http = true };
	AUTO(arena_auto) struct arena *a = arena_new();
	AUTO(http_auto) struct http *http = http_new(&options);
	struct http_response response;
	struct err err;

	return http && http_ask(a, http, &request, &response, &err) && response.status == 200;
}

/* Returns whether the NATS server is ready. In a cluster of three, it must first catch up with the
 * others.
 *
 * After that it counts as ready for as long as it is connected and needs no restart, so that a
 * leader election cannot remove all three servers from the Service.
 *
 * The wait ends after CATCH_UP_MS, because it could otherwise last forever: a stream may be
 * damaged, and a new cluster has no leader until the rollout reaches its third server.
 */
static bool server_is_ready(struct loop *l, struct err *err)
{
	const int64_t now_ms = monotonic_ms();

	if (!bus_wait_connected(l->system, 0, err)) {
		l->ready_at_ms = 0;
		return false;
	}
	if (!recovery_check(&l->recovery, l->system, l->options.store_dir, err))
		return false;
	if (l->ready_at_ms == 0)
		l->ready_at_ms = now_ms + (str_eq(l->options.bus_replicas, "3") ? CATCH_UP_MS : 0);
	if (now_ms < l->ready_at_ms && now_ms >= l->health_due_ms) {
		l->health_due_ms = now_ms + HEALTH_MS;
		if (server_is_healthy())
			l->ready_at_ms = now_ms;
	}
	return now_ms >= l->ready_at_ms ||
	       err_set(err, ERR_UNAVAILABLE, "the server is catching up: see its log");
}

/* A server stays ready without a leader or with outdated streams, but it is not healthy then. */
static void metrics_update(struct loop *l, bool is_ready)
{
	if (!l->probe || monotonic_ms() < l->metrics_due_ms)
		return;
	pod_metrics_export(
		l->probe, &l->quotas, is_ready && server_is_healthy(), l->options.store_dir);
	l->metrics_due_ms = monotonic_ms() + METRICS_MS;
}

/* Updates the probes on behalf of the server, whose monitoring port the kubelet cannot reach. */
static void probe_update(struct loop *l)
{
	struct err err = { .code = ERR_NONE };
	const bool is_ready = server_is_ready(l, &err);

	probe_alive(l->probe);
	probe_ready(l->probe, is_ready, is_ready ? NULL : err.msg);
	metrics_update(l, is_ready);
}

/* Serves quota requests for turn_ms. Returns false if the store is unavailable; the main loop then
 * waits for watch events instead, so that it does not spin. */
static bool quotas_turn(struct loop *l, int turn_ms)
{
	if (!server_has_loaded(l))
		return false;
	/* quotas_reconcile needs the stream of quotas. After each reconnection, quotas_serve sets
	 * it up and stores the new connection's number in quotas.session. */
	if (l->quotas.session == bus_session(l->quotas.bus) && bus_connected(l->quotas.bus))
		quotas_reconcile(&l->quotas, &l->loaded, monotonic_ms() + TURN_MS);
	return quotas_serve(&l->quotas, monotonic_ms() + turn_ms);
}

/* Serves quota requests, and then watch events. No call can wait for both at once. */
static bool work_await(struct loop *l, struct kube_watch *watch, struct err *err)
{
	const bool is_idle =
		kube_watch_synced(watch) && monotonic_ms() - l->last_event_ms >= IDLE_AFTER_MS;

	if (!quotas_turn(l, is_idle ? IDLE_TURN_MS : TURN_MS))
		return kube_watch_run(watch, TURN_MS, err);
	return kube_watch_run(watch, is_idle ? 0 : WATCH_POLL_MS, err);
}

static bool serve(struct loop *l, struct err *err)
{
	const struct bus_options options = { .url = l->options.nats_url,
		.user = BUS_ACCESS,
		.password = l->options.nats_password,
		.name = BUS_ACCESS,
		.is_local = true };
	const struct watch_spec spec = { .kind = KIND_EVENT_SUBSCRIBER, .optional = true };
	struct kube_watch *watch;
	bool ok = true;

	l->quotas.kube = kube_ops(l->kube);
	if (!quotas_open(&l->quotas, &l->options, err))
		return false;
	l->system = bus_new(&options, err);
	if (!l->system)
		return false;
	watch = kube_watch_new(l->kube, &spec, 1, on_subscriber_event, l);
	for (size_t i = 0; i < ARRAY_LEN(gateways); i++)
		(void)kube_watch_add(watch, &gateways[i], i, on_api_event, l);
	while (ok && !signals_stop_requested()) {
		/* Wait until the APIs are listed. An earlier reload would lack the gateways' users,
		 * and disconnect them. */
		if (monotonic_ms() >= l->due_ms &&
			(kube_watch_synced(watch) || kube_watch_error(watch)))
			reconcile_and_requeue(l);
		probe_update(l);
		ok = work_await(l, watch, err);
	}
	kube_watch_free(watch);
	access_free(&l->loaded);
	bus_free(l->system);
	return ok;
}

int main(int argc, char **argv)
{
	const bool is_prepare = argc > 1 && str_eq(argv[1], "prepare");
	const int n_skipped = is_prepare ? 1 : 0; /* the subcommand is not an option */
	struct loop l = { .backoff_ms = RETRY_MS };
	const enum options_result parsed =
		options_parse(BUS_ACCESS, about, argc - n_skipped, argv + n_skipped, &l.options);
	enum log_level level;
	struct err err;
	bool ok;

	if (parsed != OPTIONS_RUN)
		return parsed == OPTIONS_EXIT_OK ? EXIT_SUCCESS : EXIT_USAGE;
	if (!l.options.nats_password || !log_level_parse(l.options.log_level, &level)) {
		(void)fputs(BUS_ACCESS
			": expected NATS_PASSWORD, and a log level of error, info or debug\n",
			stderr);
		return EXIT_USAGE;
	}
	log_open(BUS_ACCESS, level);
	signals_setup();
	l.kube = kube_new(&(struct kube_options){ .kubeconfig = l.options.kubeconfig,
				  .user_agent = BUS_ACCESS,
				  .on_write = log_object_write },
		&err);
	l.quotas.replicas = str_eq(l.options.bus_replicas, "3") ? 3 : 1;
	tenants_init(&l.quotas.tenants);
	if (!l.kube)
		ok = false;
	else if (is_prepare)
		ok = namespaces_list(&l, &err) && prepare(&l, &err);
	else
		ok = probe_open(l.options.listen_port, &l.probe, &err) && serve(&l, &err);
	if (!ok)
		log_error("cannot start", kv_str("err", err.msg));
	bus_free(l.quotas.bus);
	tenants_release(&l.quotas.tenants);
	probe_free(l.probe);
	kube_free(l.kube);
	return ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
