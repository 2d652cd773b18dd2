#include "cli/apictl/top/pods.h"

#include "cli/apictl/cli/since.h"
#include "lib/api/gateway_pod.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/kube/logs.h"
#include "lib/plan/members.h"

enum {
	MAX_START_LINE_DELAY_S = 5, /* from a container's start to its first line */
};

struct pod_reader {
	const struct pods *pods;
	struct log_source source;
	struct kube_log *log;
	struct kube_log *start; /* reads when the log begins; NULL if that is known or not needed */
	const char *started_at; /* of the container; may be NULL */
	bool reads_previous;	/* reading the log from before a restart; the current one follows */
	bool reads_previous_start; /* the current log is complete, so `start` reads that one */
	bool is_listed;
};

/* Returns the status of the gateway's container, or NULL if it has never started. */
static const struct json *gateway_container(const struct json *pod)
{
	const char *name = NULL;

	json_foreach (c, json_path(pod, "spec", "containers", NULL))
		if (str_starts(json_get_str(c, "name"), GATEWAY_CONTAINER_PREFIX))
			name = json_get_str(c, "name");
	json_foreach (c, json_path(pod, "status", "containerStatuses", NULL))
		if (str_eq(json_get_str(c, "name"), name) &&
			(json_path(c, "state", "running", NULL) ||
				json_path(c, "state", "terminated", NULL) ||
				json_path(c, "lastState", "terminated", NULL)))
			return c;
	return NULL;
}

static bool line_add(void *reader, const char *text, size_t n, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct pod_reader *r = reader;
	const struct pods *p = r->pods;
	struct log_line line;

	if (!log_line_parse(a, &r->source, (struct span){ text, n }, &line) ||
		(pods_api(p) && !str_eq(line.api, pods_api(p))))
		return true;
	return p->add(p->arg, a, &line, err);
}

/* Returns the log of the present or next read. */
static struct kube_log *reader_log(const struct pod_reader *r)
{
	return r->start ? r->start : r->log;
}

static bool reader_is_reading(const struct pod_reader *r)
{
	return kube_log_is_reading(reader_log(r));
}

/* Begins the next read, unless one is in progress. The short read of the log's start comes first,
 * so that the connections to the API server are ready before the lines keep apictl busy. */
static void reader_begin(const struct pods *p, const struct pod_reader *r)
{
	const enum kube_log_part current = p->follows ? KUBE_LOG_FOLLOW : KUBE_LOG_CURRENT;

	if (reader_is_reading(r))
		return;
	if (r->start)
		kube_log_read(r->start, KUBE_LOG_START, 0);
	else
		kube_log_read(r->log, r->reads_previous ? KUBE_LOG_PREVIOUS : current, p->since_s);
}

static struct pod_reader *reader_find(const struct pods *p, struct ref pod)
{
	vec_foreach (struct pod_reader *, r, &p->list)
		if (str_eq(r->source.pod, pod.name) && str_eq(r->source.ns, pod.ns))
			return r;
	return NULL;
}

static struct pod_reader *reader_add(struct pods *p, const struct object *pod, bool needs_start)
{
	struct arena *a = p->cli->arena;
	const struct json *container = gateway_container(pod->json);
	const char *shared = meta_label(pod->json, LABEL_SHARED_GATEWAY);
	const char *name = json_get_str(container, "name");
	struct pod_reader *r = arena_alloc(a, sizeof(*r));

	r->pods = p;
	r->source = (struct log_source){ .ns = arena_dup(a, pod->ref.ns),
		.pod = arena_dup(a, pod->ref.name),
		.gateway = arena_dup(a, shared ? shared : meta_label(pod->json, LABEL_GATEWAY)),
		.is_shared = shared != NULL };
	r->log = kube_logs_add(p->logs, pod->ref, name, r);
	if (needs_start)
		r->start = kube_logs_add(p->logs, pod->ref, name, r);
	r->started_at =
		arena_dup(a, json_str(json_path(container, "state", "running", "startedAt", NULL)));
	r->reads_previous = json_path(container, "lastState", "terminated", NULL) != NULL;
	vec_add(a, &p->list, r);
	return r;
}

/* Returns when the log of r->start begins. A gateway prints a line at its start, so an empty log
 * has just been rotated, and reaches back only to now. */
static int64_t reader_start_time(const struct pods *p, const struct pod_reader *r)
{
	const struct clock_ops clock = clock_real();
	const char *stamp = kube_log_last_time(r->start);
	int64_t time_s;

	if (stamp && since_time_parse(p->cli->arena, stamp, &time_s))
		return time_s;
	return clock.now_ms(clock.self) / 1000;
}

/* Takes the result of r->start. If the log begins with its container, the log from before a restart
 * extends it. */
static void reader_take_start(struct pods *p, struct pod_reader *r)
{
	const int64_t time_s = reader_start_time(p, r);
	int64_t started_s;

	if (r->reads_previous && !r->reads_previous_start && r->started_at &&
		since_time_parse(p->cli->arena, r->started_at, &started_s) &&
		time_s <= started_s + MAX_START_LINE_DELAY_S) {
		r->reads_previous_start = true;
		kube_log_read(r->start, KUBE_LOG_PREVIOUS_START, 0);
		return;
	}
	r->start = NULL;
	if (time_s > p->latest_start.time_s) {
		p->latest_start.source = &r->source;
		p->latest_start.time_s = time_s;
	}
}

/* Returns true for an evicted or finished pod. Such pods are skipped, because their logs may
 * already be deleted. */
static bool pod_has_ended(const struct json *pod)
{
	const char *phase = json_str(json_path(pod, "status", "phase", NULL));

	return str_eq(phase, "Failed") || str_eq(phase, "Succeeded");
}

static bool pods_list(
	const struct pods *p, struct arena *a, const char *labels, struct vec *ret, struct err *err)
{
	const struct kube_query query = { .kind = KIND_POD, .ns = p->target.ns, .labels = labels };
	struct vec found = { 0 };

	if (!p->cli->kube.list(p->cli->kube.self, a, &query, &found, err))
		return false;
	vec_foreach (struct object *, pod, &found)
		vec_add(a, ret, pod);
	return true;
}

static bool shared_pods_list(const struct pods *p, struct arena *a, const char *gateway,
	struct vec *ret, struct err *err)
{
	return pods_list(p, a, arena_printf(a, LABEL_SHARED_GATEWAY "=%s", gateway), ret, err);
}

/* Lists the API's own pods and those of its SharedGateways. The API is read each time, because it
 * may move. */
static bool api_pods_list(const struct pods *p, struct arena *a, struct vec *ret, struct err *err)
{
	struct object api = { .ref = p->target };
	struct vec gateways;

	if (!p->cli->kube.get(p->cli->kube.self, a, &api, 1, err))
		return false;
	gateways = members_gateways(a, api.json);
	vec_foreach (const char *, name, &gateways)
		if (!shared_pods_list(p, a, name, ret, err))
			return false;
	return pods_list(p, a,
		arena_printf(a, LABEL_GATEWAY "=%s,!" LABEL_SHARED_GATEWAY, p->target.name), ret,
		err);
}

static bool pods_find(const struct pods *p, struct arena *a, struct vec *ret, struct err *err)
{
	if (!p->target.name)
		return pods_list(p, a, LABEL_GATEWAY, ret, err);
	if (p->target.kind == KIND_SHARED_GATEWAY)
		return shared_pods_list(p, a, p->target.name, ret, err);
	return api_pods_list(p, a, ret, err);
}

bool pods_refresh(struct pods *p, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const bool is_first = !p->logs;
	struct vec found = { 0 };
	size_t kept = 0;

	if (!pods_find(p, a, &found, err))
		return false;
	if (is_first)
		p->logs = kube_logs_new(p->cli->client, line_add);
	vec_foreach (const struct object *, pod, &found) {
		if (pod_has_ended(pod->json) || !gateway_container(pod->json))
			continue;
		struct pod_reader *r = reader_find(p, pod->ref);

		if (!r)
			r = reader_add(p, pod, is_first);
		r->is_listed = true;
		reader_begin(p, r);
	}
	vec_foreach (struct pod_reader *, r, &p->list) {
		if (r->is_listed)
			p->list.at[kept++] = r;
		else
			kube_log_stop(reader_log(r));
		r->is_listed = false;
	}
	p->list.n = kept;
	return true;
}

bool pods_turn(struct pods *p, int timeout_ms)
{
	bool is_any_reading = false;

	kube_logs_turn(p->logs, timeout_ms);
	vec_foreach (struct pod_reader *, r, &p->list) {
		/* If the previous log is lost or empty, the current one's time remains. */
		if (r->start && !reader_is_reading(r) &&
			(r->reads_previous_start || !kube_log_error(r->start))) {
			reader_take_start(p, r);
			reader_begin(p, r);
		} else if (!r->start && r->reads_previous && !reader_is_reading(r)) {
			r->reads_previous = false;
			reader_begin(p, r);
		}
		is_any_reading |= reader_is_reading(r);
	}
	return is_any_reading;
}

size_t pods_failed(const struct pods *p, struct err *err)
{
	size_t n = 0;

	vec_foreach (const struct pod_reader *, r, &p->list) {
		const struct err *cause = kube_log_error(reader_log(r));

		if (cause && n++ == 0) {
			*err = *cause;
			(void)err_wrap(err, "the log of pod \"%s\" cannot be read", r->source.pod);
		}
	}
	return n;
}
