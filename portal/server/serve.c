#include "portal/server/serve.h"

#include <malloc.h>
#include <stdlib.h>

#include "lib/api/access/bus.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/bus/bus.h"
#include "lib/kube/kube.h"
#include "lib/plan/reasons.h"
#include "lib/svc/log.h"
#include "lib/svc/options.h"
#include "lib/svc/probe.h"
#include "lib/svc/signals.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "portal/identity/task.h"
#include "portal/people/people.h"
#include "portal/rest/application/deletion.h"
#include "portal/server/dispatcher.h"
#include "portal/server/events.h"
#include "portal/server/fetch.h"
#include "portal/server/mailer.h"
#include "portal/server/nginx_lock.h"
#include "portal/server/outbox.h"
#include "portal/server/routes.h"
#include "portal/server/status.h"
#include "portal/server/tasks.h"
#include "portal/server/tls.h"
#include "portal/server/totals.h"
#include "portal/server/totals_reader.h"
#include "portal/token/revocation/denylist.h"
#include "portal/token/revocation/live.h"
#include "portal/token/revocation/lost_scopes.h"
#include "portal/token/spared.h"
#include "portal/token/task.h"
#include "portal/web/server.h"

enum {
	KUBE_TIMEOUT_MS = 5000,
	TURN_MS = 1000, /* the longest wait of an idle loop */
	BUSY_MS = 5,	/* the poll interval while requests wait for the API server */
	METRICS_EVERY_US = 5 * 1000 * 1000,
	/* After SIGTERM, the portal serves until nginx has ended, and then drains its own requests.
	 * Together, these limits are less than the pod's grace period. */
	NGINX_WAIT_US = 16 * 1000 * 1000,
	DRAIN_US = 8 * 1000 * 1000,
	METRICS_MAX = 64 * 1024,
	WATCHES = 5,
	MEASURE_EVERY_S = 10,
	MINUTE_S = 60,
	HOUR_S = 3600,
};

struct serving {
	struct options options;
	struct clock_ops clock;
	struct probe *probe;
	struct kube *kube;
	struct kube_watch *watch;
	struct watch_spec specs[WATCHES];
	struct bus *bus;
	unsigned char bus_credentials_hash[SHA256_BYTES]; /* a hash of the password and CA in use */
	struct portal portal;
	struct events *events;
	struct outbox *outbox;
	struct mailer *mailer;
	struct fetcher *fetcher;
	struct totals *totals;
	struct totals_reader totals_reader;
	struct dispatcher *dispatcher;
	struct web_server *server;
	int64_t metrics_due_us;
	bool has_certificates; /* their Secrets have been found or created */
	struct {
		int64_t second;
		uint64_t revision;
	} scopes; /* the last result of synced_scopes_revision */
};

static int64_t now_us(const struct serving *s)
{
	return s->clock.monotonic_us(s->clock.self);
}

/* ---- watches → portal ---- */

static void on_event(void *arg, size_t watch, enum watch_event event, const struct json *json,
	const char *version)
{
	struct serving *s = arg;
	struct indexer *x = portal_indexer(&s->portal, s->specs[watch].kind);

	(void)version;
	switch (event) {
	case WATCH_UPSERT:
		portal_cache_object(&s->portal, ref_of(json), json);
		break;
	case WATCH_DELETE:
		portal_cache_object(&s->portal, ref_of(json), NULL);
		break;
	case WATCH_RELIST:
		indexer_list_begins(x);
		break;
	case WATCH_SYNCED:
		indexer_list_ends(x);
		break;
	}
}

static void watch_all(struct serving *s)
{
	const char *ns = s->options.portal_namespace;
	static const char ours[] = LABEL_PART_OF "=" PART_OF;

	s->specs[0] = (struct watch_spec){ .kind = KIND_PORTAL_APPLICATION, .ns = ns };
	s->specs[1] = (struct watch_spec){ .kind = KIND_PORTAL_API };
	s->specs[2] = (struct watch_spec){ .kind = KIND_API };
	s->specs[3] = (struct watch_spec){ .kind = KIND_CONFIG_MAP, .ns = ns, .selector = ours };
	s->specs[4] = (struct watch_spec){ .kind = KIND_SECRET, .ns = ns, .selector = ours };
	s->watch = kube_watch_new(s->kube, s->specs, WATCHES, on_event, s);
}

/* ---- health ---- */

static void add_metric(struct str *text, const char *name, uint64_t n)
{
	str_addf(text, "apim_portal_%s %llu\n", name, (unsigned long long)n);
}

static void publish_metrics(struct serving *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct str text;

	if (now_us(s) < s->metrics_due_us)
		return;
	s->metrics_due_us = now_us(s) + METRICS_EVERY_US;
	/* Use the same timer to return freed memory to the operating system. */
	malloc_trim(0);
	str_init(&text, a, METRICS_MAX);
	str_addf(&text, "apim_build_info{service=\"portal-svc\",version=\"%s\"} 1\n", APIM_VERSION);
	add_metric(&text, "applications", indexer_count(s->portal.applications));
	add_metric(&text, "apis", indexer_count(s->portal.portal_apis));
	add_metric(&text, "requests_total", dispatcher_counts(s->dispatcher)->requests);
	add_metric(&text, "requests_failed_total", dispatcher_counts(s->dispatcher)->failed);
	add_metric(&text, "events_waiting", events_waiting(s->events));
	add_metric(&text, "events_dropped_total", events_dropped(s->events));
	add_metric(&text, "mails_waiting", outbox_counts(s->outbox)->waiting);
	add_metric(&text, "mails_sent_total", outbox_counts(s->outbox)->sent);
	add_metric(&text, "mails_dropped_total", outbox_counts(s->outbox)->dropped);
	add_metric(&text, "usage_failures_total", totals_failures(s->totals));
	str_addf(&text, "apim_store_used_ratio{store=\"live-list\"} %.3f\n",
		live_used_ratio(&s->portal));
	kube_metrics_add(s->kube, &text);
	probe_metrics(s->probe, text.ptr, text.len);
}

/* Updates the probes. The portal is ready without the bus, which only events and usage need. */
static void publish_health(struct serving *s)
{
	const char *watch_error = kube_watch_error(s->watch);

	probe_alive(s->probe);
	if (kube_watch_synced(s->watch))
		probe_ready(s->probe, true, NULL);
	else
		probe_ready(s->probe, false,
			watch_error ? watch_error
				    : "waiting for the initial lists from the API server");
}

/* ---- the message bus ---- */

/* Returns the connection settings. The program's options take precedence over the Secret's
 * values. */
static struct bus_options bus_options_of(
	const struct options *o, const char *password, const char *ca)
{
	return (struct bus_options){ .url = o->nats_url,
		.user = o->nats_user ? o->nats_user : "portal-svc",
		.password = o->nats_password ? o->nats_password : password,
		.name = "portal-svc",
		.ca_file = o->nats_ca,
		.ca_pem = o->nats_ca_pem ? o->nats_ca_pem : ca };
}

/* Creates the bus client. use_bus_credentials adds the Secret's password and CA later. */
static bool open_bus(struct serving *s, struct err *err)
{
	const struct bus_options bus = bus_options_of(&s->options, NULL, NULL);

	s->bus = bus_new(&bus, err);
	return s->bus != NULL;
}

/* Reconnects to the bus if the background task has read a new password or CA. */
static void use_bus_credentials(void *arg, struct txn *t)
{
	struct serving *s = arg;
	const struct bus_options bus = bus_options_of(
		&s->options, task_bus_entry(t, "password"), task_bus_entry(t, BUS_CA));
	unsigned char hash[SHA256_BYTES];
	const char *text;
	struct err err;

	if (!bus.password)
		return;
	text = arena_printf(t->arena, "%s %s", bus.password, bus.ca_pem ? bus.ca_pem : "");
	sha256(text, strlen(text), hash);
	if (memcmp(hash, s->bus_credentials_hash, sizeof(hash)) == 0)
		return;
	memcpy(s->bus_credentials_hash, hash, sizeof(hash));
	if (!bus_reconnect(s->bus, &bus, &err))
		log_error("Secret " BUS_PORTAL_SECRET " is invalid", kv_str("err", err.msg));
}

static void use_certificate(
	const struct serving *s, struct txn *t, const char *secret, const char *file)
{
	struct err err;

	if (!tls_write(s->options.portal_listen, file, task_tls_entry(t, secret, "tls.crt"),
		    task_tls_entry(t, secret, "tls.key"), &err))
		log_error("invalid certificate, keeping the last valid one",
			kv_str("secret", secret), kv_str("err", err.msg));
}

/* Writes both certificates to files for nginx. Until a valid public certificate has been written,
 * the certificate for gateways is used in its place. */
static void use_certificates(void *arg, struct txn *t)
{
	struct serving *s = arg;

	s->has_certificates = true;
	use_certificate(s, t, GATEWAYS_TLS_SECRET, "gateways");
	use_certificate(s, t, TLS_SECRET, "tls");
	if (!tls_is_written(s->options.portal_listen, "tls"))
		use_certificate(s, t, GATEWAYS_TLS_SECRET, "tls");
}

static void publish_events(struct serving *s)
{
	const struct bus_ops bus = bus_ops(s->bus);

	events_publish(s->events, &bus, now_us(s));
}

/* The catalog is incomplete until the watches have synced, and nothing may be concluded from it. */
static uint64_t synced_catalog_revision(void *arg)
{
	const struct serving *s = arg;

	return kube_watch_synced(s->watch) ? catalog_revision(s->portal.catalog) : 0;
}

/* Scopes depend on the catalog, on people's groups and on the owners of applications. The latter
 * two can change with every request, so the result changes at most once a second. */
static uint64_t synced_scopes_revision(void *arg)
{
	struct serving *s = arg;
	const uint64_t catalog = synced_catalog_revision(arg);
	const int64_t second = now_us(s) / 1000000;

	if (catalog == 0)
		return 0;
	if (second != s->scopes.second)
		s->scopes.revision = catalog + indexer_changes(s->portal.settings) +
				     indexer_changes(s->portal.applications);
	s->scopes.second = second;
	return s->scopes.revision;
}

static uint64_t deletions_revision(void *arg)
{
	const struct serving *s = arg;

	return s->portal.is_loading ? 0 : 1 + indexer_changes(s->portal.deleted_applications);
}

static uint64_t loaded_revision(void *arg)
{
	const struct serving *s = arg;

	return !s->portal.is_loading;
}

/* The announcement has the public keys. It waits for the certificate, because a failed task is
 * retried only after seconds. Gateways that start before the announcement have their pods replaced.
 */
static uint64_t announcement_revision(void *arg)
{
	const struct serving *s = arg;

	if (s->portal.is_loading || !s->has_certificates)
		return 0;
	return 1 + indexer_changes(s->portal.secrets);
}

static void set_tasks(struct serving *s)
{
	const struct task tasks[] = {
		{ "certificates", MINUTE_S, task_ensure_certificates, use_certificates, s, NULL },
		{ "live list", MEASURE_EVERY_S, live_measure, NULL, s, loaded_revision },
		{ "announcement", MINUTE_S, task_announce, NULL, s, announcement_revision },
		{ "expired revocations", HOUR_S, denylist_sweep, NULL, s, loaded_revision },
		{ "administrator password", MINUTE_S, people_ensure_local_user, NULL, NULL, NULL },
		{ "token signing keys", MINUTE_S, token_maintain_keys, NULL, NULL, NULL },
		{ "API identities", MINUTE_S, identity_maintain, NULL, s, synced_catalog_revision },
		{ "spared API keys", MINUTE_S, spared_keys_maintain, NULL, s,
			synced_catalog_revision },
		{ "lost scopes", MINUTE_S, lost_scopes_revoke, NULL, s, synced_scopes_revision },
		{ "deleted applications", HOUR_S, deletions_finish, NULL, s, deletions_revision },
		{ "API statuses", MINUTE_S, statuses_publish, NULL, s, synced_catalog_revision },
		{ "message bus credentials", MINUTE_S, task_read_bus_secret, use_bus_credentials, s,
			NULL },
	};

	dispatcher_set_tasks(s->dispatcher, tasks, ARRAY_LEN(tasks));
}

/* ---- the loop ---- */

/* Runs one iteration of the event loop. */
static void loop_run_once(struct serving *s)
{
	/* Wait for the watches to sync, or usage of uncached objects would be dropped. */
	const bool is_adding_usage =
		totals_turn(s->totals, kube_watch_synced(s->watch) && bus_connected(s->bus));
	const bool is_composing_mail = mailer_turn(s->mailer, kube_watch_synced(s->watch));
	const bool busy =
		dispatcher_turn(s->dispatcher) > 0 || is_adding_usage || is_composing_mail;
	const int wait_ms = web_server_wait_ms(s->server, busy ? BUSY_MS : TURN_MS);
	struct err err;

	/* Wait in only one place: for API responses while busy, and otherwise in the watch loop. */
	if (busy)
		kube_turn(s->kube, wait_ms);
	if (!kube_watch_run(s->watch, busy ? 0 : wait_ms, &err))
		log_error("watch loop failed", kv_str("err", err.msg));
	if (kube_watch_synced(s->watch))
		s->portal.is_loading = false;
	web_server_run(s->server);
	if (events_waiting(s->events) > 0 && bus_connected(s->bus))
		publish_events(s);
	publish_health(s);
	publish_metrics(s);
}

/* nginx still accepts requests after SIGTERM: see portal/launcher/main.c. */
static void nginx_outlast(struct serving *s)
{
	const int64_t end_us = now_us(s) + NGINX_WAIT_US;

	while (nginx_lock_is_held() && now_us(s) < end_us)
		loop_run_once(s);
}

/* Drains the requests in progress at shutdown. New connections go to other replicas. */
static void requests_drain(struct serving *s)
{
	const int64_t end_us = now_us(s) + DRAIN_US;

	/* Each *_turn function continues its work and reports whether any is left. The argument
	 * false keeps it from starting new work. */
	while ((dispatcher_turn(s->dispatcher) > 0 || totals_turn(s->totals, false) ||
		       mailer_turn(s->mailer, false)) &&
		now_us(s) < end_us)
		kube_turn(s->kube, BUSY_MS);
	dispatcher_abandon(s->dispatcher);
	web_server_run(s->server);
}

/* ---- startup and shutdown ---- */

static bool open_server(struct serving *s, struct err *err)
{
	struct web_handler handler;
	int fd = web_listen(s->options.portal_listen, err);

	if (fd < 0)
		return false;
	s->events = events_new();
	s->outbox = outbox_new();
	s->mailer = mailer_new(&s->portal, kube_ops(s->kube), s->clock, s->outbox);
	s->fetcher = fetcher_new(s->clock);
	s->totals = totals_new(s->bus, &s->portal, kube_ops(s->kube), s->mailer, s->clock);
	s->totals_reader.bus = s->bus;
	s->dispatcher = dispatcher_new(&(struct dispatcher_options){ .portal = &s->portal,
		.router = &portal_router,
		.kube = kube_ops(s->kube),
		.events = s->events,
		.mailer = s->mailer,
		.clock = s->clock,
		.usage = totals_ops(&s->totals_reader),
		.fetch = fetch_ops(s->fetcher) });
	handler = (struct web_handler){ s->dispatcher, dispatcher_max_body, dispatcher_handle };
	s->server = web_server_new(fd, &handler, err);
	if (s->server)
		kube_listen(s->kube, web_server_fd(s->server));
	return s->server != NULL;
}

static bool open_all(struct serving *s, struct err *err)
{
	const struct options *o = &s->options;
	struct kube_options kube = { .kubeconfig = o->kubeconfig,
		.user_agent = "portal-svc",
		.timeout_ms = KUBE_TIMEOUT_MS,
		.on_write = log_object_write };

	portal_init(&s->portal, o->portal_namespace, o->system_namespace, o->portal_url);
	s->portal.is_loading = true;
	if (!probe_open(s->options.listen_port, &s->probe, err) ||
		!(s->kube = kube_new(&kube, err)) || !open_bus(s, err) || !open_server(s, err))
		return false;
	set_tasks(s);
	watch_all(s);
	return true;
}

static void close_all(struct serving *s)
{
	web_server_free(s->server);
	dispatcher_free(s->dispatcher);
	mailer_free(s->mailer);
	outbox_free(s->outbox);
	totals_free(s->totals);
	fetcher_free(s->fetcher);
	events_free(s->events);
	kube_watch_free(s->watch);
	bus_free(s->bus);
	kube_free(s->kube);
	portal_fini(&s->portal);
	probe_free(s->probe);
}

int portal_main(int argc, char **argv)
{
	struct serving s = { .clock = clock_real() };
	enum log_level level = LOG_INFO;
	enum options_result parsed = options_parse("portal-svc",
		"lists APIs, keeps applications and their keys, issues tokens", argc, argv,
		&s.options);
	struct err err;
	bool ok;

	if (parsed != OPTIONS_RUN)
		return parsed == OPTIONS_EXIT_OK ? 0 : 2;
	if (!log_level_parse(s.options.log_level, &level)) {
		(void)fprintf(stderr,
			"portal-svc: log-level: \"%s\" is not valid, expected error, info or debug\n",
			s.options.log_level);
		return 2;
	}
	log_open("portal-svc", level);
	signals_setup();
	ok = open_all(&s, &err);
	if (ok)
		log_info("started", kv_str("listen", s.options.portal_listen),
			kv_str("api_server", kube_server(s.kube)));
	else
		log_error("cannot start", kv_str("err", err.msg));
	while (ok && !signals_stop_requested())
		loop_run_once(&s);
	if (s.server) {
		nginx_outlast(&s);
		requests_drain(&s);
	}
	close_all(&s);
	return ok ? 0 : 1;
}
