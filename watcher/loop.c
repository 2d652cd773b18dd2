#include "watcher/loop.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/svc/log.h"
#include "watcher/bindings.h"
#include "watcher/index.h"

#define OURS LABEL_PART_OF "=" PART_OF

enum {
	TURN_MS = 250,	     /* the longest wait of the loop: how late a timer runs */
	IDLE_TURN_MS = 1000, /* the same after IDLE_AFTER_S without events */
	IDLE_AFTER_S = 5,
	TROUBLE_MS = 200,	     /* between two attempts at a bus that does not take messages */
	TELL_AT_ONCE = 64,	     /* messages between two looks at the watches */
	TOPOLOGY_EVERY_S = 60,	     /* somebody may delete a consumer under us */
	RELISTED_PER_RESYNC = 10000, /* objects, on average: about a second of CPU time */
	US_PER_MS = 1000,
	US_PER_S = 1000000,
};

/* Of ConfigMaps and Secrets all are watched, because users name them, but never their content.
 * Secrets and EndpointSlices are watched namespace by namespace (namespaced.h). */
static const struct watch_spec watches[] = {
	{ .kind = KIND_API },
	{ .kind = KIND_TARGET_ENDPOINT },
	{ .kind = KIND_SECURITY },
	{ .kind = KIND_RATE_LIMITING },
	{ .kind = KIND_SHARED_GATEWAY, .optional = true }, /* its CRD may arrive after an upgrade */
	{ .kind = KIND_CONFIG_MAP, .metadata_only = true },
	{ .kind = KIND_SECRET, .metadata_only = true },
	{ .kind = KIND_JOB, .selector = OURS },
	/* The second value selects those of the installation, to report a portal without pods. */
	{ .kind = KIND_DEPLOYMENT, .selector = LABEL_PART_OF " in (" PART_OF ",apim-operator)" },
	{ .kind = KIND_SERVICE }, /* also those of users' backends */
	{ .kind = KIND_HPA, .selector = OURS },
	{ .kind = KIND_PDB, .selector = OURS },
	{ .kind = KIND_INGRESS, .selector = OURS },
	{ .kind = KIND_NETWORK_POLICY, .selector = OURS },
	{ .kind = KIND_ROUTE, .selector = OURS, .optional = true },
	{ .kind = KIND_VIRTUAL_SERVICE, .selector = OURS, .optional = true },
	{ .kind = KIND_HTTP_ROUTE, .selector = OURS, .optional = true },
	{ .kind = KIND_BACKEND_TLS_POLICY, .selector = OURS, .optional = true },
	{ .kind = KIND_HEALTH_CHECK_POLICY, .selector = OURS, .optional = true },
	/* Made by people, named in istio-configs. */
	{ .kind = KIND_ISTIO_GATEWAY, .metadata_only = true, .optional = true },
	{ .kind = KIND_KNATIVE_SERVICE, .selector = OURS, .optional = true },
	/* Documents stand in them. */
	{ .kind = KIND_PORTAL_API, .selector = OURS, .metadata_only = true, .optional = true },
	{ .kind = KIND_REFERENCE_GRANT, .metadata_only = true, .optional = true },
	{ .kind = KIND_API_POLICY, .metadata_only = true, .optional = true },
	{ .kind = KIND_ENDPOINT_SLICE, .selector = LABEL_SERVICE_NAME },
	/* Of builds only: to know a moment earlier than from the Job that one has ended. */
	{ .kind = KIND_POD,
		.selector = OURS "," LABEL_OWNER_KIND "=api,batch.kubernetes.io/job-name" },
};

static int64_t now_us(const struct loop *w)
{
	return w->clock.monotonic_us(w->clock.self);
}

/* An error is logged when it is new, not every time it comes up. */
static void complain(struct loop *w, const char *what, const char *why)
{
	if (str_eq(w->last_trouble, what) && str_eq(w->trouble, why))
		return;
	w->last_trouble = what;
	(void)snprintf(w->trouble, sizeof(w->trouble), "%s", why);
	log_error(what, kv_str("err", why));
}

static void no_complaint(struct loop *w, const char *what)
{
	if (!str_eq(w->last_trouble, what))
		return;
	log_info("recovered", kv_str("from", what));
	w->last_trouble = NULL;
}

/* ---- watches → index ---- */

static void compare_all(struct loop *w, const char *why)
{
	w->metrics.comparisons++;
	log_info("full resync", kv_str("because", why));
	index_compare_all(w->index);
}

static void list_ended(struct loop *w, size_t watch, const char *version)
{
	bool was_complete = index_is_complete(w->index);

	index_list_ended(w->index, watches[watch].kind, version);
	if (!was_complete && index_is_complete(w->index))
		log_info("initial lists complete",
			kv_int("objects", (int64_t)index_figures(w->index).objects));
	if (!(w->relisting & 1U << watch))
		return;
	w->relisting &= ~(1U << watch);
	if (w->relisting == 0)
		compare_all(w, "periodic relist");
}

void loop_on_event(void *arg, size_t watch, enum watch_event event, const struct json *json,
	const char *version)
{
	struct loop *w = arg;
	enum kind kind = watches[watch].kind;

	w->saw_event = true;
	w->idle_from_us = now_us(w) + IDLE_AFTER_S * (int64_t)US_PER_S;
	switch (event) {
	case WATCH_UPSERT:
		index_upsert(w->index, kind, json, version);
		break;
	case WATCH_DELETE:
		index_delete(w->index, kind, json, version);
		break;
	case WATCH_RELIST:
		index_list_begins(w->index, kind);
		break;
	case WATCH_SYNCED:
		list_ended(w, watch, version);
		break;
	}
}

static void plan_relist(struct loop *w)
{
	int64_t tenth = w->relist_s * US_PER_S / 10;

	/* Not all replicas at the same time. */
	w->relist_us = now_us(w) + w->relist_s * US_PER_S - tenth +
		       (int64_t)(w->clock.random(w->clock.self) % (uint64_t)(2 * tenth + 1));
}

/* Only a fault of the API server loses an event of a watch, so a large cluster can list seldom. */
static void resync(struct loop *w)
{
	if (now_us(w) < w->relist_us)
		return;
	plan_relist(w);
	w->relist_allowance += RELISTED_PER_RESYNC;
	if (w->relist_allowance < index_figures(w->index).objects) {
		compare_all(w, "periodic comparison");
		return;
	}
	w->relist_allowance = 0;
	w->relisting = (1U << ARRAY_LEN(watches)) - 1;
	w->ops.relist(w->ops.self);
}

/* ---- index → bus ---- */

static void bus_trouble(struct loop *w, const char *what, const struct err *err)
{
	w->bus_us = now_us(w) + TROUBLE_MS * US_PER_MS;
	complain(w, what, err->msg);
}

static bool ensure_topology(struct loop *w)
{
	static const char trouble[] = "cannot update JetStream streams and consumers";
	struct err err;

	if (w->ops.ensure_topology(w->ops.self, &err)) {
		no_complaint(w, trouble);
		return true;
	}
	if (err.code != ERR_CONFLICT) {
		bus_trouble(w, trouble, &err);
		return false;
	}
	complain(w, trouble, err.msg); /* publishing continues */
	return true;
}

/* A new session may be with a server that has lost everything. */
static bool see_to_topology(struct loop *w)
{
	unsigned int session = w->ops.session(w->ops.self);
	bool anew = w->topology_due || session != w->session;

	if (!anew && now_us(w) < w->topology_us)
		return true;
	w->lacks_topology = !ensure_topology(w);
	if (w->lacks_topology)
		return false;
	w->topology_us = now_us(w) + TOPOLOGY_EVERY_S * (int64_t)US_PER_S;
	w->session = session;
	w->topology_due = false;
	if (anew)
		compare_all(w, "the bus may have lost messages");
	return true;
}

static void message_log(const struct index_message *m, int64_t latency_us)
{
	log_context(m->subject, m->msg.traceparent);
	log_info("reconcile requested", kv_str("cause", m->msg.cause),
		kv_int("moved", (int64_t)m->msg.moved.n), kv_int("us", latency_us));
	log_context(NULL, NULL);
}

static bool tell(struct loop *w, struct index_message *m)
{
	struct bus_message out = {
		.subject = m->subject, .id = m->id, .traceparent = m->msg.traceparent
	};
	struct err err;

	bindings_add_refused(w->bindings, w->memory, &m->msg);
	msg_encode(w->memory, &m->msg, &out.data, &out.n);
	if (!w->bus.publish(w->bus.self, &out, &err)) {
		w->metrics.failures++;
		/* A stream that was deleted under us is made again. */
		w->topology_due = true;
		bus_trouble(w, "publish failed, will retry", &err);
		return false;
	}
	no_complaint(w, "publish failed, will retry");
	metrics_count_event(&w->metrics, now_us(w) - m->since_us);
	message_log(m, now_us(w) - m->since_us);
	index_told(w->index, m);
	return true;
}

static void tell_all(struct loop *w)
{
	struct index_message m;

	if (!lease_leads(&w->lease) || now_us(w) < w->bus_us || !w->ops.connected(w->ops.self) ||
		!see_to_topology(w))
		return;
	for (int i = 0; i < TELL_AT_ONCE && index_next(w->index, w->memory, &m); i++)
		if (!tell(w, &m))
			return;
}

/* ---- the loop ---- */

static void lead_or_follow(struct loop *w)
{
	bool before = lease_leads(&w->lease);
	struct err err;

	if (!lease_step(&w->lease, w->memory, &err))
		complain(w, "lease renewal failed", err.msg);
	else if (!w->lease.trouble)
		no_complaint(w, "lease renewal failed");
	if (lease_leads(&w->lease) == before)
		return;
	log_info(before ? "lost leadership" : "became leader",
		kv_str("identity", w->lease.identity));
	index_lead(w->index, !before);
}

/* While the bus takes nothing, what is due must not keep us spinning. */
static int patience(struct loop *w)
{
	const bool is_idle =
		now_us(w) >= w->idle_from_us && w->ops.connected(w->ops.self) && !w->lacks_topology;
	int ms = index_tick(w->index, is_idle ? IDLE_TURN_MS : TURN_MS);
	int64_t bus_ms = (w->bus_us - now_us(w) + US_PER_MS - 1) / US_PER_MS;

	if (ms > 0)
		return ms;
	if (!w->ops.connected(w->ops.self))
		return TROUBLE_MS;
	return bus_ms > 0 ? (int)bus_ms : 0;
}

static void upgrade_report(struct loop *w)
{
	const struct index_figures f = index_figures(w->index);
	const bool is_stopped = f.upgrade_stopped_by != NULL;

	if (is_stopped && !w->upgrade_is_stopped)
		log_error("upgrade stopped: a gateway did not become ready again",
			kv_str("api", f.upgrade_stopped_by),
			kv_int("pending", (int64_t)f.outdated));
	else if (!is_stopped && w->upgrade_is_stopped)
		log_info("upgrade continues", kv_int("pending", (int64_t)f.outdated));
	w->upgrade_is_stopped = is_stopped;
}

void loop_once(struct loop *w)
{
	struct err err;

	arena_reset(w->memory);
	lead_or_follow(w);
	resync(w);
	if (!w->ops.run_watches(w->ops.self, patience(w), &err))
		complain(w, "watch loop failed", err.msg);
	(void)index_tick(w->index, TURN_MS);
	upgrade_report(w);
	tell_all(w);
}

/* ---- beginning and end ---- */

void loop_init(struct loop *w)
{
	uint64_t kinds = 0;

	for (size_t i = 0; i < ARRAY_LEN(watches); i++)
		kinds |= KIND_BIT(watches[i].kind);
	w->memory = arena_new();
	w->index = index_new(&w->clock, kinds, w->ns);
	index_expect_images(w->index, w->images, ARRAY_LEN(w->images));
	lease_init(&w->lease, w->kube, w->clock, w->ns, w->identity);
	plan_relist(w);
}

void loop_fini(struct loop *w)
{
	index_free(w->index);
	arena_free(w->memory);
}

const struct watch_spec *loop_watches(size_t *ret_n)
{
	*ret_n = ARRAY_LEN(watches);
	return watches;
}
